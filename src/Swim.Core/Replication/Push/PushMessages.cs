using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Carries a node's new writes to another owner, with one or more frames for each bucket. See <c>ReplicationAcks</c> for the push protocol.
/// </summary>
internal sealed record PushCells(IReadOnlyList<DeltaFrame> Frames) : PeerMessage
{
    internal override bool JoinsTurn => true;
}

/// <summary>
/// Acknowledges that all writes of <paramref name="Writer"/> in the bucket, up to sequence number <paramref name="SeenUpTo"/>, are on the
/// sender's disk.
/// </summary>
internal sealed record PushAck(int Bucket, ulong Writer, ulong SeenUpTo) : PeerMessage
{
    /// <summary>
    /// Gets a range of later writes that are on the sender's disk too. Only a new owner sets it, while it is still copying the writes in
    /// between.
    /// </summary>
    public WriteRange BeyondGap { get; init; }

    internal override bool JoinsTurn => true;
}
