using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <content>
/// The part of <c>Bucket</c> that moves finished workflows between memory and history files. The unit is the archive entry: a tree of
/// workflows, together with everything that shares a placement hash (<c>WorkflowId.Place</c>, the first half of the ID) with one of them.
/// See docs/internals/history.md.
/// <para>An entry is in one of three states:</para>
/// <list type="number">
/// <item>Archived: its cells are only in a history file, and the bucket's index refers to it.</item>
/// <item>Loaded: its cells are also in memory for a short time, so that they can be read.</item>
/// <item>Unarchived: a change has removed it from the index, and its cells are ordinary in-memory cells again.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>The digest, the cell count and the causal context include every cell exactly once, so other replicas can't tell what is
/// archived.</item>
/// <item>The workflows and tombstones with the same placement hash are either all in memory or all on disk.</item>
/// </list>
/// </content>
internal sealed partial class Bucket
{
    // The loaded entries, under each of their placement hashes. Both collections are null while no entry is loaded.
    private Dictionary<ulong, LoadedEntry>? _loadedByPlace;
    private Dictionary<ArchiveAddress, LoadedEntry>? _loadedByAddress;

    // True while `Load` merges an entry's cells. Those merges aren't changes, so they must not unarchive anything or raise the version.
    private bool _isLoading;

    /// <summary>The index and totals of the archived entries, or null if nothing has ever been archived.</summary>
    internal BucketArchive? Archive { get; private set; }

    /// <summary>
    /// The progress of copying this bucket from another owner. It is null unless a copy is in progress while memory is short.
    /// </summary>
    internal CopyProgress? CopyProgress { get; set; }

    internal bool HasArchivedEntries => Archive is { IsEmpty: false };

    /// <summary>The number of tombstones, including archived ones.</summary>
    internal int TombstoneCount => Tombstones.Count + (Archive?.Totals.Tombstones ?? 0)
        - (_loadedByPlace?.Values.Distinct().Sum(static entry => entry.Outline.Totals.Tombstones) ?? 0);

    /// <summary>The cells and tombstones that belong to no archive entry, sorted by key.</summary>
    internal IEnumerable<Cell> UnarchivedCells =>
        _loadedByPlace is null ? CellsAndTombstones : CellsAndTombstones.Where(cell => !IsLoaded(cell.Key.Workflow.Place));

    /// <summary>
    /// Returns true if an archive entry must be loaded before the bucket can tell which workflows have this placement hash, and which
    /// open workflows have it as the hash of their key.
    /// </summary>
    internal bool MustLoad(ulong place) => Archive is not null && Archive.MayHave(place)
        && (HasInMemoryAt(place) ? HasUnloadedDormantAt(place) : !Archive.EntriesAt(place).All(IsLoaded));

    /// <summary>
    /// Returns true if an entry that may have this placement hash isn't loaded. That can be so although the place is in memory: when a key
    /// is used again, an entry can still hold the tombstone of an earlier child with the same ID.
    /// </summary>
    internal bool HasUnloadedEntryAt(ulong place) => Archive?.MayHave(place) == true && !Archive.EntriesAt(place).All(IsLoaded);

    internal bool IsLoaded(ulong place) => _loadedByPlace?.ContainsKey(place) == true;

    internal bool IsLoaded(ArchiveAddress address) => _loadedByAddress?.ContainsKey(address) == true;

    /// <summary>Returns true until the entry is unarchived or unloaded.</summary>
    internal bool IsLoaded(LoadedEntry entry) => _loadedByPlace?.GetValueOrDefault(entry.Outline.Places[0]) == entry;

    /// <summary>Returns the in-memory workflows that have this placement hash.</summary>
    internal List<WorkflowCells> WorkflowsAt(ulong place) =>
        _workflowByPlace.TryGetValue(place, out var workflow) ? [.. workflow.AllAtPlace] : [];

