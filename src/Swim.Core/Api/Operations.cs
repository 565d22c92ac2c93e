using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Planning;
using Swim.Core.Planning.Control;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Carries out one manual operation on a workflow, such as a retry, pause, rescheduling, rollback or deletion. All writes of an operation
/// go into one log record. Most operations also write an <c>Intervention</c> cell, which appears in the history and makes a repeated
/// request harmless. <c>WorkflowChangeServer</c> creates an instance for each command. See docs/internals/execution.md.
/// </summary>
internal sealed class Operations(ReplicaCall call, RunWriter writes, KeyHistory keys, WorkflowCells cells)
{
    public static readonly Operated Done = new(AckLevel.None, [], 0);

    private readonly WorkflowCells _root = cells.Root!;

    private RollbackOperations Rollback => new(call, writes, _root);

    public Reply Carry(OperateCommand command) => command switch
    {
        DeleteCommand => Delete(),
        _ when _root.Find(CellKind.Intervention, Intervention.KeyOf(command)) is { } known =>
            Done with { Count = CellPayloads.Read(known, Intervention.Read).Tasks },
        RetryCommand retry => Retry(retry),
        PauseCommand pause => Pause(pause),
        RescheduleCommand move => Reschedule(move),
        ForceCancelCommand force when cells == _root || !force.KeepsEffects => Force(force),
        _ when cells != _root => Refuse("IS_CHILD", $"That is done to the top-level workflow, {_root.Id}."),
        RollbackCommand when _root.Method?.Journal.Successor is { } successor =>
            Refuse("WORKFLOW_CONTINUED", $"This run has continued as {successor}, which relies on its steps. Cancel that run instead."),
        RollbackCommand rollback => WhyNotStart(rollback) ?? Noted(rollback, HistoryKind.RolledBack, Rollback.RollBack(rollback.Task)),
        WaiveCommand waive => Noted(waive, HistoryKind.Waived, Rollback.Waive(waive.Task)),
        _ => Rollback.KeepEffects(command.By),
    };

    private static Refused Refuse(string code, string message) => new(RefusalReason.FailedPrecondition, code, message);

    private Reply Retry(RetryCommand command)
    {
        var relations = new RetryRelations(keys, _root);
        if (relations.WhyNot(command) is { } conflict) return conflict;
        var choice = cells.Method is null ? new RetryChoice(cells, command) : MethodRetry.ChoiceOf(cells);
        var undos = cells == _root ? Rollback.FailedUndos(command.Task) : [];
        if (undos.Count == 0 && cells.MethodRoot is not null && MethodRetry.WhyNot(cells, command) is { } unfit) return unfit;
        // Failed compensations are retried first, and alone, because the rest of the workflow waits for them.
        if (((undos.Count > 0 ? null : choice.Choose()) ?? WhyNotStart(command)) is { } refusal) return refusal;
        var tasks = choice.Tasks.Where(static task => !task.KeepsChild).ToList();
        var steps = undos.Count == 0 && cells.Method is not null ? MethodRetry.ChildrenToReopen(cells).ToList() : [];
        var paths = tasks.Select(static task => task.Cells.PathOf(task.Task)).Concat(steps.Select(static step => step.PathOf(0)))
            .Concat(undos.Select(effect => $"{_root.PathOf(effect)}/undo"));
        var done = new Operated(default, [.. paths.Take(Operated.NamedMax)], tasks.Count + steps.Count + undos.Count)
        {
            Warning = string.Join(' ', relations.Warnings(command).Append(WarningOf(choice))).TrimEnd(),
        };
        if (command.IsDryRun) return done;
        Note(command, HistoryKind.Retried, done.Count);
        Rollback.Restart(undos);
        new Reopener(call, writes).Reopen([.. choice.Tasks]);
        return done;
    }

    private static string WarningOf(RetryChoice choice) => string.Join(", ", choice.AnsweredFailures.Take(8)) is [_, ..] names
        ? $"These tasks of 'on_failure' have succeeded: {names}. If they undid something, the retry does not do it again. "
            + "For that, use 'compensate'."
        : "";

    // The operation makes the workflow's tasks run, so the caller needs the grants for all of their tools.
    private Refused? WhyNotStart(OperateCommand command) => WhyNotAllowed(
        command.By,
        _root.Tree().Select(static one => one.Definition!.Template ?? one.Definition)
            .SelectMany(definition => GuardedTools.Of(definition).Concat(PrivateHttpOf(_root.Submitter, definition)))
            .Concat(_root.HasFailureHandler ? [_root.Submission!.Terms!.FailureHandler] : []));

    private Reply Noted(OperateCommand command, HistoryKind kind, Reply reply)
    {
        if (reply is Operated done) Note(command, kind, done.Count);
        return reply;
    }

    /// <summary>
    /// Returns a rejection unless the caller has grants for all of the tools. That is required to start work that another user has
    /// submitted.
    /// </summary>
    public static Refused? WhyNotAllowed(Principal? by, IEnumerable<string> tools) =>
        by?.Grants is { } grants && tools.FirstOrDefault(tool => !grants.MayUse(tool)) is { } missing
            ? Refuse("PERMISSION_DENIED", $"The workflow can use {missing}, and the token of {by.Name} has no grant for that.")
            : null;

