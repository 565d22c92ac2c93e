using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.Kernel;

/// <summary>
/// Tells a host with a virtual clock, such as the test cluster, how far it may advance the time. It reports whether this node's planner has
/// work in progress, and when its next deadline is.
/// </summary>
internal sealed class NextDeadline(ReplicaComponents components)
{
    /// <summary>
    /// True while a task that this node plans is waiting for a limit or a slot, or is assigned to an executor. It is also true while the
    /// planner is still scanning its workflows after a change of owners, or is sending a workflow method's message.
    /// </summary>
    public bool HasOpenTasks =>
        components.DuePlans.IsBehind || Waiting.Queue.Tasks.Count > 0 || Waiting.LimitGate.Count > 0
            || components.Planner.Claims.Workflows.Any() || components.Planner.Courier.IsSending;

    /// <summary>
    /// Like <c>HasOpenTasks</c>, but without the tasks whose handler no worker has, because advancing the time doesn't help those.
    /// </summary>
    public bool HasRunnableTasks =>
        components.DuePlans.IsBehind || components.Planner.Claims.Workflows.Any() || Waiting.Queue.NextTicks != long.MaxValue
        || components.Planner.Courier.IsSending
        // Each line of the queue holds the tasks that need the same kind of executor.
        || Waiting.Queue.Tasks.Lines.Any(line => line.Count > 0 && IsServed(line.Key.Need))
        || Waiting.LimitGate.Tasks.Any(task => Waiting.Queue.Tasks.Find(task) is null);

    private ReadyTaskPipeline Waiting => components.Planner.Waiting;

    /// <summary>
    /// Returns the time from <paramref name="now"/> until a task or a schedule next advances because of time alone, or null if none will.
    /// </summary>
    public TimeSpan? UntilDeadline(Now now)
    {
        if (components.DuePlans.IsBehind) return TimeSpan.Zero;
        long[] deadlines =
        [
            Waiting.Timers.NextTicks, Waiting.Queue.NextTicks, Waiting.LimitOwner.NextRateTicks, .. Waiting.Breakers.ProbeTicks,
            TicksOf(now, components.Commands.Schedules.NextMs),
        ];
        return Until(now, deadlines.Min());
    }

    /// <summary>Returns the time until the next occurrence of any schedule, or null if there is none.</summary>
    public TimeSpan? UntilOccurrence(Now now) => Until(now, TicksOf(now, components.Commands.Schedules.NextOccurrenceMs));

    /// <summary>
    /// Returns the time until the first timer that is more than <c>after</c> away, or null. Timers are delays, the timeouts of waits and
    /// workflows, and the pauses of circuit breakers.
    /// </summary>
    public TimeSpan? UntilTimer(Now now, TimeSpan after)
    {
        var fromTicks = now.After(after);
        var first = Waiting.Timers.All.Where(due => due.Ticks > fromTicks && IsTimer(due.Task)).Select(static due => due.Ticks)
            .FirstOrDefault(long.MaxValue);
        return Until(now, Waiting.Breakers.ProbeTicks.Where(ticks => ticks > fromTicks).Append(first).Min());
    }

    /// <summary>Returns true if a task's next attempt is due within the given time.</summary>
    public bool HasRetryWithin(Now now, TimeSpan time) => RetriesWithin(now, time).Any();

    /// <summary>
    /// Returns true if the workflow's tree has a task that is ready, is running, or will be retried within the given time.
    /// </summary>
    public bool HasActiveWork(WorkflowId workflow, Now now, TimeSpan time)
    {
        if (components.DuePlans.IsBehind) return true;
        var ready = Waiting.Queue.Tasks.Entries.Select(static entry => entry.Item).Concat(Waiting.LimitGate.Tasks);
        return RetriesWithin(now, time).Concat(ready).Concat(Waiting.Breakers.BlockedTasks).Select(static task => task.Workflow)
            .Concat(components.Planner.Claims.Workflows).Select(RootOf).Contains(RootOf(workflow));
    }

    /// <summary>Returns the reason why a workflow method's run is blocked, or null if it isn't.</summary>
    public string? FindBlockReason(WorkflowId workflow) => components.Store.Find(workflow)?.Run?.Method is { BlockReason: { } block } method
        ? $"The run {workflow} of {method.Task.Tool} is blocked with {block.Code}: {block.Message}"
        : null;

    /// <summary>
    /// Announces whether many jumps of the clock will follow. If so, the deletion of expired workflows doesn't run after every jump.
    /// </summary>
    public void ExpectJumps(bool areMany) => components.Replicator.SweepsRarely = areMany;

    private static TimeSpan? Until(Now now, long ticks) => ticks == long.MaxValue ? null : new TimeSpan(ticks - now.Ticks);

    private static long TicksOf(Now now, long wallMs) =>
        wallMs == long.MaxValue ? long.MaxValue : now.After(TimeSpan.FromMilliseconds(Math.Clamp(wallMs - now.WallMs, 0, int.MaxValue)));

    private WorkflowId RootOf(WorkflowId workflow) => components.Store.Find(workflow)?.RootId ?? workflow;

    private bool IsServed(TaskNeed need) =>
        !need.IsForWorker || Waiting.Offers.Directory.GroupsOn(static _ => true).Any(group => group.Meets(need));

    private IEnumerable<TaskRef> RetriesWithin(Now now, TimeSpan time) =>
        Waiting.Timers.All.TakeWhile(due => due.Ticks <= now.After(time)).Select(static due => due.Task).Where(IsRetry);

    // A negative task index stands for a timer of the whole workflow.
    private bool IsRetry(TaskRef due) => due.Task == ReplanQueue.MessageTimerIndex
        || (due.Task >= 0 && components.Store.Find(due.Workflow)?.Run?[due.Task] == TaskState.RetryWait);

    private bool IsTimer(TaskRef due) =>
        components.Store.Find(due.Workflow) is { IsOpen: true, Run: { } run } && (ReplanQueue.IsWholeWorkflow(due)
        ? ReplanQueue.IsTimeout(due) || due.Task is ReplanQueue.MethodTimerIndex or ReplanQueue.ExpiryTimerIndex
        : run[due.Task] == TaskState.Running && run.Definition.Tasks[due.Task].Tool == ControlTools.Wait);
}
