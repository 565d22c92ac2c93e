using Swim.Core.Clocks;
using Swim.Core.Contract;

namespace Swim.Core.Replication;

/// <content>
/// This part decides whether to follow a step, which is a sudden change of the machine's wall clock. The node's own time ignores a step
/// until most peers confirm it. The node then jumps forward, or it slews back by slowing its time down. See docs/internals/execution.md.
/// </content>
internal sealed partial class ClockMonitor
{
    // Slewing takes back this much on each tick of 100 ms, so that a lease of 10 seconds grows by at most 100 ms.
    private const long SlewMs = 1;

    // A slewing node pauses when it is this far behind its peers, so that they can catch up.
    private const long SlewLeadMs = 100;

    // A node without samples from any peer follows a step on its own after this time.
    private static readonly TimeSpan StepHold = TimeSpan.FromSeconds(10);

    private long? _steppedSince;
    private bool _isSlewing;

    // How far the clock has jumped since `OffByMs` was measured. It is 0 unless the clock is off.
    private long _unjudgedJumpMs;

    /// <summary>
    /// How far the wall clock was set back. It is 0 if the peers' clocks show that only this machine's clock has changed.
    /// </summary>
    public long AgreedSetBackMs => call.Now.SetBackMs > 0 && (_samples.Count == 0 || IsStepAgreed) ? call.Now.SetBackMs : 0;

    // The step that the node hasn't followed yet. It is negative for a step back, and 0 if there is none.
    private long StepMs => call.Now.SteppedMs - call.Now.SetBackMs;

    // A peer confirms the step if it already runs on the new time, or if its own wall clock has made the same step.
    private bool IsStepAgreed => MostSay(sample => IsNearStep(sample.OffsetMs) || IsNearStep(sample.OffsetMs + sample.StepMs));

    // A peer that is about to follow a step to this node's time counts as having no offset.
    private static long OffsetOf(Sample sample) =>
        sample.StepMs > 0 && Math.Abs(sample.OffsetMs + sample.StepMs) <= OffMs ? 0 : sample.OffsetMs;

    private bool IsNearStep(long offsetMs) => Math.Abs(offsetMs - StepMs) <= OffMs;

    private bool MostSay(Func<Sample, bool> says) => 2 * _samples.Values.Count(says) > _samples.Count;

    // Samples from before the step stay valid, because offsets are measured against the node's own time, which hasn't followed the step.
    private void FollowStep()
    {
        if (TryJoinSlew()) return;

        if (StepMs == 0)
        {
            _steppedSince = null;
            _isSlewing = false;
            return;
        }

        if (_steppedSince is null)
        {
            _steppedSince = call.Now.Ticks;
            _askAt = call.Now.Ticks;
            return;
        }

        var isAlone = _samples.Count == 0 && call.Now.Since(_steppedSince.Value) >= StepHold;
        if (StepMs < 0) FollowBack(isAlone && !call.Placement.OtherHolders.Any());
        else if (isAlone || IsStepAgreed) Jump(new FollowClockStep());
    }

    // A node that starts while its peers are slewing has the correct time, but would count as off until they reach that time. It therefore
    // adopts their lead and slews with them.
    private bool TryJoinSlew()
    {
        if (OffByMs is >= 0 or < -HybridLogicalClock.HoldAheadMs || StepMs > 0) return false;
        if (!MostSay(sample => sample is { IsRight: true, StepMs: < 0 } && IsNearStep(sample.OffsetMs + sample.StepMs))) return false;

        call.Outbox.Add(new JoinSlew(call.Now.SetBackMs - OffByMs));
        _samples.Clear();
        Judge();
        return true;
    }

    // Slewing is preferred, because a jump back leaves this node's timestamps in the future. The node jumps only if the step corrects a
    // clock that was ahead, or if the peers are already on the new time. In both cases the peers delay or reject its timestamps anyway.
    private void FollowBack(bool isOnlyMember)
    {
        var isCorrected = OffByMs > 0 ? IsStepAgreed : AheadMs > 0 && MostSay(sample => IsNearStep(sample.OffsetMs));
        var isCorrectedAlone = OffByMs > 0 && _samples.Count == 0 && IsNearStep(-OffByMs);
        var isLeftAhead = IsStepAgreed && MostSay(static sample => sample is { IsRight: true, OffsetMs: < -OffMs, StepMs: <= 0 });
        if (isCorrected || isCorrectedAlone || isLeftAhead) Jump(new TakeClockBack(long.MaxValue));
        else if (isOnlyMember || (IsStepAgreed && MostSay(static sample => sample.OffsetMs <= SlewLeadMs))) Slew();
    }

    // Without a live peer, no response can show that the clock is correct again. The clock counts as off until it has jumped by the
    // measured difference, or until the last other member has left.
    private void JudgeAlone()
    {
        if (OffByMs == 0 || call.Placement.LivePeers.Any()) return;
        if (call.Placement.OtherHolders.Any() && (StepMs != 0 || Math.Abs(OffByMs + _unjudgedJumpMs) > OffMs)) return;

        _samples.Clear();
        Judge();
    }

    private void Jump(Output jump)
    {
        call.Outbox.Add(jump);
        if (OffByMs != 0) _unjudgedJumpMs = StepMs;
        _steppedSince = null;
        _samples.Clear();
        _askAt = call.Now.Ticks;
    }

    private void Slew()
    {
        if (!_isSlewing) call.Outbox.Notify(new ClockWasSetBack(call.Now.SetBackMs));
        _isSlewing = true;
        call.Outbox.Add(new TakeClockBack(SlewMs));
    }
}

/// <summary>
/// Tells the host that the wall clock's step forward is correct, and that its <see cref="PhysicalClock"/> must follow it.
/// </summary>
public sealed record FollowClockStep : Output;

/// <summary>
/// Tells the host that the wall clock's step back is correct, and that its <see cref="PhysicalClock"/> must follow up to <c>MostMs</c> of
/// it.
/// </summary>
internal sealed record TakeClockBack(long MostMs) : Output;

/// <summary>
/// Tells the host that the peers are still slewing, and that its <see cref="PhysicalClock"/> must run <c>AheadMs</c> ahead of the wall
/// clock, as theirs do.
/// </summary>
internal sealed record JoinSlew(long AheadMs) : Output;

/// <summary>Reports that the wall clock was set back by <c>ByMs</c>, and that this node's time runs slower until the two agree.</summary>
internal sealed record ClockWasSetBack(long ByMs) : Notice;
