using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Validates signals and stores them as <c>Event</c> cells of the receiving workflow. It also validates and records the discarding of a
/// signal. <c>SignalServer</c> decides when a signal may be stored and acknowledged.
/// </summary>
internal static class SignalStore
{
    // Each handover to a successor run copies the whole backlog. The limit applies to each name, so that one name can't lock out the
    // others.
    private const int BacklogOfSuccessorMax = 10_000;

    private static readonly Refused BacklogFull = new(
        RefusalReason.ResourceExhausted, "QUEUE_FULL",
        "Too many signals are waiting for this workflow method. Send them more slowly, or use 'swim get' to see what it is doing.")
    {
        RetryAfter = TimeSpan.FromSeconds(1),
    };

    // Error: SIGNAL_RECEIVED (workflow state). The workflow method has already received the signal, and its handler hasn't blocked or
    // failed the run, so you can't discard it.
    // Remedy: Handle the signal in the method, or cancel the run.
    private static readonly Refused AlreadyReceived = new(
        RefusalReason.FailedPrecondition, "SIGNAL_RECEIVED",
        "The workflow method has already received this signal. It can be discarded only if its handler has blocked or failed the run.");

    private static readonly Refused BeingRetried = new(
        RefusalReason.Unavailable, "NOT_YET_HERE",
        "The run is being tried again, so it isn't known yet whether this signal's handler blocks it. Try again.");

    // A client may still signal a job, whose handler could return a workflow that waits for the signal.
    // Error: UNKNOWN_EVENT (workflow state). No task can wait for this event, or the signal that you tried to discard doesn't exist.
    // Remedy: Check the name and event ID.
    private static readonly Refused NotForJobs = new(
        RefusalReason.FailedPrecondition, "UNKNOWN_EVENT", "The recipient is a job, which receives no signals.");

    public static readonly Refused MethodEnded = new(
        RefusalReason.FailedPrecondition, "WORKFLOW_ENDED", "The workflow method has finished without receiving this signal.");

    public static bool IsKnown(WorkflowCells mailbox, EventValue signalEvent)
    {
        var first = signalEvent.KeyAt(default);

        // `B` is the hash of the signal's ID. The rest of the subkey is the hash of its name and its timestamp.
        return mailbox.CellsFrom(CellKind.Event, first).FirstOrDefault()?.Key.Subkey.B == first.B;
    }

    /// <summary>Returns the deadline with which a request was stored. A repetition of the request may have another, or none.</summary>
    public static long DeadlineOf(WorkflowCells mailbox, SignalCommand request)
    {
        var first = new Subkey(StableHash.Of(request.Name), StableHash.Of(request.EventId));
        return mailbox.CellsFrom(CellKind.Event, first).FirstOrDefault() is { } cell && cell.Key.Subkey.B == first.B
            ? CellPayloads.Read(cell, EventValue.Read).DeadlineMs
            : request.DeadlineMs;
    }

    /// <summary>Stores a new signal and returns null, or returns the reason to reject it.</summary>
    public static Refused? TryStore(RunWriter writes, WorkflowCells mailbox, EventValue signalEvent, WorkflowId sender)
    {
        if (CheckAcceptsSignals(mailbox) is { } rejection) return rejection;
        if (sender != default && mailbox.Definition!.Kind == WorkflowKind.Job) return NotForJobs;
        if ((SignalNameCheck.Validate(mailbox, signalEvent) ?? ApprovalSignalCheck.Validate(mailbox, signalEvent)) is { } invalid)
            return invalid;

        // A run's signal may exceed the memory of an owner, but not the recipient's share of it.
        var full = writes.Memory.ValidateAddition(mailbox, signalEvent.Payload.Length);
        if (full is not null && (sender == default || full.Reason != RefusalReason.ResourceExhausted)) return full;
        if (IsBacklogFull(writes, mailbox, signalEvent.Name, sender)) return BacklogFull;
        if (full is not null && !writes.AcceptedWork.TryAdmitSignal(sender, mailbox, signalEvent.Payload.Length)) return full;
        if (Assertions.Enabled) Assertions.Check(!IsKnown(mailbox, signalEvent), "a repeated signal is not stored again");
        var timestamp = writes.NextTimestamp();
        signalEvent = (signalEvent with { Sender = sender }).ArrivedAt(writes.TimeOf(timestamp), timestamp);
        writes.Write(timestamp, new CellKey(mailbox.Id, CellKind.Event, signalEvent.KeyAt(timestamp)), signalEvent.Encode());
        return null;
    }

