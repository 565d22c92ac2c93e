using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Serves signals and requests. A request is a signal whose sender waits for the workflow method's reply. A signal for a workflow method is
/// stored only by the run's planner, within its term (its period of leadership), and is acknowledged only after a quorum has confirmed it.
/// The mailbox is the workflow that stores the signal. Where a <c>Reply</c> is null, the reply is sent later.
/// </summary>
internal sealed class SignalServer(
    TurnContext turn, CellStore store, RunWriter writes, WorkflowFinder finder, DurabilityWaitTable waits, QuorumChanges quorum,
    ReplicationAcks acks, ParkedCommandTable parked, RunRedirector redirector)
{
    private static readonly Refused NotAMethod = new(
        RefusalReason.FailedPrecondition, "NOT_A_METHOD", "Only a workflow method can reply. Send this signal without waiting.");

    private static readonly Refused Unanswered = new(
        RefusalReason.FailedPrecondition, "NO_REPLY",
        "The workflow method received this request, and finished without replying. The request may have taken effect.");

    private static readonly Refused Discarded = new(
        RefusalReason.FailedPrecondition, "NO_REPLY", "This request was discarded, so the workflow method never handles it.");

    private static readonly Refused Expired = new(
        RefusalReason.FailedPrecondition, SignalCommand.Expired,
        "The deadline passed before the workflow method could start to handle this request, so it never handles it.");

    public Reply? Serve(CommandOrigin caller, SignalCommand signal) => Serve(caller, signal, isTermConfirmed: false);

    private Reply? Serve(CommandOrigin caller, SignalCommand signal, bool isTermConfirmed)
    {
        if (finder.Find(signal) is not { } cells) return finder.RejectUnknown(signal);
        if (RecentEventIds.FindReceiver(cells, signal.Name, signal.EventId) is { } earlier)
            return ServeRepeated(caller, cells, earlier, signal);
        var run = QuorumChanges.OpenRunOf(cells);
        if ((OwnerRejections.CheckCanChange(turn, cells) ?? Validate(cells.Mailbox!, signal) ?? quorum.Validate(run)) is { } rejection)
            return rejection;

        // A copy may run in place of this document, and wouldn't have the signal. A workflow method confirms its key below.
        if (run is null && cells is { AwaitsKey: true, Phase: WorkflowPhase.Active, UnconfirmedCall: not null })
            return MinorityAnswers.SignalUnconfirmed;

        // A deposed planner whose clock is behind could give this signal an earlier timestamp than one that the new planner has
        // acknowledged. So the term is confirmed first.
        if (run is not null && (!quorum.KnowsWhetherFinished(run) || (!isTermConfirmed && quorum.MayBeDeposed(run))))
            return ConfirmAndServe(run);
        return ServeUnlessFinished(caller, cells.Mailbox!, signal, () =>
        {
            if (run is null || !MayLoseKey(run)) return Store(caller, cells, run, signal);
            quorum.ClaimKey(run);
            return ConfirmAndServe(run);
        });

        Reply? ConfirmAndServe(WorkflowCells openRun) =>
            quorum.Confirm(caller, openRun, () => Serve(caller, signal, isTermConfirmed: true));
    }

    // Until a run has a committed journal entry, a conflicting run with the same key can take that key. The signals that the first run has
    // acknowledged would then never be received. With `Replace`, that is intended.
    private static bool MayLoseKey(WorkflowCells run) => run is { Lineage: null, HasCommittedEntry: false, IsSuccessor: false }
        && run.Submission!.Options?.Policy != KeyPolicy.Replace && RunBriefs.UserKeyOf(run.Submission).Length > 0;

    private static Refused? Validate(WorkflowCells mailbox, SignalCommand signal)
    {
        if (mailbox is { HasLostKey: true, SupersededBy: { } holder })
        {
            var message = $"This run never started, because workflow {holder} has the same key. Send the signal to that workflow.";
            return new Refused(RefusalReason.FailedPrecondition, "WORKFLOW_ENDED", message) { Holder = holder };
        }

        return signal.IsRequest && mailbox.Method is null ? NotAMethod : null;
    }

    // The sender may have addressed a key or an earlier run, so the message says which run has finished, and how.
    private static Refused FinishedRejection(WorkflowCells run) =>
        SignalStore.MethodEnded with { Message = $"{SignalStore.MethodEnded.Message} Run {run.Id} is {EnumName.Of(run.Run!.Outcome)}." };

    private static Refused CleaningUpRejection(WorkflowCells run) => SignalStore.MethodEnded with
    {
        Message = $"Run {run.Id} was cancelled or replaced, or has timed out. It is only cleaning up, and receives no more signals.",
    };

    // After a cancellation or timeout, every wait of the method throws.
    private bool IsCleaningUp(WorkflowCells mailbox) =>
        mailbox is { Method: not null, Phase: not WorkflowPhase.Active } && store.System.Level.IsActive(ClusterVersion.V7);

    // An earlier run of the chain has received this signal, and only that run has the reply. It is in the same bucket.
    private Reply? ServeRepeated(CommandOrigin caller, WorkflowCells run, WorkflowId receiver, SignalCommand signal)
    {
        if (!signal.IsRequest) return waits.Add(waits.CreateWait(caller, run.Root!) with { Existing = true });
        var bucket = run.OwningBucket!;
        var exists = bucket.Tombstones.Find(receiver) is null && (bucket.Find(receiver) is not null || bucket.MustLoad(receiver.Place));
        return exists
            ? new Refused(RefusalReason.FailedPrecondition, "WORKFLOW_ENDED", $"Run {receiver} has received this request. Repeat it there.")
            {
                Successor = receiver,
            }
            : new Refused(
                RefusalReason.FailedPrecondition, "NO_REPLY", $"Run {receiver} has received this request, and was deleted since.");
    }

    // A journal holds only committed decisions, so every caller gets the same reply. An error is withheld until the request's compensations
    // have finished, because the caller could otherwise charge again before the refund.
    private Reply? PollReply(WorkflowCells run, SignalCommand request, Submitted stored)
    {
        var journal = run.Method!.Journal;
        var wait = journal.FindStep(journal.Inbox.ReceiverOf(request.Name, request.EventId) ?? 0);
        if (wait is { Scope.Outcome: SagaVerdict.Due } && run.IsOpen && journal.Calls?.IsSettling(wait) != false) return null;
        if (journal.ReplyOf(wait?.Number ?? 0) is not { } reply) return FindNoReplyReason(run, request);
        var answered = stored with { Reply = reply };
        return answered;
    }

    private bool HasExpired(SignalCommand request) => request.DeadlineMs > 0 && request.DeadlineMs <= turn.Now.WallMs;

    private Reply? Store(CommandOrigin caller, WorkflowCells cells, WorkflowCells? run, SignalCommand signal)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                turn.Placement.Acts(cells.Bucket) && (run is null || quorum.KnowsWhetherFinished(run)),
                "only an owner stores a signal, and for a method only in an open term");
        }

        var mailbox = cells.Mailbox!;
        var signalEvent = new EventValue(signal.Name, signal.EventId, signal.Payload.ToArray(), signal.By?.Name ?? "");
        if (mailbox.Method is not null)
            signalEvent = signalEvent with { DeadlineMs = signal.DeadlineMs, HasCustomId = signal.HasCustomId, Headers = signal.Headers };
        var isKnown = SignalStore.IsKnown(mailbox, signalEvent)
            || mailbox.Method?.Journal.Inbox.HasReceived(signalEvent.Name, signalEvent.Id) == true;
        if (!isKnown && IsCleaningUp(mailbox)) return CleaningUpRejection(mailbox);
        if (!isKnown && SignalStore.TryStore(writes, mailbox, signalEvent, signal.Sender) is { } rejection)
            return rejection.Reason == RefusalReason.ResourceExhausted && HasExpired(signal) ? Expired : rejection;
        var wait = waits.CreateWait(caller, cells.Root!) with { Existing = isKnown };

        // The method may finish while the signal is being confirmed, so the reply is chosen afterward.
        return quorum.AwaitCommit(caller, run, () => ServeUnlessFinished(caller, mailbox, signal, Respond), (mailbox, signalEvent));

        Reply? Respond()
        {
            if (!signal.IsRequest) return waits.Add(wait);
            var stored = new Submitted(wait.Id, acks.LevelOf(cells.Bucket, wait.Writes), isKnown);
            return parked.Park(caller, mailbox, signal.Wait, changed => PollReply(changed, signal, stored), stored);
        }
    }

    // A signal that a finished method didn't receive is rejected, even if it is stored.
    private Reply? ServeUnlessFinished(CommandOrigin caller, WorkflowCells mailbox, SignalCommand signal, Func<Reply?> serve)
    {
        if (mailbox.Method is not { HasFinished: true } method || method.Journal.Inbox.HasReceived(signal.Name, signal.EventId))
            return serve();
        if (method.IsFinalDecisionMissing) return OwnerRejections.NotYet;
        return method.Journal.Successor is null ? FinishedRejection(mailbox) : redirector.Redirect(caller, mailbox, signal);
    }

    // Returns the reason why the request will never get a reply from this run, or null while the method may still reply.
    private Refused? FindNoReplyReason(WorkflowCells run, SignalCommand request)
    {
        var (method, journal) = (run.Method!, run.Method!.Journal);
        var receiver = journal.Inbox.ReceiverOf(request.Name, request.EventId);

        // A receiver of 0, which is no step, means that the request has expired or that an operator has discarded it. The method has
        // discarded it if it stopped the wait. The planner's wall clock may be ahead of this node's, but the logical clock has caught up.
        if (receiver == 0 && SignalStore.DeadlineOf(run, request) is > 0 and var deadlineMs
            && deadlineMs <= Math.Max(turn.Now.WallMs, store.Clock.Last.PhysicalMs))
            return Expired;
        if (receiver is { } wait && journal.FindStep(wait)?.State is null or StepState.Stopped) return Discarded;
        if (!method.HasFinished) return null;
        if (method.IsFinalDecisionMissing) return OwnerRejections.NotYet;
        if (receiver is not null) return Unanswered;
        return journal.Successor is null ? FinishedRejection(run) : redirector.RedirectOf(run, request);
    }
}
