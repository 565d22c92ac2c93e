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
    private const int CrowdMin = 1_024;

    private readonly PagedSet<ByTime> _usual = new();
    private readonly PagedSet<ByTime> _urgent = new();
    private readonly PagedSet<ByTask> _byTask = new();
    private readonly ClockJumps _jumps = new();
    private long _skippedTicks;
    private (long Ticks, int Count) _dueAtOnce;

    /// <summary>True for deadlines that limit a wait on this node, which a jump must not cut short.</summary>
    public bool IgnoresJumps { get; init; }

    /// <summary>When the first is due.</summary>
    public long NextTicks => First is { } first ? first.Ticks - SkippedTicks() : long.MaxValue;

    /// <summary>All with their times, the earliest first.</summary>
    public IEnumerable<(long Ticks, TaskRef Task)> All => (_urgent.Count == 0 ? _usual.AsEnumerable() : _usual.Concat(_urgent).Order())
        .Select(one => (one.Ticks - SkippedTicks(), one.Task));

    public int Count => _byTask.Count;

    // A breaker that closes wakes all its tasks at once, which is a burst too.
    private bool IsCrowded => _dueAtOnce.Count >= CrowdMin;

    private ByTime? FirstUrgent => _urgent.Count > 0 ? _urgent.Min : null;

    private ByTime? First => _usual.Count == 0 || FirstUrgent?.CompareTo(_usual.Min) < 0 ? FirstUrgent : _usual.Min;

    /// <summary>What is due at once is urgent, and so is the timer of a critical task. Neither waits behind a burst of other timers.</summary>
    public void Add(TaskRef task, TimeSpan after, bool isCritical = false)
    {
        Remove(task);
        if (after <= TimeSpan.Zero) _dueAtOnce = (call.Now.Ticks, _dueAtOnce.Ticks == call.Now.Ticks ? _dueAtOnce.Count + 1 : 1);
        var deadline = new ByTime(call.Now.After(after) + SkippedTicks(), task);
        _byTask.Put(new ByTask(deadline.Ticks, task));
        (isCritical || (after <= TimeSpan.Zero && !IsCrowded) ? _urgent : _usual).Put(deadline);
    }

    public void Remove(TaskRef task)
    {
        if (_byTask.Remove(new ByTask(0, task)) is not { Ticks: var ticks }) return;
        if (_urgent.Remove(new ByTime(ticks, task)) is null) _usual.Remove(new ByTime(ticks, task));
    }

    /// <summary>Takes out the first task whose time has come; null where there is none.</summary>
    public TaskRef? TakeDue(bool isUrgentOnly = false)
    {
        if ((isUrgentOnly ? FirstUrgent : First) is not { } first || first.Ticks - SkippedTicks() > call.Now.Ticks) return null;
        Remove(first.Task);
        return first.Task;
    }

    // The sum of all jumps forward. Deadlines are stored with it, so that a jump moves them all at once.
    private long SkippedTicks()
    {
        var jumpMs = _jumps.Take(call.Now);
        if (jumpMs > 0 && !IgnoresJumps) _skippedTicks += jumpMs * Now.TicksPerMs;
        return _skippedTicks;
    }

    private static int Compare(TaskRef one, TaskRef other) =>
        one.Workflow.CompareTo(other.Workflow) is not 0 and var order ? order : one.Task.CompareTo(other.Task);

    private readonly record struct ByTime(long Ticks, TaskRef Task) : IComparable<ByTime>
    {
        public int CompareTo(ByTime other) => Ticks != other.Ticks ? Ticks.CompareTo(other.Ticks) : Compare(Task, other.Task);
    }

    private readonly record struct ByTask(long Ticks, TaskRef Task) : IComparable<ByTask>
    {
        public int CompareTo(ByTask other) => Compare(Task, other.Task);
    }
}
