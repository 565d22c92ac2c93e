namespace Swim.Core.State;

/// <summary>
/// A part of a checkpoint that is small enough that neither the state core, which creates it, nor the disk thread, which writes it, stalls.
/// Writing one checkpoint is called a round, and its pieces all have the same <see cref="Base"/>. They cover one shard (a file of up to 64
/// buckets) after another. A shard's last piece has <see cref="EndsShard"/>, and the round's last piece has <see cref="EndsRound"/>.
/// </summary>
/// <param name="Base">The log position of the round. Each shard contains at least what the records up to this position wrote.</param>
/// <param name="Through">
/// The log position at which the piece was created. No block in the piece contains anything from a later record.
/// </param>
/// <param name="Shard">The shard to which the blocks belong. It has no meaning if there are no blocks and no shard ends.</param>
/// <param name="Blocks">The state of whole buckets, in ascending order.</param>
internal sealed record CheckpointPiece(long Base, long Through, int Shard, IReadOnlyList<CheckpointBlock> Blocks)
{
    /// <summary>True for the first piece of a round. Anything that an earlier round left unfinished is discarded.</summary>
    public bool BeginsRound { get; init; }

    /// <summary>True if the log continues in a new segment first, so that a later checkpoint can delete the current one.</summary>
    public bool ClosesSegment { get; init; }

    /// <summary>True if the shard has no further blocks, so its file is complete.</summary>
    public bool EndsShard { get; init; }

    /// <summary>True for the last piece of a round, which commits the checkpoint.</summary>
    public bool EndsRound { get; init; }

    /// <summary>The size of the blocks if the host may delay the piece to spread the round's cost, or else 0.</summary>
    public int PacedBytes { get; init; }

    /// <summary>The node-wide state. Only the last piece has it.</summary>
    public ReadOnlyMemory<byte> Meta { get; init; }

    /// <summary>
    /// True if part of a bucket may be archived in history files, in which case release 0.3 must reject the checkpoint. Only the last piece
    /// sets it.
    /// </summary>
    public bool NamesHistory { get; init; }
}

/// <summary>The state of one bucket at one log position, or a part of that state that further blocks complete.</summary>
/// <param name="Bucket">The bucket's number.</param>
/// <param name="Bytes">The state, in a format that is opaque to the log.</param>
internal readonly record struct CheckpointBlock(int Bucket, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The minimum size of a block that isn't the last block of its bucket.</summary>
    public const int PartBytesMin = 1 << 20;
}

/// <summary>The result of writing a checkpoint piece.</summary>
internal enum CheckpointStep
{
    /// <summary>The piece was written, and the next piece can follow.</summary>
    Written,

    /// <summary>The piece was the last one. The checkpoint is durable, and the files that it replaces have been deleted.</summary>
    Completed,

    /// <summary>The disk is full, so the round was abandoned. The previous checkpoint stays valid, and the log continues.</summary>
    GivenUp,
}
