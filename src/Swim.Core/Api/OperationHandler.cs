using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Carries out one manual operation on a workflow, such as a retry, pause, rescheduling, rollback or deletion. All writes of an operation
/// go into one log record. Most operations also write an <c>Intervention</c> cell, which appears in the history and makes a repeated
/// request harmless. <c>WorkflowChangeServer</c> creates an instance for each command. See docs/internals/execution.md.
/// </summary>
internal sealed class OperationHandler(
    TurnContext turn, RunWriter writes, KeyHistory keyHistory, AbandonedHandlerTable abandoned, WorkflowCells cells)
{
    public static readonly Operated Done = new(AckLevel.None, [], 0);

    private readonly WorkflowCells _root = cells.Root!;

    private RollbackOperations Rollback => new(turn, writes, _root);

    public Reply Execute(OperateCommand command) => command switch
    {
        DeleteCommand => Delete(),
        // The request was already carried out, so it gets the same count again.
        _ when _root.Find(CellKind.Intervention, Intervention.KeyOf(command)) is { } recorded =>
            ReplyTo(CellPayloads.Read(recorded, Intervention.Read)),
        RetryCommand retry => Retry(retry),
        PauseCommand pause => Pause(pause),
        RescheduleCommand reschedule => Reschedule(reschedule),
        ForceCancelCommand force when cells == _root || !force.KeepsEffects => ForceCancel(force),
        // Error: IS_CHILD (workflow state). You tried to delete or roll back a child workflow.
        // Remedy: Use the top-level workflow's ID.
        _ when cells != _root => Reject("IS_CHILD", $"That is done to the top-level workflow, {_root.Id}."),
        // Error: WORKFLOW_CONTINUED (workflow state). You tried to delete the first run of a
        // [chain](docs/guide/entities.md#continue-as-a-new-run) whose newest run still exists, or to roll back a run that has continued.
        // Remedy: Delete or cancel the run in the message instead.
        RollbackCommand when _root.Method?.Journal.Successor is { } successor =>
            Reject("WORKFLOW_CONTINUED", $"This run has continued as {successor}, which relies on its steps. Cancel that run instead."),
        RollbackCommand rollback =>
            CheckMayStart(rollback) ?? RecordIfDone(rollback, HistoryKind.RolledBack, Rollback.RollBack(rollback.Task)),
        WaiveCommand waive => RecordIfDone(waive, HistoryKind.Waived, Rollback.Waive(waive.Task)),
        // The only remaining command is `KeepEffectsCommand`.
        _ => Rollback.KeepEffects(command.By),
    };

    private static Refused Reject(string code, string message) => new(RefusalReason.FailedPrecondition, code, message);

    private static Operated ReplyTo(Intervention repeated) => Done with { Count = repeated.Tasks, Granted = repeated.Grant?.Tool ?? "" };

    private Reply Retry(RetryCommand command)
    {
        var conflicts = new RetryConflictChecker(keyHistory, _root);
        if (conflicts.Validate(command) is { } conflict) return conflict;
        var selection = cells.Method is null ? new RetrySelection(cells, command) : MethodRetry.SelectionFor(cells);
        var undos = cells == _root ? Rollback.FailedUndos(command.Task) : [];
        if (undos.Count == 0 && new RunUnblocker(turn, writes, cells).TryUnblock(command) is { } unblocked) return unblocked;
        if (undos.Count == 0 && cells.MethodRoot is not null && MethodRetry.Validate(cells, command) is { } notRetryable)
            return notRetryable;
        // Failed compensations are retried first, and alone, because the rest of the workflow waits for them.
        var invalid = undos.Count > 0 ? null : abandoned.Validate(cells, selection);
        if ((invalid ?? CheckMayStart(command)) is { } rejection) return rejection;
        var tasks = selection.Tasks.Where(static task => !task.KeepsChild).ToList();
        var steps = undos.Count == 0 && cells.Method is not null ? MethodRetry.ChildrenToReopen(cells).ToList() : [];
        var paths = tasks.Select(static task => task.Cells.PathOf(task.Task)).Concat(steps.Select(static step => step.PathOf(0)))
            .Concat(undos.Select(effect => $"{_root.PathOf(effect)}/undo"));
        var reply = new Operated(default, [.. paths.Take(Operated.NamedMax)], tasks.Count + steps.Count + undos.Count)
        {
            Warning = string.Join(' ', conflicts.Warnings(command).Append(WarningOf(selection))).TrimEnd(),
        };
        if (command.IsDryRun) return reply;
        RecordIntervention(command, HistoryKind.Retried, reply.Count);
        Rollback.Restart(undos);
        new TaskReopener(turn, writes).Reopen([.. selection.Tasks]);
        return reply;
    }

    private static string WarningOf(RetrySelection selection) => string.Join(", ", selection.SucceededFailureTasks.Take(8)) is [_, ..] names
        ? $"These tasks of 'on_failure' have succeeded: {names}. If they undid something, the retry does not do it again. "
            + "For that, use 'compensate'."
        : "";

    // The operation makes the workflow's tasks run, so the caller needs the grants for all of their tools.
    private Refused? CheckMayStart(OperateCommand command) => CheckGrants(
        command.By,
        _root.Tree().SelectMany(workflow => GrantsNeededFor(command, workflow))
            .Concat(_root.HasFailureHandler ? [_root.Submission!.Options!.FailureHandler] : []));

    // A delegated step was chosen by the method's code, so repeating it needs no grant. Rolling it back or skipping its delay is the
    // caller's own choice.
    private IEnumerable<string> GrantsNeededFor(OperateCommand command, WorkflowCells workflow)
    {
        var definition = workflow.Definition!.Template ?? workflow.Definition;
        return GuardedTools.Of(definition).Except(command is RetryCommand ? Delegation.StoredFor(workflow) : [])
            .Concat(PrivateHttpOf(_root.Submitter, definition));
    }

    private Reply RecordIfDone(OperateCommand command, HistoryKind kind, Reply reply)
    {
        if (reply is Operated operated) RecordIntervention(command, kind, operated.Count);
        return reply;
    }

    /// <summary>
    /// Returns a rejection unless the caller has grants for all of the tools. That is required to start work that another user has
    /// submitted.
    /// </summary>
    public static Refused? CheckGrants(Principal? by, IEnumerable<string> tools) =>
        by?.Grants is { } grants && tools.FirstOrDefault(tool => !grants.MayUse(tool)) is { } missing
            ? Reject("PERMISSION_DENIED", $"The workflow can use {missing}, and {by.Name} has no grant for that.")
            : null;

    /// <summary>Checks the grants for starting a run of a schedule. Such a run has the grants of the user who saved the schedule.</summary>
    public static Refused? CheckGrants(Principal by, StoredSchedule stored, CellStore store, WorkflowId schedule)
    {
        var definition = store.Find(schedule)?.BytesOf(stored.Definition) is { } bytes ? store.ParseDefinition(bytes) : null;
        return CheckGrants(by, stored.Tools.Concat(PrivateHttpOf(stored.By, definition)));
    }

    // URLs are built at run time, so any HTTP task may reach a private address. The same is assumed for a document that hasn't fully
    // arrived.
    private static IEnumerable<string> PrivateHttpOf(Principal? submitter, WorkflowDefinition? definition) =>
        (definition is null || GuardedTools.HasHttp(definition)) && submitter?.Grants.MayUse(Grants.PrivateHttp) == true
            ? [Grants.PrivateHttp]
            : [];

    // On a finished run, a forced cancellation only resolves a fork.
    private Reply ForceCancel(ForceCancelCommand command)
    {
        if (cells.Method is null)
            return Reject("NOT_A_METHOD", "Only the run of a workflow method needs force. Cancel this workflow without.");
        if (cells != _root && cells.IsHaltedByFork) return Reject("IS_CHILD", $"A fork is settled for the top-level workflow, {_root.Id}.");
        if (!cells.IsOpen && !cells.IsHaltedByFork) return Done;
        if (command.KeepsEffects && Rollback.KeepEffects(command.By) is Refused rejection) return rejection;
        if (cells is { IsOpen: true, Phase: WorkflowPhase.Active })
        {
            writes.WritePrincipal(cells.Id, CellKind.Canceller, command.By);
            writes.WriteStop(cells, StopCause.Cancelled);
        }

        writes.WriteForcedCancel(cells);
        return Done;
    }

    private Reply Pause(PauseCommand command)
    {
        if (command.IsPaused && (!_root.IsOpen || _root.Phase != WorkflowPhase.Active))
            return Reject("WORKFLOW_ENDED", $"The workflow is {EnumName.Of(_root.Run!.Outcome)}: there is nothing to pause.");
        writes.Write(new CellKey(_root.Id, CellKind.Paused, default), CellPayloads.Write((ref writer) => writer.Write(command.IsPaused)));
        RecordIntervention(command, command.IsPaused ? HistoryKind.Paused : HistoryKind.Resumed, 0);
        return Done;
    }

    private Reply Reschedule(RescheduleCommand command)
    {
        var rescheduler = new Rescheduler(turn, writes);
        var tasks = rescheduler.FindReschedulable(cells);
        if (tasks.Count == 0) return Done;

        // Error: TOO_MANY_TASKS (workflow state). The workflow has too many waiting tasks to reschedule.
        // Remedy: Wait until fewer tasks are waiting.
        if (tasks.Count > Operated.NamedMax)
            return Reject("TOO_MANY_TASKS", $"{tasks.Count} tasks of this workflow wait, and at most {Operated.NamedMax} can be moved.");
        if ((CheckMayStart(command) ?? writes.Memory.ValidateAddition(cells, OperateCommand.ReasonBytesMax)) is { } rejection)
            return rejection;
        var dueMs = Math.Clamp(command.AtUnixMs, turn.Now.WallMs, turn.Now.WallMs + (long)WorkflowLimits.WaitMax.TotalMilliseconds);
        foreach (var (taskCells, task) in tasks) rescheduler.Reschedule(taskCells, task, dueMs);
        var reason = $"to {Rfc3339Text.Format(dueMs)}{(command.Reason.Length > 0 ? $": {command.Reason}" : "")}";
        RecordIntervention(command with { Reason = reason }, HistoryKind.Rescheduled, tasks.Count, cells == _root ? dueMs : 0);
        return new Operated(default, tasks.ConvertAll(static moved => moved.Cells.PathOf(moved.Task.Index)), tasks.Count);
    }

    private Reply Delete()
    {
        if (cells != _root) return Reject("IS_CHILD", $"A child is deleted with its top-level workflow, {_root.Id}.");

        // Error: WORKFLOW_RUNNING (workflow state). You tried to delete an unfinished workflow.
        // Remedy: Cancel it, or wait for it to finish.
        if (cells.IsOpen) return Reject("WORKFLOW_RUNNING", "The workflow has not ended: cancel it first.");
        if (cells.Run!.Effects?.Counts.Failed > 0)
            return Reject(RollbackView.FailedCode, "An undo of this workflow has failed. Use 'swim retry' or 'swim waive' first.");
        if (cells.IsHaltedByFork) return Reject(Forks.Code, Forks.BlockReasonOf(cells).Message);

        // The method has continued as a new run, or may have, but the link to that run isn't here yet.
        if (cells is
            {
                NextRun: null, Run.Outcome: WorkflowState.Succeeded, Method: { IsFinalDecisionMissing: true }
            or { Journal.Successor: not null }
            })
            return OwnerRejections.NotYet;
        if (cells.OutlivingRun is { } newest)
            return Reject("WORKFLOW_CONTINUED", $"This run holds the key of its chain. First delete the chain's newest run, {newest}.");
        if (cells.MayLackNewestRun) return OwnerRejections.NotYet;
        // Children that are no longer part of the tree are left to the garbage collector.
        foreach (var workflow in cells.Tree().Where(static workflow => !workflow.IsOpen).Reverse())
        {
            var tombstone = new TombstoneValue(workflow.Created, workflow.Run!.Outcome)
            {
                Chain = FollowedChains.PointerOf(workflow),
                HasReleasedKey = workflow.HasReleasedKey,
            };
            writes.Write(new CellKey(workflow.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
        }

        return Done;
    }

    private void RecordIntervention(OperateCommand command, HistoryKind kind, int tasks, long dueMs = 0) => writes.Write(
        new CellKey(_root.Id, CellKind.Intervention, Intervention.KeyOf(command)),
        new Intervention(kind, command.By?.Name ?? "", command.Reason, tasks) { DueMs = dueMs }.Encode());
}
