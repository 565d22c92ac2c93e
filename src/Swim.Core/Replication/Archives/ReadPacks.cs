using Swim.Core.Cells;
using Swim.Core.Cells.Packs;

namespace Swim.Core.Replication.Packs;

/// <summary>
/// A job that the host runs on its reading thread. It reads archive entries from history files in order, until the wanted entries add up to
/// <paramref name="BytesMax"/>.
/// </summary>
internal sealed record ReadPacks(IReadOnlyList<PackAddress> Addresses, long BytesMax) : HistoryJob<PacksRead>
{
    public override HistoryLane Lane => HistoryLane.Reads;

    /// <summary>
    /// Selects cells. An entry is wanted if any of its cells is, and null selects all entries. The function runs on the reading thread.
    /// </summary>
    public Func<Cell, bool>? IsWanted { get; init; }

    /// <summary>The maximum memory that the entries may take once they are loaded.</summary>
    public long RoomBytes { get; init; } = long.MaxValue;

    // A caller that sets no limit needs all of the entries at once.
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

/// <summary>
/// The result of a <c>ReadArchiveEntries</c> job. It covers the first <see cref="Count"/> addresses, each of which was read, unwanted or
/// unreadable.
/// </summary>
internal sealed record PacksRead(List<Pack> Packs, List<PackAddress> Unwanted, List<PackAddress> Unreadable)
{
    /// <summary>The memory that the entries take once they are loaded. It is also set if they didn't fit.</summary>
    public long HeldBytes { get; init; }

    /// <summary>True if nothing was read, because the entries don't fit in memory. The first address then counts as skipped.</summary>
    public bool LacksRoom { get; init; }

    public int Count => LacksRoom ? 1 : Packs.Count + Unwanted.Count + Unreadable.Count;

    public static PacksRead WithoutRoom(long bytes) => new([], [], []) { HeldBytes = bytes, LacksRoom = true };
}
