using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <content>
/// This part decides whether to follow a step, which is a sudden change of the machine's wall clock. The node's own time ignores a step
/// until most peers confirm it. The node then jumps forward, or it slews back by slowing its time down. A sample is a measurement of one
/// peer's clock, and <c>OffByMs</c> is nonzero while this node's time is too far from the peers' time. See docs/internals/execution.md.
/// </content>
internal sealed partial class ClockMonitor
{
    // Slewing takes back this much on each tick of 100 ms, so that a lease of 10 seconds grows by at most 100 ms.
    private const long SlewPerTickMs = 1;

    // A slewing node pauses when it is this far behind its peers, so that they can catch up.
    private const long MaxSlewLeadMs = 100;

    // A node without samples from any peer follows a step on its own after this time.
    private static readonly TimeSpan UnconfirmedStepDelay = TimeSpan.FromSeconds(10);

    // Live peers that send no samples may be rejecting this node's certificate because of the step. The node is then demoted in this time.
    private static readonly TimeSpan SilentPeersStepDelay = TimeSpan.FromMinutes(1);

    // The time when the pending step was first noticed, or null if there is none.
    private long? _stepSeenTicks;
    private bool _isSlewing;

    // True if the pending step may have cut this node off. The node then doesn't follow it alone, even after its peers have stopped.
    private bool _isStepInDoubt;

    // How far the clock has jumped since `OffByMs` was measured. It is 0 unless the clock is off.
    private long _jumpSinceEvaluationMs;

    /// <summary>
    /// How far the wall clock was set back. It is 0 if the peers' clocks show that only this machine's clock has changed.
    /// </summary>
    public long AgreedSetBackMs => turn.Now.SetBackMs > 0 && (_samples.Count == 0 || IsStepConfirmed) ? turn.Now.SetBackMs : 0;

    // The step that the node hasn't followed yet. It is negative for a step back, and 0 if there is none.
    private long PendingStepMs => turn.Now.SteppedMs - turn.Now.SetBackMs;

    // A peer confirms the step if it already runs on the new time, or if its own wall clock has made the same step.
    private bool IsStepConfirmed =>
        MostSamplesMatch(sample => MatchesStep(sample.OffsetMs) || MatchesStep(sample.OffsetMs + sample.StepMs));

    // A peer that is about to follow a step to this node's time counts as having no offset.
    private static long OffsetOf(Sample sample) =>
        sample.StepMs > 0 && Math.Abs(sample.OffsetMs + sample.StepMs) <= MaxOffsetMs ? 0 : sample.OffsetMs;

    private bool MatchesStep(long offsetMs) => Math.Abs(offsetMs - PendingStepMs) <= MaxOffsetMs;

    private bool MostSamplesMatch(Func<Sample, bool> predicate) => 2 * _samples.Values.Count(predicate) > _samples.Count;

    // Samples from before the step stay valid, because offsets are measured against the node's own time, which hasn't followed the step.
    private void FollowStep()
    {
        if (TryJoinSlew()) return;

        if (PendingStepMs == 0)
        {
            _stepSeenTicks = null;
            _isSlewing = _isStepInDoubt = false;
            FollowSmallCorrection();
            return;
        }

        if (_stepSeenTicks is null)
        {
            _stepSeenTicks = turn.Now.Ticks;
            _nextPollTicks = turn.Now.Ticks;
            return;
        }

        var delay = turn.Placement.LivePeers.Any() ? SilentPeersStepDelay : UnconfirmedStepDelay;
        _isStepInDoubt = turn.Placement.Map.Members.Length >= 3
            && (_isStepInDoubt || turn.Placement.IsDemoted || turn.Placement.Connectivity.HasError(turn.Self, LinkError.Clock));
        var isAlone = _samples.Count == 0 && !_isStepInDoubt && turn.Now.Since(_stepSeenTicks.Value) >= delay;
        if (PendingStepMs < 0) FollowBackwardStep(isAlone && !turn.Placement.OtherHolders.Any());
        else if (isAlone || IsStepConfirmed) Jump(new FollowClockStep());
    }

