using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Limits the memory of the compensations (undos) that this planner has open. Each runs as a child workflow, and a large rollback could
/// otherwise start more of them than fit in memory. <c>RollbackPlanner</c> calls <c>HasCapacity</c> before it starts the next undo of a
/// saga, and defers the saga while that returns false. Design: docs/internals/execution.md.
/// </summary>
internal sealed class UndoMemoryLimiter(TurnContext turn, CellStore store, OwnerMemoryMonitor memory)
{
    // A workflow's first undo gets a larger allowance, so that one rollback that is waiting for a worker can't block all others on a full
    // node.
    private const int FirstUndoShares = 4;

    private static readonly TimeSpan RecountPeriod = TimeSpan.FromSeconds(2);

    private readonly Dictionary<WorkflowId, (WorkflowId Root, long Bytes)> _undos = [];
    private readonly Dictionary<WorkflowId, long> _bytesByRoot = [];
    private long _bytes;
    private long _recountTicks;

    /// <summary>
    /// Returns true if a top-level workflow may start another undo. Each workflow has its own share until an owner is full, and all then
    /// share one.
    /// </summary>
    public bool HasCapacity(WorkflowCells root)
    {
        if (turn.Now.Ticks >= _recountTicks) Recount();
        var share = store.Resources.Shares.OfBuffer;
        var rootBytes = _bytesByRoot.GetValueOrDefault(root.Id);
        if (memory.FindWaitReason(root.Bucket) is null) return rootBytes < share;
        return _bytes < (rootBytes == 0 ? FirstUndoShares * share : share);
    }

    /// <summary>Counts an undo with its current size, or stops counting it if it has finished.</summary>
    public void Update(WorkflowCells undo)
    {
        Remove(undo.Id);
        if (!undo.IsOpen) return;
        _undos[undo.Id] = (undo.RootId, undo.MemoryBytes);
        Add(undo.RootId, undo.MemoryBytes);
    }

    // Undos grow with their attempts, and some are deleted or move to another planner.
    private void Recount()
    {
        _recountTicks = turn.Now.After(RecountPeriod);
        store.Budget.Spend((long)_undos.Count * TurnBudget.ItemCost);
        foreach (var id in _undos.Keys.ToList())
        {
            if (store.Find(id) is { } undo && turn.Plans(undo)) Update(undo);
            else Remove(id);
        }
    }

    private void Remove(WorkflowId undo)
    {
        if (_undos.Remove(undo, out var counted)) Add(counted.Root, -counted.Bytes);
    }

    private void Add(WorkflowId root, long bytes)
    {
        _bytes += bytes;
        var sum = _bytesByRoot.GetValueOrDefault(root) + bytes;
        if (Assertions.Enabled) Assertions.Check(_bytes >= 0 && sum >= 0, "the memory of an undo is released only once");
        if (sum == 0) _bytesByRoot.Remove(root);
        else _bytesByRoot[root] = sum;
    }
}
