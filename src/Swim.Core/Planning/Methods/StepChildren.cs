using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Planning.Control;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Planning.Methods;

/// <summary>Keeps the children of a workflow method in step with its firm decisions.</summary>
internal sealed class StepChildren(CellStore store, RunWriter writes, Agenda agenda)
{
    /// <summary>Stops the child of a step that is closed. Returns false while the decision that has started it is on its way.</summary>
    public static bool MayPlan(RunWriter writes, WorkflowCells child, WorkflowCells root)
    {
        var journal = root.Method!.Journal;
        if (journal.FindStep(child.Lineage!.Round) is null && journal.End is null) return false;
        var isWanted = child.OwnStep?.State == StepState.Open || InjectedBugs.Is(Mutant.StoppedStepRunsOn);
        if (!isWanted && child.Phase == WorkflowPhase.Active) writes.WriteStop(child, StopCause.Cancelled);
        return true;
    }

    /// <summary>Starts the children that are missing, and notes which have ended or have to stop, as far as the budget goes.</summary>
    public CallWork Follow(WorkflowCells root, Journal journal)
    {
        var work = journal.Work ??= new CallWork(journal.Steps);
        StoredDecision? decision = null;
        while (work.Touched.Count > 0 && !store.Budget.IsSpent)
        {
            var step = journal.FindStep(work.Touched.Min)!;
            work.Touched.Remove(step.Number);
            store.Budget.Spend(CallBudget.OfItem);
            if (root.Child(step.Child!.Value) is { } child) Compare(work, step, child);
            else if (step.State == StepState.Open)
            {
                if (decision?.Decision.Id != step.OpenedBy.Id) decision = StoredDecision.Of(root, step.OpenedBy);
                Start(root, step, decision);
            }
        }

        return work;
    }

    private void Compare(CallWork work, Step step, WorkflowCells child)
    {
        var summary = DerivedRun.Of(child).Summary!;
        var hasEnded = summary.Outcome.IsTerminal();
        if (step.State == StepState.Open && hasEnded) work.NoteEnd(step, summary.FinishedMs);
        if (step.State == StepState.Open || hasEnded || InjectedBugs.Is(Mutant.StoppedStepRunsOn)) return;
        work.Stopping.Add(step.Number);
        agenda.Soon(child.Id);
    }

    private void Start(WorkflowCells root, Step step, StoredDecision stored)
    {
        if (stored.Decision.Commands.ElementAtOrDefault(step.CommandIndex) is not { } call || call.Document >= stored.Documents.Count) return;
        var id = step.Child!.Value;
        var lineage = new Lineage(root.Id, root.Id, root.Method!.Task.Index, step.Number, 1, step.Key, step.Key, [], default).Encode();
        store.Budget.Spend(CallBudget.OfEvaluation);
        writes.WriteChild(id, root.Submission!, stored.Documents[call.Document], call.Json.ToArray(), lineage);
        agenda.Soon(id);
    }
}
