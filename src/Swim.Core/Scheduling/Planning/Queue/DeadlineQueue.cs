using System.Runtime.InteropServices;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// A timer queue with at most one deadline for each task. The planner uses it for retry delays, timeouts and replanning. Deadlines stand
/// for wall-clock times, so they come closer when the wall clock jumps forward and the monotonic clock doesn't, as after the machine has
/// slept.
/// </summary>
internal sealed class DeadlineQueue(TurnContext turn)
{
    private const int BurstMin = 1_024;

    private readonly PagedSet<ByTime> _normal = new();
    private readonly PagedSet<ByTime> _urgent = new();
    private readonly PagedSet<ByTask> _byTask = new();
    private readonly ClockJumpDetector _jumps = new();
    private long _skippedTicks;

    // How many deadlines without a delay were added at the time `Ticks`, which is the time of one turn.
    private (long Ticks, int Count) _immediateCount;

    /// <summary>True if the deadlines limit a wait on this node, which a clock jump must not cut short.</summary>
    public bool IgnoresJumps { get; init; }

    /// <summary>The earliest deadline, or <c>long.MaxValue</c> if there is none.</summary>
    public long NextTicks => First is { } first ? first.Ticks - SkippedTicks() : long.MaxValue;

    /// <summary>All deadlines with their tasks, earliest first.</summary>
    public IEnumerable<(long Ticks, TaskRef Task)> All => (_urgent.Count == 0 ? _normal.AsEnumerable() : _normal.Concat(_urgent).Order())
        .Select(deadline => (deadline.Ticks - SkippedTicks(), deadline.Task));

    public int Count => _byTask.Count;

    // A circuit breaker that closes wakes all its tasks at once. That is a burst too, so those timers don't count as urgent.
    private bool IsInBurst => _immediateCount.Count >= BurstMin;

    private ByTime? FirstUrgent => _urgent.Count > 0 ? _urgent.Min : null;

    private ByTime? First => _normal.Count == 0 || FirstUrgent?.CompareTo(_normal.Min) < 0 ? FirstUrgent : _normal.Min;

    /// <summary>
    /// Sets or replaces a task's deadline. A deadline that is due immediately or belongs to a critical task is urgent, and doesn't wait
    /// behind a burst of other timers. If the delay was capped, the real deadline is <paramref name="laterSeconds"/> after it.
    /// </summary>
    public void Add(TaskRef task, TimeSpan delay, bool isCritical = false, int laterSeconds = 0)
    {
        Remove(task);
        if (delay <= TimeSpan.Zero)
            _immediateCount = (turn.Now.Ticks, _immediateCount.Ticks == turn.Now.Ticks ? _immediateCount.Count + 1 : 1);
        var deadline = new ByTime(turn.Now.After(delay) + SkippedTicks(), task);
        _byTask.Put(new ByTask(task.Workflow, task.Task, deadline.Ticks, laterSeconds));
        (isCritical || (delay <= TimeSpan.Zero && !IsInBurst) ? _urgent : _normal).Put(deadline);
        if (Assertions.Enabled) Assertions.Check(_byTask.Count == _normal.Count + _urgent.Count, "each task has exactly one deadline");
    }

    public void Remove(TaskRef task)
    {
        if (_byTask.Remove(new ByTask(task.Workflow, task.Task)) is not { Ticks: var ticks }) return;
        if (_urgent.Remove(new ByTime(ticks, task)) is null) _normal.Remove(new ByTime(ticks, task));
    }

    /// <summary>Returns a workflow's timers, with the time until their real deadlines.</summary>
    public List<(int Task, TimeSpan Remaining)> Of(WorkflowId workflow) =>
    [
        .. _byTask.From(new ByTask(workflow, int.MinValue)).TakeWhile(timer => timer.Workflow == workflow).Select(timer => (
            timer.Task, new TimeSpan(timer.Ticks - SkippedTicks() - turn.Now.Ticks) + TimeSpan.FromSeconds(timer.LaterSeconds))),
    ];

    public void RemoveAll(WorkflowId workflow) => Of(workflow).ForEach(timer => Remove(new TaskRef(workflow, timer.Task)));

    /// <summary>Removes and returns the first task whose deadline has passed, or returns null if there is none.</summary>
    public TaskRef? TakeDue(bool isUrgentOnly = false)
    {
        if ((isUrgentOnly ? FirstUrgent : First) is not { } first || first.Ticks - SkippedTicks() > turn.Now.Ticks) return null;
        Remove(first.Task);
        return first.Task;
    }

    // Returns the sum of all forward jumps. Deadlines are stored with this offset added, so that a jump moves them all at once.
    private long SkippedTicks()
    {
        var jumpMs = _jumps.TakeJumpMs(turn.Now);
        if (jumpMs > 0 && !IgnoresJumps) _skippedTicks += jumpMs * Now.TicksPerMs;
        return _skippedTicks;
    }

    private static int Compare(TaskRef left, TaskRef right) =>
        left.Workflow.CompareTo(right.Workflow) is not 0 and var order ? order : left.Task.CompareTo(right.Task);

    private readonly record struct ByTime(long Ticks, TaskRef Task) : IComparable<ByTime>
    {
        public int CompareTo(ByTime other) => Ticks != other.Ticks ? Ticks.CompareTo(other.Ticks) : Compare(Task, other.Task);
    }

    // With a nested `TaskRef`, padding would make each entry 8 bytes larger.
    [StructLayout(LayoutKind.Auto)]
    private readonly record struct ByTask(WorkflowId Workflow, int Task, long Ticks = 0, int LaterSeconds = 0) : IComparable<ByTask>
    {
        public int CompareTo(ByTask other) => Compare(new TaskRef(Workflow, Task), new TaskRef(other.Workflow, other.Task));
    }
}
