using Swim.Core.Primitives;

namespace Swim.Core.Storage;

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

    private readonly SortedSet<int> _missing = [.. Shards.BucketsOf(shard)];
    private readonly SortedSet<int> _damaged = [];
    private int _found;

    /// <summary>The file's name.</summary>
    public string Name { get; } = Shards.NameOf(shard, entry.Position);

    /// <summary>
    /// Reads the whole file, and returns the damaged buckets. <paramref name="onBlock"/> receives bytes that are valid only during the
    /// call.
    /// </summary>
    public SortedSet<int> Read(Action<int, ReadOnlyMemory<byte>> onBlock)
    {
        var isFollowed = disk.List().Contains(Name) && ReadFile(onBlock);
        if (!isFollowed) _damaged.UnionWith(_missing);
        return _damaged;
    }

    private bool ReadFile(Action<int, ReadOnlyMemory<byte>> onBlock)
    {
        using var file = disk.Open(Name);
        if (ShardHeader.TryRead(file, new ShardHeader(owner, entry.Position, shard)) is not { } seed) return false;
        var head = new byte[BlockHeader.Size];
        var end = Math.Min(file.Length, entry.Bytes);
        long at = ShardHeader.Size;
        while (at + BlockHeader.Size <= end && file.Read(at, head) == head.Length)
        {
            if (!BlockHeader.TryRead(head, seed, out var header) || header.Length < 0 || header.Length > end - at - head.Length) return false;
            _found++;
            ReadBlock(file, at + head.Length, header, seed, onBlock);
            at += head.Length + header.Length;
        }

        return at == entry.Bytes && _found == entry.Blocks;
    }

    private void ReadBlock(IDiskFile file, long at, BlockHeader header, uint seed, Action<int, ReadOnlyMemory<byte>> onBlock)
    {
        var block = new byte[header.Length];
        var isWhole = file.Read(at, block) == block.Length && Crc32C.Of(block, seed) == header.Checksum;
        // A long block may be only a part of its bucket. If the file breaks off after it, the bucket must still count as damaged.
        if (header.Length < CheckpointBlock.PartBytesMin) _missing.Remove(header.Bucket);
        if (isWhole) onBlock(header.Bucket, block);
        else _damaged.Add(header.Bucket);
    }
}
