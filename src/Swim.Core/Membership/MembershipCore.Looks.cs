using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>This part has read-only properties for metrics and diagnostics.</content>
internal sealed partial class MembershipCore
{
    /// <summary>Gets the counts of dropped inputs, by reason.</summary>
    public RejectCounts Rejects { get; } = new();

    /// <summary>
    /// Gets the local health score (Lifeguard section IV.A), from 0 for a healthy node to <see cref="SwimOptions.LocalHealthMax"/>.
    /// </summary>
    public int HealthScore => _roster.Health.Score;

    /// <summary>Gets the estimated packet loss per 1,000 membership packets, based on this node's probes.</summary>
    public int LossPerMille => _loss.PerMille;

    /// <summary>Returns the minimum duration of a suspicion that starts now (Lifeguard section IV.B).</summary>
    public TimeSpan SuspicionMin(Now now) => _gossipLatency.SuspicionMin(LiveCount, now);

    /// <summary>Gets the route by which each member last responded to a probe.</summary>
    public IReadOnlyList<PeerReach> Reach => _grpcProber.Reach;

    /// <summary>Gets the measured round-trip time and the coordinate of each member, ordered by ID.</summary>
    public IReadOnlyList<PeerDistance> Distances => _roster.Distances.All;

    /// <summary>Gets a snapshot of this node's membership metrics.</summary>
    public MembershipSnapshot Look =>
        new(HealthScore, LossPerMille, _roster.SuspicionCount, NewsCount, _views.Mismatches, _roster.Distances.LocalCoordinate);

    /// <summary>Gets the counts of sent packets, by kind.</summary>
    public PacketCounts PacketsSent => _packets.Sent;

    /// <summary>Gets the counts of received valid packets, by kind.</summary>
    public PacketCounts PacketsReceived => _packets.Received;

    /// <summary>Gets the number of members for which an update is waiting to be gossiped.</summary>
    public int NewsCount => _roster.PendingUpdates.Count;
}
