using System.Text.Json.Nodes;
using Grpc.Core;
using Swim.Core.Membership;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using Swim.Node.Schemas;

namespace Swim.Node.Serving;

/// <summary>
/// Validates a submitted document against the handlers that the cluster's workers serve. A task that names a handler that its pool doesn't
/// have is an error, whereas a task whose pool has no workers only causes a warning. Handlers outside the caller's scope are
/// neither checked nor named.
/// </summary>
internal sealed class PoolCheck(IApiNode node, HandlerScope scope)
{
    private const int NamedMax = 20;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    private IEnumerable<WorkerGroup> Groups => node.Pools.GroupsOn(member => node.FindMember(member) is { IsLive: true });

    /// <summary>
    /// Parses and validates a document for this cluster. A document with unknown tools is parsed a second time, so that the errors have
    /// their positions.
    /// </summary>
    public async Task<WorkflowReading> ReadAsync(
        string document, string format, IReadOnlyDictionary<string, string>? included, ReaderOptions options, CancellationToken cancel)
    {
        var arguments = new ArgumentCheck(Groups);
        options = options with
        {
            RetentionAbove = 2 * node.Options.Forgetting.Grace,
            AllowShell = node.Members.Any(static member => member.IsLive && member.Meta.Has(ToolCatalog.ShellCapability)),
            IsServed = tool => scope.Has(tool) && IsServed(tool),
            SchemaFaults = (tool, values) => scope.Has(tool) ? arguments.Validate(tool, values) : [],
        };
        var reading = WorkflowDocument.Read(document, format, options, included);
        if (!reading.TryGet(out var definition)) return reading;
        var unknown = await FindUnknownToolsAsync(definition, cancel).ConfigureAwait(false);
        if (unknown.Count == 0) return reading;
        options = options with
        {
            UnknownTools = unknown.ToDictionary(static entry => entry.Key, static entry => entry.Value.ToString()),
            MeantTools = unknown.ToDictionary(static entry => entry.Key, static entry => entry.Value.Meant),
        };
        return WorkflowDocument.Read(document, format, options, included);
    }

    /// <summary>Returns true if all current workers of a handler have a schema for its arguments.</summary>
    public bool HasSchema(string tool) => new ArgumentCheck(Groups).AppliesTo(tool);

    /// <summary>
    /// Returns whether all connected workers of a handler need majority consistency, or else all those that have just left. Returns null if
    /// no worker is known.
    /// </summary>
    public bool? NeedsMajority(string tool)
    {
        var groups = Groups.Where(group => group.Has(tool)).ToList();
        if (groups.Exists(static group => group.Workers > 0)) groups.RemoveAll(static group => group.Workers == 0);
        return groups.Count == 0 ? null : groups.TrueForAll(group => group.LimitsOf(tool) is { NeedsMajority: true });
    }

    /// <summary>Returns the errors in the values of a job's arguments, to which its document only refers.</summary>
    public IReadOnlyList<SchemaFault> ValidateArguments(string tool, ReadOnlySpan<byte> json) =>
        scope.Has(tool) && CanonicalJson.TryRead(json, out var parsed) && parsed is JsonObject arguments
            ? new ArgumentCheck(Groups).Validate(tool, arguments)
            : [];

    /// <summary>Returns warnings about tasks that would wait for a worker, and about likely mistakes.</summary>
    public IEnumerable<string> Warnings(WorkflowDefinition definition, ReadOnlyMemory<byte> input = default) =>
        VisibleNeedsOf(definition).Where(need => !IsServedByApplication(need))
            .Select(need => PoolWords.Missing(need, scope.Filter(Groups))).OfType<string>().Take(NamedMax)
            .Select(static missing => $"{missing} A task will wait.")
            .Concat(HiddenToolsOf(definition).Take(NamedMax)
                .Select(static tool => $"The name and arguments of {tool} weren't checked, because you have no grant for it."))
            .Concat(WorkflowWarnings.Of(definition, input).Take(NamedMax)).Distinct();

