using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Simulation.Flows;

/// <summary>
/// A workflow or a child as the oracle knows it: what it runs, for which elements, and the values around it when it was started.
/// </summary>
internal sealed record FlowRun(WorkflowId Id, FlowBody Body, IReadOnlyList<JsonNode?> Items, FlowScope Around)
{
    public FlowRun? Parent { get; init; }

    /// <summary>The task of the parent that started it.</summary>
    public int Task { get; init; }

    /// <summary>The effect of that task.</summary>
    public string Effect { get; init; } = $"{Id}";

    /// <summary>The generations in which it and the children around it were started.</summary>
    public string Rounds { get; init; } = "";

    public WorkflowId Root => Parent?.Root ?? Id;

    public int Width => Body.Tasks.Count;

    public IEnumerable<int> Tasks => Enumerable.Range(0, Items.Count * Width);

    public FlowTask this[int task] => Body.Tasks[task % Width];

    /// <summary>The tasks that are written before it, for the same element.</summary>
    public IEnumerable<int> Before(int task) => Enumerable.Range(task - (task % Width), task % Width);

    public IEnumerable<int> NamedBy(int task) => Before(task).Where(other => this[task].Names.Any(name => name.Task == this[other].Id));

    /// <summary>Names what must happen under one idempotency key: by the path of tasks, elements and rounds.</summary>
    public string EffectOf(int task, int round) => $"{Effect}/{NameOf(task)}@{round}";

    /// <summary>The same without rounds.</summary>
    public string PathOf(int task) => $"{Parent?.PathOf(Task) ?? Effect}/{NameOf(task)}";

    private string NameOf(int task)
    {
        if (!Body.IsLoop) return this[task].Id;
        var item = Formula.TextOf(Items[task / Width]);
        return $"{this[task].Id}({item}#{Items.Take(task / Width).Count(other => Formula.TextOf(other) == item)})";
    }
}
