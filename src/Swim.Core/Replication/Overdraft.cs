using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Tracks the memory that this planner has overdrawn. While an owner is full, the planner still lets some workflows continue, so that they
/// can finish and free memory. This class records those workflows and how much they have grown since. The memory is returned when they are
/// archived or deleted. See docs/internals/state.md.
/// </summary>
internal sealed class Overdraft(CellStore store)
{
    // The size of each workflow tree (a top-level workflow and its descendants) when it was first allowed to continue.
    private readonly Dictionary<WorkflowId, long> _bytesBefore = [];
    private WorkflowId? _last;
    private long _ofOthers;

    /// <summary>The total growth. Only the latest tree is measured on each call, and the others are updated by <c>Recount</c>.</summary>
    public long Bytes => _ofOthers + AddedBy(_last);

    public bool Has(WorkflowCells cells) => _bytesBefore.ContainsKey(cells.RootId);

    /// <summary>Records that the tree of this workflow is allowed to continue now.</summary>
    public void Add(WorkflowCells cells)
    {
        _bytesBefore.TryAdd(cells.RootId, cells.TreeBytes);
        _ofOthers = Math.Max(0, Bytes - AddedBy(cells.RootId));
        _last = cells.RootId;
    }

    /// <summary>Recomputes the total, without the trees that are no longer in memory.</summary>
    public void Recount()
    {
        foreach (var root in _bytesBefore.Keys)
        {
            if (store.Find(root) is null) _bytesBefore.Remove(root);
        }

        _ofOthers = _bytesBefore.Keys.Where(root => root != _last).Sum(root => AddedBy(root));
    }

    /// <summary>Resets the tracker. It is called when no owner is full anymore.</summary>
    public void Clear()
    {
        _bytesBefore.Clear();
        _ofOthers = 0;
    }

    private long AddedBy(WorkflowId? root) => root is { } id && _bytesBefore.TryGetValue(id, out var before) && store.Find(id) is { } cells
        ? Math.Max(0, cells.TreeBytes - before)
        : 0;
}
