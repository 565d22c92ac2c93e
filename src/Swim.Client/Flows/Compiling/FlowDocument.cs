using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Compiles a typed flow into a JSON workflow document. The order and the IDs of the tasks come from walking the task graph back from the
/// output, so they depend only on the graph.
/// </summary>
/// <remarks>
/// A workflow's ID depends on this text. Any change to it would make a repeated submission with an idempotency key a different workflow.
/// </remarks>
internal sealed class FlowDocument(FlowOptions options)
{
    private readonly Dictionary<string, int> _countsByName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<ImmutableHashSet<Branch>>> _branchesByApproval = new(StringComparer.Ordinal);
    private int _undoCount;

    public FlowOptions Options => options;

    /// <summary>Gets whether the body of a loop is being written.</summary>
    public bool IsInLoop { get; private set; }

    /// <summary>Gets the branches that contain the task that is being written, which also apply to the tasks nested in it.</summary>
    public ImmutableHashSet<Branch> Branches { get; private set; } = [];

    public static string Write(UntypedFlow flow, IReadOnlyList<UntypedFlow> cleanUps, FlowOptions options)
    {
        var header = new JsonObject { ["name"] = options.Name }
            .With("timeout", DocumentSyntax.Milliseconds(options.Timeout) is { } ms ? $"{ms}ms" : null)
            .With("consistency", options.NeedsMajority ? "majority" : null)
            .With("priority", DocumentSyntax.Of(options.Priority))
            .With("max_concurrency", options.MaxConcurrency);
        var (document, input) = (new FlowDocument(options), Variable("$INPUT"));
        document.AddBody(header, flow.Apply(input, options.Json));
        var finalTasks = cleanUps.SelectMany(cleanUp => cleanUp.Apply(input, options.Json).Dependencies).ToList();
        return DocumentSyntax.TextOf(header.With("finally", finalTasks.Count == 0 ? null : document.WriteAll(finalTasks)));
    }

    public static FlowPort Loop(FlowPort list, LoopBody loop, JsonSerializerOptions json)
    {
        var end = loop.Body.Apply(Variable("$ITEM"), json);
        return new PlannedTask("map", list.Dependencies, document => document.WriteLoop(list, end, loop)).Output;
    }

    /// <summary>
    /// Adds a loop whose output is its <see cref="FlowCounts"/>. <paramref name="tolerance"/> is the number or percentage of elements that
    /// may fail, or null.
    /// </summary>
    public static FlowPort CountingLoop(FlowPort list, LoopBody loop, JsonNode? tolerance, JsonSerializerOptions json)
    {
        var end = new FlowPort(FlowValue.Of(true), loop.Body.Apply(Variable("$ITEM"), json).Dependencies);
        var counts = new MemberMapper(typeof(FlowCounts), json).Build(
            (nameof(FlowCounts.Total), new FlowValue.Computed(() => "$GROUP.total")),
            (nameof(FlowCounts.Succeeded), new FlowValue.Computed(() => "$GROUP.succeeded")),
            (nameof(FlowCounts.Failed), new FlowValue.Computed(() => "$GROUP.failed")));
        return new PlannedTask("each", list.Dependencies, document => document.WriteLoop(list, end, loop)
            .With("complete", tolerance is null ? null : new JsonObject { ["tolerate"] = tolerance.DeepClone() })
            .With("aggregate", counts.Write())).Output;
    }

    /// <summary>
    /// Counts the compensations that are written, because a loop that contains one must specify its <c>rollback</c> mode.
    /// </summary>
    public void CountUndo(bool hasUndo) => _undoCount += hasUndo ? 1 : 0;

    /// <exception cref="InvalidOperationException">Another wait for this approval can run too.</exception>
    public void AddApproval(AwaitedEvent approval, ImmutableHashSet<Branch> branches)
    {
        if (!_branchesByApproval.TryGetValue(approval.FullName, out var others)) others = _branchesByApproval[approval.FullName] = [];
        if (!others.TrueForAll(other => branches.Any(branch => other.Contains(branch.Opposite))))
        {
            throw new InvalidOperationException(
                $"One '{approval.Name}' would answer two approvals. Give each wait its own event, or wait once before both.");
        }

        others.Add(branches);
    }

    public JsonObject WriteIn(ImmutableHashSet<Branch> branches, Func<FlowDocument, JsonObject> writeFields)
    {
        var outer = Branches;
        Branches = branches;
        var fields = writeFields(this);
        Branches = outer;
        return fields;
    }

    /// <summary>Writes the tasks that <paramref name="end"/> depends on as <c>tasks</c>, and its value as <c>output</c>.</summary>
    public JsonObject AddBody(JsonObject fields, FlowPort end)
    {
        // A document needs at least one task.
        if (end.Dependencies.Count == 0) end = end.AsTask().Output;
        fields["tasks"] = WriteAll(end.Dependencies);
        fields["output"] = end.Value.Write();
        return fields;
    }

    private static FlowPort Variable(string name) => new(new FlowValue.Computed(() => name, IsVariable: true), []);

    // Sorts the tasks topologically with a depth-first search, so that each task comes after its dependencies.
    private static IEnumerable<PlannedTask> SortByDependency(IEnumerable<PlannedTask> finalTasks)
    {
        var seen = new HashSet<PlannedTask>();
        var pending = new Stack<(PlannedTask Task, bool IsExpanded)>(finalTasks.Reverse().Select(static task => (task, false)));
        while (pending.TryPop(out var next))
        {
            if (next.IsExpanded) yield return next.Task;
            if (!seen.Add(next.Task)) continue;
            pending.Push((next.Task, true));
            foreach (var dependency in next.Task.Dependencies.Reverse()) pending.Push((dependency, false));
        }
    }

    private JsonObject WriteLoop(FlowPort list, FlowPort end, LoopBody body)
    {
        var (wasInLoop, undosBefore) = (IsInLoop, _undoCount);
        IsInLoop = true;
        var loop = AddBody(new JsonObject { ["foreach"] = list.Value.Write() }.With("max_concurrency", body.MaxConcurrency), end);
        IsInLoop = wasInLoop;
        CountUndo(body.IsOfSagas);
        return loop.With("rollback", body.IsOfSagas ? "each" : _undoCount > undosBefore ? "together" : null);
    }

    private JsonArray WriteAll(IEnumerable<PlannedTask> finalTasks) => new([.. SortByDependency(finalTasks).Select(Write)]);

    private JsonObject Write(PlannedTask task)
    {
        var name = task.Call is { } call ? DocumentSyntax.TaskIdPrefixOf(call.Resolve(options).Tool) : task.Name;
        task.Id = $"{name}-{_countsByName[name] = _countsByName.GetValueOrDefault(name) + 1}";
        return task.Write(this);
    }
}

/// <summary>
/// Holds the flow that a loop runs for each element, and the loop's options. <c>IsOfSagas</c> rolls back each element separately.
/// </summary>
internal sealed record LoopBody(UntypedFlow Body, int? MaxConcurrency, bool IsOfSagas = false);
