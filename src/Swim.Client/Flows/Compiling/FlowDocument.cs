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
    private readonly Dictionary<string, int> _uses = new(StringComparer.Ordinal);
    private int _undos;

    public FlowOptions Options => options;

    /// <summary>Gets whether the body of a loop is being written.</summary>
    public bool IsInLoop { get; private set; }

    public static string Write(Term flow, IReadOnlyList<Term> cleanUps, FlowOptions options)
    {
        var head = new JsonObject { ["name"] = options.Name }
            .With("timeout", Spelling.Milliseconds(options.Timeout) is { } ms ? $"{ms}ms" : null)
            .With("consistency", options.NeedsMajority ? "majority" : null)
            .With("priority", Spelling.Of(options.Priority))
            .With("max_concurrency", options.MaxConcurrency);
        var (document, input) = (new FlowDocument(options), Variable("$INPUT"));
        document.AddBody(head, flow.Apply(input, options.Json));
        var last = cleanUps.SelectMany(cleanUp => cleanUp.Apply(input, options.Json).After).ToList();
        return Spelling.TextOf(head.With("finally", last.Count == 0 ? null : document.WriteAll(last)));
    }

    public static Port Loop(Port list, LoopBody loop, JsonSerializerOptions json)
    {
        var end = loop.Each.Apply(Variable("$ITEM"), json);
        return new PlannedTask("map", list.After, document => document.WriteLoop(list, end, loop)).Output;
    }

    /// <summary>
    /// Adds a loop whose output is its <see cref="FlowCounts"/>. <paramref name="tolerance"/> is the number or percentage of elements that
    /// may fail, or null.
    /// </summary>
    public static Port CountingLoop(Port list, LoopBody loop, JsonNode? tolerance, JsonSerializerOptions json)
    {
        var end = new Port(Wire.Of(true), loop.Each.Apply(Variable("$ITEM"), json).After);
        var counts = new Contract(typeof(FlowCounts), json).Build(
            (nameof(FlowCounts.Total), new Wire.Computed(() => "$GROUP.total")),
            (nameof(FlowCounts.Succeeded), new Wire.Computed(() => "$GROUP.succeeded")),
            (nameof(FlowCounts.Failed), new Wire.Computed(() => "$GROUP.failed")));
        return new PlannedTask("each", list.After, document => document.WriteLoop(list, end, loop)
            .With("complete", tolerance is null ? null : new JsonObject { ["tolerate"] = tolerance.DeepClone() })
            .With("aggregate", counts.Write())).Output;
    }

    /// <summary>
    /// Counts the compensations that are written, because a loop that contains one must specify its <c>rollback</c> mode.
    /// </summary>
    public void NoteUndo(bool hasUndo) => _undos += hasUndo ? 1 : 0;

    /// <summary>Writes the tasks that <paramref name="end"/> depends on as <c>tasks</c>, and its value as <c>output</c>.</summary>
    public JsonObject AddBody(JsonObject fields, Port end)
    {
        // A document needs at least one task.
        if (end.After.Count == 0) end = end.AsTask().Output;
        fields["tasks"] = WriteAll(end.After);
        fields["output"] = end.Value.Write();
        return fields;
    }

    private static Port Variable(string name) => new(new Wire.Computed(() => name, IsVariable: true), []);

    // Sorts the tasks topologically with a depth-first search, so that each task comes after its dependencies.
    private static IEnumerable<PlannedTask> InOrder(IEnumerable<PlannedTask> last)
    {
        var seen = new HashSet<PlannedTask>();
        var open = new Stack<(PlannedTask Task, bool IsDue)>(last.Reverse().Select(static task => (task, false)));
        while (open.TryPop(out var next))
        {
            if (next.IsDue) yield return next.Task;
            if (!seen.Add(next.Task)) continue;
            open.Push((next.Task, true));
            foreach (var before in next.Task.After.Reverse()) open.Push((before, false));
        }
    }

    private JsonObject WriteLoop(Port list, Port end, LoopBody body)
    {
        var (wasInLoop, undosBefore) = (IsInLoop, _undos);
        IsInLoop = true;
        var loop = AddBody(new JsonObject { ["foreach"] = list.Value.Write() }.With("max_concurrency", body.MaxConcurrency), end);
        IsInLoop = wasInLoop;
        NoteUndo(body.IsOfSagas);
        return loop.With("rollback", body.IsOfSagas ? "each" : _undos > undosBefore ? "together" : null);
    }

    private JsonArray WriteAll(IEnumerable<PlannedTask> last) => new([.. InOrder(last).Select(Write)]);

    private JsonObject Write(PlannedTask task)
    {
        var name = task.Call is { } call ? Spelling.NameOf(call.BoundIn(options).Tool) : task.Name;
        task.Id = $"{name}-{_uses[name] = _uses.GetValueOrDefault(name) + 1}";
        return task.Write(this);
    }
}

/// <summary>
/// Holds the flow that a loop runs for each element, and the loop's options. <c>IsOfSagas</c> rolls back each element separately.
/// </summary>
internal sealed record LoopBody(Term Each, int? MaxConcurrency, bool IsOfSagas = false);
