using Swim.Core.Cells;
using Swim.Core.Cells.Packs;

namespace Swim.Core.Replication.Packs;

/// <summary>Reads packs in order, until those that were wanted have <paramref name="BytesMax"/>.</summary>
internal sealed record ReadPacks(IReadOnlyList<PackAddress> Addresses, long BytesMax) : HistoryJob<PacksRead>
{
    public override HistoryLane Lane => HistoryLane.Reads;

    /// <summary>A pack is wanted if one of its cells is. Null wants all. It runs on the reading thread.</summary>
    public Func<Cell, bool>? IsWanted { get; init; }

    /// <summary>The memory that the packs may take once they are loaded.</summary>
    public long RoomBytes { get; init; } = long.MaxValue;

    // Whoever sets no limit needs all the packs at once.
    private bool MayStopEarly => BytesMax < long.MaxValue;

    protected override PacksRead Work(HistoryDisk disk)
    {
        var (read, bytes, heldBytes) = (new PacksRead([], [], []), 0L, 0L);
        foreach (var address in Addresses.TakeWhile(_ => bytes < BytesMax))
        {
            var found = disk.ReadPack(address, IsWanted, RoomBytes - heldBytes);
            if (found is null) read.Unreadable.Add(address);
            else if (!found.IsWanted) read.Unwanted.Add(address);
            else if (found.Pack is { } pack) read.Packs.Add(pack);
            else if (MayStopEarly && read.Count > 0) break;
            bytes += found?.Pack?.Bytes ?? 0;
            heldBytes += found is { IsWanted: true } ? found.HeldBytes : 0;
            if (MayStopEarly && heldBytes > RoomBytes) break;
        }

        return heldBytes <= RoomBytes ? read with { HeldBytes = heldBytes } : PacksRead.WithoutRoom(heldBytes);
    }
}

/// <summary>What became of the first <see cref="Count"/> addresses.</summary>
internal sealed record PacksRead(List<Pack> Packs, List<PackAddress> Unwanted, List<PackAddress> Unreadable)
{
    /// <summary>The memory that the packs take once they are loaded, also where they had no room.</summary>
    public long HeldBytes { get; init; }

    /// <summary>True where nothing was read for lack of memory. The first address then counts as passed over.</summary>
    public bool LacksRoom { get; init; }

    public int Count => LacksRoom ? 1 : Packs.Count + Unwanted.Count + Unreadable.Count;

    public static PacksRead WithoutRoom(long bytes) => new([], [], []) { HeldBytes = bytes, LacksRoom = true };
}
