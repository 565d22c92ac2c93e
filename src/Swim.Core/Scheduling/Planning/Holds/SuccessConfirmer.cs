using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps a workflow that has succeeded on the majority's side from resuming. A minority may have taken another branch, or have a result
/// that opens one. That branch would then run after the merge, and its failure would roll back the finished work.
/// </summary>
/// <remarks>
/// The success is recorded only after a quorum check, because a minority's success must not stop the majority's branch. Nothing waits for
/// that check, and it is abandoned after a few seconds.
/// </remarks>
internal sealed class SuccessConfirmer(RunWriter writes, HeldDecisions holds)
{
    /// <summary>Returns true if the workflow's unfinished tasks must be stopped as not needed.</summary>
    /// <remarks>A later generation may be a manual retry whose own cell hasn't arrived yet.</remarks>
    public static bool MustStop(WorkflowCells cells, RunState run) => cells is { IsSuccessConfirmed: true, HasRetries: false }
        && !run.Definition.Tasks.Any(task => !run[task.Index].IsTerminal() && cells.StatusOf(task.Index)?.Generation > 0);

    /// <summary>Begins or continues the confirmation. Pass <paramref name="isNew"/> if the workflow has just finished.</summary>
    public void OnFinished(WorkflowCells cells, RunState run, bool isNew)
    {
        if (!cells.MayHave(CellKind.ConditionFalse) || !MayBeReopened(cells, run)) return;
        if (!isNew && holds.Find(cells.Id, HeldDecisions.WholeWorkflow, DecisionKind.Success) is null) return;
        if (!holds.Hold(cells, HeldDecisions.WholeWorkflow, DecisionKind.Success, facts: 0).HasPassed) return;
        holds.Remove(cells.Id, HeldDecisions.WholeWorkflow, DecisionKind.Success);
        writes.Write(new CellKey(cells.Id, CellKind.SuccessConfirmed, default), CellPayloads.Empty);
    }

    // The success of any other child stands in its parent. The other policies ask for a replaced result to take effect.
    private bool MayBeReopened(WorkflowCells cells, RunState run) =>
        run is { Outcome: WorkflowState.Succeeded, Phase: WorkflowPhase.Active, Definition.OnWinnerChange: WinnerChangePolicy.Accept }
        && cells is { IsSuccessConfirmed: false, HasRetries: false } and ({ Lineage: null } or { IsSagaElement: true })
        && cells.OfKind(CellKind.ConditionFalse).Any() && holds.NeedsCheck(cells, DecisionKind.Success);
}
