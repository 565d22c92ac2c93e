using Swim.Core.Contract;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Execution.Workers;

/// <summary>An attempt that a worker of this node runs, with its time limits.</summary>
internal sealed class WorkerAttempt(AttemptToken token, WorkerSlots slots, NodeId planner, Now begun)
{
    private const int ReturnsMax = 3;

    private int _returns;
    private long _deadlineTicks = begun.Ticks;
    private long _aliveTicks = begun.Ticks;
    private long _stoppedTicks;
    private long _keyUntilTicks = long.MinValue;

    public AttemptId Id => token.Attempt;

    public string Token { get; } = token.Encode();

    public long StartedUnixMs => token.StartedUnixMs;

    /// <summary>Who dispatched it; none where the worker brought it along.</summary>
    public NodeId Planner => planner;

    /// <summary>Where it runs. Changes when its worker connects to this node again.</summary>
    public WorkerSlots Slots { get; set; } = slots;

    public Worker Worker => Slots.Worker;

    public HandlerOffer Handler => Slots.Handlers[token.Tool];

    public TaskProgress? Progress { get; set; }

    /// <summary>Until when a quorum lets it run; 0 where it needs none.</summary>
    public long LeaseUntilUnixMs { get; set; }

    /// <summary>How it ends, once its worker was told to stop it.</summary>
    public (AttemptOutcomeKind Kind, TaskFailure Failure)? Verdict { get; private set; }

    /// <summary>The era of its worker's breaker in which it began.</summary>
    public int BreakerEra { get; set; }

    /// <summary>True once its end is reported. Its slot is free then.</summary>
    public bool HasEnded { get; set; }

    /// <summary>True while its reported end is not the last word of its handler, which still runs or has succeeded too late.</summary>
    public bool HasMoreToSay { get; set; }

    /// <summary>What its handler has said that its reported end lacks.</summary>
    public ResultInput? LateResult { get; set; }

    /// <summary>True once an owner has asked for <see cref="LateResult"/>.</summary>
    public bool IsAwaited { get; set; }

    /// <summary>True if a success counts for as long as <see cref="KeepsKey"/> holds.</summary>
    public bool AcceptsLateSuccess { get; private set; }

    /// <summary>True while its worker is kept from forgetting it, because its undo depends on what the handler does.</summary>
    public bool WaitsForHandler(Now now) => IsAwaited && HasMoreToSay && now.Since(_stoppedTicks) < WorkerTiming.KeyGrace;

    /// <summary>It may run for at least so long from now.</summary>
    public void Extend(Now now, TimeSpan time)
    {
        _deadlineTicks = Math.Max(_deadlineTicks, now.Ticks + Math.Clamp(time.Ticks, 0, WorkflowLimits.TimeoutMax.Ticks));
        OnAlive(now);
    }

    /// <summary>That much time does not count against its limits.</summary>
    public void Excuse(TimeSpan time)
    {
        _deadlineTicks += time.Ticks;
        _aliveTicks += time.Ticks;
        _stoppedTicks += time.Ticks;
    }

    /// <summary>Its handler gave a sign of life.</summary>
    public void OnAlive(Now now) => (_aliveTicks, _returns) = (now.Ticks, 0);

    /// <summary>Its worker has connected: it gets a moment to repeat an extension, unless it does nothing but connect.</summary>
    public void OnReturned(Now now)
    {
        if (++_returns > ReturnsMax) return;
        var left = token.Timeout.Ticks - (Math.Max(0, now.WallMs - token.StartedUnixMs) * Now.TicksPerMs);
        (_deadlineTicks, _aliveTicks) = (Math.Max(_deadlineTicks, now.Ticks + Math.Max(left, WorkerTiming.Silence.Ticks)), now.Ticks);
    }

    public void Stop(Now now, AttemptOutcomeKind kind, TaskFailure failure) => (Verdict, _stoppedTicks) = ((kind, failure), now.Ticks);

    /// <summary>True when its worker has had its time to stop it.</summary>
    public bool IsOverdue(Now now) => Verdict is not null && now.Since(_stoppedTicks) >= WorkerTiming.StopGrace;

    /// <summary>Its planner says that it has a concurrency key. That holds only while a planner keeps saying so.</summary>
    public void OnKey(Now now, bool acceptsLate) => (_keyUntilTicks, AcceptsLateSuccess) = (now.After(WorkerTiming.KeyNotice), acceptsLate);

    /// <summary>True while its end would give its key to another task, although its handler may still run.</summary>
    public bool KeepsKey(Now now) => now.Ticks < _keyUntilTicks && now.Since(_stoppedTicks) < WorkerTiming.KeyGrace;

    /// <summary>The time limit that it has passed, or null.</summary>
    public TaskFailure? TimeoutAt(Now now)
    {
        if (now.Ticks >= _deadlineTicks)
        {
            return new TaskFailure(
                ToolFailureCode.Timeout, $"The attempt ran longer than {(long)token.Timeout.TotalMilliseconds} ms and any "
                + "extension: raise 'timeout_ms' of the task or the handler's Timeout, or extend the deadline in the handler.", true);
        }

        var limit = Handler.HeartbeatTimeout;
        if (limit == TimeSpan.Zero || now.Since(_aliveTicks) < limit) return null;
        return new TaskFailure(
            "HEARTBEAT_TIMEOUT", $"The attempt reported no progress and no checkpoint for {(long)limit.TotalMilliseconds} ms: "
            + "report more often, or raise the handler's HeartbeatTimeout.", true);
    }
}
