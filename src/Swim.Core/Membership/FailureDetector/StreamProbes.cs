using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Pings a member over gRPC when a direct UDP ping has gone unanswered, like memberlist's TCP fallback. A member is then not declared dead
/// merely because UDP is blocked in one or both directions. The class also records by which route each member last answered, and warns the
/// operator about blocked UDP.
/// </summary>
internal sealed class StreamProbes(Roster roster, PacketBuilder packets)
{
    /// <summary>
    /// After this many consecutive probes that were answered, but not directly over UDP, random packet loss is no longer a plausible cause.
    /// </summary>
    public const int BrokenAfter = 3;

    private readonly SortedDictionary<NodeId, Peer> _peers = [];

    /// <summary>The route by which each member that hasn't left last answered, ordered by ID.</summary>
    public IReadOnlyList<PeerReach> Reach => [.. _peers.Where(peer => peer.Value.HeardTicks is not null && roster.Table.Find(peer.Key) is { State: not MemberState.Left }).Select(static peer => peer.Value.At(peer.Key))];

    /// <summary>Returns true if the member's last ack came directly over UDP.</summary>
    public bool WasReachedByUdp(NodeId id) => _peers.GetValueOrDefault(id) is { HeardTicks: not null, Way: ReachWay.Udp };

    /// <summary>Pings the target of a probe over gRPC.</summary>
    public void Ping(ulong seq, MemberRecord target, Outbox outbox)
    {
        var peer = PeerOf(target.Id);
        (peer.FormerSeq, peer.AskedSeq) = (peer.AskedSeq, seq);
        outbox.Add(new SendStreamPing(target.Meta.GrpcAddress, seq, packets.OfStream(target, SwimMessageKind.Ping, seq, target.Id, withOwn: true, tellIt: false)));
    }

    /// <summary>Responds to a ping that arrived over gRPC. For the parameters, see <see cref="Detector.OnPing"/>.</summary>
    public void OnPing(in SwimMessage message, bool senderIsBehind, bool selfIsBehind, long requestId, Outbox outbox)
    {
        if (roster.Table.Find(message.From) is { } sender)
        {
            outbox.Add(new AnswerPushPull(requestId, packets.OfStream(sender, SwimMessageKind.Ack, message.Seq, message.Target, selfIsBehind, senderIsBehind)));
            return;
        }

        roster.Reject(RejectReason.UnknownSender, outbox);
        outbox.Add(new RefusePushPull(requestId, RejectReason.UnknownSender));
    }

    /// <summary>Records an ack that arrived over gRPC. Returns false, and changes nothing, if it matches no ping of this node.</summary>
    public bool OnAnswer(in SwimMessage message, Now now, Outbox outbox)
    {
        var isAnswer = message.Kind == SwimMessageKind.Ack && message.From == message.Target;
        if (!isAnswer || !_peers.TryGetValue(message.From, out var peer)) return false;
        if (message.Seq == 0 || (message.Seq != peer.AskedSeq && message.Seq != peer.FormerSeq)) return false;
        outbox.Notify(new StreamPingAnswered(message.From));
        Missed(message, peer, ReachWay.Stream, now, outbox);
        return true;
    }

    /// <summary>Records an ack that arrived over UDP, from the target or through a helper. A late ack also shows that UDP works.</summary>
    public void OnAck(in SwimMessage message, bool isAwaited, Now now, Outbox outbox)
    {
        if (roster.Table.Find(message.Target) is null) return;
        var isLate = !isAwaited && _peers.TryGetValue(message.Target, out var asked) && asked.AskedSeq == message.Seq;
        if (!isAwaited && !isLate) return;
        var peer = PeerOf(message.Target);
        if (message.From != message.Target) Missed(message, peer, ReachWay.Helper, now, outbox);
        else
        {
            if (peer.Missed >= BrokenAfter) outbox.Notify(new UdpWorks(message.Target, NameOf(message.Target)));
            // Marking the probe as counted keeps a helper's later ack from undoing this.
            (peer.Way, peer.Missed, peer.HeardTicks, peer.CountedSeq) = (ReachWay.Udp, 0, now.Ticks, peer.AskedSeq);
        }
    }

    private void Missed(in SwimMessage message, Peer peer, ReachWay way, Now now, Outbox outbox)
    {
        peer.HeardTicks = now.Ticks;
        // A probe that is answered both through a helper and over gRPC counts once. The gRPC route is shown, because it is direct.
        if (peer.CountedSeq == message.Seq)
        {
            if (way == ReachWay.Stream && peer.Missed > 0) peer.Way = way;
            return;
        }

        (peer.CountedSeq, peer.Way) = (message.Seq, way);
        if (peer.Missed < int.MaxValue && ++peer.Missed == BrokenAfter) outbox.Notify(new UdpBroken(message.Target, NameOf(message.Target), way));
    }

    private string NameOf(NodeId id) => roster.Table.Find(id)?.Meta.Name ?? "";

    private Peer PeerOf(NodeId id)
    {
        if (_peers.TryGetValue(id, out var peer)) return peer;
        if (_peers.Count >= roster.Table.Count)
        {
            foreach (var forgotten in _peers.Keys.Where(known => roster.Table.Find(known) is null).ToList()) _peers.Remove(forgotten);
        }

        _peers.Add(id, peer = new Peer());
        return peer;
    }

    private sealed class Peer
    {
        public ReachWay Way { get; set; }

        public int Missed { get; set; }

        public long? HeardTicks { get; set; }

        /// <summary>The sequence number of the latest ping over gRPC, or 0 if there was none.</summary>
        public ulong AskedSeq { get; set; }

        /// <summary>The sequence number of the ping before that, whose ack may still be on its way.</summary>
        public ulong FormerSeq { get; set; }

        /// <summary>The sequence number of the last probe that was counted, so that no probe counts twice.</summary>
        public ulong CountedSeq { get; set; }

        public PeerReach At(NodeId id) => new(id, Way, Missed, HeardTicks ?? 0);
    }
}