    /// <summary>
    /// Returns true if a successful validation of the document may be cached. That isn't the case if it queried other nodes, whose answers
    /// may differ next time, or skipped a handler outside the scope.
    /// </summary>
    public bool IsValidForEveryone(WorkflowDefinition definition) =>
        !UnconfirmedNeeds(definition).Any() && !HiddenToolsOf(definition).Any();

    private IEnumerable<TaskNeed> VisibleNeedsOf(WorkflowDefinition definition) => NeedsOf(definition).Where(need => scope.Has(need.Tool));

    private IEnumerable<string> HiddenToolsOf(WorkflowDefinition definition) =>
        NeedsOf(definition).Select(static need => need.Tool).Where(tool => !scope.Has(tool)).Distinct();

    private IEnumerable<TaskNeed> UnconfirmedNeeds(WorkflowDefinition definition) =>
        VisibleNeedsOf(definition).DistinctBy(static need => need.Tool)
        .Where(need => !IsServed(need.Tool) && (WorkerTool.IsMcp(need.Pool) || Groups.Any(group => group.Pool == need.Pool)));

    private bool IsServedByApplication(TaskNeed need) => node.ApplicationTools.Contains(need.Tool) && need.CapabilityList().Length == 0;

    // Returns true if a worker has the tool, had it a moment ago, or is about to connect from this process.
    private bool IsServed(string tool) => node.ApplicationTools.Contains(tool) || Groups.Any(group => group.Has(tool));

    /// <summary>
    /// Returns the tools that their pools don't have, and the tools of unknown MCP servers, each with an error message. All reachable nodes
    /// are queried before a tool is rejected, because a worker with a new version may have just connected to one of them.
    /// </summary>
    private async Task<Dictionary<string, Wording>> FindUnknownToolsAsync(WorkflowDefinition definition, CancellationToken cancel)
    {
        var unconfirmed = UnconfirmedNeeds(definition).Take(NamedMax).ToList();
        if (unconfirmed.Count == 0) return [];
        var members = node.Members.Where(static member => member.IsLive);
        var responses = await Task.WhenAll(members.Select(member => ListWorkersOfAsync(member, cancel))).ConfigureAwait(false);
        var pools = responses.SelectMany(static groups => groups).ToLookup(static group => group.Pool);
        return unconfirmed.Select(need => (need.Tool, Reason: DescribeUnknownTool(need, pools)))
            .Where(static entry => !entry.Reason.IsEmpty).ToDictionary();
    }

    // Returns an empty message if the task may simply wait for a worker.
    private Wording DescribeUnknownTool(TaskNeed need, ILookup<string, V1.WorkerGroup> pools)
    {
        var pool = pools[need.Pool];
        if (WorkerTool.IsMcp(need.Pool) && !pool.Any())
            return PoolWords.NoSuchServer(need, pools.Select(static known => known.Key).Where(name => scope.Has($"{name}:*")));
        var visible = pool.SelectMany(static group => group.Tasks).Where(task => scope.Has($"{need.Pool}:{task}"));
        return IsMissingFromPool(pool, need) ? PoolWords.NoSuchTool(need, visible) : "";
    }

    private static bool IsMissingFromPool(IEnumerable<V1.WorkerGroup> pool, TaskNeed need) =>
        pool.Any(static group => group.Workers > 0) && !pool.Any(group => group.Tasks.Contains(need.Tool[(need.Pool.Length + 1)..]));

    private static IEnumerable<TaskNeed> NeedsOf(WorkflowDefinition definition) =>
        definition.Level == 0 ? [] : definition.AllTasks.Select(static task => task.Need).Where(static need => need.IsForWorker).Distinct();

    private async Task<IEnumerable<V1.WorkerGroup>> ListWorkersOfAsync(MemberRecord member, CancellationToken cancel)
    {
        try
        {
            var client = new V1.Workers.WorkersClient(node.InvokerOf(member));
            using var call =
                client.ListWorkersAsync(new V1.ListWorkersRequest { Local = true }, null, DateTime.UtcNow + CallTimeout, cancel);
            return (await call.ConfigureAwait(false)).Groups;
        }
        catch (RpcException)
        {
            // Only the nodes that can be reached are considered.
            return [];
        }
    }
}
