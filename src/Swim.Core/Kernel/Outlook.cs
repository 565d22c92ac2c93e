using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Runs;

namespace Swim.Core.Kernel;

/// <summary>Tells a host with a virtual clock how far it may jump: what is under way, and when the next deadline is.</summary>
internal sealed class Outlook(ReplicaParts parts)
{
    /// <summary>True while a task planned here waits for a limit or a slot, or is claimed.</summary>
    public bool HasOpenTasks => parts.Planner is var planner
        && (planner.Waiting.Queue.Tasks.Count > 0 || planner.Waiting.Gates.Count > 0 || planner.Claims.Workflows.Any());

    /// <summary>From <paramref name="now"/> until the first wait, timeout, retry or tick of a schedule; null if there is none.</summary>
    public TimeSpan? UntilDeadline(Now now)
    {
        var (ticks, atMs) = (parts.Planner.Waiting.Retries.NextTicks, parts.Commands.Schedules.NextMs);
        TimeSpan? planned = ticks == long.MaxValue ? null : new TimeSpan(ticks - now.Ticks);
        TimeSpan? scheduled = atMs == long.MaxValue ? null : TimeSpan.FromMilliseconds(Math.Clamp(atMs - now.WallMs, 0, int.MaxValue));
        return planned is null || scheduled < planned ? scheduled : planned;
    }

    /// <summary>True if a task's next attempt is due within that time.</summary>
    public bool HasRetryWithin(Now now, TimeSpan time) => parts.Planner.Waiting.Retries.DueBy(now.After(time)).Any(IsRetry);

    private bool IsRetry(TaskRef due) => due.Task >= 0 && parts.Store.Find(due.Workflow)?.Run?[due.Task] == TaskState.RetryWait;
}
