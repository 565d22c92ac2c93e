namespace Swim.Core.State;

/// <summary>
/// A background job that reads part of an archive entry (an archived workflow tree) that is too large for memory, for a backup. It returns
/// about <paramref name="BytesMax"/> of cells, from index <paramref name="Start"/> on. If <paramref name="SinceMs"/> isn't zero, only the
/// recent submissions and signals that <see cref="SecondPassFilter"/> selects count. The result is empty after the last cell. Each slice
/// scans the entry from its beginning.
/// </summary>
internal sealed record ReadEntrySliceJob(ArchiveAddress Address, int Start, long BytesMax, long SinceMs) : HistoryJob<List<Cell>>
{
    public override HistoryLane Lane => HistoryLane.Reads;

    protected override List<Cell> Execute(HistoryDisk disk)
    {
        var secondPassKeys = SinceMs == 0 ? null : Scan(disk, cells => SecondPassFilter.KeysOf(cells, SinceMs));
        var bytes = 0L;
        return Scan(disk, cells => cells.Where(cell => secondPassKeys?.Contains(cell.Key) != false).Skip(Start)
            .TakeWhile(cell => (bytes += MemoryAccount.SizeOf(cell)) <= Math.Max(BytesMax, DeltaFrame.CellsBytesMax)).ToList());
    }

    private T Scan<T>(HistoryDisk disk, Func<IEnumerable<Cell>, T> consume)
        where T : class => disk.Scan(Address, (cells, _) => consume(cells))
        ?? throw new UnreadableHistoryException(Address.File, new($"{Address.File.Name} cannot be read."));
}
