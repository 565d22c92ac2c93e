using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;

namespace Swim.Core.Replication.Push;

/// <summary>New writes of one writer in one or several buckets.</summary>
public sealed record PushCells(IReadOnlyList<DeltaFrame> Frames) : PeerMessage
{
    internal override bool JoinsTurn => true;
}

/// <summary>All writes of <paramref name="Writer"/> up to <paramref name="SeenUpTo"/> in that bucket are on the sender's disk.</summary>
public sealed record PushAck(int Bucket, ulong Writer, ulong SeenUpTo) : PeerMessage
{
    /// <summary>The language level of nodes that read <see cref="BeyondGap"/>.</summary>
    public const int BeyondGapLevel = 3;

    /// <summary>Later writes that are on its disk too. Only a new owner names them, while it lacks the ones between.</summary>
    public WriteRange BeyondGap { get; init; }

    internal override bool JoinsTurn => true;
}
