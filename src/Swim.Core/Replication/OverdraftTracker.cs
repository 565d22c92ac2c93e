using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Tracks how much memory workflows take beyond the limit, which is the overdraft. While an owner of their data is full, the planner (the
/// node that schedules their tasks) still lets some workflows continue, so that they can finish and free memory. This class records those
/// workflows and how much they have grown since. Their growth stops counting when they are archived or deleted. See
/// docs/internals/state.md.
/// </summary>
internal sealed class OverdraftTracker(CellStore store)
{
    // The size of each workflow tree (a top-level workflow and its descendants) when it was first allowed to continue.
    private readonly Dictionary<WorkflowId, long> _initialBytesByRoot = [];

    // The top-level workflow of the tree that was added last. `_bytesOfEarlierTrees` is the growth of all other trees.
    private WorkflowId? _latestRoot;
    private long _bytesOfEarlierTrees;
    private long _finishedBytesOfEarlierTrees;

    /// <summary>The total growth. Only the latest tree is measured on each call, and the others are updated by <c>Recount</c>.</summary>
    public long Bytes => _bytesOfEarlierTrees + GrowthOf(_latestRoot);

    /// <summary>The part of <see cref="Bytes"/> that only has to be archived, because its trees have finished.</summary>
    public long FinishedBytes => _finishedBytesOfEarlierTrees + FinishedGrowthOf(_latestRoot);

    public bool Contains(WorkflowCells cells) => _initialBytesByRoot.ContainsKey(cells.RootId);

    /// <summary>Records that the tree of this workflow is allowed to continue now.</summary>
    public void Add(WorkflowCells cells)
    {
        Include(cells);
        if (_latestRoot != cells.RootId) _finishedBytesOfEarlierTrees = FinishedBytes;
        _bytesOfEarlierTrees = Math.Max(0, Bytes - GrowthOf(cells.RootId));
        _latestRoot = cells.RootId;
    }

    /// <summary>Records that the tree of this workflow should continue soon, and counts its growth from now on.</summary>
    public void Include(WorkflowCells cells) => _initialBytesByRoot.TryAdd(cells.RootId, cells.TreeBytes);

    /// <summary>Recomputes the total, without the trees that are no longer in memory.</summary>
    public void Recount()
    {
        foreach (var root in _initialBytesByRoot.Keys)
        {
            if (store.Find(root) is null) _initialBytesByRoot.Remove(root);
        }

        _bytesOfEarlierTrees = _initialBytesByRoot.Keys.Where(root => root != _latestRoot).Sum(root => GrowthOf(root));
        _finishedBytesOfEarlierTrees = _initialBytesByRoot.Keys.Where(root => root != _latestRoot).Sum(root => FinishedGrowthOf(root));
    }

    /// <summary>Resets the tracker. It is called when no owner is full anymore.</summary>
    public void Clear()
    {
        _initialBytesByRoot.Clear();
        (_bytesOfEarlierTrees, _finishedBytesOfEarlierTrees) = (0, 0);
    }

    private long FinishedGrowthOf(WorkflowId? root) =>
        root is { } id && store.Find(id) is { } cells && !DerivedRun.Of(cells).IsOpen ? GrowthOf(root) : 0;

    private long GrowthOf(WorkflowId? root) =>
        root is { } id && _initialBytesByRoot.TryGetValue(id, out var initialBytes) && store.Find(id) is { } cells
        ? Math.Max(0, cells.TreeBytes - initialBytes)
        : 0;
}
