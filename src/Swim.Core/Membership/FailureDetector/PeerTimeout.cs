using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Computes how long the failure detector waits for one peer's ack. The timeout is a base, which adapts to the peer's latency, plus a
/// penalty, which grows with each false suspicion of the peer.
/// </summary>
/// <remarks>
/// The base is the mean plus k standard deviations of the latest round trips, within bounds (Chen, Toueg, Aguilera 2002). It relies on the
/// one-sided Chebyshev inequality, which holds for any distribution.
/// <para>The penalty isn't subject to those bounds. It doubles with each false suspicion and then decays. But it never falls below the
/// extra time that late acks have needed, plus one step for each false suspicion since the peer started. So false suspicions eventually
/// stop for any bounded delay, which makes the detector eventually perfect (Chandra, Toueg 1996).</para>
/// </remarks>
internal sealed class PeerTimeout(SwimOptions options)
{
    private const int SamplesMax = 32;
    private const int SamplesMin = 5;
    private const int MedianFactor = 4;

    private readonly List<long> _samples = [];
    private int _oldestIndex;

    /// <summary>The number of times that the peer was suspected although it was up.</summary>
    private long _falseSuspicions;

    /// <summary>The part of the penalty that late acks have shown to be necessary. It never decays.</summary>
    private TimeSpan _latenessFloor;

    /// <summary>The decaying part of the penalty, as it was at <c>_doubledAtTicks</c>.</summary>
    private TimeSpan _doubledPenalty;
    private long _doubledAtTicks;
    private long _lastLateAckTicks = long.MinValue;

    /// <summary>The timeout without the penalty. It is <c>SwimOptions.ProbeTimeout</c> until enough acks have been measured.</summary>
    public TimeSpan Base { get; private set; } = options.ProbeTimeout;

    /// <summary>Returns the time that false suspicions and late acks add to the timeout.</summary>
    public TimeSpan Penalty(Now now)
    {
        var floor = _latenessFloor + _falseSuspicions * options.PenaltyStep;
        var decayed = Decayed(now);
        return decayed > floor ? decayed : floor;
    }

    /// <summary>
    /// Records a round trip. A late ack also raises the penalty permanently toward the extra time that it needed, but at most doubles it,
    /// so that a peer that was suspended for an hour doesn't get a timeout of hours. One suspension makes many acks late, so late acks to
    /// pings sent before the previous late ack are ignored.
    /// </summary>
    public void OnAck(TimeSpan roundTrip, Now now)
    {
        var penalty = Penalty(now);
        if (roundTrip > Base + penalty)
        {
            if (now.Ticks - roundTrip.Ticks < _lastLateAckTicks) return;
            _lastLateAckTicks = now.Ticks;
            var needed = Min(Min(roundTrip - Base, Doubled(penalty)), options.PenaltyDoubledMax);
            if (needed > _latenessFloor) _latenessFloor = needed;
        }

        AddSample(roundTrip.Ticks);
    }

    /// <summary>Records that the peer was suspected although it was up.</summary>
    public void OnFalseSuspicion(Now now)
    {
        Raise(Doubled(Penalty(now)), now);
        _falseSuspicions++;
    }

    private TimeSpan Doubled(TimeSpan penalty) => penalty < options.PenaltyStep ? options.PenaltyStep : 2 * penalty;

    // Doubling is capped, because twenty false suspicions would otherwise add days and a crash would go unnoticed. Only the linear steps
    // grow without limit.
    private void Raise(TimeSpan penalty, Now now)
    {
        var raised = Min(penalty, options.PenaltyDoubledMax);
        if (raised < Decayed(now)) return;
        (_doubledPenalty, _doubledAtTicks) = (raised, now.Ticks);
    }

    private TimeSpan Decayed(Now now)
    {
        var (halvings, remainder) = Math.DivRem(now.Since(_doubledAtTicks).Ticks, options.PenaltyHalfLife.Ticks);
        if (halvings >= 62) return TimeSpan.Zero;
        var halved = _doubledPenalty / (1L << (int)halvings);

        // Between two halvings, the decay is approximated by a straight line.
        return halved - halved * (0.5 * remainder / options.PenaltyHalfLife.Ticks);
    }

    private void AddSample(long ticks)
    {
        if (_samples.Count < SamplesMax) _samples.Add(ticks);
        else (_samples[_oldestIndex], _oldestIndex) = (ticks, (_oldestIndex + 1) % SamplesMax);
        if (_samples.Count >= SamplesMin) Base = ComputeBase();
    }

    private TimeSpan ComputeBase()
    {
        var sorted = _samples.Order().ToList();
        var mean = sorted.Average();
        var deviation = Math.Sqrt(sorted.Sum(sample => (sample - mean) * (sample - mean)) / sorted.Count);
        var minimum = Math.Max(options.ProbeTimeoutMin.Ticks, MedianFactor * sorted[sorted.Count / 2]);
        var wanted = mean + options.TimeoutDeviations * deviation;
        return new TimeSpan(Math.Max(minimum, (long)Math.Min(wanted, options.ProtocolPeriod.Ticks / 2)));
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;
}
