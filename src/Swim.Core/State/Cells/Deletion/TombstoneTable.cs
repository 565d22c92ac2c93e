using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Keeps deleted workflows from coming back to one bucket when another replica still has their cells. Its state is stored in the log and in
/// checkpoints. See docs/internals/state.md.
/// <para>The table holds three things:</para>
/// <list type="bullet">
/// <item>The tombstones of deleted workflows, which override any cells that arrive later.</item>
/// <item>The low-water mark, which takes over once tombstones have been dropped. An unknown workflow that is older than the mark is
/// rejected.</item>
/// <item>The quarantined cells of workflows that this node had, but that every other home owner rejected.</item>
/// </list>
/// </summary>
internal sealed class TombstoneTable
{
    private readonly SortedDictionary<WorkflowId, (Cell Cell, long Version)> _tombstones = [];

    // The same keys as in `_tombstones`, because `SortedDictionary` has no range queries.
    private readonly SortedSet<WorkflowId> _ids = [];
    private readonly SortedDictionary<CellKey, Cell> _quarantined = [];

    /// <summary>
    /// Every workflow that was submitted before this time is either known to this replica or deleted. The mark only rises, unless data is
    /// lost. Zero rejects nothing.
    /// </summary>
    public HlcTimestamp LowWaterMark { get; private set; }

    /// <summary>The number of tombstones.</summary>
    public int Count => _tombstones.Count;

    /// <summary>The tombstones, sorted by workflow ID, each with the <see cref="Bucket.Version"/> at which it arrived.</summary>
    public IEnumerable<(Cell Cell, long Version)> All => _tombstones.Values;

    /// <summary>The quarantined cells, sorted by key.</summary>
    public IReadOnlyCollection<Cell> QuarantinedCells => _quarantined.Values;

    /// <summary>Returns the tombstone of a workflow, or null.</summary>
    public Cell? Find(WorkflowId workflow) =>
        _tombstones.Count > 0 && _tombstones.TryGetValue(workflow, out var stored) ? stored.Cell : null;

    /// <summary>
    /// Returns true if a child's tombstone was written before its top-level workflow was submitted again. Such a tombstone belongs to an
    /// earlier child with the same ID.
    /// </summary>
    public static bool IsOfEarlierTree(Cell tombstone, HlcTimestamp rootCreated) => tombstone.Timestamp < rootCreated;

    /// <summary>Returns the lowest ID with a tombstone that has this placement hash (the first half of the ID), or null.</summary>
    public WorkflowId? FirstAt(ulong place)
    {
        if (_ids.Count == 0) return null;
        var idsAtPlace = _ids.GetViewBetween(new WorkflowId(place, 0), new WorkflowId(place, ulong.MaxValue));
        return idsAtPlace.Count == 0 ? null : idsAtPlace.Min;
    }

    /// <summary>Like <see cref="FirstAt"/>, but skips the workflows that had released their key before they were deleted.</summary>
    public WorkflowId? KeyHolderAt(ulong place)
    {
        if (_ids.Count == 0) return null;
        var idsAtPlace = _ids.GetViewBetween(new WorkflowId(place, 0), new WorkflowId(place, ulong.MaxValue));
        return idsAtPlace.Count == 0 ? null : idsAtPlace.Where(id => !HasReleasedKey(id)).Cast<WorkflowId?>().FirstOrDefault();
    }

    public bool HasReleasedKey(WorkflowId id) => Find(id) is { } tombstone && CellPayloads.Tombstone(tombstone).HasReleasedKey;

    /// <summary>Stores a tombstone. Returns false if the workflow already has an equal or greater tombstone.</summary>
    public bool TryAdd(Cell tombstone, long version)
    {
        var id = tombstone.Key.Workflow;
        if (Find(id) is { } existing && existing.CompareTo(tombstone) >= 0) return false;
        _tombstones[id] = (tombstone, version);
        _ids.Add(id);
        return true;
    }

    /// <summary>Removes a workflow's tombstone, if there is one.</summary>
    public void Drop(WorkflowId workflow)
    {
        _tombstones.Remove(workflow);
        _ids.Remove(workflow);
    }

    /// <summary>Raises the low-water mark. A lower value has no effect.</summary>
    public void RaiseLowWaterMark(HlcTimestamp lowWaterMark) => LowWaterMark = lowWaterMark > LowWaterMark ? lowWaterMark : LowWaterMark;

    /// <summary>
    /// Resets the low-water mark to zero, so that no workflow is rejected. This is necessary when the mark's guarantee no longer holds.
    /// </summary>
    public void ResetLowWaterMark() => LowWaterMark = HlcTimestamp.Zero;

    /// <summary>Adds cells to the quarantine. Of two cells with the same key, the greater one stays.</summary>
    public void Quarantine(IEnumerable<Cell> cells)
    {
        foreach (var cell in cells)
        {
            if (!_quarantined.TryGetValue(cell.Key, out var existing) || existing.CompareTo(cell) < 0) _quarantined[cell.Key] = cell;
        }
    }

    /// <summary>
    /// Interleaves the tombstones with <paramref name="cells"/>, which must be sorted by key. No workflow has both cells and a tombstone.
    /// </summary>
    public IEnumerable<Cell> InterleaveWith(IEnumerable<Cell> cells)
    {
        using var tombstones = _tombstones.Values.GetEnumerator();
        var hasNext = tombstones.MoveNext();
        foreach (var cell in cells)
        {
            for (; hasNext && tombstones.Current.Cell.Key < cell.Key; hasNext = tombstones.MoveNext()) yield return tombstones.Current.Cell;
            yield return cell;
        }

        for (; hasNext; hasNext = tombstones.MoveNext()) yield return tombstones.Current.Cell;
    }
}
