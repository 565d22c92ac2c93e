using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Specifies the kinds of membership packets. They are the messages of SWIM (sections 3.1 and 4.1), and Lifeguard's nack (section IV.A).
/// </summary>
internal enum SwimMessageKind : byte
{
    /// <summary>
    /// Asks whether the receiver is up. The first record is the sender's own, so that even a receiver that doesn't know the sender can
    /// respond.
    /// </summary>
    Ping,

    /// <summary>Confirms that the target of a ping is up.</summary>
    Ack,

    /// <summary>Asks the receiver to ping the target on the sender's behalf. The first record is the sender's own.</summary>
    PingReq,

    /// <summary>Reports that the sender has pinged the target as requested, but has no ack so far.</summary>
    Nack,

    /// <summary>Carries only member updates.</summary>
    Gossip,

    /// <summary>
    /// Declines a <c>PingReq</c> immediately because the sender's own health is poor, so that another helper is asked. It replaces the
    /// nack, but a timely ack is still relayed.
    /// </summary>
    Recusal,
}

/// <summary>The fixed fields of a membership packet, which precede its piggybacked member records.</summary>
/// <param name="Kind">The kind of message.</param>
/// <param name="From">The sender's ID.</param>
/// <param name="Seq">The sequence number of the probe, as assigned by the node that started it. It is 0 in gossip.</param>
/// <param name="Target">The member that is being probed. It is <c>NodeId.None</c> in gossip.</param>
/// <param name="Fingerprint">The fingerprint of the sender's member table.</param>
/// <param name="Coordinate">
/// In the target's own ack, its encoded network coordinate, which hasn't been validated yet. Otherwise it is empty.
/// </param>
internal readonly record struct SwimMessage(
    SwimMessageKind Kind, NodeId From, ulong Seq, NodeId Target, ulong Fingerprint, ReadOnlyMemory<byte> Coordinate = default)
{
    /// <summary>The fingerprint of the ring that the sender computes. See <see cref="MemberTable.RingInShort"/>.</summary>
    public uint Ring { get; init; }
}
