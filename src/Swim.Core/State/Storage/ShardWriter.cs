using System.Buffers;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Writes one shard file of a checkpoint, which holds up to 64 buckets. The file has a temporary name until <see cref="Complete"/> is
/// called, so a crash leaves only a temporary file.
/// </summary>
internal sealed class ShardWriter : IDisposable
{
    private readonly IDisk _disk;
    private readonly ShardHeader _header;
    private readonly IDiskFile _file;
    private readonly uint _seed;
    private int _blockCount;
    private long _endOffset = ShardHeader.Size;

    /// <summary>Creates the temporary file, and writes <paramref name="header"/>.</summary>
    public ShardWriter(IDisk disk, ShardHeader header)
    {
        (_disk, _header) = (disk, header);
        DeleteUnfinished(disk);
        _file = disk.Create(Shards.TemporaryName, 0);
        var headerBytes = new byte[ShardHeader.Size];
        _seed = header.Write(headerBytes);
        try
        {
            _file.Write(0, headerBytes);
        }
        catch
        {
            // No caller can close the file if the constructor throws, and it must be closed before it is deleted.
            _file.Dispose();
            throw;
        }
    }

    /// <summary>The shard that the file holds.</summary>
    public int Shard => _header.Shard;

    /// <summary>Appends blocks, and combines small ones into one write. They are durable once the file is complete.</summary>
    /// <param name="blocks">The blocks.</param>
    /// <param name="buffer">
    /// A buffer to reuse. A new buffer for each piece would be a large object, and would cause full garbage collections.
    /// </param>
    public void Add(IReadOnlyList<CheckpointBlock> blocks, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        foreach (var block in blocks)
        {
            Invariant.Holds(Shards.Of(block.Bucket) == Shard, "a block lies in the file of its shard");
            var header = new BlockHeader(block.Bucket, block.Bytes.Length, Crc32C.Of(block.Bytes.Span, _seed));
            header.Write(buffer.GetSpan(BlockHeader.Size), _seed);
            buffer.Advance(BlockHeader.Size);
            var isLong = block.Bytes.Length >= CheckpointBlock.PartBytesMin;
            if (!isLong) buffer.Write(block.Bytes.Span);
            if (isLong || buffer.WrittenCount >= CheckpointBlock.PartBytesMin) Append(buffer);
            if (isLong) Append(block.Bytes.Span);
        }

        if (buffer.WrittenCount > 0) Append(buffer);
        _blockCount += blocks.Count;
    }

    /// <summary>Makes the content durable, and gives the file its final name. The name is durable once the directory is synced.</summary>
    public ShardEntry Complete()
    {
        _file.SyncData();
        _file.Dispose();
        _disk.Rename(Shards.TemporaryName, Shards.NameOf(Shard, _header.Position));
        return new ShardEntry(_header.Position, _blockCount, _endOffset);
    }

    /// <summary>Closes the file in whatever state it is.</summary>
    public void Dispose() => _file.Dispose();

    /// <summary>Deletes any temporary file that a crash has left.</summary>
    public static void DeleteUnfinished(IDisk disk)
    {
        if (disk.List().Contains(Shards.TemporaryName)) disk.Delete(Shards.TemporaryName);
    }

    private void Append(ArrayBufferWriter<byte> buffer)
    {
        Append(buffer.WrittenSpan);
        buffer.ResetWrittenCount();
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        _file.Write(_endOffset, bytes);
        _endOffset += bytes.Length;
    }
}
