using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Sagas;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Keeps the child workflows of a workflow method consistent with its committed decisions. Each call that the method makes is a step, which
/// runs as a child. This class starts the children of open steps, stops those of closed steps, and records which have finished, so that the
/// method receives their outcomes.
/// </summary>
internal sealed class StepChildren(ReplicaCall call, CellStore store, RunWriter writes, Agenda agenda)
{
    private readonly EffectWriter _facts = new(call, writes);
    private readonly Reopener _reopener = new(call, writes);

    /// <summary>Stops a child whose step is closed. Returns false while the journal entry that started the child hasn't arrived.</summary>
    public static bool MayPlan(RunWriter writes, WorkflowCells child, WorkflowCells root)
    {
        var isForced = root.IsForced || child.Root!.IsForced;
        if (IsAhead(child, root.Method!.Journal) && !(isForced && child.Root!.HasFork)) return false;
        var isWanted = child.OwnStep?.State == StepState.Open && !(isForced && child.Root!.HasFork);
        if (!isWanted && child.Phase == WorkflowPhase.Active) writes.WriteStop(child, StopCause.Cancelled);
        if (!isWanted && isForced && child is { Method: not null, IsForced: false }) writes.WriteForce(child);
        return true;
    }

    /// <summary>
    /// Starts the missing children, and records which children have finished or must stop, as far as the turn's budget allows.
    /// </summary>
    public CallWork Follow(WorkflowCells root, Journal journal)
    {
        var work = journal.Work ??= new CallWork(journal.Steps.Where(step => MayNeedWork(root, step)));
        StoredDecision? decision = null;
        // Calls are visited in ascending order, so every stopped child is known before a call that has to wait for it.
        while ((work.Touched.Count > 0 || work.TryRelease()) && !store.Budget.IsSpent)
        {
            var step = journal.FindStep(work.Touched.Min)!;
            work.Touched.Remove(step.Number);
            store.Budget.Spend(CallBudget.OfItem);
            if (!MayNeedWork(root, step)) continue;
            if (root.Child(step.Child!.Value) is { } child) Compare(root, work, step, child);
            else if (step.State == StepState.Open && work.FindBlocker(step) is not null) work.Held[step.Number] = step;
            else if (step.State == StepState.Open)
            {
                if (decision?.Decision.Id != step.OpenedBy.Id) decision = StoredDecision.Of(root, step.OpenedBy);
                Start(root, step, decision);
            }
        }

        return work;
    }

    private static bool IsAhead(WorkflowCells child, Journal journal) =>
        (journal.FindStep(child.Lineage!.Round) is null && journal.End is null)
        || Math.Max(child.Lineage.Attempt - 1, child.Entered?.Outer ?? 0) > journal.Generation;

    private static bool MayNeedWork(WorkflowCells root, Step step) =>
        step.State is StepState.Open or StepState.Stopped || (step.Child is { } id && root.Home!.Find(id)?.Lineage?.BeginsSaga == true);

    private void Compare(WorkflowCells root, CallWork work, Step step, WorkflowCells child)
    {
        if (step.ReopenedAfter is not null && child is { AwaitsReopening: true, IsOpen: false }) Reopen(child);
        var summary = DerivedRun.Of(child).Summary!;
        var hasEnded = summary.Outcome.IsTerminal();
        if (child.IsCalledWorkflow && step.State != StepState.Open)
        {
            ReviewSaga(child, child.SagaId);
            _facts.NoteCall(child);
        }

        // A called workflow is a saga of its own. Its caller receives the outcome only after its compensations have finished.
        if (hasEnded && child is { IsCalledWorkflow: true, Effects: { } book }
            && child.OwnSagas().LastOrDefault(book.IsSettling) is > 0 and var saga)
        {
            work.Settling[step.Number] = saga;
            if (step.State == StepState.Stopped) work.Awaited.Add((step.ClosedIn, step.Number));
            ReviewSaga(child, saga);
        }
        else if (step.State == StepState.Open)
        {
            if (hasEnded) work.NoteEnd(step, summary.FinishedMs);
        }
        else if (!hasEnded)
        {
            work.Stopping.Add(step.Number);
            if (step.State == StepState.Stopped && (child.IsCalledWorkflow || step.WaitsForStop))
                work.Awaited.Add((step.ClosedIn, step.Number));
            agenda.Soon(child.Id);
        }
    }

    // The generation increases even if nothing can run again. The method then receives the same outcome as before.
    private void Reopen(WorkflowCells child)
    {
        var choice = MethodRetry.ChoiceOf(child);
        if (choice.Choose() is null) _reopener.Reopen([.. choice.Tasks]);
        else if (child.Generation < PhaseEntry.GenerationMax) _reopener.Activate(child);
        store.Budget.Spend(CallBudget.OfEvaluation);
        foreach (var task in choice.Tasks) agenda.Soon(task.Cells.Id);
    }

    private void ReviewSaga(WorkflowCells child, ulong saga)
    {
        if (child.Effects is { } book && book.Find(saga) is not null && book.Changes.Sagas.Add(saga)) agenda.Soon(child.RootId);
    }

    private void Start(WorkflowCells root, Step step, StoredDecision stored)
    {
        if (stored.Decision.Commands.ElementAtOrDefault(step.CommandIndex) is not { } made || made.Document >= stored.Documents.Count) return;
        var id = step.Child!.Value;
        var document = stored.Documents[made.Document];
        var lineage = LineageOf(root, step, isWorkflow: store.Read(document) is { Tasks: [{ RunsWorkflow: true }] });
        store.Budget.Spend(CallBudget.OfEvaluation);
        writes.WriteChild(id, root.Submission!, document, made.Json.ToArray(), lineage.Encode());
        agenda.Soon(id);
    }

    private static Lineage LineageOf(WorkflowCells root, Step step, bool isWorkflow)
    {
        var lineage = new Lineage(root.RootId, root.Id, root.Method!.Task.Index, step.Number, step.Generation + 1, step.Key, step.Key, [], default);
        return isWorkflow
            ? lineage with { Saga = Math.Max(1, step.Key) }
            : lineage with { Saga = root.SagaId, SagaChild = root.SagaChild };
    }
}