    // A clock that is only just off can be corrected by less than a step. If the node ignored that, it would stay off until it restarts.
    private void FollowSmallCorrection()
    {
        var remainingMs = OffByMs + _jumpSinceEvaluationMs;
        if (Math.Abs(remainingMs) <= MaxOffsetMs || Math.Abs(remainingMs + turn.Now.DriftMs) > MaxOffsetMs) return;

        turn.Outbox.Add(new FollowClockDrift());
        _jumpSinceEvaluationMs += turn.Now.DriftMs;
        _samples.Clear();
        _nextPollTicks = turn.Now.Ticks;
    }

    // A node that starts while its peers are slewing has the correct time, but would count as off until they reach that time. It therefore
    // adopts their lead and slews with them.
    private bool TryJoinSlew()
    {
        if (OffByMs is >= 0 or < -HybridLogicalClock.HoldAheadMs || PendingStepMs > 0) return false;
        if (!MostSamplesMatch(sample => sample is { IsRight: true, StepMs: < 0 } && MatchesStep(sample.OffsetMs + sample.StepMs)))
            return false;

        turn.Outbox.Add(new JoinSlew(turn.Now.SetBackMs - OffByMs));
        _samples.Clear();
        EvaluateClock();
        return true;
    }

    // Slewing is preferred, because a jump back leaves this node's timestamps in the future. The node jumps only if the step corrects a
    // clock that was ahead, or if the peers are already on the new time. In both cases the peers delay or reject its timestamps anyway.
    private void FollowBackwardStep(bool isOnlyMember)
    {
        var isCorrected = OffByMs > 0 ? IsStepConfirmed : AheadMs > 0 && MostSamplesMatch(sample => MatchesStep(sample.OffsetMs));
        var isCorrectedAlone = OffByMs > 0 && _samples.Count == 0 && MatchesStep(-OffByMs);
        var isLeftAhead = IsStepConfirmed
            && MostSamplesMatch(static sample => sample is { IsRight: true, OffsetMs: < -MaxOffsetMs, StepMs: <= 0 });

        // The limit `long.MaxValue` takes back the whole step at once.
        if (isCorrected || isCorrectedAlone || isLeftAhead) Jump(new TakeClockBack(long.MaxValue));
        else if (isOnlyMember || (IsStepConfirmed && MostSamplesMatch(static sample => sample.OffsetMs <= MaxSlewLeadMs))) Slew();
    }

    // Without a live peer, no response can show that the clock is correct again. The clock counts as off until it has jumped by the
    // measured difference, or until the last other member has left.
    private void ReevaluateWithoutPeers()
    {
        if (OffByMs == 0 || turn.Placement.LivePeers.Any()) return;
        if (turn.Placement.OtherHolders.Any() && (PendingStepMs != 0 || Math.Abs(OffByMs + _jumpSinceEvaluationMs) > MaxOffsetMs)) return;

        _samples.Clear();
        EvaluateClock();
    }

    private void Jump(Output jump)
    {
        turn.Outbox.Add(jump);
        if (OffByMs != 0) _jumpSinceEvaluationMs = PendingStepMs;
        _stepSeenTicks = null;
        _samples.Clear();
        _nextPollTicks = turn.Now.Ticks;
    }

    private void Slew()
    {
        if (!_isSlewing) turn.Outbox.Notify(new ClockWasSetBack(turn.Now.SetBackMs));
        _isSlewing = true;
        turn.Outbox.Add(new TakeClockBack(SlewPerTickMs));
    }
}

/// <summary>
/// Tells the host that the wall clock's step forward is correct, and that its <see cref="PhysicalClock"/> must follow it.
/// </summary>
internal sealed record FollowClockStep : Output;

/// <summary>
/// Tells the host that the wall clock's step back is correct, and that its <see cref="PhysicalClock"/> must follow up to <c>MostMs</c> of
/// it.
/// </summary>
internal sealed record TakeClockBack(long MostMs) : Output;

/// <summary>
/// Tells the host that the wall clock was corrected by less than a step, and that its <see cref="PhysicalClock"/> must follow it.
/// </summary>
internal sealed record FollowClockDrift : Output;

/// <summary>
/// Tells the host that the peers are still slewing, and that its <see cref="PhysicalClock"/> must run <c>AheadMs</c> ahead of the wall
/// clock, as theirs do.
/// </summary>
internal sealed record JoinSlew(long AheadMs) : Output;

/// <summary>Reports that the wall clock was set back by <c>ByMs</c>, and that this node's time runs slower until the two agree.</summary>
internal sealed record ClockWasSetBack(long ByMs) : Notice;
