using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Pings a member over gRPC when a direct UDP ping has gone unanswered, like memberlist's TCP fallback. A member is then not declared dead
/// merely because UDP is blocked in one or both directions. The class also records by which route each member last answered, and warns the
/// operator about blocked UDP.
/// </summary>
internal sealed class GrpcProber(Roster roster, PacketBuilder packets)
{
    /// <summary>
    /// After this many consecutive probes that were answered, but not directly over UDP, random packet loss is no longer a plausible cause.
    /// </summary>
    public const int UdpBrokenThreshold = 3;

    private readonly SortedDictionary<NodeId, PeerState> _peers = [];

    /// <summary>The route by which each member that hasn't left last answered, ordered by ID.</summary>
    public IReadOnlyList<PeerReach> Reach =>
        [.. _peers.Where(peer => peer.Value.HeardTicks is not null && roster.Table.Find(peer.Key) is { State: not MemberState.Left })
            .Select(static peer => peer.Value.ToReach(peer.Key))];

    /// <summary>Returns true if the member's last ack came directly over UDP.</summary>
    public bool WasReachedByUdp(NodeId id) => _peers.GetValueOrDefault(id) is { HeardTicks: not null, Way: ReachWay.Udp };

    /// <summary>Pings the target of a probe over gRPC.</summary>
    public void Ping(ulong seq, MemberRecord target, Outbox outbox)
    {
        var peer = GetOrAdd(target.Id);
        (peer.PreviousGrpcSeq, peer.LatestGrpcSeq) = (peer.LatestGrpcSeq, seq);
        outbox.Add(new SendStreamPing(target.Meta.GrpcAddress, seq,
            packets.BuildForGrpc(target, SwimMessageKind.Ping, seq, target.Id, includeLocalRecord: true, includeReceiverRecord: false)));
    }

    /// <summary>Responds to a ping that arrived over gRPC. For the parameters, see <see cref="FailureDetector.OnPing"/>.</summary>
    public void OnPing(in SwimMessage message, bool senderIsBehind, bool selfIsBehind, long requestId, Outbox outbox)
    {
        if (roster.Table.Find(message.From) is { } sender)
        {
            outbox.Add(new AnswerPushPull(
                requestId, packets.BuildForGrpc(sender, SwimMessageKind.Ack, message.Seq, message.Target, selfIsBehind, senderIsBehind)));
            return;
        }

        roster.Reject(RejectReason.UnknownSender, outbox);
        outbox.Add(new RefusePushPull(requestId, RejectReason.UnknownSender));
    }

    /// <summary>Records an ack that arrived over gRPC. Returns false, and changes nothing, if it matches no ping of this node.</summary>
    public bool OnGrpcAck(in SwimMessage message, Now now, Outbox outbox)
    {
        var isAnswer = message.Kind == SwimMessageKind.Ack && message.From == message.Target;
        if (!isAnswer || !_peers.TryGetValue(message.From, out var peer)) return false;
        if (message.Seq == 0 || (message.Seq != peer.LatestGrpcSeq && message.Seq != peer.PreviousGrpcSeq)) return false;
        outbox.Notify(new StreamPingAnswered(message.From));
        RecordIndirectAck(message, peer, ReachWay.Stream, now, outbox);
        return true;
    }

    /// <summary>Records an ack that arrived over UDP, from the target or through a helper. A late ack also shows that UDP works.</summary>
    public void OnUdpAck(in SwimMessage message, bool isAwaited, Now now, Outbox outbox)
    {
        if (roster.Table.Find(message.Target) is null) return;
        var isLate = !isAwaited && _peers.TryGetValue(message.Target, out var known) && known.LatestGrpcSeq == message.Seq;
        if (!isAwaited && !isLate) return;
        var peer = GetOrAdd(message.Target);
        if (message.From != message.Target) RecordIndirectAck(message, peer, ReachWay.Helper, now, outbox);
        else
        {
            if (peer.MissedUdpAcks >= UdpBrokenThreshold) outbox.Notify(new UdpWorks(message.Target, NameOf(message.Target)));
            // Marking the probe as counted keeps a helper's later ack from undoing this.
            (peer.Way, peer.MissedUdpAcks, peer.HeardTicks, peer.CountedSeq) = (ReachWay.Udp, 0, now.Ticks, peer.LatestGrpcSeq);
        }
    }

    private void RecordIndirectAck(in SwimMessage message, PeerState peer, ReachWay way, Now now, Outbox outbox)
    {
        peer.HeardTicks = now.Ticks;
        // A probe that is answered both through a helper and over gRPC counts once. The gRPC route is shown, because it is direct.
        if (peer.CountedSeq == message.Seq)
        {
            if (way == ReachWay.Stream && peer.MissedUdpAcks > 0) peer.Way = way;
            return;
        }

        (peer.CountedSeq, peer.Way) = (message.Seq, way);
        if (peer.MissedUdpAcks < int.MaxValue && ++peer.MissedUdpAcks == UdpBrokenThreshold)
            outbox.Notify(new UdpBroken(message.Target, NameOf(message.Target), way));
    }

    private string NameOf(NodeId id) => roster.Table.Find(id)?.Meta.Name ?? "";

    private PeerState GetOrAdd(NodeId id)
    {
        if (_peers.TryGetValue(id, out var peer)) return peer;
        if (_peers.Count >= roster.Table.Count)
        {
            foreach (var forgotten in _peers.Keys.Where(peerId => roster.Table.Find(peerId) is null).ToList()) _peers.Remove(forgotten);
        }

        _peers.Add(id, peer = new PeerState());
        return peer;
    }

    private sealed class PeerState
    {
        /// <summary>The route by which the member last answered.</summary>
        public ReachWay Way { get; set; }

        /// <summary>The number of consecutive probes that were answered only through a helper or over gRPC.</summary>
        public int MissedUdpAcks { get; set; }

        /// <summary>The monotonic time of the last answer by any route, or null if the member has never answered.</summary>
        public long? HeardTicks { get; set; }

        /// <summary>The sequence number of the latest ping over gRPC, or 0 if there was none.</summary>
        public ulong LatestGrpcSeq { get; set; }

        /// <summary>The sequence number of the ping before that, whose ack may still be on its way.</summary>
        public ulong PreviousGrpcSeq { get; set; }

        /// <summary>The sequence number of the last probe that was counted, so that no probe counts twice.</summary>
        public ulong CountedSeq { get; set; }

        public PeerReach ToReach(NodeId id) => new(id, Way, MissedUdpAcks, HeardTicks ?? 0);
    }
}
