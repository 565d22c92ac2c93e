using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Simulation;

namespace Swim.Testing.Engine;

/// <summary>
/// Moves virtual time: event by event while something is under way, and in jumps between deadlines. Each method that begins with Try does
/// a little, and gives false when it has no more to do.
/// </summary>
internal sealed class Pace : IObserver
{
    // A write leads to the next within this time, if it leads to any.
    private static readonly TimeSpan AfterWrite = TimeSpan.FromMilliseconds(300);

    // A planner looks at its deadlines twice within it.
    private static readonly TimeSpan AfterDeadline = TimeSpan.FromMilliseconds(200);

    // Work that begins this long before a timer has come to rest by then.
    private static readonly TimeSpan BeforeTimer = AfterDeadline + AfterWrite;

    // Longer than any lease, and than the wait for the node of an 'at_most_once' task.
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan WorkMax = TimeSpan.FromMinutes(10);

    // Nodes take a shorter standstill for no pause, and make no allowance for it.
    private static readonly TimeSpan JumpMin = TimeSpan.FromSeconds(2.5);

    // A node goes round all buckets within this time. So what has expired is gone when an advance ends.
    private static readonly TimeSpan SweepTime = TimeSpan.FromMinutes(10);

    private readonly SimCluster _cluster;
    private readonly TimeJumps _jumps;
    private readonly Action<long> _onMoved;

    // Nodes wake so long before a deadline. Several need 10 s until they trust their limits again.
    private readonly TimeSpan _lead;

    private long _runUntil;
    private long _activeAt;
    private long _workUntil;
    private long _recoversUntil;
    private long _origin;
    private long _target;

    // Settling before an advance takes time, so the target may lie beyond what the test has asked for. The fence is the next timer there.
    private long _asked;
    private long _fence;

    // The clock stands at this time after an exact advance, even if answering a call takes the nodes a little further.
    private long? _stopsAt;
    private long _shown;
    private bool _finishesWork;

    public Pace(SimCluster cluster, TimeJumps jumps, Action<long> onMoved)
    {
        (_cluster, _jumps, _onMoved) = (cluster, jumps, onMoved);
        _lead = TimeSpan.FromSeconds(cluster.Nodes.Count > 1 ? 15 : 0.05);
        cluster.World.Observers.Add(this);
    }

    /// <summary>False: time does not move by itself for retries and open tasks.</summary>
    public required bool AutoAdvance { get; init; }

    /// <summary>True: time that moves by itself does not stop for timers.</summary>
    public required bool PassesTimers { get; init; }

    public long Ticks => _cluster.Timeline.Ticks;

    /// <summary>Rises whenever a workflow may have changed on some node.</summary>
    public long Changes { get; private set; }

    public bool IsAdvancing => Ticks < _target;

    /// <summary>During an advance, the time to its start or to its end, whichever is nearer.</summary>
    public TimeSpan Depth => new(Math.Min(Ticks - _origin, _target - Ticks));

    /// <summary>After settling, true if only the next occurrence of a schedule kept the clock from reaching a retry.</summary>
    public bool IsRetryBehindSchedule => _finishesWork && !PassesTimers && _jumps.UntilTick is not null
        && Math.Min(_workUntil, TicksAfter(_jumps.UntilTimer(TimeSpan.Zero)) - BeforeTimer.Ticks) is var limit
        && limit > Ticks && _jumps.HasRetryWithin(new TimeSpan(limit - Ticks));

    /// <summary>The test has given the cluster something to do.</summary>
    public void OnNewWork()
    {
        if (IsAdvancing) return;
        _workUntil = Ticks + WorkMax.Ticks;
        _finishesWork = AutoAdvance;
        _stopsAt = null;
    }

    /// <summary>The test waits for a workflow, so a clock that was stopped goes on.</summary>
    public void OnAwaited()
    {
        if (_stopsAt is not null) OnNewWork();
    }

    /// <summary>A fault has struck an attempt. The test has not asked for the time of its recovery, so no timer cuts that short.</summary>
    public void OnFault() => _recoversUntil = Ticks + StuckAfter.Ticks;

    /// <summary>Until there is new work, only what is under way goes on.</summary>
    public void HoldRetries() => _finishesWork = false;

    /// <summary>Notes which timers an advance may pass, before the cluster settles for it.</summary>
    public void PlanAdvance(TimeSpan time)
    {
        _asked = Ticks + time.Ticks;
        _fence = TicksAfter(_jumps.UntilTimer(time));
    }

    public void Advance(TimeSpan time)
    {
        _origin = Ticks;
        _target = Ticks + time.Ticks;
        _workUntil = _target + WorkMax.Ticks;
    }

