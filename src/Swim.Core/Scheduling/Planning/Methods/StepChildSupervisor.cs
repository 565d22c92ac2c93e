using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps the child workflows of a workflow method consistent with its committed decisions. Each call that the method makes is a step, which
/// runs as a child. This class starts the children of open steps, stops those of closed steps, and records which have finished, so that the
/// method receives their outcomes. It also tracks the method's messages, and the rollbacks of its failed requests.
/// </summary>
internal sealed class StepChildSupervisor(TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans)
{
    private readonly EffectWriter _effects = new(turn, writes);
    private readonly TaskReopener _reopener = new(turn, writes);

    /// <summary>Stops a child whose step is closed. Returns false while the journal entry that started the child hasn't arrived.</summary>
    public static bool MayPlan(RunWriter writes, WorkflowCells child, WorkflowCells root)
    {
        // A forced cancellation after a fork (a journal with two committed branches) stops the children of both branches.
        var isForced = root.IsForceCancelled || child.Root!.IsForceCancelled;
        if (IsAheadOfJournal(child, root.Method!.Journal) && !(isForced && child.Root!.HasFork)) return false;

        // A failed request can be compensated only after its calls have stopped.
        var isWanted = child.ParentStep is { State: StepState.Open, Scope: null or { Outcome: not SagaVerdict.Due } }
            && !(isForced && child.Root!.HasFork);
        if (!isWanted && child.Phase == WorkflowPhase.Active) writes.WriteStop(child, StopCause.Cancelled);
        if (!isWanted && isForced && child is { Method: not null, IsForceCancelled: false }) writes.WriteForcedCancel(child);
        return true;
    }

    /// <summary>
    /// Starts the missing children, and records which children have finished or must stop, as far as the turn's budget allows.
    /// </summary>
    public CallTracker Reconcile(WorkflowCells root, Journal journal)
    {
        var calls = journal.Calls ??= new CallTracker(journal.Steps.Where(step => MayNeedWork(root, step)));
        StoredDecision? decision = null;
        // Calls are visited in ascending order, so every stopped child is known before a call that has to wait for it.
        while ((calls.Touched.Count > 0 || calls.TryRelease()) && !store.Budget.IsExhausted)
        {
            var step = journal.FindStep(calls.Touched.Min)!;
            calls.Touched.Remove(step.Number);
            store.Budget.Spend(TurnBudget.ItemCost);
            if (!MayNeedWork(root, step)) continue;
            if (step.IsWait) ReconcileRequest(root, calls, step.Scope!);
            else if (step.IsMessage) ReconcileMessage(root, calls, step);
            else if (root.Child(step.Child!.Value) is { } child) ReconcileChild(root, calls, step, child);
            else if (step.State == StepState.Open)
            {
                if (decision?.Decision.Id != step.OpenedBy.Id) decision = StoredDecision.Of(root, step.OpenedBy);
                if (calls.FindBlocker(step) is null) Start(root, step, decision);
                else calls.Block(step, decision.Decision.TimeMs);
            }
        }

        return calls;
    }

    /// <summary>Warns about the calls that have now waited too long for a child's cleanup. Calls of one decision share a warning.</summary>
    public void ReportLongWaits(WorkflowCells root, Journal journal, CallTracker calls)
    {
        if (calls.NextLongWaitMs is null) return;
        var overdue = calls.TakeLongWaits(turn.Now.WallMs + journal.AheadMs);
        foreach (var waiting in overdue.Where(static call => !call.IsLongWaitReported).GroupBy(static call => call.OpenedBy.Number))
        {
            foreach (var call in waiting) call.IsLongWaitReported = true;

            // The application has asked to wait for a step with `WaitsForStop`, and that wait has a time limit.
            var child = calls.AwaitedStops.TakeWhile(stop => stop.ClosedIn <= waiting.Key).Select(stop => journal.FindStep(stop.Step)!)
                .FirstOrDefault(static stopped => stopped is { Child: not null, WaitsForStop: false });
            if (child is not null)
                turn.Outbox.Notify(new CallsAwaitCleanup(root.Id, waiting.Count(), waiting.First().Name, child.Child!.Value));
        }
    }

    // In the lineage of a step's child, `Round` is the step's number, and `Attempt` is one more than the journal's generation at the call.
    private static bool IsAheadOfJournal(WorkflowCells child, Journal journal) =>
        (journal.FindStep(child.Lineage!.Round) is null && journal.FinalCommand is null)
        || Math.Max(child.Lineage.Attempt - 1, child.EnteredPhase?.ParentGeneration ?? 0) > journal.Generation;

    private static bool MayNeedWork(WorkflowCells root, Step step) =>
        step.IsWait
            ? step.Scope is { Outcome: not SagaVerdict.Open }
            : step.State is StepState.Open or StepState.Stopped
                || (step.Child is { } id && root.OwningBucket!.Find(id)?.Lineage?.BeginsSaga == true);

    private static bool BlocksLaterCalls(Step step, WorkflowCells child) =>
        step.State == StepState.Stopped && (step.WaitsForStop || (child.IsCalledWorkflow && !step.CleansUpInBackground));