    /// <summary>Checks the grants for starting a run of a schedule. Such a run has the grants of the user who saved the schedule.</summary>
    public static Refused? WhyNotAllowed(Principal by, StoredSchedule stored, CellStore store, WorkflowId schedule)
    {
        var definition = store.Find(schedule)?.BytesOf(stored.Definition) is { } bytes ? store.Read(bytes) : null;
        return WhyNotAllowed(by, stored.Tools.Concat(PrivateHttpOf(stored.By, definition)));
    }

    // URLs are built at run time, so any HTTP task may reach a private address. The same is assumed for a document that hasn't fully
    // arrived.
    private static IEnumerable<string> PrivateHttpOf(Principal? owner, WorkflowDefinition? definition) =>
        (definition is null || GuardedTools.HasHttp(definition)) && owner?.Grants.MayUse(Grants.PrivateHttp) == true
            ? [Grants.PrivateHttp]
            : [];

    // On a finished run, a forced cancellation only resolves a fork.
    private Reply Force(ForceCancelCommand command)
    {
        if (cells.Method is null) return Refuse("NOT_A_METHOD", "Only the run of a workflow method needs force. Cancel this workflow without.");
        if (cells != _root && cells.IsHaltedByFork) return Refuse("IS_CHILD", $"A fork is settled for the top-level workflow, {_root.Id}.");
        if (!cells.IsOpen && !cells.IsHaltedByFork) return Done;
        if (command.KeepsEffects && Rollback.KeepEffects(command.By) is Refused refusal) return refusal;
        if (cells is { IsOpen: true, Phase: WorkflowPhase.Active })
        {
            writes.WritePrincipal(cells.Id, CellKind.Canceller, command.By);
            writes.WriteStop(cells, StopCause.Cancelled);
        }

        writes.WriteForce(cells);
        return Done;
    }

    private Reply Pause(PauseCommand command)
    {
        if (command.IsPaused && (!_root.IsOpen || _root.Phase != WorkflowPhase.Active))
            return Refuse("WORKFLOW_ENDED", $"The workflow is {EnumName.Of(_root.Run!.Outcome)}: there is nothing to pause.");
        writes.Write(new CellKey(_root.Id, CellKind.Paused, default), CellPayloads.Write((ref writer) => writer.Write(command.IsPaused)));
        Note(command, command.IsPaused ? HistoryKind.Paused : HistoryKind.Resumed, 0);
        return Done;
    }

    private Reply Reschedule(RescheduleCommand command)
    {
        var mover = new Rescheduler(call, writes);
        var tasks = mover.MovableOf(cells);
        if (tasks.Count == 0) return Done;
        if (tasks.Count > Operated.NamedMax)
            return Refuse("TOO_MANY_TASKS", $"{tasks.Count} tasks of this workflow wait, and at most {Operated.NamedMax} can be moved.");
        if ((WhyNotStart(command) ?? writes.Memory.WhyNotAdd(cells, OperateCommand.ReasonBytesMax)) is { } refusal) return refusal;
        var dueMs = Math.Clamp(command.AtUnixMs, call.Now.WallMs, call.Now.WallMs + (long)WorkflowLimits.WaitMax.TotalMilliseconds);
        foreach (var (holder, task) in tasks) mover.Move(holder, task, dueMs);
        var reason = $"to {MomentText.Of(dueMs)}{(command.Reason.Length > 0 ? $": {command.Reason}" : "")}";
        Note(command with { Reason = reason }, HistoryKind.Rescheduled, tasks.Count);
        return new Operated(default, tasks.ConvertAll(static one => one.Cells.PathOf(one.Task.Index)), tasks.Count);
    }

    private Reply Delete()
    {
        if (cells != _root) return Refuse("IS_CHILD", $"A child is deleted with its top-level workflow, {_root.Id}.");
        if (cells.IsOpen) return Refuse("WORKFLOW_RUNNING", "The workflow has not ended: cancel it first.");
        if (cells.Run!.Effects?.Debts.Failed > 0)
            return Refuse(RollbackView.FailedCode, "An undo of this workflow has failed. Use 'swim retry' or 'swim waive' first.");
        if (cells.IsHaltedByFork) return Refuse(Forks.Code, Forks.BlockOf(cells).Message);
        if (cells is { NextRun: null, Run.Outcome: WorkflowState.Succeeded, Method: { LacksEnd: true } or { Journal.Successor: not null } })
            return OwnerRefusals.NotYet;
        if (cells.OutlivingRun is { } newest)
            return Refuse("WORKFLOW_CONTINUED", $"This run holds the key of its chain. First delete the chain's newest run, {newest}.");
        if (cells.MayLackNewestRun) return OwnerRefusals.NotYet;
        // Children that are no longer part of the tree are left to the garbage collector.
        foreach (var one in cells.Tree().Where(static one => !one.IsOpen).Reverse())
            writes.Write(
                new CellKey(one.Id, CellKind.Tombstone, default), CellPayloads.Encode(new TombstoneValue(one.Created, one.Run!.Outcome)));
        return Done;
    }

    private void Note(OperateCommand command, HistoryKind kind, int tasks) => writes.Write(
        new CellKey(_root.Id, CellKind.Intervention, Intervention.KeyOf(command)),
        new Intervention(kind, command.By?.Name ?? "", command.Reason, tasks).Encode());
}
