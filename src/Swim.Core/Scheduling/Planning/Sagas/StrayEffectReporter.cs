using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Marks the effects that a successful saga may not have wanted: the two sides of a partition disagree about them, or their task has failed
/// although they may have happened. Only an operator can tell whether to compensate such an effect, to keep it or to repeat it.
/// <c>StrayMarks</c> lists the marks until they are waived.
/// </summary>
internal sealed class StrayEffectReporter(CellStore store, RunWriter writes)
{
    /// <summary>Examines a saga of a top-level workflow whose main tasks have finished.</summary>
    public void Report(WorkflowCells root, Saga saga, SagaVerdictResolver verdicts)
    {
        var effects = root.Effects!;
        var isOfDocument = root.Method is null || verdicts.DecidingChildOf(saga) is { Method: null };
        if (!isOfDocument && !RaceResolver.HasRaces(root)) return;
        if (effects.IsWholeDue || !store.System.Level.IsActive(ClusterVersion.V7)) return;
        var isDue = effects.IsDue(saga);
        var reportsFailures = isOfDocument && !isDue && store.System.Level.WasActiveAt(ClusterVersion.V7, root.Created.PhysicalMs);
        foreach (var effect in saga.Effects)
        {
            store.Budget.Spend(TurnBudget.ItemCost);
            var isKept = !isDue && effect is { HasSucceeded: true, Status: EffectStanding.Owed };
            if (IsCompensatedWinner(root, saga, effect, verdicts.Races)) Mark(root, effect, StrayReason.CompensatedWinner);
            else if (isKept && verdicts.Races.IsReplacedWinner(effect)) Mark(root, effect, StrayReason.ReplacedWinner);
            else if (isKept && verdicts.Branches.Contains(effect.Source!)) Mark(root, effect, StrayReason.SplitBranch);
            else if (isKept && isOfDocument && StrayMarks.IsDisplaced(root, effect)) Mark(root, effect, StrayReason.DisplacedChild);
            else if (reportsFailures && StrayMarks.IsOfFailedTask(root, effect)) Mark(root, effect, StrayReason.FailedTask);
        }
    }

    // The rollback of an abandoned call has another cause. Attempts that arrive after the move are recorded in the first saga.
    private static bool IsCompensatedWinner(WorkflowCells root, Saga saga, Effect moved, RaceResolver races) =>
        saga is { IsOfLosers: true, RollbackCause: StopCause.Failed } && (moved.HasSucceeded || moved.HasUndoSucceeded)
        && root.FindRelative(moved.Source!.Workflow) is { } cells && root.Effects!.Find(cells.SagaId) is { } origin
        && !root.Effects!.IsDue(origin) && races.HasWon(origin.Find(moved.Id.Key) ?? moved);

    private void Mark(WorkflowCells root, Effect effect, StrayReason reason)
    {
        var key = StrayMarks.KeyOf(root, effect, reason);
        if (root.Find(key.Kind, key.Subkey) is null) writes.Write(key, CellPayloads.Empty);
    }
}
