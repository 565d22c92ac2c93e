using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Planning;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Api;

/// <summary>
/// Serves the commands that change an existing workflow: cancelling it, discarding a signal, and manual operations such as a retry. For a
/// workflow method, the change must be confirmed by a quorum, and may be redirected to a successor run. A method that returns null sends
/// its reply later.
/// </summary>
internal sealed class WorkflowChanges(
    ReplicaCall call, RunWriter writes, WorkflowFinder finder, SubmitWaits waits, DuePlans plans, Duties duties, FirmChanges firm,
    KeyHistory keys, Redirects redirects)
{
    public Reply? Cancel(Origin asker, CancelCommand cancel)
    {
        if (finder.Find(cancel) is not { } cells) return finder.WhyUnknown(cancel);
        if (cells.IsUndo)
            return new Refused(RefusalReason.FailedPrecondition, "IS_CHILD", $"An undo is ended only by 'swim waive {cells.RootId} TASK'.");
        var run = FirmChanges.RunOf(cells);
        if (firm.WhyNot(run) is { } refusal) return refusal;
        return redirects.RedirectOrServe(asker, cells, () =>
        {
            if (cells.IsOpen && cells.Phase < WorkflowPhase.Cancelling)
            {
                writes.WritePrincipal(cancel.Id, CellKind.Canceller, cancel.By);
                writes.WriteStop(cells, StopCause.Cancelled);
                if (run is null) plans.PlanNow(cancel.Id);
            }

            // The confirmation may reveal that the method had already decided to continue.
            return firm.Await(asker, run, () => redirects.RedirectOrServe(asker, cells, () => new CancelAccepted(cells.Run!.Outcome)));
        });
    }

    // This runs again after each confirmation, until the committed journal shows what has happened to the signal.
    public Reply? Discard(Origin asker, DiscardSignalCommand command, bool isAppended = false)
    {
        if (finder.Find(command) is not { } run) return finder.WhyUnknown(command);
        if (run.Method is not { Journal.Inbox: var inbox }) return JournalViews.NoMethod;
        if (inbox.Discarded.Contains((command.Name, command.EventId))) return Operations.Done;

        // A journal that is missing a committed entry shows no later entry either, so appending again could repeat forever.
        if (isAppended) return OwnerRefusals.NotYet;
        var refusal = OwnerRefusals.WhyNotChange(call, run) ?? NeededLevel.WhyNot(call, command.ClusterLevel)
            ?? firm.WhyNot(run.IsOpen ? run : null);
        if (refusal is not null) return refusal;
        if (!run.IsOpen || firm.KnowsWhetherEnded(run))
        {
            if (Signals.WhyNotDiscard(run, command) is { } mistake) return mistake;
            isAppended = firm.TryDiscard(run, command.Name, command.EventId);
            if (isAppended) Signals.RecordDiscard(writes, run, command);
        }

        return firm.Confirm(asker, run, () => Discard(asker, command, isAppended));
    }

    public Reply? Operate(Origin asker, OperateCommand command)
    {
        if (command is DeleteCommand && finder.FindTombstone(command.Id) is not null) return AwaitDeletion(asker, command);
        if (finder.Find(command) is not { } cells) return finder.WhyUnknown(command);

        // These commands are meant for a whole chain of runs, so they go to its newest run. A forced cancellation still applies to an old
        // run whose steps don't stop, or that has forked.
        var isForChain = command is PauseCommand or KeepEffectsCommand
            || (command is ForceCancelCommand && cells is { IsOpen: false, IsHaltedByFork: false });
        return isForChain ? redirects.RedirectOrServe(asker, cells, () => Operate(asker, command, cells)) : Operate(asker, command, cells);
    }

    private Reply? Operate(Origin asker, OperateCommand command, WorkflowCells cells)
    {
        // An owner other than the planner may not know yet that the task has started, or that the job was replaced.
        var needsPlanner = command is RescheduleCommand || (command is RetryCommand { IsBulk: true } && cells.HasReusableKey);
        if (needsPlanner && !duties.Leads(cells.Bucket)) return OwnerRefusals.NotPlanner;
        var run = command switch
        {
            // A run that has lost its key gets no term, so none of its changes could ever be confirmed.
            _ when cells.MethodRoot is { HasLostKey: true } => null,
            RollbackCommand or KeepEffectsCommand or RetryCommand { IsDryRun: false } => cells.MethodRoot,
            ForceCancelCommand when cells.Method is not null => cells,

            // Deleting a chain's first run frees its key. That needs a quorum, because the newest run may have been retried on the other
            // side of a partition.
            DeleteCommand when cells is { IsSuccessor: false, NextRun: not null } => cells,
            _ => null,
        };
        var reply = OwnerRefusals.WhyNotChange(call, cells) ?? firm.WhyNot(run, isForced: command is ForceCancelCommand)
            ?? new Operations(call, writes, keys, cells).Carry(command);
        if (reply is not Operated || command is RetryCommand { IsDryRun: true }) return reply;
        if (command is DeleteCommand) return AwaitDeletion(asker, command);
        var wait = waits.For(asker, cells.Root!) with { Done = reply };
        var isStop = command is ForceCancelCommand or KeepEffectsCommand;
        return firm.Await(asker, run, () => isStop ? redirects.RedirectOrServe(asker, cells, () => waits.Add(wait)) : waits.Add(wait));
    }

    private Reply? AwaitDeletion(Origin asker, OperateCommand delete) =>
        waits.Add(waits.ForTombstone(asker, delete.Id) with { Done = Operations.Done });
}
