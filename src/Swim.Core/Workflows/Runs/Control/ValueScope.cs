using Swim.Core.Cells;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Runs.Control;

/// <summary>
/// From where variables are looked up: a task of a workflow. Without a task, only what lies around the workflow is seen.
/// </summary>
internal sealed record ValueScope(WorkflowCells Cells, int? Task)
{
    /// <summary>What a claim or a child was given. It goes before what has won by now.</summary>
    public IReadOnlyList<GivenEnd> Given { get; init; } = [];

    public int Generation { get; init; }

    public int Attempt { get; init; } = 1;

    /// <summary>The task's own output, for <c>until</c>.</summary>
    public DocumentNode? Own { get; init; }

    public int Element => Cells.Definition!.Template is null ? 0 : (Task ?? 0) / Cells.Definition.Width;

    /// <summary>That of the task which runs this child; null where the parent is not here.</summary>
    public ValueScope? Outer => Cells is { Parent: { } parent, Lineage: { } lineage }
        ? new ValueScope(parent, lineage.Task) { Given = lineage.Given, Generation = lineage.Round }
        : null;

    /// <summary>The round of the nearest <c>until</c>, from 1.</summary>
    public int Round => Task is { } task && Cells.Definition!.Tasks[task].Flow.Until is not null
        ? Generations.RoundOf(Cells, task, Generation)
        : Outer?.Round ?? 1;
}
