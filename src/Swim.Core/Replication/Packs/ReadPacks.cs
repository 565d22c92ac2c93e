using Swim.Core.Cells;
using Swim.Core.Cells.Packs;

namespace Swim.Core.Replication.Packs;

/// <summary>Reads packs in order, until those that were wanted have <paramref name="BytesMax"/>.</summary>
internal sealed record ReadPacks(IReadOnlyList<PackAddress> Addresses, long BytesMax) : HistoryJob<PacksRead>
{
    public override HistoryLane Lane => HistoryLane.Reads;

    /// <summary>A pack is wanted if one of its cells is. Null wants all. It runs on the reading thread.</summary>
    public Func<Cell, bool>? IsWanted { get; init; }

    protected override PacksRead Work(HistoryDisk disk)
    {
        var (read, bytes) = (new PacksRead([], [], []), 0L);
        foreach (var address in Addresses.TakeWhile(_ => bytes < BytesMax))
        {
            var pack = disk.ReadPack(address, IsWanted, out var isUnreadable);
            if (pack is not null) read.Packs.Add(pack);
            else if (isUnreadable) read.Unreadable.Add(address);
            else read.Unwanted.Add(address);
            bytes += pack?.Bytes ?? 0;
        }

        return read;
    }
}

/// <summary>What became of the first <see cref="Count"/> addresses.</summary>
internal sealed record PacksRead(List<Pack> Packs, List<PackAddress> Unwanted, List<PackAddress> Unreadable)
{
    public int Count => Packs.Count + Unwanted.Count + Unreadable.Count;
}
