using System.Diagnostics.Metrics;
using Swim.Core.Contract;
using Swim.Core.Membership;

namespace Swim.Node.Observability;

/// <summary>
/// The metrics of the membership protocol: probe and round-trip times, and the changes of member states that this node observes.
/// </summary>
internal sealed class MembershipMetrics(Meter meter)
{
    private readonly Histogram<double> _probes =
        DurationHistogram.Create(meter, "swim_probe_seconds", "Time from the first ping of a probe to the answer, over UDP or gRPC.");
    private readonly Histogram<double> _roundTrips =
        DurationHistogram.Create(
            meter, "swim_rtt_seconds", "Round-trip time of pings that were answered directly over UDP, in time.", unit: "s");
    private readonly Counter<long> _withheld = meter.CreateCounter<long>("swim_votes_withheld_total", "{vote}",
        "Times that this node did not report a silent member as suspect because it doubted itself, by reason.");
    private readonly Counter<long> _changes = meter.CreateCounter<long>(
        "swim_member_changes_total", description: "Changes of member states that this node learned of, by kind.");
    private readonly Counter<long> _streamPings = meter.CreateCounter<long>(
        "swim_stream_probes_answered_total", description: "Probes that were answered over gRPC, but not over UDP in time.");
    private readonly Counter<long> _udpBroken = meter.CreateCounter<long>(
        "swim_udp_broken_total", description: "Times that a member answered, but not over UDP.");
    private readonly Counter<long> _refuted = meter.CreateCounter<long>(
        "swim_accusations_refuted_total", description: "Times that this node refuted a report that it was suspect or dead.");
    private readonly Counter<long> _rings = meter.CreateCounter<long>(
        "swim_ring_changes_total", description: "Changes of the ring, and so of bucket owners.");

    public void BeginAtZero()
    {
        foreach (var change in new[] { "joined", "suspected", "refuted", "died", "left" }) Changed(change, 0);
        foreach (var reason in Enum.GetValues<DoubtReason>()) Withheld(reason, 0);
        _refuted.Add(0);
        _streamPings.Add(0);
        _udpBroken.Add(0);
        _rings.Add(0);
    }

    public void RingChanged() => _rings.Add(1);

    /// <summary>Updates the metrics for a notice from the membership core.</summary>
    public void On(Notice notice)
    {
        switch (notice)
        {
            case ProbeAnswered answered: _probes.Record(answered.Took.TotalSeconds); break;
            case RoundTripMeasured trip: _roundTrips.Record(trip.Took.TotalSeconds); break;
            case VoteWithheld vote: Withheld(vote.Reason, 1); break;
            case StreamPingAnswered: _streamPings.Add(1); break;
            case UdpBroken: _udpBroken.Add(1); break;
            case MemberJoined: Changed("joined", 1); break;
            case MemberSuspected: Changed("suspected", 1); break;
            case MemberRefuted: Changed("refuted", 1); break;
            case MemberDied: Changed("died", 1); break;
            case MemberLeft or MemberForgotten: Changed("left", 1); break;
            case AccusationRefuted: _refuted.Add(1); break;
            default: break;
        }
    }

    private void Withheld(DoubtReason reason, int count) => _withheld.Add(count, NodeMetrics.Label("reason", reason.ToString()));

    private void Changed(string change, int count) => _changes.Add(count, NodeMetrics.Label("change", change));
}
