using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Builds the outgoing membership packets, and decodes incoming packets. Each packet carries one message, and as many piggybacked member
/// updates as fit. A receiver that this node doesn't consider alive gets its own record first, so that it can refute it (Lifeguard's buddy
/// system).
/// </summary>
internal sealed class PacketBuilder(Roster roster, SwimOptions options, MembershipSetup setup)
{
    private readonly SwimCodec _codec = new(setup.ClusterId, setup.Seal, setup.Meta.Versions);
    // Pings over gRPC don't use packet encryption. So nodes with and without keys can still reach each other while keys are being
    // introduced.
    private readonly SwimCodec _streamCodec = new(setup.ClusterId, null, setup.Meta.Versions);
    private readonly List<byte[]> _rumours = [];

    /// <summary>The counts of sent packets.</summary>
    public PacketCounts Sent { get; } = new();

    /// <summary>The counts of received valid packets.</summary>
    public PacketCounts Received { get; } = new();

    /// <summary>Decodes a UDP packet. See <see cref="SwimCodec.Decode"/>.</summary>
    public RejectReason? Open(ReadOnlyMemory<byte> packet, out SwimMessage message, List<RecordView> rumours)
    {
        if (_codec.Decode(packet, out message, rumours) is { } reason) return reason;
        Received.Count(message.Kind, packet.Length);
        return null;
    }

    /// <summary>Decodes a ping or an ack that arrived over gRPC.</summary>
    public RejectReason? OpenStream(ReadOnlyMemory<byte> body, out SwimMessage message, List<RecordView> rumours) =>
        _streamCodec.Decode(body, out message, rumours);

    /// <summary>Sends a probe message over UDP, with piggybacked updates.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="kind">The kind of message.</param>
    /// <param name="seq">The sequence number of the probe, as assigned by the node that started it.</param>
    /// <param name="target">The member that is being probed.</param>
    /// <param name="withOwn">True to put this node's own record first.</param>
    /// <param name="tellIt">
    /// True to include the receiver's record even if it is considered alive, because the receiver's own copy seems outdated.
    /// </param>
    /// <param name="outbox">Receives the packet.</param>
    public void Send(MemberRecord to, SwimMessageKind kind, ulong seq, NodeId target, bool withOwn, bool tellIt, Outbox outbox)
    {
        // Only a target's own ack carries its coordinate, because only that round trip measures the distance between the two nodes.
        var coordinate = kind == SwimMessageKind.Ack && target == roster.Own.Record.Id && options.TellsCoordinates ? roster.Distances.Encoded : default;
        Pack(to, withOwn, tellIt || IsBuddy(to), coordinate.IsEmpty ? 0 : SwimCodec.CoordinateFieldBytes);
        Post(to, MessageOf(kind, seq, target) with { Coordinate = coordinate }, outbox);
    }

    /// <summary>
    /// Returns a probe message with piggybacked updates, to be sent over gRPC. For the parameters, see <see cref="Send"/>.
    /// </summary>
    public byte[] OfStream(MemberRecord to, SwimMessageKind kind, ulong seq, NodeId target, bool withOwn, bool tellIt)
    {
        Pack(to, withOwn, tellIt || to.State != MemberState.Alive);
        return _streamCodec.Encode(MessageOf(kind, seq, target), _rumours, roster.Versions.For(to.Meta.Versions));
    }

    /// <summary>Sends one round of pending updates to a peer, in up to <c>GossipPacketsMax</c> packets.</summary>
    public void Gossip(MemberRecord to, Outbox outbox)
    {
        var untold = roster.News.Share;
        for (var packet = 0; packet < options.GossipPacketsMax && untold > 0; packet++)
        {
            untold -= Pack(to, withOwn: false, tellIt: packet == 0 && IsBuddy(to));
            if (_rumours.Count == 0) return;
            Post(to, MessageOf(SwimMessageKind.Gossip, 0, NodeId.None), outbox);
        }
    }

    /// <summary>Sends a peer this node's own record ahead of all other updates, to announce a shutdown or departure.</summary>
    public void Farewell(MemberRecord to, Outbox outbox) =>
        Send(to, SwimMessageKind.Gossip, 0, NodeId.None, withOwn: true, tellIt: false, outbox);

    private bool IsBuddy(MemberRecord to) => options.TellsSuspectFirst && to.State != MemberState.Alive;

    private int Pack(MemberRecord to, bool withOwn, bool tellIt, int reserved = 0)
    {
        _rumours.Clear();
        if (withOwn) _rumours.Add(roster.Own.Bytes);
        if (tellIt) _rumours.Add(to.Bytes);
        var bytesLeft = _codec.RumourBytesMax - reserved;
        foreach (var rumour in _rumours) bytesLeft -= rumour.Length;
        var budget = options.RetransmitBudget(roster.LiveCount);
        return roster.News.Take(
            _rumours, bytesLeft, budget, tellIt ? to.Id : NodeId.None, withOwn ? roster.Own.Record.Id : NodeId.None);
    }

    private void Post(MemberRecord to, in SwimMessage message, Outbox outbox)
    {
        var packet = _codec.Encode(message, _rumours, roster.Versions.For(to.Meta.Versions));
        Sent.Count(message.Kind, packet.Length);
        outbox.Add(new SendDatagram(to.Meta.Host, to.Meta.UdpPort, packet));
    }

    private SwimMessage MessageOf(SwimMessageKind kind, ulong seq, NodeId target) =>
        new(kind, roster.Own.Record.Id, seq, target, roster.Table.Fingerprint) { Ring = roster.Table.RingInShort };
}
