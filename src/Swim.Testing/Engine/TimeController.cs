using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation;

namespace Swim.Testing.Engine;

/// <summary>
/// Advances the virtual time of a test cluster for the <c>Driver</c>. It runs event by event while work is in progress, and skips the idle
/// time between deadlines. Each method whose name starts with Try takes one small step, and returns false if it has nothing to do.
/// </summary>
/// <remarks>
/// A timer is a deadline that the application can observe: a delay, a timeout or a circuit breaker's pause. The clock advances by itself to
/// retries, but passes a timer only if the test advances it or waits for a workflow. The same holds for a schedule's occurrence, except
/// that settling passes those that precede a retry. All <c>long</c> times in this class are virtual ticks.
/// </remarks>
internal sealed class TimeController : IObserver
{
    // If a write causes another write, that happens within this time.
    private static readonly TimeSpan AfterWrite = TimeSpan.FromMilliseconds(300);

    // A planner checks its deadlines twice within this time.
    private static readonly TimeSpan AfterDeadline = TimeSpan.FromMilliseconds(200);

    // Work that starts this long before a timer has finished by the time that the timer is due.
    private static readonly TimeSpan BeforeTimer = AfterDeadline + AfterWrite;

    // A task counts as stuck after this time without a write. It exceeds every lease, and the wait for the node of an 'at_most_once' task.
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(90);

    // The furthest that the clock advances by itself after the test has acted.
    private static readonly TimeSpan AutoAdvanceMax = TimeSpan.FromMinutes(10);

    // Nodes don't recognize a shorter suspension as a pause, and so wouldn't compensate for it.
    private static readonly TimeSpan SkipMin = TimeSpan.FromSeconds(2.5);

    // A node sweeps all buckets within this time. Sweeping normally for this long ensures that expired workflows are gone when an advance
    // ends.
    private static readonly TimeSpan SweepTime = TimeSpan.FromMinutes(10);

    private readonly SimCluster _cluster;
    private readonly TimeSkipper _skipper;
    private readonly Action<long> _onTimeChanged;

    // How long before a deadline the nodes are resumed. In a cluster of several nodes, they need 10 s until they trust their limits again.
    private readonly TimeSpan _wakeLead;

    // The simulation runs event by event until this time.
    private long _runUntil;

    // The time of the last write or other activity.
    private long _lastActivityAt;

    // The clock doesn't advance by itself beyond this time.
    private long _autoAdvanceUntil;

    // Until this time, the recovery from an injected fault may pass timers.
    private long _recoveringUntil;

    // The start and end of the current advance.
    private long _advanceStart;
    private long _advanceEnd;

    // The time that the test asked to advance to. Settling before an advance takes time, so _advanceEnd may be later.
    // _nextTimerAfterRequest is the first timer after the requested time, which the advance must not pass.
    private long _requestedEnd;
    private long _nextTimerAfterRequest;

    // After an exact advance, the visible clock stays at this time, even if answering a call runs the nodes a little further.
    private long? _stopsAt;

    // The time that the application's clock shows.
    private long _visibleTicks;
    private bool _isAutoAdvancing;
    private bool _isSettling;

    public TimeController(SimCluster cluster, TimeSkipper skipper, Action<long> onTimeChanged)
    {
        (_cluster, _skipper, _onTimeChanged) = (cluster, skipper, onTimeChanged);
        _wakeLead = TimeSpan.FromSeconds(cluster.Nodes.Count > 1 ? 15 : 0.05);
        cluster.World.Observers.Add(this);
    }

    /// <summary>True if the clock advances by itself for retries and unfinished tasks.</summary>
    public required bool AutoAdvance { get; init; }

    public long Ticks => _cluster.Timeline.Ticks;

    /// <summary>A counter that increases whenever a workflow may have changed on any node.</summary>
    public long Changes { get; private set; }

    public bool IsAdvancing => Ticks < _advanceEnd;

    /// <summary>During an advance, the distance to its start or its end, whichever is nearer.</summary>
    public TimeSpan DistanceToAdvanceEdge => new(Math.Min(Ticks - _advanceStart, _advanceEnd - Ticks));

    /// <summary>Called when the test has given the cluster something to do.</summary>
    public void OnNewWork()
    {
        if (IsAdvancing) return;
        _autoAdvanceUntil = Ticks + AutoAdvanceMax.Ticks;
        _isAutoAdvancing = AutoAdvance;
        _stopsAt = null;
    }

    /// <summary>Called when the test waits for a workflow. A clock that was stopped by an exact advance then continues.</summary>
    public void OnAwaited()
    {
        if (_stopsAt is not null) OnNewWork();
    }

    /// <summary>
    /// Called when a fault has been injected into an attempt. The test didn't ask for the time that the recovery takes, so timers must not
    /// cut it short.
    /// </summary>
    public void OnFault() => _recoveringUntil = Ticks + StuckAfter.Ticks;

    /// <summary>
    /// Called when the test waits for the cluster without naming a time. Until the cluster is idle, retries pass the occurrences of
    /// schedules, because a frequent schedule would otherwise leave unrelated jobs half done.
    /// </summary>
    public void Settle() => _isSettling = true;

    public void OnIdle() => _isSettling = false;

    /// <summary>Stops advancing to retries until there is new work. Only work in progress continues.</summary>
    public void HoldRetries() => _isAutoAdvancing = false;

    /// <summary>Records which timers an advance may pass. Call it before the cluster settles for that advance.</summary>
    public void PlanAdvance(TimeSpan time)
    {
        _requestedEnd = Ticks + time.Ticks;
        _nextTimerAfterRequest = TicksAfter(_skipper.UntilTimer(time));
    }

