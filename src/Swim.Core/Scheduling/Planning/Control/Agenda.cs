using Swim.Core.Cells;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Runs;

namespace Swim.Core.Planning.Control;

/// <summary>When the planner comes back to a workflow or a task although none of its cells changed.</summary>
internal sealed class Agenda(Deadlines deadlines, TimeSpan sleepMax)
{
    // In the place of a task's index: the workflow as a whole.
    private const int Work = -1;
    private const int Timeout = -2;

    /// <summary>The same, for a rollback that waits for cells.</summary>
    public const int Rollback = -3;

    /// <summary>The same, for a continuation that cannot see its parent.</summary>
    public const int Parent = -4;

    /// <summary>The same, for the next deadline of a workflow method.</summary>
    public const int Timer = -5;

    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    public static bool IsWhole(TaskRef due) => due.Task < 0;

    public static bool IsTimeout(TaskRef due) => due.Task == Timeout;

    /// <summary>In this call if its budget allows, else in the next.</summary>
    public void Soon(WorkflowId workflow) => deadlines.Add(new TaskRef(workflow, Work), TimeSpan.Zero);

    public void Soon(WorkflowCells cells, int task)
    {
        cells.Run!.Touch(task);
        Soon(cells.Id);
    }

    /// <summary>When cells that are on their way may have arrived.</summary>
    public void Later(WorkflowId workflow, int task = Work) => deadlines.Add(new TaskRef(workflow, task), Patience);

    public void After(long ms, WorkflowId workflow, int task = Timeout, bool isCritical = false) =>
        deadlines.Add(new TaskRef(workflow, task), TimeSpan.FromMilliseconds(Math.Min(ms, sleepMax.TotalMilliseconds)), isCritical);

    public void Drop(WorkflowId workflow, int task = Timeout) => deadlines.Remove(new TaskRef(workflow, task));
}
