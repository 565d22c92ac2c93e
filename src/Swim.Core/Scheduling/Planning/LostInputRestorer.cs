using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps a merge from making a complete submission incomplete. Two owners can store one workflow with inputs in different spellings, and
/// the definition cell that wins can arrive without the chunks of its input. Those may never follow, so this class remembers the input
/// that lost, and puts it into the definition as soon as <c>mayWrite</c> allows.
/// </summary>
internal sealed class LostInputRestorer(TurnContext turn, CellStore store, RunWriter writes, Func<WorkflowId, bool> mayWrite)
{
    // Until they have exchanged their chunks, two owners may each restore their own input. This period bounds how often they do.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly List<(WorkflowId Workflow, Blob Input)> _losers = [];
    private long _nextTicks = long.MinValue;

    /// <summary>The workflows whose input may have to be restored.</summary>
    public IEnumerable<WorkflowId> Workflows => _losers.Select(static loser => loser.Workflow);

    /// <summary>Remembers the inputs that the merge would drop. It also runs while the log is replayed, which covers a crash.</summary>
    public void BeforeMerge(DeltaFrame frame)
    {
        for (var index = 0; index < frame.Cells.Count; index++)
        {
            var cell = frame.Cells[index];
            if (cell.Key.Kind != CellKind.Definition || store.Find(cell.Key.Workflow)?.Find(CellKind.Definition, default) is not { } stored)
                continue;
            var (winner, loser) = LwwRegister.Compare(stored, cell) >= 0 ? (stored, cell) : (cell, stored);
            var (kept, dropped) = (CellPayloads.Definition(winner).Input, CellPayloads.Definition(loser).Input);
            if (kept.ChunkCount > 0 && kept.Fingerprint != dropped.Fingerprint) _losers.Add((cell.Key.Workflow, dropped));
        }
    }

    /// <summary>Restores the remembered inputs where that is necessary and possible.</summary>
    public void Flush()
    {
        if (_losers.Count == 0 || turn.Placement is null || turn.Now.Ticks < _nextTicks) return;
        _nextTicks = turn.Now.After(Period);
        _losers.RemoveAll(loser => TryRestore(loser.Workflow, loser.Input));
    }

    // Returns false if the input may still be needed.
    private bool TryRestore(WorkflowId workflow, Blob input)
    {
        if (store.Find(workflow) is not { IsStoredInputIncomplete: true } cells) return true;
        if (!cells.HasAllChunks(input) || !mayWrite(workflow)) return false;
        store.CloseRecordIfLarge();
        writes.ReplaceInput(cells, input);
        return true;
    }
}
