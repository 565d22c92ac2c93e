using Swim.Core.Cells.Packs;

namespace Swim.Core.Cells;

/// <content>
/// Its packs. Digest, number of cells and context count them, wherever they are. All that is at one place is in memory, or none of it.
/// Design: docs/internals/history.md.
/// </content>
public sealed partial class Bucket
{
    // By each of their places.
    private Dictionary<ulong, LoadedPack>? _loaded;
    private HashSet<PackAddress>? _loadedAddresses;
    private bool _isLoading;

    /// <summary>Null while nothing was ever sealed.</summary>
    internal SealedPart? Sealed { get; private set; }

    /// <summary>Null unless its pages are coming while memory is short.</summary>
    internal CopyProgress? Copying { get; set; }

    internal bool HasSealed => Sealed is { IsEmpty: false };

    /// <summary>With those that are sealed.</summary>
    internal int TombstoneCount => Forgotten.TombstoneCount + (Sealed?.Sums.Tombstones ?? 0)
        - (_loaded?.Values.Distinct().Sum(static pack => pack.Outline.Sums.Tombstones) ?? 0);

    /// <summary>The cells and tombstones that are in no pack, ascending by key.</summary>
    internal IEnumerable<Cell> Unsealed =>
        _loaded is null ? CellsAndTombstones : CellsAndTombstones.Where(cell => !IsLoaded(cell.Key.Workflow.Place));

    /// <summary>True where a pack has to be read before anybody can say what is at a place.</summary>
    internal bool MustLoad(ulong place) =>
        Sealed is not null && Sealed.MayHave(place) && !HasAt(place) && !Sealed.At(place).All(IsLoaded);

    internal bool IsLoaded(ulong place) => _loaded?.ContainsKey(place) == true;

    internal bool IsLoaded(PackAddress address) => _loadedAddresses?.Contains(address) == true;

    /// <summary>True until it thaws or is unloaded.</summary>
    internal bool IsLoaded(LoadedPack pack) => _loaded?.GetValueOrDefault(pack.Outline.Places[0]) == pack;

    /// <summary>The workflows at a place.</summary>
    internal List<WorkflowCells> WorkflowsAt(ulong place) => _byPlace.TryGetValue(place, out var one) ? [.. one.AtPlace] : [];

    /// <summary>What is at the places of the <paramref name="outline"/> is in a file now, and leaves the memory.</summary>
    internal void Seal(PackAddress address, PackOutline outline, long version)
    {
        Sealed ??= new SealedPart(Number, Commons);
        Sealed.Add(address, outline);
        Sealed.Version = Math.Max(Sealed.Version, version);
        Release(outline);
    }

    /// <summary>Brings a pack that is alive and not loaded into memory. That is no change.</summary>
    internal void Load(Pack pack)
    {
        var (outline, bytesBefore) = (pack.Outline, Commons.Memory.Bytes);
        CountPacks(outline.Sums, isAdded: false);
        // Only a write that could not wait for a read leads to this: a planner's new child, or the replay of a record.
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

    /// <summary>A pack that is loaded leaves the memory.</summary>
    internal void Unload(LoadedPack pack)
    {
        ForgetLoaded(pack);
        Release(pack.Outline);
    }

    /// <summary>If a loaded pack has this place, it leaves the index, and its cells stay in memory as any others.</summary>
    internal void Thaw(ulong place)
    {
        if (_loaded is null || _isLoading || !_loaded.TryGetValue(place, out var pack)) return;
        ForgetLoaded(pack);
        Sealed!.Remove(pack.Address, pack.Outline);
        foreach (var workflow in pack.Outline.Places.SelectMany(WorkflowsAt)) Opened?.Invoke(workflow);
    }

    /// <summary>The same for these packs, as far as they are loaded.</summary>
    internal void Thaw(Func<PackAddress, bool> which)
    {
        foreach (var pack in _loaded?.Values.Distinct().Where(pack => which(pack.Address)).ToList() ?? []) Thaw(pack.Outline.Places[0]);
    }

    /// <summary>Takes the index of a checkpoint, in the place of any other.</summary>
    internal void Adopt(SealedPart part)
    {
        Sealed = part;
        part.Version = ++Version;
        CountPacks(part.Sums, isAdded: true);
    }

    /// <summary>Gives up packs that cannot be read and are not loaded. The others have the sums <paramref name="left"/>.</summary>
    internal void LosePacks(IReadOnlySet<PackAddress> lost, PackSums left)
    {
        CountPacks(Sealed!.Sums, isAdded: false);
        Sealed.Lose(lost, left);
        CountPacks(left, isAdded: true);
        Version++;
    }

    /// <summary>Gives up all packs, but for those that are loaded.</summary>
    internal void DropPacks()
    {
        if (Sealed is null) return;
        Thaw(static _ => true);
        CountPacks(Sealed.Sums, isAdded: false);
        Sealed.Clear();
    }

    // A key that is used again gives the same children. Their planner does not wait for the packs with the tombstones of the earlier ones.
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

    // A new child is a change of its tree.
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
