using System.Text.Json.Nodes;
using Swim.Client;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Cli.Graphs;

/// <summary>
/// A snapshot of the nodes and workers that currently accept tasks, from which <c>swim plan</c> shows who could run each task. If the
/// cluster couldn't be queried, <paramref name="Error"/> is the error message; otherwise it is null.
/// </summary>
internal sealed record AvailableExecutors(IReadOnlyList<Member> Nodes, IReadOnlyList<WorkerGroup> Groups, string? Error = null)
{
    private const int NamedMax = 16;
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    public static async Task<AvailableExecutors> QueryAsync(SwimClient client, CancellationToken cancel)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(QueryTimeout);
        try
        {
            var members = await client.MembersAsync(timeout.Token).ConfigureAwait(false);
            var workers = await client.WorkersAsync("", timeout.Token).ConfigureAwait(false);
            var nodes = members.Members.Where(static node => node is { State: MemberState.Alive, Draining: false, Leaving: false });
            var ids = nodes.Select(static node => node.NodeId).ToHashSet(StringComparer.Ordinal);
            return new AvailableExecutors([.. nodes], [.. workers.Groups.Where(group => group.Slots > 0 && ids.Contains(group.NodeId))]);
        }
        catch (Exception exception) when (exception is SwimException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return new AvailableExecutors([], [], exception is SwimException
                ? exception.Message
                : $"No answer in {QueryTimeout.TotalSeconds} s.");
        }
    }

    /// <summary>
    /// Returns the nodes and workers that can run a task with the given requirements: the first few names, and the totals.
    /// </summary>
    public JsonObject Describe(TaskNeed need)
    {
        var capabilities = ToolCatalog.CapabilitiesFor(need);
        var groups = Groups.Where(group => Serves(group, need) && capabilities.All(group.Capabilities.Contains)).ToList();
        var nodes = Nodes.Where(node => need.IsForWorker
            ? groups.Exists(group => group.NodeId == node.NodeId)
            : node.Slots > 0 && capabilities.All(node.Capabilities.Contains)).ToList();
        return new JsonObject
        {
            ["nodes"] = Names(nodes.Select(static node => node.Name)),
            ["node_count"] = nodes.Count,
            ["workers"] = Names(groups.Where(static group => !group.InProcess).SelectMany(static group => group.WorkerIds)),
            ["slots"] = need.IsForWorker ? groups.Sum(static group => (long)group.Slots) : nodes.Sum(static node => (long)node.Slots),
            ["missing"] = nodes.Count > 0 ? "" : DescribeMissing(need, capabilities),
        };
    }

    private static bool Serves(WorkerGroup group, TaskNeed need) =>
        group.Pool == need.Pool && group.Tasks.Contains(need.Tool[(need.Pool.Length + 1)..]);

    private static string DescribeMissing(TaskNeed need, string[] capabilities) =>
        (need.IsForWorker ? $"a worker for {need.Tool}" : "a node that takes tasks") + (capabilities.Length == 0 ? "" : ", with ")
        + string.Join(
            " and ",
            capabilities
                .Select(capability => !need.IsForWorker && capability == ToolCatalog.ShellCapability ? "--allow-shell" : capability));

    private static JsonArray Names(IEnumerable<string> names) =>
        [.. names.Order(StringComparer.Ordinal).Take(NamedMax).Select(static name => (JsonNode)name)];
}
