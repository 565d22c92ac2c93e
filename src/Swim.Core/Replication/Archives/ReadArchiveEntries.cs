using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// A job that the host runs on its reading thread. It reads archive entries from history files in order, until the wanted entries add up to
/// <paramref name="BytesMax"/>.
/// </summary>
internal sealed record ReadArchiveEntries(IReadOnlyList<ArchiveAddress> Addresses, long BytesMax) : HistoryJob<ArchiveReadResult>
{
    public override HistoryLane Lane => HistoryLane.Reads;

    /// <summary>
    /// Selects cells. An entry is wanted if any of its cells is, and null selects all entries. The function runs on the reading thread.
    /// </summary>
    public Func<Cell, bool>? IsWanted { get; init; }

    /// <summary>The maximum memory that the entries may take once they are loaded.</summary>
    public long MemoryLimitBytes { get; init; } = long.MaxValue;

    // A caller that sets no limit needs all of the entries at once.
    private bool MayStopEarly => BytesMax < long.MaxValue;

    protected override ArchiveReadResult Execute(HistoryDisk disk)
    {
        var (result, bytes, heldBytes) = (new ArchiveReadResult([], [], []), 0L, 0L);
        foreach (var address in Addresses.TakeWhile(_ => bytes < BytesMax))
        {
            var stored = disk.ReadEntry(address, IsWanted, MemoryLimitBytes - heldBytes);
            if (stored is null) result.Unreadable.Add(address);
            else if (!stored.IsWanted) result.Unwanted.Add(address);
            else if (stored.Entry is { } entry) result.Entries.Add(entry);
            else if (MayStopEarly && result.Count > 0) break;
            bytes += stored?.Entry?.Bytes ?? 0;
            heldBytes += stored is { IsWanted: true } ? stored.MemoryBytes : 0;
            if (MayStopEarly && heldBytes > MemoryLimitBytes) break;
        }

        return heldBytes <= MemoryLimitBytes ? result with { HeldBytes = heldBytes } : ArchiveReadResult.OutOfMemory(heldBytes);
    }
}

/// <summary>
/// The result of a <c>ReadArchiveEntries</c> job. It covers the first <see cref="Count"/> addresses, each of which was read, unwanted or
/// unreadable.
/// </summary>
internal sealed record ArchiveReadResult(List<ArchiveEntry> Entries, List<ArchiveAddress> Unwanted, List<ArchiveAddress> Unreadable)
{
    /// <summary>The memory that the entries take once they are loaded. It is also set if they didn't fit.</summary>
    public long HeldBytes { get; init; }

    /// <summary>True if nothing was read, because the entries don't fit in memory. The first address then counts as skipped.</summary>
    public bool IsOutOfMemory { get; init; }

    public int Count => IsOutOfMemory ? 1 : Entries.Count + Unwanted.Count + Unreadable.Count;

    public static ArchiveReadResult OutOfMemory(long bytes) => new([], [], []) { HeldBytes = bytes, IsOutOfMemory = true };
}
