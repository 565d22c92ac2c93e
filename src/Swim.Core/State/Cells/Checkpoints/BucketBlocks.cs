using System.Buffers;
using System.Collections;
using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// A snapshot of one bucket, as the blocks that a checkpoint stores. Nearly every bucket fits in one block. A large bucket is split, so
/// that it is never in memory twice: all blocks except the last hold only cells, and are encoded on demand by the thread that reads them.
/// </summary>
internal sealed class BucketBlocks : IReadOnlyList<CheckpointBlock>
{
    // The size at which the cells so far become a block of their own. It is measured by `DeltaFrame.BytesOf`, which is less than four times
    // the encoded size, so each block reaches `CheckpointBlock.PartBytesMin`.
    private const int PartBytes = 4 * CheckpointBlock.PartBytesMin;
    private const int ScratchBytesMax = 256 << 10;

    private readonly int _bucket;
    private readonly List<CompactCells> _parts = [];
    private readonly byte[] _lastBlock;

    /// <summary>
    /// Takes the snapshot. A bucket of typical size is encoded in <paramref name="scratch"/>, which the caller can reuse afterward.
    /// </summary>
    public BucketBlocks(Bucket bucket, ArrayBufferWriter<byte>? scratch = null)
    {
        _bucket = bucket.Number;
        var (cells, bytes) = (new List<Cell>(), 0);
        foreach (var cell in bucket.UnarchivedCells)
        {
            cells.Add(cell);
            bytes += DeltaFrame.BytesOf(cell);
            if (bytes < PartBytes) continue;
            _parts.Add(CompactCells.Of(_bucket, cells));
            (cells, bytes) = ([], 0);
        }

        _lastBlock = Encode(cells, bucket, bytes < ScratchBytesMax ? scratch : null).ToArray();
    }

    public int Count => _parts.Count + 1;

    public CheckpointBlock this[int index] => new(_bucket, index == _parts.Count ? _lastBlock : Encode([.. _parts[index]], null));

    public IEnumerator<CheckpointBlock> GetEnumerator() => Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // Only the last block has the causal context, because a context must never contain writes whose cells haven't been read yet.
    private ReadOnlyMemory<byte> Encode(List<Cell> cells, Bucket? lastBlockOf, ArrayBufferWriter<byte>? scratch = null)
    {
        var buffer = scratch ?? new ArrayBufferWriter<byte>(Math.Max(4_096, cells.Sum(DeltaFrame.BytesOf)));
        buffer.ResetWrittenCount();
        var writer = new MessagePackWriter(buffer);
        DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(_bucket, cells, lastBlockOf?.Context));
        if (lastBlockOf is not null) PurgeRecordCodec.WriteState(ref writer, lastBlockOf);
        if (lastBlockOf is { HasArchivedEntries: true }) lastBlockOf.Archive!.Write(ref writer);
        writer.Flush();
        return buffer.WrittenMemory;
    }
}
