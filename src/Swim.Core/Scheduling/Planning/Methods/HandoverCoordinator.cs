using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Implements continue-as-new: it hands a workflow method's run over to its successor, once the decision to continue is committed. It
/// writes the successor, copies the unreceived signals, and waits until a quorum has those writes. It then links the two runs, and waits
/// for a quorum again. The linked runs form a chain, whose first run points to the newest. Design: docs/internals/entities.md.
/// </summary>
/// <remarks>
/// A handover ignores the limits for new work. Otherwise, a full node would stall every long-lived method (entity), and could archive none
/// of their runs.
/// </remarks>
internal sealed class HandoverCoordinator(CellStore store, RunWriter writes, Proposer proposer, ReplanQueue replans, ArchiveLoader loads)
{
    // After this many failed reads of a history file, the chain continues without updating its first run.
    private const int FailedReadsMax = 4;

    /// <summary>
    /// Performs the next step of the handover. The caller leads the run in a term that a quorum has confirmed, which guarantees that this
    /// node has every signal that was acknowledged.
    /// </summary>
    public void Advance(Leadership leadership)
    {
        var (run, method) = (leadership.Root, leadership.Root.Method!);
        if (method.Handover?.Term != leadership.Term) method.Handover = new Handover(leadership.Term, method.Journal.Inbox);
        var (handover, successorId) = (method.Handover!, method.Journal.Successor!.Value);
        if (handover.IsWaiting || MustWaitForArchive(run, handover, PlacesToLoad(run, successorId))) return;
        if (run.NextRun is not null || run.OwningBucket!.Tombstones.Find(successorId) is not null) handover.Stage = HandoverStage.Linking;
        if (handover.Stage == HandoverStage.Linking)
        {
            Link(run, run.NextRun ?? (run.DecidedLink! with { SignalsHash = handover.SignalsHash }));
            Confirm(run.Id, run, handover, nextStage: HandoverStage.Done);
            return;
        }

        if (store.Find(successorId)?.IsComplete != true) WriteSuccessor(run, successorId);
        if (run.IsChainFollowed) PassOnStatus(run, successorId);
        PassOnKeyCancellation(run, successorId);
        if (!handover.HasCopiedEventIds) CopyEventIds(run, successorId, handover);
        CopySignals(run, successorId, handover);
        if (handover.Uncopied.Count > 0) replans.AddNow(run, method.Task.Index);
        else if (store.Find(successorId) is { Method: not null } successor)
            Confirm(run.Id, successor, handover, nextStage: HandoverStage.Linking);
        else replans.AddDelayed(run.Id, ReplanQueue.MethodTimerIndex);
    }

    private static ulong[] PlacesToLoad(WorkflowCells run, WorkflowId successor) => KeyRecordOfCancelled(run) is { } record
        ? [successor.Place, run.FirstRunId.Place, record.Place]
        : [successor.Place, run.FirstRunId.Place];

    private static KeyRecord? KeyRecordOfCancelled(WorkflowCells run) => run is { Cause: StopCause.Cancelled, Submission.Key.Length: > 0 }
        ? KeyRecord.OfCancellation(run.Submission.Namespace, run.KeyPlace)
        : null;

    // The successor is a continuation, so it starts when the old run has finished. The old run's state at that point doesn't matter,
    // because a later cancellation is sent on to the successor.
    private static SubmissionOptions OptionsOfSuccessor(WorkflowCells run)
    {
        var (options, request) = (run.Submission!.Options ?? new SubmissionOptions(), run.InheritedRequest);
        return new SubmissionOptions
        {
            Policy = options.Policy,
            Call = options.Call == default ? request : options.Call,
            ChainStart = request,
            Headers = StepHeaders.WithSensitive(options.Headers, run.Method!.Journal.Sensitive),
            FailureHandler = options.FailureHandler,
            After = run.Id,
            EvenIfFailed = true,
            EvenIfCancelled = true,
            FirstRun = run.FirstRunId,
            RunNumber = run.RunNumber + 1,
            IsInFollowedChain = run.IsChainFollowed,
        };
    }

    // Older code would drop the members of the arguments that it doesn't know. A worker before version 0.7 names no version in its command.
    private static int MinVersionOf(WorkflowCells run, Decision final, DecisionCommand command)
    {
        var version = command.MinVersion == 0 && command.Name == run.Method!.Task.Tool ? final.Version : command.MinVersion;
        return version > 1 ? version : 0;
    }