    public static Refused? ValidateDiscard(WorkflowCells run, DiscardSignalCommand command)
    {
        var inbox = run.Method!.Journal.Inbox;
        if (inbox.ReceiverOf(command.Name, command.EventId) is { } wait) return ValidateDiscardOfReceived(run, wait);
        if (inbox.IsPending(command.Name, command.EventId)) return run.Method!.HasFinished ? MethodEnded : null;
        return new(
            RefusalReason.FailedPrecondition, "UNKNOWN_EVENT", $"The run has no signal with this name and ID. See 'swim get {run.Id}'.");
    }

    /// <summary>Adds an entry to the history that says who discarded the signal.</summary>
    public static void RecordDiscard(RunWriter writes, WorkflowCells run, DiscardSignalCommand command) => writes.Write(
        new CellKey(run.Id, CellKind.Intervention, new Subkey(StableHash.Of(command.EventId, StableHash.Of(command.Name)))),
        new Intervention(HistoryKind.Event, command.By?.Name ?? "", $"{command.Name}: discard of {command.EventId}", 0).Encode());

    // Handlers run one at a time, so only the latest signal can have a running handler, and only until the method waits for that name
    // again.
    private static Refused? ValidateDiscardOfReceived(WorkflowCells run, int wait)
    {
        var (method, journal) = (run.Method!, run.Method!.Journal);
        if (wait != journal.LastEventStep || journal.FindStep(wait) is not { ReplyEntry: 0, Name: var name }) return AlreadyReceived;
        if (journal.Steps.Skip(wait).Any(step => step.AwaitsEvent && step.Name == name)) return AlreadyReceived;
        if (method.HasFinished)
        {
            var canRetry = run is { Lineage: null, Run.Outcome: WorkflowState.Failed } && MethodRetry.ValidateRewind(run) is null;
            var hasHandlerFailed = journal.FinalCommand is { Kind: CommandKind.Fail } failure && failure.Name == name;
            return canRetry && hasHandlerFailed ? null : AlreadyReceived;
        }

        if (method.BlockReason is { } block) return SignalHandlerBlock.IsCausedBy(block.Message, name) ? null : AlreadyReceived;

        // A blocked run has no `BlockReason` while it is being tried again.
        return run.StatusOf(method.Task.Index)?.Attempt > 1 ? BeingRetried : AlreadyReceived;
    }

    // Receiving a signal copies it into the journal. A backlog that filled the run's share of memory would block the run permanently.
    // A name without a backlog is still accepted, because the method may be waiting for it.
    private static bool IsBacklogFull(RunWriter writes, WorkflowCells run, string name, WorkflowId sender) =>
        run.Method?.Journal.Inbox is { } inbox && inbox.CountUnreceived(name) is > 0 and var count
        && (writes.Memory.ExceedsHalfShare(run.Bucket, inbox.UnreceivedBytes)
            || (run.IsSuccessor && count >= BacklogOfSuccessorMax && !MayWaitFor(run, sender)));

    // A successor starts only after its predecessor has delivered its messages. It can't drain its backlog while it waits for the sender.
    private static bool MayWaitFor(WorkflowCells run, WorkflowId sender) => sender == run.Id || (sender != default && run.AwaitsParent);

    private static Refused? CheckAcceptsSignals(WorkflowCells mailbox) => mailbox switch
    {
        // A merge may reopen a child after its parent has finished.
        { IsOpen: false } when !mailbox.Tree().Any(static cells => cells.IsOpen) =>
            new(RefusalReason.FailedPrecondition, "WORKFLOW_ENDED",
                $"The workflow has ended ({EnumName.Of(mailbox.Run!.Outcome)}): nothing waits."),
        // Error: TOO_MANY_EVENTS (workflow state). The workflow has 100,000 events.
        // Remedy: Start a new workflow. A workflow method should [continue as a new run](docs/guide/entities.md#continue-as-a-new-run)
        // before it reaches this limit.
        { EventCount: >= EventValue.CountMax } =>
            new(RefusalReason.FailedPrecondition, "TOO_MANY_EVENTS", $"The workflow has {EventValue.CountMax} events, which is the limit."),
        _ => null,
    };
}