    /// <summary>Indexes an entry of a history file, and removes any workflows and tombstones at its places from memory.</summary>
    internal void MoveToArchive(ArchiveAddress address, ArchiveOutline outline, long version)
    {
        AddToIndex(address, outline, version);
        EvictEntry(outline);
    }

    /// <summary>
    /// Does the same for an entry whose cells are exactly those in memory at its places, so the digest and the cell count don't change.
    /// </summary>
    internal void MoveToArchive(ArchiveAddress address, IEnumerable<Cell> cells, long version)
    {
        var outline = ArchiveOutline.Of(cells);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                outline.Places.SelectMany(WorkflowsAt).Sum(static workflow => workflow.All.Count()) == outline.Totals.Cells,
                "an entry has all cells that are in memory at its places");
        }

        AddToIndex(address, outline, version);
        EvictPlaces(outline);
    }

    /// <summary>
    /// Loads an entry that is in the index and isn't loaded yet. Loading doesn't count as a change of the bucket, unless some of the
    /// entry's workflows are already in memory.
    /// </summary>
    internal void Load(ArchiveEntry entry)
    {
        var (outline, bytesBefore) = (entry.Outline, Resources.Memory.Bytes);

        // The digest and the cell count already include the entry, and merging its cells is about to add them again.
        AdjustTotals(outline.Totals, isAdded: false);
        // Cells can be in memory already only after a write that couldn't wait for the disk: a planner's new child, or a replayed log
        // record. The entry then has to be unarchived.
        if (outline.Places.Any(HasInMemoryAt))
        {
            Archive!.Remove(entry.Address, outline);
            MergeOverlapping(entry.Cells);
            ReportIfWoken(entry.Address, outline);
            Version++;
            return;
        }

        _isLoading = true;
        foreach (var cell in entry.Cells) Merge(cell);
        _isLoading = false;
        var loaded = new LoadedEntry(entry.Address, outline) { MemoryBytes = Resources.Memory.Bytes - bytesBefore };
        (_loadedByAddress ??= [])[entry.Address] = loaded;
        _loadedByPlace ??= [];
        foreach (var place in outline.Places) _loadedByPlace[place] = loaded;
        Resources.History.LoadedEntries.Enqueue(loaded);
    }

    /// <summary>Removes the cells of a loaded entry from memory. The entry stays archived.</summary>
    internal void Unload(LoadedEntry entry)
    {
        UntrackLoaded(entry);
        EvictEntry(entry.Outline);
    }

    /// <summary>
    /// If a loaded entry has this placement hash, removes the entry from the index. Its cells stay in memory as ordinary cells.
    /// </summary>
    internal void Unarchive(ulong place)
    {
        if (_loadedByPlace is null || _isLoading || !_loadedByPlace.TryGetValue(place, out var entry)) return;
        UntrackLoaded(entry);
        Archive!.Remove(entry.Address, entry.Outline);
        foreach (var workflow in entry.Outline.Places.SelectMany(WorkflowsAt)) WorkflowOpened?.Invoke(workflow);
        ReportIfWoken(entry.Address, entry.Outline);
    }

    /// <summary>Unarchives the loaded entries whose addresses match the predicate.</summary>
    internal void Unarchive(Func<ArchiveAddress, bool> predicate)
    {
        foreach (var entry in _loadedByPlace?.Values.Distinct().Where(entry => predicate(entry.Address)).ToList() ?? [])
            Unarchive(entry.Outline.Places[0]);
    }

    /// <summary>Replaces the bucket's archive index, for example with the index from a checkpoint.</summary>
    internal void AdoptArchive(BucketArchive archive)
    {
        Archive = archive;
        archive.Version = ++Version;
        AdjustTotals(archive.Totals, isAdded: true);
    }

    /// <summary>
    /// Drops entries that can't be read and aren't loaded. <paramref name="remainingTotals"/> holds the totals of all other entries.
    /// </summary>
    internal void DropUnreadableEntries(IReadOnlySet<ArchiveAddress> unreadable, ArchiveTotals remainingTotals)
    {
        AdjustTotals(Archive!.Totals, isAdded: false);
        Archive.DropUnreadable(unreadable, remainingTotals);
        AdjustTotals(remainingTotals, isAdded: true);
        Version++;
    }

    /// <summary>Empties the archive index. Loaded entries are unarchived, so their cells stay in memory.</summary>
    internal void DropArchive()
    {
        if (Archive is null) return;
        Unarchive(static _ => true);
        AdjustTotals(Archive.Totals, isAdded: false);
        Archive.Clear();
    }

    /// <summary>
    /// Merges an entry's cells with those that are already in memory. When a deleted workflow's key is used again, the new children get the
    /// same IDs as the deleted children. The planner starts them without loading the entries that hold the old tombstones, so a tombstone
    /// is discarded here if the child with its ID is newer.
    /// </summary>
    internal void MergeOverlapping(IReadOnlyList<Cell> cells)
    {
        foreach (var cell in cells.Where(static cell => cell.Key.Kind == CellKind.Lineage))
        {
            if (Tombstones.Find(cell.Key.Workflow) is { } tombstone && IsNewerThan(cell, tombstone)) DropTombstone(cell.Key.Workflow);
        }

        foreach (var cell in cells)
        {
            if (cell.Key.Kind != CellKind.Tombstone || !IsNewerThan(Find(cell.Key.Workflow)?.Find(CellKind.Lineage, default), cell))
                Merge(cell);
        }

        static bool IsNewerThan(Cell? lineage, Cell tombstone) => lineage?.Timestamp > tombstone.Timestamp;
    }

    private bool HasInMemoryAt(ulong place) => _workflowByPlace.ContainsKey(place) || Tombstones.FirstAt(place) is not null;

    private long NextVersion() => _isLoading ? Archive!.Version : ++Version;

    // A new child changes its whole tree, so it also unarchives its parent and its root.
    private void UnarchiveAffectedBy(Cell cell)
    {
        if (_loadedByPlace is null || _isLoading) return;
        foreach (var place in AffectedPlaces.Of([cell])) Unarchive(place);
    }

    private void UntrackLoaded(LoadedEntry entry)
    {
        foreach (var place in entry.Outline.Places) _loadedByPlace!.Remove(place);
        _loadedByAddress!.Remove(entry.Address);
        if (_loadedByAddress.Count == 0) (_loadedByPlace, _loadedByAddress) = (null, null);
    }

    private void AddToIndex(ArchiveAddress address, ArchiveOutline outline, long version)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !outline.Places.Any(place => IsLoaded(place)),
                "cells that belong to a loaded entry are not archived a second time");
        }

        Archive ??= new BucketArchive(Number, Resources);
        Archive.Add(address, outline);
        Archive.Version = Math.Max(Archive.Version, version);
    }

    // The entry's totals replace those of the evicted cells in the digest and the cell count.
    private void EvictEntry(ArchiveOutline outline)
    {
        foreach (var workflow in outline.Places.SelectMany(WorkflowsAt)) SubtractFromTotals(workflow);
        EvictPlaces(outline);
        AdjustTotals(outline.Totals, isAdded: true);
    }

    private void EvictPlaces(ArchiveOutline outline)
    {
        foreach (var place in outline.Places)
        {
            while (_workflowByPlace.TryGetValue(place, out var workflow)) EvictWorkflow(workflow);
            while (Tombstones.FirstAt(place) is { } deletedId) EvictTombstone(deletedId);
        }
    }

    private void AdjustTotals(ArchiveTotals totals, bool isAdded)
    {
        Digest = unchecked(isAdded ? Digest + totals.Digest : Digest - totals.Digest);
        CellCount += isAdded ? totals.Cells : -totals.Cells;
    }
}