    private void ReconcileChild(WorkflowCells root, CallTracker calls, Step step, WorkflowCells child)
    {
        if (step.ReopenedAfter is not null && child is { AwaitsReopening: true, IsOpen: false }) Reopen(child);
        var summary = DerivedRun.Of(child).Summary!;
        var hasFinished = summary.Outcome.IsTerminal();
        if (child.IsCalledWorkflow && step.State != StepState.Open)
        {
            ReevaluateSaga(child, child.SagaId);
            _effects.RecordCall(child);
        }

        // A called workflow is a saga of its own. Its caller receives the outcome only after its compensations have finished.
        if (hasFinished && child is { IsCalledWorkflow: true, Effects: { } effects }
            && AwaitedSagasOf(step, child, effects).LastOrDefault(effects.IsCompensating) is > 0 and var saga)
        {
            calls.Compensating[step.Number] = saga;
            if (BlocksLaterCalls(step, child)) calls.AwaitedStops.Add((step.ClosedIn, step.Number));
            ReevaluateSaga(child, saga);
        }
        else if (step.State == StepState.Open)
        {
            if (hasFinished) calls.OnFinished(step, summary.FinishedMs);
        }
        else if (!hasFinished)
        {
            calls.Stopping.Add(step.Number);
            if (BlocksLaterCalls(step, child)) calls.AwaitedStops.Add((step.ClosedIn, step.Number));
            replans.AddNow(child.Id);
        }
    }

    // A stopped child can catch the cancellation and return. Its cleanup then consists of the compensations of its abandoned calls.
    private IEnumerable<ulong> AwaitedSagasOf(Step step, WorkflowCells child, EffectTracker effects)
    {
        if (step.State != StepState.Stopped || effects.BusyLosers.Count == 0) return child.AwaitedSagas();
        store.Budget.Spend((long)effects.BusyLosers.Count * TurnBudget.ItemCost);
        return child.AwaitedSagas().Concat(effects.BusyLosers.Where(saga => child.WorkflowsAround(effects.Find(saga)!).Contains(child)));
    }

    // A cancelled step's message is still delivered, unless the run is terminated by force.
    private static void ReconcileMessage(WorkflowCells root, CallTracker calls, Step step)
    {
        var (journal, isOpen) = (root.Method!.Journal, step.State == StepState.Open);
        var cell = DeliveryRecord.FindCell(root, step.Key);
        var record = cell is null ? null : DeliveryRecord.Of(cell);
        if (!isOpen && (record?.Stage > DeliveryStage.Addressed || root.IsForceCancelled)) return;
        if (record?.OutcomeIn(journal.Generation) is not null) calls.OnFinished(step, cell!.Timestamp.PhysicalMs);
        else if (record is null && calls.FindBlocker(step) is not null) calls.Block(step, journal.TimeMs);
        else if (calls.Undelivered.Add(step.Number)) calls.ChangedMessages.Add(step.Number);
    }

    private void ReconcileRequest(WorkflowCells root, CallTracker calls, RequestScope scope)
    {
        // A called workflow that has succeeded becomes an effect of the request only when it is recorded.
        foreach (var call in scope.Calls.Where(static call => call.State != StepState.Open))
        {
            if (root.Child(call.Child!.Value) is { IsCalledWorkflow: true } called) _effects.RecordCall(called);
        }

        ReevaluateSaga(root, scope.Saga);
        if (!scope.IsRollingBack(root)) return;
        foreach (var call in scope.Calls.Where(static call => call.State == StepState.Open))
        {
            if (root.Child(call.Child!.Value) is { IsOpen: true, Phase: WorkflowPhase.Active } running) replans.AddNow(running.Id);
        }

        calls.Compensating[scope.Wait.Number] = scope.Saga;
        calls.AwaitedStops.Add((scope.DecidedIn, scope.Wait.Number));
    }

    // The generation increases even if nothing can run again. The method then receives the same outcome as before.
    private void Reopen(WorkflowCells child)
    {
        var selection = MethodRetry.SelectionFor(child);

        // `Select` chooses the tasks to retry, and returns null unless it rejects the retry.
        if (selection.Select() is null) _reopener.Reopen([.. selection.Tasks]);
        else if (child.Generation < PhaseEntry.GenerationMax) _reopener.Activate(child);
        store.Budget.Spend(TurnBudget.EvaluationCost);
        foreach (var task in selection.Tasks) replans.AddNow(task.Cells.Id);
    }

    private void ReevaluateSaga(WorkflowCells child, ulong saga)
    {
        if (child.Effects is { } effects && effects.Find(saga) is not null && effects.Changes.Sagas.Add(saga)) replans.AddNow(child.RootId);
    }

    private void Start(WorkflowCells root, Step step, StoredDecision stored)
    {
        if (stored.Decision.Commands.ElementAtOrDefault(step.CommandIndex) is not { } command || command.Document >= stored.Documents.Count)
            return;
        var id = step.Child!.Value;
        var document = stored.Documents[command.Document];
        var task = store.ParseDefinition(document)?.Tasks is [var only] ? only : null;
        var lineage = LineageOf(root, step, isWorkflow: task?.RunsWorkflow == true);
        store.Budget.Spend(TurnBudget.EvaluationCost);
        writes.WriteChild(id, root.Submission!, document, command.Json.ToArray(), lineage.Encode(), StepHeaders.OfRequest(root, step));
        replans.AddNow(id);
    }

    private static Lineage LineageOf(WorkflowCells root, Step step, bool isWorkflow)
    {
        // The step's key serves as both the idempotency key and the path hash. A step has no input outcomes and no source.
        var lineage = new Lineage(
            root.RootId, root.Id, root.Method!.Task.Index, step.Number, step.Generation + 1, step.Key, step.Key, [], default);
        var (saga, sagaChild) = isWorkflow ? (Math.Max(1, step.Key), default) : root.SagaOf(step);
        return lineage with { Saga = saga, SagaChild = sagaChild };
    }
}
