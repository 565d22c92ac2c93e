using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Estimates how long a membership update takes to reach every member, and derives the minimum duration of a suspicion from that. A
/// suspicion must last long enough for the accusation to reach the suspect, and for the refutation to come back. It is used only by the
/// membership loop.
/// </summary>
/// <remarks>
/// The samples are the pings from other members. Each ping comes from a random member, and its fingerprint shows whether the sender has the
/// same table as this node. Acks aren't used, because their sender has just received this node's updates. A matching ping shows that the
/// latest change, and all earlier changes, reached its sender within the time since that change. The sender of a different fingerprint may
/// be missing any of them.
/// </remarks>
internal sealed class GossipLatencyEstimator(SwimOptions options, LossMeter loss)
{
    // The longest of 100 samples is about the 99th percentile. At least `SamplesMin` later samples must match to confirm it.
    private const int SamplesMax = 100;
    private const int SamplesMin = 25;
    private const int MinimumPeriods = 2;

    private readonly Queue<(TimeSpan Age, bool Agrees)> _samples = [];
    private long? _changedTicks;
    private long _measuredTicks;

    /// <summary>Records that the member table has changed.</summary>
    public void OnChange(Now now) => _changedTicks = now.Ticks;

    /// <summary>
    /// Records a ping from a live member. <paramref name="agrees"/> is true if its sender had the same table as this node. A sender with a
    /// different table may also be ahead of this node, which only lengthens the estimate. Pings long after a change are ignored, because
    /// they say nothing about how it spread.
    /// </summary>
    public void OnPing(bool agrees, int liveCount, Now now)
    {
        if (_changedTicks is not { } changed || changed == now.Ticks || now.Since(changed) > SamplingWindow(liveCount)) return;
        if (AreSamplesExpired(now)) _samples.Clear();
        if (_samples.Count == SamplesMax) _samples.Dequeue();
        _samples.Enqueue((now.Since(changed), agrees));
        _measuredTicks = now.Ticks;
    }

    /// <summary>
    /// Returns the minimum duration of a suspicion among <paramref name="liveCount"/> live members: twice the measured latency, plus one
    /// probe timeout. It lies between <see cref="LowerBound"/> and the configured duration. The configured duration applies if there are
    /// too few recent samples, or if packet loss is high.
    /// </summary>
    public TimeSpan SuspicionMin(int liveCount, Now now)
    {
        var configured = options.SuspicionTimeout(liveCount);
        if (!options.LearnsTimeouts || AreSamplesExpired(now) || loss.PerMille > options.LossPerMilleHigh
            || MeasuredLatency() is not { } latency)
            return configured;
        var (measured, lowerBound) = (RefutationTime(latency), LowerBound(liveCount));
        return measured < lowerBound ? lowerBound : measured < configured ? measured : configured;
    }

    /// <summary>
    /// Returns the lower bound for the minimum duration of a suspicion. It assumes that each gossip round only doubles the number of
    /// informed members, as it does if half of all packets are lost (without loss, the number quadruples), and it allows for one missed
    /// round. In a small cluster, it also lets a process survive a brief pause.
    /// </summary>
    public TimeSpan LowerBound(int liveCount)
    {
        // The number of gossip rounds is ceil(log2(liveCount + 1)), plus the missed round.
        var (lowerBound, configured) =
            (RefutationTime((33 - int.LeadingZeroCount(liveCount)) * options.GossipPeriod), options.SuspicionTimeout(liveCount));
        var pauseAllowance = MinimumPeriods * options.ProtocolPeriod;
        return configured < lowerBound ? configured : lowerBound < pauseAllowance ? pauseAllowance : lowerBound;
    }

    /// <summary>
    /// Returns true if no updates occur from which the latency could be measured, and suspicions are more than twice as long for that
    /// reason. Some member must then create an update.
    /// </summary>
    public bool NeedsSyntheticUpdate(int liveCount, Now now)
    {
        var isStable = _changedTicks is not { } changed || now.Since(changed) > SamplingWindow(liveCount);
        return options.LearnsTimeouts && isStable && (_samples.Count < SamplesMax && MeasuredLatency() is null || AreSamplesExpired(now))
            && options.SuspicionTimeout(liveCount) > 2 * LowerBound(liveCount);
    }

    private bool AreSamplesExpired(Now now) => now.Since(_measuredTicks) > options.SpreadKept;

    // Returns the longest time after a change at which a ping still differed. It is null until enough later pings match, which may never
    // happen while changes follow each other closely.
    private TimeSpan? MeasuredLatency()
    {
        if (_samples.Count < SamplesMin) return null;
        var longestMismatch = _samples.Max(static sample => sample.Agrees ? TimeSpan.Zero : sample.Age);
        return _samples.Count(sample => sample.Agrees && sample.Age > longestMismatch) >= SamplesMin ? longestMismatch : null;
    }

    private TimeSpan RefutationTime(TimeSpan latency) => 2 * latency + options.ProbeTimeout;

    // A latency longer than this wouldn't shorten any suspicion.
    private TimeSpan SamplingWindow(int liveCount) => (options.SuspicionTimeout(liveCount) - options.ProbeTimeout) / 2;
}
