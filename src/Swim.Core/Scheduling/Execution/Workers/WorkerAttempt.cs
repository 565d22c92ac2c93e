using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// An attempt that one of this node's workers is running, with its time limits. To stop it, the node tells the worker and waits for a grace
/// period. After that, the node reports an outcome without the handler, whose own result then counts as late.
/// </summary>
internal sealed class WorkerAttempt(AttemptToken token, WorkerSlots slots, NodeId planner, Now started)
{
    private const int ReconnectsMax = 3;

    /// <summary>When this node assigned or adopted the attempt.</summary>
    private readonly Now _arrived = started;

    /// <summary>The number of reconnections since the handler's last sign of life.</summary>
    private int _reconnects;
    private long _deadlineTicks = started.Ticks;

    /// <summary>The time of the handler's last sign of life.</summary>
    private long _aliveTicks = started.Ticks;

    /// <summary>When the worker was told to stop the attempt. It is meaningful only if <c>StopOutcome</c> is set.</summary>
    private long _stoppedTicks;

    /// <summary>When the planner's latest notice that the attempt has a concurrency key expires.</summary>
    private long _keyUntilTicks = long.MinValue;

    public AttemptId Id => token.Attempt;

    public string Token { get; } = token.Encode();

    public long StartedUnixMs => token.StartedUnixMs;

    /// <summary>The planner that dispatched the attempt, or <c>NodeId.None</c> if the worker brought it from another node.</summary>
    public NodeId Planner => planner;

    /// <summary>The slots in which the attempt runs. They change when its worker reconnects to this node.</summary>
    public WorkerSlots Slots { get; set; } = slots;

    public Worker Worker => Slots.Worker;

    public HandlerOffer Handler => Slots.Handlers[token.Tool];

    public TaskProgress? Progress { get; set; }

    /// <summary>
    /// For a workflow with <c>consistency: majority</c>, the time until which a majority of its owners let the attempt run. It is 0 for
    /// other attempts.
    /// </summary>
    public long LeaseUntilUnixMs { get; set; }

    /// <summary>The outcome to report for the attempt, once its worker has been told to stop it. It is null before that.</summary>
    public (AttemptOutcomeKind Kind, TaskFailure Failure)? StopOutcome { get; private set; }

    /// <summary>
    /// The <c>Era</c> (the number of state changes) of the worker's circuit breaker when the attempt started. The breaker ignores outcomes
    /// from earlier eras.
    /// </summary>
    public int BreakerEra { get; set; }

    /// <summary>True once an outcome has been reported.</summary>
    public bool HasEnded { get; set; }

    /// <summary>True until an outcome is reported, or until a preempted handler has outlasted the grace period.</summary>
    public bool HasSlot { get; set; } = true;

    /// <summary>True if the handler has outlasted the grace period in a process that the node therefore kills.</summary>
    public bool IsHung { get; set; }

    public bool IsPreempted => StopOutcome is (AttemptOutcomeKind.Stopped, { Code: LossPolicy.Preempted });

    public bool IsDecision { get; init; }

    /// <summary>True if the reported outcome isn't the handler's own, because the handler is still running or succeeded too late.</summary>
    public bool ExpectsLateResult { get; set; }

    /// <summary>The handler's result, if the reported outcome doesn't include it.</summary>
    public ResultInput? LateResult { get; set; }

    /// <summary>
    /// True once an owner has asked for <see cref="LateResult"/>, because the task has a compensation that must run if the handler
    /// succeeded.
    /// </summary>
    public bool IsLateResultWanted { get; set; }

    /// <summary>
    /// True if the planner accepts a success after the grace period, for as long as <see cref="KeepsKey"/> delays the outcome.
    /// </summary>
    public bool AcceptsLateSuccess { get; private set; }

    /// <summary>
    /// False if the attempt is known to be its task's last, or is a workflow method's decision, which has no effects. That isn't known of
    /// an attempt that a worker has brought from another node.
    /// </summary>
    public bool MayBeRetried { get; set; } = true;

    /// <summary>True if the attempt was preempted or has timed out, and reporting that could start a retry beside its handler.</summary>
    public bool DelaysRetry => IsPreempted || (MayBeRetried && StopOutcome is (AttemptOutcomeKind.Failed, { Retryable: true }));