    public void AdvanceExactly(TimeSpan time)
    {
        _origin = Ticks;
        _stopsAt = _workUntil = _asked = _target = _shown + time.Ticks;
        ShowTime();
    }

    /// <summary>Something is under way that shows within this time.</summary>
    public void KeepRunning(TimeSpan time)
    {
        _runUntil = Math.Max(_runUntil, Ticks + time.Ticks);
        _activeAt = Ticks;
        Changes++;
    }

    public void OnWriting(int node, Cell cell, Now now) => KeepRunning(AfterWrite);

    public void OnAppended(int node, ReadOnlyMemory<byte> record) => Changes++;

    /// <summary>Lets the next events happen.</summary>
    public void Step() => RunUntil(Math.Min(_cluster.Timeline.NextTicks, Ticks + AfterDeadline.Ticks));

    public void RunUntil(long ticks)
    {
        _cluster.Timeline.RunUntil(ticks);
        ShowTime();
    }

    /// <summary>Goes on with what is under way.</summary>
    public bool TryRunOn()
    {
        if (Ticks >= Math.Min(_runUntil, _workUntil)) return false;
        RunUntil(Math.Min(_cluster.Timeline.NextTicks, Math.Min(_runUntil, _workUntil)));
        return true;
    }

    /// <summary>Goes towards the time that the test has asked for.</summary>
    public bool TryAdvance(long choreTicks)
    {
        if (IsAdvancing && Ticks >= _asked && !PassesTimers && IsTimerInTheWay()) _target = Ticks;
        if (IsAdvancing) JumpToNext(Math.Min(Ticks < _asked ? _asked : _target, choreTicks));
        return IsAdvancing || Ticks < Math.Min(_runUntil, _workUntil);
    }

    /// <summary>Waits for open tasks unless they are stuck, and for retries that come soon. It stops short of the next timer.</summary>
    public bool TryFinishWork(long choreTicks)
    {
        if (!_finishesWork) return false;
        if (PassesTimers || (Ticks < _recoversUntil && _jumps.HasLiveTasks))
            return TryWorkUntil(_workUntil, choreTicks, _jumps.HasOpenTasks);
        var timer = Math.Min(TicksAfter(_jumps.UntilTimer(TimeSpan.Zero)), TicksAfter(_jumps.UntilTick));
        return TryWorkUntil(Math.Min(_workUntil, timer - BeforeTimer.Ticks), choreTicks, _jumps.HasLiveTasks);
    }

    /// <summary>A test that waits for a workflow asks for the time that its tasks and retries take, with all timers on the way.</summary>
    public bool TryFinishAwaited(IEnumerable<WorkflowId> awaited, long choreTicks) =>
        _finishesWork && awaited.Any(workflow => _jumps.IsAtWork(workflow, new TimeSpan(_workUntil - Ticks)))
        && TryWorkUntil(_workUntil, choreTicks, _jumps.HasOpenTasks);

    private bool TryWorkUntil(long limit, long choreTicks, bool hasTasks)
    {
        if (limit <= Ticks) return false;
        if (hasTasks && Ticks < _activeAt + StuckAfter.Ticks) _runUntil = Ticks + AfterDeadline.Ticks;
        else if (_jumps.HasRetryWithin(new TimeSpan(limit - Ticks))) JumpToNext(Math.Min(limit, choreTicks));
        else return false;
        return true;
    }

    private bool IsTimerInTheWay() =>
        Math.Min(_fence, TicksAfter(_jumps.UntilTick)) - BeforeTimer.Ticks < Math.Min(_target, TicksAfter(_jumps.UntilDeadline));

    private long TicksAfter(TimeSpan? time) => Ticks + time?.Ticks ?? long.MaxValue;

    private void ShowTime()
    {
        _shown = Math.Min(Ticks, _stopsAt ?? long.MaxValue);
        _onMoved(_shown);
    }

    // An open task may also wait for something that has no deadline, such as a lease. So it is looked at, though ever less often.
    private void JumpToNext(long limit)
    {
        var deadline = TicksAfter(_jumps.UntilDeadline);
        if (_jumps.HasOpenTasks) deadline = Math.Min(deadline, Ticks + ((Ticks - _activeAt) / 10));
        var next = Math.Max(Ticks, Math.Min(deadline, limit));
        _jumps.ExpectJumps(IsAdvancing && _asked - next > SweepTime.Ticks);
        if (next - Ticks > Math.Max(2 * _lead.Ticks, JumpMin.Ticks)) _jumps.Skip(new TimeSpan(next - Ticks) - _lead);
        _runUntil = next + (deadline <= limit ? AfterDeadline.Ticks : 0);
        ShowTime();
    }
}
