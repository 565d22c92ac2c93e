using Swim.Core.Cells;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Runs;

namespace Swim.Core.Planning.Control;

/// <summary>
/// Schedules a workflow or task to be planned again although none of its cells has changed, for example at a timeout or when the turn's
/// budget ran out. The entries are timers in the planner's <c>DeadlineQueue</c>.
/// </summary>
internal sealed class Agenda(Deadlines deadlines, TimeSpan sleepMax)
{
    // A timer is keyed by workflow and task index. These negative indexes stand for timers of the workflow as a whole.
    private const int Work = -1;
    private const int Timeout = -2;

    /// <summary>The index of the timer for a rollback that is waiting for cells to arrive.</summary>
    public const int Rollback = -3;

    /// <summary>The index of the timer for a continuation whose parent isn't available.</summary>
    public const int Parent = -4;

    /// <summary>The index of the timer for a workflow method's next deadline.</summary>
    public const int Timer = -5;

    /// <summary>The delay before the planner checks again for cells that are still being replicated.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    public static bool IsWhole(TaskRef due) => due.Task < 0;

    public static bool IsTimeout(TaskRef due) => due.Task == Timeout;

    /// <summary>Plans the workflow in this turn if the budget allows, and otherwise in the next turn.</summary>
    public void Soon(WorkflowId workflow) => deadlines.Add(new TaskRef(workflow, Work), TimeSpan.Zero);

    public void Soon(WorkflowCells cells, int task)
    {
        cells.Run!.Touch(task);
        Soon(cells.Id);
    }

    /// <summary>Plans the workflow or task after a short delay, by which time missing cells may have arrived.</summary>
    public void Later(WorkflowId workflow, int task = Work) => deadlines.Add(new TaskRef(workflow, task), Patience);

    public void After(long ms, WorkflowId workflow, int task = Timeout, bool isCritical = false) =>
        deadlines.Add(new TaskRef(workflow, task), TimeSpan.FromMilliseconds(Math.Min(ms, sleepMax.TotalMilliseconds)), isCritical);

    public void Drop(WorkflowId workflow, int task = Timeout) => deadlines.Remove(new TaskRef(workflow, task));
}