    /// <summary>Returns true while the worker must keep the attempt, because its compensation depends on what the handler does.</summary>
    public bool WaitsForHandler(Now now) => IsLateResultWanted && ExpectsLateResult && !IsGivenUp(now);

    /// <summary>Returns the time since the attempt was assigned. The wall clock measures only the time spent on other nodes.</summary>
    public TimeSpan DurationAt(Now now) =>
        now.Since(_arrived.Ticks) + TimeSpan.FromMilliseconds(Math.Max(0, _arrived.WallMs - token.StartedUnixMs));

    /// <summary>Lets the attempt run for at least the given time from now.</summary>
    public void Extend(Now now, TimeSpan duration)
    {
        _deadlineTicks = Math.Max(_deadlineTicks, now.Ticks + Math.Clamp(duration.Ticks, 0, WorkflowLimits.TimeoutMax.Ticks));
        OnAlive(now);
    }

    /// <summary>Excludes a period, such as a debugger's pause, from the attempt's time limits.</summary>
    public void ExtendLimitsBy(TimeSpan duration)
    {
        _deadlineTicks += duration.Ticks;
        _aliveTicks += duration.Ticks;
        _stoppedTicks += duration.Ticks;
    }

    /// <summary>Records a sign of life from the handler, which restarts the heartbeat timeout.</summary>
    public void OnAlive(Now now) => (_aliveTicks, _reconnects) = (now.Ticks, 0);

    /// <summary>
    /// Gives a reconnected worker a moment to repeat an extension of the deadline, unless it keeps reconnecting without any progress.
    /// </summary>
    public void OnReconnected(Now now)
    {
        if (++_reconnects > ReconnectsMax) return;
        var remainingTicks = token.Timeout.Ticks - (Math.Max(0, now.WallMs - token.StartedUnixMs) * Now.TicksPerMs);
        (_deadlineTicks, _aliveTicks) =
            (Math.Max(_deadlineTicks, now.Ticks + Math.Max(remainingTicks, WorkerTiming.Silence.Ticks)), now.Ticks);
    }

    public void Stop(Now now, AttemptOutcomeKind kind, TaskFailure failure) => (StopOutcome, _stoppedTicks) = ((kind, failure), now.Ticks);

    /// <summary>Returns true if the worker was told to stop the attempt, and the grace period has passed.</summary>
    public bool IsOverdue(Now now) => StopOutcome is not null && now.Since(_stoppedTicks) >= WorkerTiming.StopGrace;

    /// <summary>Returns true if the handler of a stopped attempt is no longer waited for, for any reason.</summary>
    public bool IsGivenUp(Now now) => now.Since(_stoppedTicks) >= WorkerTiming.KeyGrace;

    /// <summary>
    /// Records the planner's notice that the attempt has a concurrency key, which limits how many tasks with that key run at once. The
    /// notice expires unless a planner repeats it.
    /// </summary>
    public void OnKeyNotice(Now now, bool acceptsLate) =>
        (_keyUntilTicks, AcceptsLateSuccess) = (now.After(WorkerTiming.KeyNotice), acceptsLate);

    /// <summary>
    /// Returns true while reporting an outcome would give the attempt's key to another task, although its handler may still be running.
    /// </summary>
    public bool KeepsKey(Now now) => now.Ticks < _keyUntilTicks && !IsGivenUp(now);

    /// <summary>Returns the failure for a time limit that the attempt has exceeded, or null.</summary>
    public TaskFailure? TimeoutAt(Now now)
    {
        if (now.Ticks >= _deadlineTicks)
        {
            return new TaskFailure(
                ToolFailureCode.Timeout, $"The attempt ran longer than {(long)token.Timeout.TotalMilliseconds} ms and any "
                + "extension. Raise the timeout of the job, task or handler, or extend the deadline in the handler.", true);
        }

        var limit = Handler.HeartbeatTimeout;
        if (limit == TimeSpan.Zero || now.Since(_aliveTicks) < limit) return null;
        return new TaskFailure(
            "HEARTBEAT_TIMEOUT", $"The attempt reported no progress and no checkpoint for {(long)limit.TotalMilliseconds} ms. "
            + "Report more often, or raise the handler's heartbeat timeout.", true);
    }
}
