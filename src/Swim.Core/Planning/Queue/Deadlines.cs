using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// At most one deadline for each task. Deadlines stand for wall time, so they come nearer when the wall clock jumps forward and the
/// monotonic clock does not, as after a sleep.
/// </summary>
internal sealed class Deadlines(ReplicaCall call)
{
    private readonly SortedSet<(long Ticks, WorkflowId Workflow, int Task)> _ordered = [];
    private readonly Dictionary<TaskRef, long> _ticks = [];
    private readonly ClockJumps _jumps = new();
    private long _skippedTicks;

    /// <summary>True for deadlines that limit a wait on this node, which a jump must not cut short.</summary>
    public bool IgnoresJumps { get; init; }

    /// <summary>When the first is due.</summary>
    public long NextTicks => _ordered.Count == 0 ? long.MaxValue : _ordered.Min.Ticks - SkippedTicks();

    /// <summary>All with their times, the earliest first.</summary>
    public IEnumerable<(long Ticks, TaskRef Task)> All =>
        _ordered.Select(one => (one.Ticks - SkippedTicks(), new TaskRef(one.Workflow, one.Task)));

    public void Add(TaskRef task, TimeSpan after)
    {
        Remove(task);
        _ordered.Add((_ticks[task] = call.Now.After(after) + SkippedTicks(), task.Workflow, task.Task));
    }

    public void Remove(TaskRef task)
    {
        if (_ticks.Remove(task, out var ticks)) _ordered.Remove((ticks, task.Workflow, task.Task));
    }

    /// <summary>Takes out the first task whose time has come; null where there is none.</summary>
    public TaskRef? TakeDue()
    {
        if (NextTicks > call.Now.Ticks) return null;
        var task = new TaskRef(_ordered.Min.Workflow, _ordered.Min.Task);
        Remove(task);
        return task;
    }

    // The sum of all jumps forward. Deadlines are stored with it, so that a jump moves them all at once.
    private long SkippedTicks()
    {
        var jumpMs = _jumps.Take(call.Now);
        if (jumpMs > 0 && !IgnoresJumps && !InjectedBugs.Is(Mutant.JumpWakesNobody)) _skippedTicks += jumpMs * Now.TicksPerMs;
        return _skippedTicks;
    }
}
