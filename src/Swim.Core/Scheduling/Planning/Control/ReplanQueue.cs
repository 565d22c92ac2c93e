using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Schedules a workflow or task to be planned again although none of its cells has changed, for example at a timeout or when the turn's
/// budget ran out. The entries are timers in the planner's <c>DeadlineQueue</c>.
/// </summary>
internal sealed class ReplanQueue(DeadlineQueue deadlines, TimeSpan sleepMax)
{
    // A timer is keyed by workflow and task index. These negative indexes stand for timers of the workflow as a whole.
    private const int ReplanIndex = -1;
    private const int TimeoutIndex = -2;

    /// <summary>The index of the timer for a rollback that is waiting for cells to arrive.</summary>
    public const int RollbackIndex = -3;

    /// <summary>The index of the timer for a continuation whose parent isn't available.</summary>
    public const int ParentIndex = -4;

    /// <summary>The index of the timer for a workflow method's next deadline.</summary>
    public const int MethodTimerIndex = -5;

    /// <summary>The index of the timer for the messages that a workflow method is sending.</summary>
    public const int MessageTimerIndex = -7;

    /// <summary>The index of the timer for the deadlines of the requests that wait for a workflow method.</summary>
    public const int ExpiryTimerIndex = -8;

    /// <summary>The delay before the planner checks again for cells that are still being replicated.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    public static bool IsWholeWorkflow(TaskRef due) => due.Task < 0;

    /// <summary>Returns true for a timer of the whole workflow whose time follows from the cells.</summary>
    public static bool IsDeadline(int task) => task is TimeoutIndex or MethodTimerIndex or ExpiryTimerIndex;

    public static bool IsTimeout(TaskRef due) => due.Task == TimeoutIndex;

    public static bool IsForMethod(TaskRef due) => due.Task is MethodTimerIndex or MessageTimerIndex or ExpiryTimerIndex;

    /// <summary>Plans the workflow in this turn if the budget allows, and otherwise in the next turn.</summary>
    public void AddNow(WorkflowId workflow) => deadlines.Add(new TaskRef(workflow, ReplanIndex), TimeSpan.Zero);

    public void AddNow(WorkflowCells cells, int task)
    {
        cells.Run!.Touch(task);
        AddNow(cells.Id);
    }

    /// <summary>Plans the workflow or task after a short delay, by which time missing cells may have arrived.</summary>
    public void AddDelayed(WorkflowId workflow, int task = ReplanIndex) => deadlines.Add(new TaskRef(workflow, task), RetryDelay);

    /// <summary>
    /// Plans the workflow or task after a delay, which is capped at <c>sleepMax</c>. By default, this sets the workflow's timeout timer. A
    /// critical timer doesn't wait behind a burst of other timers.
    /// </summary>
    public void AddAfter(long delayMs, WorkflowId workflow, int task = TimeoutIndex, bool isCritical = false)
    {
        var sleepMs = Math.Min(delayMs, sleepMax.TotalMilliseconds);
        var laterSeconds = (int)Math.Min((delayMs - sleepMs) / TimeSpan.MillisecondsPerSecond, int.MaxValue);
        deadlines.Add(new TaskRef(workflow, task), TimeSpan.FromMilliseconds(sleepMs), isCritical, laterSeconds);
    }

    /// <summary>
    /// Cancels one timer. By default, that is the workflow's timeout timer, and not the timer of <c>AddNow</c> or <c>AddDelayed</c>.
    /// </summary>
    public void Remove(WorkflowId workflow, int task = TimeoutIndex) => deadlines.Remove(new TaskRef(workflow, task));
}
