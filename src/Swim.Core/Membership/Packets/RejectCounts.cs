namespace Swim.Core.Membership;

/// <summary>Specifies why the membership protocol dropped a packet, a request or a part of one.</summary>
internal enum RejectReason : byte
{
    /// <summary>The message is shorter than a header.</summary>
    TooShort,

    /// <summary>The message exceeds the maximum size of a packet or a push-pull message.</summary>
    TooLarge,

    /// <summary>The message doesn't start with Swim's magic number.</summary>
    NotOurs,

    /// <summary>The header has flags that this node doesn't know.</summary>
    UnknownFormat,

    /// <summary>The message belongs to another cluster.</summary>
    ForeignCluster,

    /// <summary>The body is invalid for its kind of message. None of it was used.</summary>
    Malformed,

    /// <summary>A record has invalid metadata. Only that record was dropped.</summary>
    BadMeta,

    /// <summary>A record's epoch or incarnation is implausibly far ahead. Only that record was dropped.</summary>
    AbsurdJump,

    /// <summary>The ping was meant for another member, whose former address this node now has.</summary>
    WrongTarget,

    /// <summary>The ack or nack matches no outstanding ping. It is late, duplicated or forged.</summary>
    Unmatched,

    /// <summary>The message came from this node itself, for example through a seed that resolves to this node.</summary>
    FromSelf,

    /// <summary>The sender of a request is unknown, so there is no address for the response.</summary>
    UnknownSender,

    /// <summary>The record is of a new member, and the member table is full.</summary>
    TableFull,

    /// <summary>An indirect probe was requested while too many probes are in progress.</summary>
    Overload,

    /// <summary>The request arrived after this node had stopped or left.</summary>
    Stopped,

    /// <summary>The packet is encrypted, but this node has no keys.</summary>
    Sealed,

    /// <summary>The packet isn't encrypted, but this node has keys.</summary>
    Plain,

    /// <summary>The packet is encrypted with a key that this node doesn't have.</summary>
    UnknownKey,

    /// <summary>
    /// The packet failed authentication. It was modified in transit, or wasn't encrypted by a holder of the key for a cluster of this name.
    /// </summary>
    Forged,

    /// <summary>The packet was received before, comes from an earlier epoch of its sender, or is too old to rule out a replay.</summary>
    Replayed,

    /// <summary>
    /// An ack's coordinate has an unknown format or is out of range. Only the coordinate was dropped, and the ack still counts.
    /// </summary>
    BadCoordinate,

    /// <summary>
    /// The message has a protocol version that this node doesn't support, or it reports that the peer supports none of this node's
    /// versions.
    /// </summary>
    OtherVersion,
}

/// <summary>
/// Counts the inputs that the membership protocol has dropped, by reason, for metrics. An instance must be used by one thread only.
/// </summary>
internal sealed class RejectCounts
{
    private readonly long[] _counts = new long[Enum.GetValues<RejectReason>().Length];

    /// <summary>Gets the number of inputs that were dropped for <paramref name="reason"/>.</summary>
    public long this[RejectReason reason] => _counts[(int)reason];

    /// <summary>Gets the total number of dropped inputs.</summary>
    public long Total => _counts.Sum();

    /// <summary>Returns a copy of the counts, in the order of <see cref="RejectReason"/>.</summary>
    public IReadOnlyList<KeyValuePair<RejectReason, long>> Snapshot() =>
        [.. _counts.Select((count, reason) => KeyValuePair.Create((RejectReason)reason, count))];

    /// <summary>Counts one dropped input, and returns the new count for its reason.</summary>
    internal long Count(RejectReason reason) => ++_counts[(int)reason];
}
