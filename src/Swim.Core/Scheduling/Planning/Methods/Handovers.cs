using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Contract;
using Swim.Core.Planning.Control;
using Swim.Core.Primitives;
using Swim.Core.Replication.Packs;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Keys;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Implements continue-as-new: it hands a workflow method's run over to its successor, once the decision to continue is committed. It
/// writes the successor, copies the unreceived signals, and waits until a quorum has those writes. It then links the two runs, and waits
/// for a quorum again. Design: docs/internals/entities.md.
/// </summary>
/// <remarks>A handover ignores the limits for new work. Otherwise, a full node would stall every entity, and could archive none.</remarks>
internal sealed class Handovers(CellStore store, RunWriter writes, Proposer proposer, Agenda agenda, PackLoads loads)
{
    // After this many failed reads of a history file, the chain continues without updating its first run.
    private const int ReadsMax = 4;

    /// <summary>
    /// Performs the next step of the handover. The open term guarantees that this node has every signal that was acknowledged.
    /// </summary>
    public void Advance(Leadership lead)
    {
        var (run, method) = (lead.Root, lead.Root.Method!);
        if (method.Handover?.Term != lead.Term) method.Handover = new Handover(lead.Term, method.Journal.Inbox);
        var (handover, successorId) = (method.Handover!, method.Journal.Successor!.Value);
        if (handover.IsWaiting || AwaitsHistory(run, handover, [successorId.Place, run.FirstRunId.Place])) return;
        if (run.NextRun is not null || run.Home!.Forgotten.Find(successorId) is not null) handover.Stage = HandoverStage.Linking;
        if (handover.Stage == HandoverStage.Linking)
        {
            Link(run, run.NextRun ?? new SuccessorLink(successorId, run.RunNumber + 1, handover.SignalsHash));
            Confirm(run.Id, run, handover, then: HandoverStage.Done);
            return;
        }

        if (store.Find(successorId)?.IsComplete != true) WriteSuccessor(run, successorId);
        CopySignals(run, successorId, handover);
        if (handover.Uncopied.Count > 0) agenda.Soon(run, method.Task.Index);
        else if (store.Find(successorId) is { Method: not null } successor)
            Confirm(run.Id, successor, handover, then: HandoverStage.Linking);
        else agenda.Later(run.Id, Agenda.Timer);
    }

    // The successor is a continuation, so it starts when the old run has finished. The old run's state at that point doesn't matter,
    // because a later cancellation is sent on to the successor.
    private static JobTerms TermsOfSuccessor(WorkflowCells run)
    {
        var (terms, request) = (run.Submission!.Terms ?? new JobTerms(), run.InheritedRequest);
        return new JobTerms
        {
            Policy = terms.Policy,
            Call = terms.Call == default ? request : terms.Call,
            ChainStart = request,
            Headers = terms.Headers,
            FailureHandler = terms.FailureHandler,
            After = run.Id,
            EvenIfFailed = true,
            EvenIfCancelled = true,
            FirstRun = run.FirstRunId,
            RunNumber = run.RunNumber + 1,
        };
    }

    private bool AwaitsHistory(WorkflowCells run, Handover handover, ulong[] places)
    {
        if (handover.FailedReads == ReadsMax || !Array.Exists(places, loads.MustLoad)) return false;
        handover.IsWaiting = true;
        var id = run.Id;
        if (loads.TryLoad(places, 0, OnRead)) return true;
        handover.IsWaiting = false;
        agenda.Later(id, Agenda.Timer);
        return true;

        void OnRead(bool isRead)
        {
            handover.IsWaiting = false;
            if (!isRead) handover.FailedReads++;
            agenda.After(0, id, Agenda.Timer);
        }
    }

    private void WriteSuccessor(WorkflowCells run, WorkflowId id)
    {
        var stored = StoredDecision.Of(run, run.Method!.Journal.Decisions[^1]);
        var command = stored.Decision.Commands[^2];
        if (stored.Documents.ElementAtOrDefault(command.Document) is not { } definition) return;
        var submission = run.Submission!;
        if (run.IsPaused) writes.Write(new CellKey(id, CellKind.Paused, default), run.Find(CellKind.Paused, default)!.PayloadBytes);
        writes.WriteDefinition(new SubmitCommand(id, submission.Namespace, submission.Key, definition, command.Json, submission.Ack)
        {
            By = run.Submitter,
            Terms = TermsOfSuccessor(run),
        });
        store.Budget.Spend(CallBudget.OfEvaluation + command.Json.Length);
        agenda.Soon(id);
    }

    // A copy keeps its key, which contains the timestamp that orders it. Existing copies are written again, because a quorum's confirmation
    // may not cover the writes of an earlier planner.
    private void CopySignals(WorkflowCells run, WorkflowId successor, Handover handover)
    {
        while (!store.Budget.IsSpent && handover.Uncopied.TryDequeue(out var key))
        {
            var copy = EventValue.CopyOf(run.Find(CellKind.Event, key)!);
            writes.Write(new CellKey(successor, CellKind.Event, key), copy);
            store.Budget.Spend(CallBudget.OfItem + copy.Length);
        }
    }

    private void Confirm(WorkflowId run, WorkflowCells written, Handover handover, HandoverStage then)
    {
        handover.IsWaiting = true;
        proposer.Confirm(written, isFirm =>
        {
            handover.IsWaiting = false;
            if (isFirm) handover.Stage = then;
            if (isFirm) agenda.After(0, run, Agenda.Timer);
            else agenda.Later(run, Agenda.Timer);
        });
    }

    private void Link(WorkflowCells run, SuccessorLink next)
    {
        if (store.Find(run.FirstRunId) is { Submission: not null } first && !loads.MustLoad(first.Id.Place))
            writes.Write(new CellKey(first.Id, CellKind.Successor, SuccessorLink.Newest), next.Encode());
        writes.Write(new CellKey(run.Id, CellKind.Successor, SuccessorLink.Next), next.Encode());
    }
}
