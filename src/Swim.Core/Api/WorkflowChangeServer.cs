using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Serves the commands that change an existing workflow: cancelling it, discarding a signal, and manual operations such as a retry. For a
/// workflow method, the change must be confirmed by a quorum, and may be redirected to a successor, which is a new run that the method has
/// continued as. Such runs form a chain. Where a <c>Reply</c> is null, the reply is sent later.
/// </summary>
internal sealed class WorkflowChangeServer(
    TurnContext turn, RunWriter writes, WorkflowFinder finder, DurabilityWaitTable waits, PlanningWorklist plans,
    PlannerRole plannerRole, QuorumChanges quorum, KeyHistory keyHistory, RunRedirector redirector, HeldDecisions holds,
    AbsenceTracker absences, AbandonedHandlerTable abandoned)
{
    public Reply? Cancel(CommandOrigin caller, CancelCommand cancel)
    {
        if (finder.RedirectToCopy(cancel) is { } redirect) return redirect;
        if (finder.Find(cancel) is not { } cells) return finder.RejectUnknown(cancel);
        if (cells.IsUndo)
            return new Refused(RefusalReason.FailedPrecondition, "IS_CHILD", $"An undo is ended only by 'swim waive {cells.RootId} TASK'.");
        var run = QuorumChanges.OpenRunOf(cells);
        if (quorum.Validate(run) is { } rejection) return rejection;
        return redirector.RedirectOrServe(caller, cells, () =>
        {
            if (cells.IsOpen && (cells.Phase < WorkflowPhase.Cancelling || cells.Run!.IsStoppedOnlyByFailure))
            {
                writes.WritePrincipal(cancel.Id, CellKind.Canceller, cancel.By);
                writes.WriteStop(cells, StopCause.Cancelled);
                if (run is null) plans.PlanNow(cancel.Id);
            }

            if (MayRunElsewhere(cells)) return MinorityAnswers.CancellationUnconfirmed;

            // If a crash hid the cancellation from the next planner, it would run the job, and skip the next call with its key.
            if (run is null && cells is { Lineage: null, Phase: not WorkflowPhase.Active })
                return waits.Add(waits.CreateWait(caller, cells) with { PreparedReply = new CancelAccepted(cells.Run!.Outcome) });

            // The confirmation may reveal that the method had already decided to continue.
            return quorum.AwaitCommit(
                caller, run, () => redirector.RedirectOrServe(caller, cells, () => new CancelAccepted(cells.Run!.Outcome)));
        });
    }

    public Reply? CancelOverlap(CommandOrigin caller, CancelOverlapCommand cancel)
    {
        var mustWait = finder.Find(cancel) is { IsOpen: true, Phase: WorkflowPhase.Active } cells
            && !holds.TryPermit(cells, HeldDecisions.WholeWorkflow, DecisionKind.Cancellation, (ulong)cancel.OccurrenceMs);
        return mustWait ? OperationHandler.Done : Cancel(caller, new CancelCommand(cancel.Namespace, cancel.Id));
    }

    // This runs again after each confirmation, until the committed journal shows what has happened to the signal.
    public Reply? Discard(CommandOrigin caller, DiscardSignalCommand command, bool isAppended = false)
    {
        if (finder.Find(command) is not { } run) return finder.RejectUnknown(command);
        if (run.Method is not { Journal.Inbox: var inbox }) return JournalViews.NotAMethod;
        if (inbox.Discarded.Contains((command.Name, command.EventId))) return OperationHandler.Done;

        // The discard was appended and confirmed, but the journal doesn't show it, because an earlier entry is missing here. Appending it
        // again could repeat forever.
        if (isAppended) return OwnerRejections.NotYet;
        var rejection = OwnerRejections.CheckCanChange(turn, run)
            ?? quorum.Validate(run.IsOpen || SignalStore.ValidateDiscard(run, command) is null ? run : null);
        if (rejection is not null) return rejection;
        if (!run.IsOpen || quorum.KnowsWhetherFinished(run))
        {
            if (SignalStore.ValidateDiscard(run, command) is { } invalid) return invalid;
            isAppended = quorum.TryDiscard(run, command.Name, command.EventId);
            if (isAppended) SignalStore.RecordDiscard(writes, run, command);
        }

        return quorum.Confirm(caller, run, () => Discard(caller, command, isAppended));
    }

    public Reply? Operate(CommandOrigin caller, OperateCommand command)
    {
        if (command is DeleteCommand && finder.FindTombstone(command.Id) is not null) return AwaitDeletion(caller, command);
        if (finder.Find(command) is not { } cells) return finder.RejectUnknown(command);

        // These commands are meant for a whole chain of runs, so they go to its newest run. A forced cancellation still applies to an old
        // run whose steps don't stop, or that has forked.
        var isForChain = command is PauseCommand or KeepEffectsCommand
            || (command is RescheduleCommand && cells is { IsOpen: false, NextRun.IsFollowed: true })
            || (command is ForceCancelCommand && cells is { IsOpen: false, IsHaltedByFork: false });
        return isForChain
            ? redirector.RedirectOrServe(caller, cells, () => Operate(caller, command, cells))
            : Operate(caller, command, cells);
    }

    private Reply? Operate(CommandOrigin caller, OperateCommand command, WorkflowCells cells)
    {
        // An owner other than the planner may not know yet that the task has started, or that the job was replaced.
        var needsPlanner = command is RescheduleCommand || (command is RetryCommand { IsBulk: true } && cells.HasReusableKey);
        if (needsPlanner && !plannerRole.LeadsBucket(cells.Bucket)) return OwnerRejections.NotPlanner;

        // This is the workflow method's run for which a quorum must confirm the change, or null if no quorum is needed.
        var run = command switch
        {
            // A run that has lost its key to a conflicting run never gets a term (a period of leadership), so no quorum could confirm its
            // changes.
            _ when cells.MethodRoot is { HasLostKey: true } => null,
            RollbackCommand or KeepEffectsCommand or RetryCommand { IsDryRun: false } => cells.MethodRoot,
            ForceCancelCommand when cells.Method is not null => cells,

            // Deleting a chain's first run frees its key. That needs a quorum, because the newest run may have been retried on the other
            // side of a partition.
            DeleteCommand when cells is { IsSuccessor: false, NextRun: not null } => cells,
            _ => null,
        };
        var reply = OwnerRejections.CheckCanChange(turn, cells) ?? quorum.Validate(run, isForced: command is ForceCancelCommand)
            ?? new OperationHandler(turn, writes, keyHistory, abandoned, cells).Execute(command);
        if (reply is not Operated || command is RetryCommand { IsDryRun: true }) return reply;
        if (command is DeleteCommand) return AwaitDeletion(caller, command);
        var wait = waits.CreateWait(caller, cells.Root!) with { PreparedReply = reply };
        var isStop = command is ForceCancelCommand or KeepEffectsCommand;
        return quorum.AwaitCommit(
            caller, run, () => isStop ? redirector.RedirectOrServe(caller, cells, () => waits.Add(wait)) : waits.Add(wait));
    }

    // A quorum confirms the cancellation of a workflow method. For other work, a minority can speak only for what it has accepted since it
    // was cut off, and not even for that if a user's key gives the same workflow the same ID on the other side.
    private bool MayRunElsewhere(WorkflowCells cells) => turn.IsInMinorityOrDemoted && cells.MethodRoot is null
        && (cells.IsOpen || cells.Run!.Outcome == WorkflowState.Cancelled)
        && !(cells.Root is { } root && absences.WasAcceptedInMinority(root) && (root.HasReusableKey || !root.IsKeyGuarded));

    private Reply? AwaitDeletion(CommandOrigin caller, OperateCommand delete) =>
        waits.Add(waits.CreateTombstoneWait(caller, delete.Id) with { PreparedReply = OperationHandler.Done });
}
