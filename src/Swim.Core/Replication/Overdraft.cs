using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// The workflows that this planner has let go on while an owner was full, and the memory that they have added since. It comes back when
/// they are sealed or deleted. Design: docs/internals/state.md.
/// </summary>
internal sealed class Overdraft(CellStore store)
{
    // The size of each tree when it first went on.
    private readonly Dictionary<WorkflowId, long> _bytesBefore = [];
    private WorkflowId? _last;
    private long _ofOthers;

    public long Bytes => _ofOthers + AddedBy(_last);

    public bool Has(WorkflowCells cells) => _bytesBefore.ContainsKey(cells.RootId);

    /// <summary>The tree of that workflow goes on now.</summary>
    public void Add(WorkflowCells cells)
    {
        _bytesBefore.TryAdd(cells.RootId, cells.TreeBytes);
        _ofOthers = Math.Max(0, Bytes - AddedBy(cells.RootId));
        _last = cells.RootId;
    }

    /// <summary>Adds all up anew, without those that have left the memory.</summary>
    public void Recount()
    {
        foreach (var root in _bytesBefore.Keys)
        {
            if (store.Find(root) is null) _bytesBefore.Remove(root);
        }

        _ofOthers = _bytesBefore.Keys.Where(root => root != _last).Sum(root => AddedBy(root));
    }

    /// <summary>No owner is full any more.</summary>
    public void Clear()
    {
        _bytesBefore.Clear();
        _ofOthers = 0;
    }

    private long AddedBy(WorkflowId? root) => root is { } id && _bytesBefore.TryGetValue(id, out var before) && store.Find(id) is { } cells
        ? Math.Max(0, cells.TreeBytes - before)
        : 0;
}
