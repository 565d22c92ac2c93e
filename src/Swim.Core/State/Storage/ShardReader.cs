using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Reads one shard file of a checkpoint, which holds a block for each of up to 64 buckets. It delivers every intact block, and reports the
/// buckets whose block is damaged. If the file is missing or its structure is damaged, it also reports every bucket that it didn't find.
/// </summary>
internal sealed class ShardReader(IDisk disk, NodeId owner, int shard, ShardEntry entry)
{
    /// <summary>Creates a reader for a file that no manifest lists, so that its expected length is unknown.</summary>
    public ShardReader(IDisk disk, NodeId owner, int shard, long position)
        : this(disk, owner, shard, new ShardEntry(position, 0, long.MaxValue))
    {
    }

    private readonly SortedSet<int> _missingBuckets = [.. Shards.BucketsOf(shard)];
    private readonly SortedSet<int> _damagedBuckets = [];
    private int _blockCount;

    /// <summary>The file's name.</summary>
    public string Name { get; } = Shards.NameOf(shard, entry.Position);

    /// <summary>
    /// Reads the whole file, and returns the damaged buckets. <paramref name="onBlock"/> receives bytes that are valid only during the
    /// call.
    /// </summary>
    public SortedSet<int> Read(Action<int, ReadOnlyMemory<byte>> onBlock)
    {
        var isReadToEnd = disk.List().Contains(Name) && ReadFile(onBlock);
        if (!isReadToEnd) _damagedBuckets.UnionWith(_missingBuckets);
        return _damagedBuckets;
    }

    private bool ReadFile(Action<int, ReadOnlyMemory<byte>> onBlock)
    {
        using var file = disk.Open(Name);
        if (ShardHeader.TryRead(file, new ShardHeader(owner, entry.Position, shard)) is not { } seed) return false;
        var headerBytes = new byte[BlockHeader.Size];
        var end = Math.Min(file.Length, entry.Bytes);
        long offset = ShardHeader.Size;
        while (offset + BlockHeader.Size <= end && file.Read(offset, headerBytes) == headerBytes.Length)
        {
            if (!BlockHeader.TryRead(headerBytes, seed, out var header) || header.Length < 0
                || header.Length > end - offset - headerBytes.Length)
                return false;
            _blockCount++;
            ReadBlock(file, offset + headerBytes.Length, header, seed, onBlock);
            offset += headerBytes.Length + header.Length;
        }

        return offset == entry.Bytes && _blockCount == entry.Blocks;
    }

    private void ReadBlock(IDiskFile file, long offset, BlockHeader header, uint seed, Action<int, ReadOnlyMemory<byte>> onBlock)
    {
        var block = new byte[header.Length];
        var isIntact = file.Read(offset, block) == block.Length && Crc32C.Of(block, seed) == header.Checksum;
        // A long block may be only a part of its bucket. If the file breaks off after it, the bucket must still count as damaged.
        if (header.Length < CheckpointBlock.PartBytesMin) _missingBuckets.Remove(header.Bucket);
        if (isIntact) onBlock(header.Bucket, block);
        else _damagedBuckets.Add(header.Bucket);
    }
}
