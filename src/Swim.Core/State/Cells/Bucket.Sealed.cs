using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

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
public sealed partial class Bucket
{
    // The loaded entries, under each of their placement hashes. Both collections are null while no entry is loaded.
    private Dictionary<ulong, LoadedPack>? _loaded;
    private HashSet<PackAddress>? _loadedAddresses;

    // True while `Load` merges an entry's cells. Those merges aren't changes, so they must not unarchive anything or raise the version.
    private bool _isLoading;

    /// <summary>The index and totals of the archived entries, or null if nothing has ever been archived.</summary>
    internal SealedPart? Sealed { get; private set; }

    /// <summary>
    /// The progress of copying this bucket from another owner. It is null unless a copy is in progress while memory is short.
    /// </summary>
    internal CopyProgress? Copying { get; set; }

    internal bool HasSealed => Sealed is { IsEmpty: false };

    /// <summary>The number of tombstones, including archived ones.</summary>
    internal int TombstoneCount => Forgotten.TombstoneCount + (Sealed?.Sums.Tombstones ?? 0)
        - (_loaded?.Values.Distinct().Sum(static pack => pack.Outline.Sums.Tombstones) ?? 0);

    /// <summary>The cells and tombstones that belong to no archive entry, sorted by key.</summary>
    internal IEnumerable<Cell> Unsealed =>
        _loaded is null ? CellsAndTombstones : CellsAndTombstones.Where(cell => !IsLoaded(cell.Key.Workflow.Place));

    /// <summary>
    /// Returns true if an archive entry must be loaded before the bucket can tell which workflows have this placement hash.
    /// </summary>
    internal bool MustLoad(ulong place) =>
        Sealed is not null && Sealed.MayHave(place) && !HasAt(place) && !Sealed.At(place).All(IsLoaded);

    internal bool IsLoaded(ulong place) => _loaded?.ContainsKey(place) == true;

    internal bool IsLoaded(PackAddress address) => _loadedAddresses?.Contains(address) == true;

    /// <summary>Returns true until the entry is unarchived or unloaded.</summary>
    internal bool IsLoaded(LoadedPack pack) => _loaded?.GetValueOrDefault(pack.Outline.Places[0]) == pack;

    /// <summary>Returns the in-memory workflows that have this placement hash.</summary>
    internal List<WorkflowCells> WorkflowsAt(ulong place) => _byPlace.TryGetValue(place, out var one) ? [.. one.AtPlace] : [];

