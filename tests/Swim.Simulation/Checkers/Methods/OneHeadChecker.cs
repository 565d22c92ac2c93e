using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>Equal cells give one head: where a journal has branches, the order in which its entries arrive makes no difference.</summary>
internal sealed class OneHeadChecker(MethodLedger ledger) : IChecker, IWatcher
{
    private readonly Dictionary<(int Node, WorkflowId Run), int> _judgedEntries = [];
    private string? _violation;

    public string Name => "OneHead";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        foreach (var node in cluster.UpNodes)
        {
            foreach (var cells in ledger.Runs.Select(run => Owners.Cells(node, run.Id)).OfType<WorkflowCells>()) Judge(node.Index, cells);
        }
    }

    private static JournalEntry? HeadOf(WorkflowCells cells, IEnumerable<Cell> entries)
    {
        var bucket = new Bucket(cells.Bucket);
        foreach (var cell in cells.All.Where(static cell => cell.Key.Kind != CellKind.JournalEntry)) bucket.Merge(cell);
        if (bucket.Find(cells.Id) is not { } copy) return null;
        var chain = new EntryChain(copy);
        foreach (var entry in entries)
        {
            bucket.Merge(entry);
            chain.OnCell(entry.Key);
            chain.Refresh();
        }

        return chain.Head;
    }

    // It works on copies, since deriving a node's own chain would change what that node counts as its memory.
    private void Judge(int node, WorkflowCells cells)
    {
        var entries = cells.OfKind(CellKind.JournalEntry).ToList();
        var branches = entries.FindAll(entry => entries.Exists(other => other != entry && other.Key.Subkey.A == entry.Key.Subkey.A));
        if (branches.Count == 0 || _judgedEntries.GetValueOrDefault((node, cells.Id)) == entries.Count) return;
        _judgedEntries[(node, cells.Id)] = entries.Count;
        var head = HeadOf(cells, entries);
        foreach (var late in branches)
        {
            var other = HeadOf(cells, entries.Where(entry => entry != late).Append(late));
            if (other != head) _violation ??= $"{cells.Id} on n{node} has the head {head} or {other}";
        }
    }
}
