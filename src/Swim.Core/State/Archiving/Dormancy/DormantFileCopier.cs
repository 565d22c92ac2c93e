using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Compacts a history file of dormant runs by copying its live entries to a new file, together with those of other small files. The runs
/// don't wake, because those that are due and can't start would then stay in memory.
/// </summary>
internal sealed class DormantFileCopier(CellStore store, HistoryJobRunner jobs, SealingOptions options)
{
    private const int MergedEntriesMax = 32_768;
    private const int EntriesPerTick = 4_096;

    // A file is about this many times smaller than the memory that its runs take.
    private const int MemoryPerFileByte = 32;

    private IEnumerator<bool>? _steps;

    /// <summary>Identifies the copy in progress, or is null if there is none.</summary>
    public object? CurrentCopy => _steps;

    /// <summary>Starts a copy. If it fails, the file keeps its live entries.</summary>
    public void Start(HistoryFile file) => _steps = Copy(SourcesFor(file)).GetEnumerator();

    public void OnTick()
    {
        if (_steps?.MoveNext() == false) _steps = null;
    }

    private static long LiveBytesOf(HistoryFile file) => file.Table!.FileBytes * file.LiveCount / file.Table.EntryCount;

    // A file joins the copy only if it at most triples it, so that a run isn't copied again for each tiny file.
    private List<FileSnapshot> SourcesFor(HistoryFile first)
    {
        var (sources, entries, bytes) = (new List<FileSnapshot> { first.Snapshot() }, first.LiveCount, LiveBytesOf(first));
        var bytesMax = options.BatchBytesOf(store.Resources.Shares) / MemoryPerFileByte;
        foreach (var file in store.History.DormantFiles.Where(file => file != first && file is { IsDamaged: false, IsBeingIndexed: false })
            .OrderBy(LiveBytesOf))
        {
            if (LiveBytesOf(file) > Math.Min(2 * bytes, bytesMax - bytes) || entries + file.LiveCount > MergedEntriesMax) break;
            sources.Add(file.Snapshot());
            (entries, bytes) = (entries + file.LiveCount, bytes + LiveBytesOf(file));
        }

        return sources;
    }

    private IEnumerable<bool> Copy(List<FileSnapshot> sources)
    {
        var (isBusy, read) = (true, (LiveEntries?)null);
        jobs.Start(new ReadLiveEntriesJob(sources), result => (isBusy, read) = (false, result));
        while (isBusy) yield return true;
        if (read is not { Sources: [_, ..] entries }) yield break;

        var (number, table) = (store.History.AllocateNumber(), (HistoryTable?)null);
        isBusy = true;
        jobs.Start(new WriteFileJob(number, read.Content), result => (isBusy, table) = (false, result));

        // The iterator would otherwise keep the content alive until the copy ends.
        read = null;
        while (isBusy) yield return true;
        if (table is null) yield break;

        var target = store.History.Add(new HistoryFile(number, table) { IsBeingIndexed = true });
        foreach (var (ordinal, (source, places)) in entries.Index())
        {
            if (source.IsAlive) store.Find(source.Bucket)!.MoveEntry(source, source with { File = target, Ordinal = ordinal }, places);
            if (ordinal % EntriesPerTick == EntriesPerTick - 1) yield return true;
        }

        store.History.OnIndexed(target);
    }
}

/// <summary>A background I/O job that reads the live entries of files of dormant runs, with their rows and tickets.</summary>
internal sealed record ReadLiveEntriesJob(IReadOnlyList<FileSnapshot> Files) : HistoryJob<LiveEntries>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override LiveEntries Execute(HistoryDisk disk)
    {
        var (result, buckets) = (new LiveEntries(new HistoryFileContent(), []), BucketSet.All());
        foreach (var file in Files)
        {
            var rows = Enum.GetValues<SectionKind>().SelectMany(kind => new RowReader(disk, file, kind).ReadRows(buckets))
                .ToLookup(static row => row.EntryOrdinal);
            var tickets = new TicketReader(disk, file);
            foreach (var ticket in tickets.Read(buckets).OrderBy(static ticket => ticket.Ordinal))
            {
                var (source, ordinal) = (new ArchiveAddress(ticket.Bucket, file.File, ticket.Ordinal), result.Content.EntryCount);
                var cells = disk.Scan(source, (all, _) => CompactCells.Of(source.Bucket, all))
                    ?? throw new UnreadableHistoryException(file.File, new DiskException($"An entry of {file.File.Name} cannot be read."));
                result.Sources.Add((source, [.. ArchiveOutline.Of(cells).IndexedPlacesIn(file.File)]));
                result.Content.Tickets.Add(ticket with { Ordinal = ordinal }, tickets.Kinds[ticket.Kind]);
                result.Content.Add(cells, [.. rows[ticket.Ordinal].Select(row => row with { EntryOrdinal = ordinal })]);
            }
        }

        return result;
    }
}

/// <summary>The content of a new file, with the old address and the indexed places of each of its entries.</summary>
internal sealed record LiveEntries(HistoryFileContent Content, List<(ArchiveAddress Address, ulong[] Places)> Sources);