    /// <summary>Indexes an entry that has been written to a history file, and removes its workflows and tombstones from memory.</summary>
    internal void Seal(PackAddress address, PackOutline outline, long version)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !outline.Places.Any(place => IsLoaded(place)),
                "cells that belong to a loaded entry are not archived a second time");
        }
        Sealed ??= new SealedPart(Number, Commons);
        Sealed.Add(address, outline);
        Sealed.Version = Math.Max(Sealed.Version, version);
        Release(outline);
    }

    /// <summary>Loads an entry that is in the index and isn't loaded yet. Loading doesn't count as a change of the bucket.</summary>
    internal void Load(Pack pack)
    {
        var (outline, bytesBefore) = (pack.Outline, Commons.Memory.Bytes);
        CountPacks(outline.Sums, isAdded: false);
        // Cells can be in memory already only after a write that couldn't wait for the disk: a planner's new child, or a replayed log
        // record. The entry then has to be unarchived.
        if (outline.Places.Any(HasAt))
        {
            Sealed!.Remove(pack.Address, outline);
            MergeOverlapping(pack);
            Version++;
            return;
        }

        _isLoading = true;
        foreach (var cell in pack.Cells) Merge(cell);
        _isLoading = false;
        var loaded = new LoadedPack(pack.Address, outline) { HeldBytes = Commons.Memory.Bytes - bytesBefore };
        (_loadedAddresses ??= []).Add(pack.Address);
        _loaded ??= [];
        foreach (var place in outline.Places) _loaded[place] = loaded;
        Commons.History.Loaded.Enqueue(loaded);
    }

    /// <summary>Removes the cells of a loaded entry from memory. The entry stays archived.</summary>
    internal void Unload(LoadedPack pack)
    {
        ForgetLoaded(pack);
        Release(pack.Outline);
    }

    /// <summary>
    /// If a loaded entry has this placement hash, removes the entry from the index. Its cells stay in memory as ordinary cells.
    /// </summary>
    internal void Thaw(ulong place)
    {
        if (_loaded is null || _isLoading || !_loaded.TryGetValue(place, out var pack)) return;
        ForgetLoaded(pack);
        Sealed!.Remove(pack.Address, pack.Outline);
        foreach (var workflow in pack.Outline.Places.SelectMany(WorkflowsAt)) Opened?.Invoke(workflow);
    }

    /// <summary>Unarchives the loaded entries whose addresses match the predicate.</summary>
    internal void Thaw(Func<PackAddress, bool> which)
    {
        foreach (var pack in _loaded?.Values.Distinct().Where(pack => which(pack.Address)).ToList() ?? []) Thaw(pack.Outline.Places[0]);
    }

    /// <summary>Replaces the bucket's archive index, for example with the index from a checkpoint.</summary>
    internal void Adopt(SealedPart part)
    {
        Sealed = part;
        part.Version = ++Version;
        CountPacks(part.Sums, isAdded: true);
    }

    /// <summary>
    /// Drops entries that can't be read and aren't loaded. <paramref name="left"/> holds the totals of all other entries.
    /// </summary>
    internal void LosePacks(IReadOnlySet<PackAddress> lost, PackSums left)
    {
        CountPacks(Sealed!.Sums, isAdded: false);
        Sealed.Lose(lost, left);
        CountPacks(left, isAdded: true);
        Version++;
    }

    /// <summary>Empties the archive index. Loaded entries are unarchived, so their cells stay in memory.</summary>
    internal void DropPacks()
    {
        if (Sealed is null) return;
        Thaw(static _ => true);
        CountPacks(Sealed.Sums, isAdded: false);
        Sealed.Clear();
    }

    // A reused key produces children with the same IDs as before, and the planner starts them without loading the entries that hold the
    // earlier children's tombstones. So a tombstone is discarded here if the child with its ID is newer.
    private void MergeOverlapping(Pack pack)
    {
        foreach (var cell in pack.Cells.Where(static cell => cell.Key.Kind == CellKind.Lineage))
        {
            if (Forgotten.Find(cell.Key.Workflow) is { } tombstone && Outlives(cell, tombstone)) DropTombstone(cell.Key.Workflow);
        }

        foreach (var cell in pack.Cells)
        {
            if (cell.Key.Kind != CellKind.Tombstone || !Outlives(Find(cell.Key.Workflow)?.Find(CellKind.Lineage, default), cell))
                Merge(cell);
        }

        static bool Outlives(Cell? lineage, Cell tombstone) => lineage?.Timestamp > tombstone.Timestamp;
    }

    private bool HasAt(ulong place) => _byPlace.ContainsKey(place) || Forgotten.FirstAt(place) is not null;

    private long NextVersion() => _isLoading ? Sealed!.Version : ++Version;

    // A new child changes its whole tree, so it also unarchives its parent and its root.
    private void ThawFor(Cell cell)
    {
        if (_loaded is null || _isLoading) return;
        foreach (var place in PackPlaces.Of([cell])) Thaw(place);
    }

    private void ForgetLoaded(LoadedPack pack)
    {
        foreach (var place in pack.Outline.Places) _loaded!.Remove(place);
        _loadedAddresses!.Remove(pack.Address);
        if (_loadedAddresses.Count == 0) (_loaded, _loadedAddresses) = (null, null);
    }

    // Evicting cells subtracts them from the digest and the cell count, so the entry's totals are added back afterward.
    private void Release(PackOutline outline)
    {
        foreach (var place in outline.Places)
        {
            foreach (var workflow in WorkflowsAt(place)) TakeOut(workflow.Id);
            while (Forgotten.FirstAt(place) is { } buried) TakeOutTombstone(buried);
        }

        CountPacks(outline.Sums, isAdded: true);
    }

    private void CountPacks(PackSums sums, bool isAdded)
    {
        Digest = unchecked(isAdded ? Digest + sums.Digest : Digest - sums.Digest);
        CellCount += isAdded ? sums.Cells : -sums.Cells;
    }
}
