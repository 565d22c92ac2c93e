using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The context in which the variables of an expression are looked up: a workflow, and usually one of its tasks. Without a task, only the
/// variables of the workflow as a whole and of its ancestors are visible.
/// </summary>
internal sealed record ValueScope(WorkflowCells Cells, int? Task)
{
    /// <summary>
    /// The task outcomes that were recorded when the attempt or child workflow started. They take precedence over the current outcomes.
    /// </summary>
    public IReadOnlyList<DependencyOutcome> Given { get; init; } = [];

    /// <summary>The generation of the task, which increases each time that the task is reopened.</summary>
    public int Generation { get; init; }

    public int Attempt { get; init; } = 1;

    /// <summary>The task's own output, which its <c>until</c> condition can read.</summary>
    public DocumentNode? OwnOutput { get; init; }

    /// <summary>The index of the loop element (iteration) that contains the task, or 0 outside a loop.</summary>
    public int Element => Cells.Definition!.Template is null ? 0 : (Task ?? 0) / Cells.Definition.TasksPerElement;

    /// <summary>
    /// The scope of the task that runs this child workflow. Null for a top-level workflow, or if the parent isn't on this node.
    /// </summary>
    public ValueScope? Outer => Cells is { Parent: { } parent, Lineage: { } lineage }
        ? new ValueScope(parent, lineage.Task) { Given = lineage.InputOutcomes, Generation = lineage.Round }
        : null;

    /// <summary>The round of the nearest <c>until</c>, starting at 1.</summary>
    public int Round => Task is { } task && Cells.Definition!.Tasks[task].Flow.Until is not null
        ? Generations.RoundOf(Cells, task, Generation)
        : Outer?.Round ?? 1;
}
