using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Fetches single workflows ahead of a bucket's regular repair pages when memory runs short. Pages arrive in key order, but a workflow can
/// be archived only together with its whole tree, which is scattered over the bucket. A detour requests the page that starts with one
/// missing workflow of a tree, and keeps only that workflow. See "Joining" in docs/internals/history.md.
/// </summary>
internal sealed class DetourFetcher
{
    // The workflows that detours have fetched completely, and that the regular pages haven't passed yet.
    private readonly SortedSet<WorkflowId> _fetched = [];

    /// <summary>The key after which the detour's next page starts, or null if no detour is in progress.</summary>
    public CellKey? After { get; private set; }

    /// <summary>The node's memory usage when it last searched for a detour, or null if that search succeeded.</summary>
    public long? BytesAtFailedSearch { get; set; }

    /// <summary>
    /// Starts a detour for the largest tree that has a workflow after <paramref name="last"/> that no detour has fetched yet. <c>last</c>
    /// is the workflow at which the regular pages have stopped, and <c>copied</c> are the workflows that they have brought. Returns false
    /// if there is no such tree, or if the other trees together take at least <paramref name="otherTreesBytesMax"/>.
    /// </summary>
    public bool TryStart(Bucket bucket, IReadOnlyList<WorkflowCells> copied, WorkflowId last, long otherTreesBytesMax)
    {
        while (_fetched.Count > 0 && _fetched.Min < last) _fetched.Remove(_fetched.Min);
        var (currentRoot, allBytes) = (bucket.Find(last)?.RootId, BytesOf(copied));
        foreach (var tree in copied.GroupBy(static cells => cells.RootId).Where(tree => tree.Key != currentRoot).OrderByDescending(BytesOf))
        {
            if (allBytes - BytesOf(tree) >= otherTreesBytesMax) return false;
            // A relative that is already here may be incomplete, because a restart can interrupt its detour.
            var missing = RelativesOf(tree, bucket).Where(id => id > last && !_fetched.Contains(id));
            // No cell kind has the number 0, so this key sorts before all cells of the workflow.
            After = missing.Select(static id => (CellKey?)new CellKey(id, 0, default)).FirstOrDefault();
            if (After is not null) return true;
        }

        return false;
    }

    /// <summary>Records a merged page of the detour. The detour ends unless more cells of its workflow may follow.</summary>
    public void OnPage(RepairCells page)
    {
        var after = After!.Value;
        After = page is { Last: false, Frame.Cells: [.., { Key: var key }] } && key.Workflow == after.Workflow && key > after ? key : null;
        if (After is null) _fetched.Add(after.Workflow);
    }

    /// <summary>Abandons the current detour. The rest of its workflow comes with the ordinary pages or a later detour.</summary>
    public void Abandon() => After = null;

    /// <summary>
    /// Returns the part of a page that is to be merged. On a detour, that is only the detour's workflow. A regular page loses the workflows
    /// that were already fetched, because it would otherwise wait for their archive entries to load.
    /// </summary>
    public DeltaFrame FilterPage(DeltaFrame page)
    {
        if (After is { } after)
            return page with { Cells = [.. page.Cells.Where(cell => cell.Key.Workflow == after.Workflow)], Context = null };
        return _fetched.Count == 0 ? page : page with { Cells = [.. page.Cells.Where(cell => !_fetched.Contains(cell.Key.Workflow))] };
    }

    private static long BytesOf(IEnumerable<WorkflowCells> workflows) => workflows.Sum(static cells => cells.MemoryBytes);

    // The root comes first, because it shows whether the tree has finished. An open tree can't be archived, so no more of it is fetched.
    private static IEnumerable<WorkflowId> RelativesOf(IGrouping<WorkflowId, WorkflowCells> tree, Bucket bucket)
    {
        yield return tree.Key;
        if (bucket.Find(tree.Key) is not { } root || DerivedRun.Of(root).IsOpen) yield break;
        foreach (var cells in tree)
        {
            if (cells.Lineage is { } lineage) yield return lineage.Parent;
            foreach (var child in cells.ChildIds()) yield return child;
        }
    }
}
