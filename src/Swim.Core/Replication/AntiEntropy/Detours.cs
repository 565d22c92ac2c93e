using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Fetches single workflows ahead of the pages of a bucket, so that a tree becomes whole and can be sealed. A detour asks for the page that
/// begins with its workflow, and takes nothing else of it. Design: docs/internals/history.md.
/// </summary>
internal sealed class Detours
{
    private readonly SortedSet<WorkflowId> _fetched = [];

    /// <summary>The key after which the next page of the detour begins; null while there is none.</summary>
    public CellKey? After { get; private set; }

    /// <summary>What the node held when it last looked for a detour, if that was in vain.</summary>
    public long? InVainAtBytes { get; set; }

    /// <summary>
    /// Begins a detour for the largest of the trees with a workflow beyond <paramref name="last"/> that no detour has fetched. False if
    /// there is none, or if the other trees take <paramref name="othersBytesMax"/>.
    /// </summary>
    public bool TryBegin(Bucket bucket, IReadOnlyList<WorkflowCells> copied, WorkflowId last, long othersBytesMax)
    {
        while (_fetched.Count > 0 && _fetched.Min < last) _fetched.Remove(_fetched.Min);
        var (unfinished, allBytes) = (bucket.Find(last)?.RootId, BytesOf(copied));
        foreach (var tree in copied.GroupBy(static cells => cells.RootId).Where(tree => tree.Key != unfinished).OrderByDescending(BytesOf))
        {
            if (allBytes - BytesOf(tree) >= othersBytesMax) return false;
            // A relative that is already here may be incomplete, because a restart can interrupt its detour.
            var lacked = RelativesOf(tree, bucket).Where(id => id > last && !_fetched.Contains(id));
            // No kind of cell has the number 0.
            After = lacked.Select(static id => (CellKey?)new CellKey(id, 0, default)).FirstOrDefault();
            if (After is not null) return true;
        }

        return false;
    }

    /// <summary>A page of the detour was merged. It ends the detour unless more of its workflow may follow.</summary>
    public void OnPage(RepairCells page)
    {
        var after = After!.Value;
        After = page is { Last: false, Frame.Cells: [.., { Key: var key }] } && key.Workflow == after.Workflow && key > after ? key : null;
        if (After is null) _fetched.Add(after.Workflow);
    }

    /// <summary>Abandons the current detour. The rest of its workflow comes with the ordinary pages or a later detour.</summary>
    public void GiveUp() => After = null;

    /// <summary>What is to be merged of a page. What was fetched is left out of ordinary ones, or they would wait for its pack.</summary>
    public DeltaFrame Narrow(DeltaFrame page)
    {
        if (After is { } after) return page with { Cells = [.. page.Cells.Where(cell => cell.Key.Workflow == after.Workflow)], Context = null };
        return _fetched.Count == 0 ? page : page with { Cells = [.. page.Cells.Where(cell => !_fetched.Contains(cell.Key.Workflow))] };
    }

    private static long BytesOf(IEnumerable<WorkflowCells> workflows) => workflows.Sum(static cells => cells.HeldBytes);

    // The root comes first, since it tells whether the tree has ended. No more of an open one is fetched.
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