    public void Advance(TimeSpan time)
    {
        _advanceStart = Ticks;
        _advanceEnd = Ticks + time.Ticks;
        _autoAdvanceUntil = _advanceEnd + AutoAdvanceMax.Ticks;
    }

    public void AdvanceExactly(TimeSpan time)
    {
        _advanceStart = Ticks;
        _stopsAt = _autoAdvanceUntil = _requestedEnd = _advanceEnd = _visibleTicks + time.Ticks;
        PublishTime();
    }

    /// <summary>
    /// Keeps the simulation running for the given time, because something is in progress that will have an effect by then.
    /// </summary>
    public void KeepRunning(TimeSpan time)
    {
        _runUntil = Math.Max(_runUntil, Ticks + time.Ticks);
        _lastActivityAt = Ticks;
        Changes++;
    }

    public void OnWriting(int node, Cell cell, Now now) => KeepRunning(AfterWrite);

    public void OnAppended(int node, ReadOnlyMemory<byte> record) => Changes++;

    /// <summary>Runs the next events.</summary>
    public void Step() => RunUntil(Math.Min(_cluster.Timeline.NextTicks, Ticks + AfterDeadline.Ticks));

    public void RunUntil(long ticks)
    {
        _cluster.Timeline.RunUntil(ticks);
        PublishTime();
    }

    /// <summary>Runs the next events if work is in progress.</summary>
    public bool TryContinueWork()
    {
        if (Ticks >= Math.Min(_runUntil, _autoAdvanceUntil)) return false;
        RunUntil(Math.Min(_cluster.Timeline.NextTicks, Math.Min(_runUntil, _autoAdvanceUntil)));
        return true;
    }

    /// <summary>Advances toward the time that the test has requested, but not beyond the next run of a background service.</summary>
    public bool TryAdvance(long nextServiceTicks)
    {
        if (IsAdvancing && Ticks >= _requestedEnd && IsTimerInTheWay()) _advanceEnd = Ticks;
        if (IsAdvancing) SkipToNextDeadline(Math.Min(Ticks < _requestedEnd ? _requestedEnd : _advanceEnd, nextServiceTicks));
        return IsAdvancing || Ticks < Math.Min(_runUntil, _autoAdvanceUntil);
    }

    /// <summary>
    /// Advances for unfinished tasks unless they are stuck, and for retries that are due soon. It stops before the next timer.
    /// </summary>
    public bool TryFinishWork(long nextServiceTicks)
    {
        if (!_isAutoAdvancing) return false;
        if (Ticks < _recoveringUntil && _skipper.HasRunnableTasks)
            return TryWorkUntil(_autoAdvanceUntil, nextServiceTicks, _skipper.HasOpenTasks);
        var limit = Math.Min(_autoAdvanceUntil, TicksAfter(_skipper.UntilTimer(TimeSpan.Zero)) - BeforeTimer.Ticks);
        var hasRetry = _isSettling && limit > Ticks && _skipper.HasRetryWithin(new TimeSpan(limit - Ticks));
        if (!hasRetry) limit = Math.Min(limit, TicksAfter(_skipper.UntilOccurrence) - BeforeTimer.Ticks);
        return TryWorkUntil(limit, nextServiceTicks, _skipper.HasRunnableTasks);
    }

    /// <summary>
    /// Advances for a workflow that the test is waiting for. Waiting implies the time that its tasks and retries need, so timers on the way
    /// are passed.
    /// </summary>
    public bool TryFinishAwaited(IEnumerable<WorkflowId> awaited, long nextServiceTicks) =>
        _isAutoAdvancing && awaited.Any(workflow => _skipper.HasActiveWork(workflow, new TimeSpan(_autoAdvanceUntil - Ticks)))
        && TryWorkUntil(_autoAdvanceUntil, nextServiceTicks, _skipper.HasOpenTasks);

    private bool TryWorkUntil(long limit, long nextServiceTicks, bool hasTasks)
    {
        if (limit <= Ticks) return false;
        if (hasTasks && Ticks < _lastActivityAt + StuckAfter.Ticks) _runUntil = Ticks + AfterDeadline.Ticks;
        else if (_skipper.HasRetryWithin(new TimeSpan(limit - Ticks))) SkipToNextDeadline(Math.Min(limit, nextServiceTicks));
        else return false;
        return true;
    }

    private bool IsTimerInTheWay() =>
        Math.Min(_nextTimerAfterRequest, TicksAfter(_skipper.UntilOccurrence)) - BeforeTimer.Ticks < Math.Min(
            _advanceEnd, TicksAfter(_skipper.UntilDeadline));

    private long TicksAfter(TimeSpan? time) => Ticks + time?.Ticks ?? long.MaxValue;

    private void PublishTime()
    {
        _visibleTicks = Math.Min(Ticks, _stopsAt ?? long.MaxValue);
        _onTimeChanged(_visibleTicks);
    }

    // An unfinished task may be waiting for something without a known deadline, such as a lease. The skips are therefore limited, and grow
    // with the time since the last activity.
    private void SkipToNextDeadline(long limit)
    {
        var deadline = TicksAfter(_skipper.UntilDeadline);
        if (_skipper.HasOpenTasks) deadline = Math.Min(deadline, Ticks + ((Ticks - _lastActivityAt) / 10));
        var next = Math.Max(Ticks, Math.Min(deadline, limit));
        _skipper.ExpectJumps(IsAdvancing && _requestedEnd - next > SweepTime.Ticks);
        if (next - Ticks > Math.Max(2 * _wakeLead.Ticks, SkipMin.Ticks)) _skipper.Skip(new TimeSpan(next - Ticks) - _wakeLead);
        _runUntil = next + (deadline <= limit ? AfterDeadline.Ticks : 0);
        PublishTime();
    }
}
