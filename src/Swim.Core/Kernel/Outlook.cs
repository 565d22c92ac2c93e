using Swim.Core.Planning;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Kernel;

/// <summary>
/// Tells a host with a virtual clock, such as the test cluster, how far it may advance the time. It reports whether this node's planner has
/// work in progress, and when its next deadline is.
/// </summary>
internal sealed class Outlook(ReplicaParts parts)
{
    /// <summary>True while a task that this node plans is waiting for a limit or a slot, or is claimed.</summary>
    public bool HasOpenTasks =>
        parts.Due.IsBehind || Waiting.Queue.Tasks.Count > 0 || Waiting.Gates.Count > 0 || parts.Planner.Claims.Workflows.Any();

    /// <summary>
    /// Like <c>HasOpenTasks</c>, but without the tasks whose handler no worker has, because advancing the time doesn't help those.
    /// </summary>
    public bool HasLiveTasks => parts.Due.IsBehind || parts.Planner.Claims.Workflows.Any() || Waiting.Queue.NextTicks != long.MaxValue
        || Waiting.Queue.Tasks.Lines.Any(line => line.Count > 0 && IsServed(line.Key.Need))
        || Waiting.Gates.Tasks.Any(task => Waiting.Queue.Tasks.Find(task) is null);

    private WaitingRoom Waiting => parts.Planner.Waiting;

    /// <summary>
    /// Returns the time from <paramref name="now"/> until a task or a schedule next advances because of time alone, or null if none will.
    /// </summary>
    public TimeSpan? UntilDeadline(Now now)
    {
        if (parts.Due.IsBehind) return TimeSpan.Zero;
        long[] all =
        [
            Waiting.Retries.NextTicks, Waiting.Queue.NextTicks, Waiting.Limits.NextRateTicks, .. Waiting.Breakers.ProbeTicks,
            TicksOf(now, parts.Commands.Schedules.NextMs),
        ];
        return Until(now, all.Min());
    }

    /// <summary>Returns the time until the next occurrence of any schedule, or null if there is none.</summary>
    public TimeSpan? UntilTick(Now now) => Until(now, TicksOf(now, parts.Commands.Schedules.NextTickMs));

    /// <summary>
    /// Returns the time until the first timer that is more than <c>after</c> away, or null. Timers are delays, the timeouts of waits and
    /// workflows, and the pauses of circuit breakers.
    /// </summary>
    public TimeSpan? UntilTimer(Now now, TimeSpan after)
    {
        var from = now.After(after);
        var first = Waiting.Retries.All.Where(due => due.Ticks > from && IsTimer(due.Task)).Select(static due => due.Ticks)
            .FirstOrDefault(long.MaxValue);
        return Until(now, Waiting.Breakers.ProbeTicks.Where(ticks => ticks > from).Append(first).Min());
    }

    /// <summary>Returns true if a task's next attempt is due within the given time.</summary>
    public bool HasRetryWithin(Now now, TimeSpan time) => RetriesWithin(now, time).Any();

    /// <summary>
    /// Returns true if the workflow's tree has a task that is ready, is running, or will be retried within the given time.
    /// </summary>
    public bool IsAtWork(WorkflowId workflow, Now now, TimeSpan time)
    {
        if (parts.Due.IsBehind) return true;
        var ready = Waiting.Queue.Tasks.Entries.Select(static entry => entry.Item).Concat(Waiting.Gates.Tasks);
        return RetriesWithin(now, time).Concat(ready).Concat(Waiting.Breakers.Held).Select(static task => task.Workflow)
            .Concat(parts.Planner.Claims.Workflows).Select(RootOf).Contains(RootOf(workflow));
    }

    /// <summary>Returns the reason why a workflow method's run is blocked, or null if it isn't.</summary>
    public string? WhyBlocked(WorkflowId workflow) => parts.Store.Find(workflow)?.Run?.Method is { Block: { } block } method
        ? $"The run {workflow} of {method.Task.Tool} is blocked with {block.Code}: {block.Message}"
        : null;

    /// <summary>
    /// Announces whether many jumps of the clock will follow. If so, the deletion of expired workflows doesn't run after every jump.
    /// </summary>
    public void ExpectJumps(bool areMany) => parts.Replicator.SweepsRarely = areMany;

    private static TimeSpan? Until(Now now, long ticks) => ticks == long.MaxValue ? null : new TimeSpan(ticks - now.Ticks);

    private static long TicksOf(Now now, long wallMs) =>
        wallMs == long.MaxValue ? long.MaxValue : now.After(TimeSpan.FromMilliseconds(Math.Clamp(wallMs - now.WallMs, 0, int.MaxValue)));

    private WorkflowId RootOf(WorkflowId workflow) => parts.Store.Find(workflow)?.RootId ?? workflow;

    private bool IsServed(TaskNeed need) =>
        !need.IsForWorker || Waiting.Offers.Directory.GroupsOn(static _ => true).Any(group => group.Meets(need));

    private IEnumerable<TaskRef> RetriesWithin(Now now, TimeSpan time) =>
        Waiting.Retries.All.TakeWhile(due => due.Ticks <= now.After(time)).Select(static due => due.Task).Where(IsRetry);

    private bool IsRetry(TaskRef due) => due.Task >= 0 && parts.Store.Find(due.Workflow)?.Run?[due.Task] == TaskState.RetryWait;

    private bool IsTimer(TaskRef due) => parts.Store.Find(due.Workflow) is { IsOpen: true, Run: { } run } && (Agenda.IsWhole(due)
        ? Agenda.IsTimeout(due) || due.Task == Agenda.Timer
        : run[due.Task] == TaskState.Running && run.Definition.Tasks[due.Task].Tool == ControlTools.Wait);
}
