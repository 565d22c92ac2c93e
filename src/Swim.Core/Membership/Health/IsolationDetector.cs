using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Detects that this node is probably isolated from the network. If it receives nothing from several live members, that is more likely a
/// local fault than all of them failing at once. While it is isolated, the node suspects no member and declares none dead. It also keeps
/// raising its incarnation, because it can't hear whether it is suspected. This lasts a limited time, so that a node that really is alone
/// eventually reports the failures.
/// </summary>
internal sealed class IsolationDetector(Roster roster, SwimOptions options, LoopWatch watch)
{
    private const int SilentPeriods = 2;

    // This is the time of the last packet before the isolation began. Any newer packet makes it differ from the latest time, which ends the
    // isolation.
    private long? _deafSinceTicks;
    private long _streamTicks;
    private long _saidTicks;

    /// <summary>Returns true while the silence of other members is attributed to this node.</summary>
    public bool IsDeaf(Now now) =>
        _deafSinceTicks == roster.Traffic.LatestTicks && now.Since(roster.Traffic.LatestTicks) <= options.DeafnessMax;

    /// <summary>Records an ack over gRPC. If only UDP is blocked, silent helpers don't show that this node is isolated.</summary>
    public void OnStreamAnswer(Now now) => _streamTicks = now.Ticks;

    /// <summary>
    /// Handles a failed probe. This node is isolated if none of the probe's helpers responded either, and no member has been heard from
    /// during the probe or the last two periods.
    /// </summary>
    public void OnSilence(Probe probe, Now now, Outbox outbox)
    {
        var latest = roster.Traffic.LatestTicks;
        var isOnly = latest >= probe.StartedTicks || now.Since(latest) <= SilentPeriods * options.ProtocolPeriod;
        if (!options.DoubtsItself || isOnly || !probe.AreAllNacksMissing || roster.Live.Count < options.DoubtedFailures) return;
        if (_streamTicks > 0 && now.Since(_streamTicks) <= options.DeafnessMax) return;
        if (_deafSinceTicks != latest && now.Since(latest) <= options.DeafnessMax) outbox.Notify(new HearsNobody(now.Since(latest)));
        _deafSinceTicks = latest;
    }

    /// <summary>
    /// Runs at the end of each period. Returns true if an isolation has ended that was long enough for this node to have missed updates.
    /// </summary>
    public bool OnPeriod(Now now)
    {
        if (_deafSinceTicks is not { } since) return false;
        if (since != roster.Traffic.LatestTicks) return HearsAgain(roster.Traffic.LatestTicks - since, now);
        if (!IsDeaf(now) || now.Since(_saidTicks) < SilentPeriods * options.ProtocolPeriod) return false;
        _saidTicks = now.Ticks;
        roster.SayAnew(now);
        return false;
    }

    private bool HearsAgain(long ticks, Now now)
    {
        _deafSinceTicks = null;
        if (ticks < 2 * SilentPeriods * options.ProtocolPeriod.Ticks) return false;
        watch.Interrupt(now);
        return true;
    }
}
