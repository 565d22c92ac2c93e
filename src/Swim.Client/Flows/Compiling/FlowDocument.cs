using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Writes the document of a flow. Order and IDs of the tasks come from a walk back from the output, so they depend on the graph alone.
/// Idempotency keys rest on this text: a change to it makes a repeated submission another workflow.
/// </summary>
internal sealed class FlowDocument
{
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Dictionary<string, int> _uses = new(StringComparer.Ordinal);

    public static string Write(Term flow, FlowOptions options)
    {
        var head = new JsonObject { ["name"] = options.Name }
            .With("timeout", Spelling.Milliseconds(options.Timeout) is { } ms ? $"{ms}ms" : null)
            .With("consistency", options.NeedsMajority ? "majority" : null);
        return new FlowDocument().AddBody(head, flow.Apply(Variable("$INPUT"), options.Json)).ToJsonString(Plain);
    }

    public static Port Loop(Port list, Term each, int? maxConcurrency, JsonSerializerOptions json)
    {
        var end = each.Apply(Variable("$ITEM"), json);
        return new PlannedTask("map", list.After, document =>
            document.AddBody(new JsonObject { ["foreach"] = list.Value.Write() }.With("max_concurrency", maxConcurrency), end)).Output;
    }

    private static Port Variable(string name) => new(new Wire.Computed(() => name, IsVariable: true), []);

    // Each task comes after those that it waits for.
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

    private JsonObject AddBody(JsonObject fields, Port end)
    {
        // A document needs a task.
        if (end.After.Count == 0) end = end.AsTask().Output;
        fields["tasks"] = new JsonArray([.. InOrder(end.After).Select(Write)]);
        fields["output"] = end.Value.Write();
        return fields;
    }

    private JsonObject Write(PlannedTask task)
    {
        task.Id = $"{task.Name}-{_uses[task.Name] = _uses.GetValueOrDefault(task.Name) + 1}";
        return task.Write(this);
    }
}