    // Starts to load the workflows with these placement hashes if they are archived, and returns true until that is done.
    private bool MustWaitForArchive(WorkflowCells run, Handover handover, ulong[] places)
    {
        if (handover.FailedReads == FailedReadsMax || !Array.Exists(places, loads.MustLoad)) return false;
        handover.IsWaiting = true;
        var id = run.Id;
        if (loads.TryLoad(places, 0, OnRead)) return true;
        handover.IsWaiting = false;
        replans.AddDelayed(id, ReplanQueue.MethodTimerIndex);
        return true;

        void OnRead(bool isRead)
        {
            handover.IsWaiting = false;
            if (!isRead) handover.FailedReads++;
            replans.AddAfter(0, id, ReplanQueue.MethodTimerIndex);
        }
    }

    private void WriteSuccessor(WorkflowCells run, WorkflowId id)
    {
        var stored = StoredDecision.Of(run, run.Method!.Journal.Decisions[^1]);

        // The final decision ends with the commands to continue and to return.
        var command = stored.Decision.Commands[^2];
        if (stored.Documents.ElementAtOrDefault(command.Document) is not { } definition) return;
        var submission = run.Submission!;
        if (run.IsPaused) writes.Write(new CellKey(id, CellKind.Paused, default), run.Find(CellKind.Paused, default)!.PayloadBytes);
        writes.WriteDefinition(new SubmitCommand(id, submission.Namespace, submission.Key, definition, command.Json, submission.Ack)
        {
            By = run.Submitter,
            Options = OptionsOfSuccessor(run) with { MinVersion = MinVersionOf(run, stored.Decision, command) },
        });
        store.Budget.Spend(TurnBudget.EvaluationCost + command.Json.Length);
        replans.AddNow(id);
    }

    // The status can be too large to share the definition's cell.
    private void PassOnStatus(WorkflowCells run, WorkflowId successor)
    {
        var previous = new SuccessorLink(run.Id, run.RunNumber) { IsFollowed = true, Status = run.PublishedStatus ?? default };
        writes.Write(new CellKey(successor, CellKind.Successor, SuccessorLink.Previous), previous.Encode());
        store.Budget.Spend(TurnBudget.ItemCost + previous.Status.Length);
    }

    // If the run has waited for a quorum for longer than the grace period, the key's cancellation record may have expired before it could
    // stop the successor. The key record of that cancellation lasts longer.
    private void PassOnKeyCancellation(WorkflowCells run, WorkflowId successorId)
    {
        if (KeyRecordOfCancelled(run) is not { } record) return;
        if (CancellationRecord.Find(run.OwningBucket!, record.ShadowPlace) is not { } cancellation) return;
        if (store.Find(successorId) is not { Submission: not null, Phase: WorkflowPhase.Active } successor) return;
        if (!run.IsCancelledBy(cancellation) || !successor.IsCancelledBy(cancellation)) return;
        writes.WriteStop(successor, StopCause.Cancelled);
        replans.AddNow(successorId);
    }

    private void CopyEventIds(WorkflowCells run, WorkflowId successor, Handover handover)
    {
        handover.HasCopiedEventIds = true;
        foreach (var (index, page) in RecentEventIds.PagesForSuccessor(run).Index().ToList())
        {
            writes.Write(new CellKey(successor, CellKind.RecentEventIds, new Subkey((ulong)index)), page);
            store.Budget.Spend(TurnBudget.ItemCost + page.Length);
        }
    }

    // A copy keeps its key, which contains the timestamp that orders it. Existing copies are written again, because a quorum's confirmation
    // may not cover the writes of an earlier planner.
    private void CopySignals(WorkflowCells run, WorkflowId successor, Handover handover)
    {
        while (!store.Budget.IsExhausted && handover.Uncopied.TryDequeue(out var key))
        {
            var copy = EventValue.CopyOf(run.Find(CellKind.Event, key)!);
            writes.Write(new CellKey(successor, CellKind.Event, key), copy);
            store.Budget.Spend(TurnBudget.ItemCost + copy.Length);
        }
    }

    private void Confirm(WorkflowId run, WorkflowCells written, Handover handover, HandoverStage nextStage)
    {
        handover.IsWaiting = true;
        proposer.Confirm(written, isCommitted =>
        {
            handover.IsWaiting = false;
            if (isCommitted) handover.Stage = nextStage;
            if (isCommitted) replans.AddAfter(0, run, ReplanQueue.MethodTimerIndex);
            else replans.AddDelayed(run, ReplanQueue.MethodTimerIndex);
        });
    }

    private void Link(WorkflowCells run, SuccessorLink next)
    {
        if (store.Find(run.FirstRunId) is { Submission: not null } first && !loads.MustLoad(first.Id.Place))
            writes.Write(new CellKey(first.Id, CellKind.Successor, SuccessorLink.Newest), next.Encode());
        writes.Write(new CellKey(run.Id, CellKind.Successor, SuccessorLink.Next), next.Encode());
    }
}
