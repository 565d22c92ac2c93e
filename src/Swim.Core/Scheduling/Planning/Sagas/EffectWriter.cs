using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Records the facts from which the pending compensations (undos) of a saga are derived. A saga is a workflow, or part of one, whose
/// effects are reversed if it fails. An effect is what a task did under one idempotency key, such as charging a card, and a fact is a cell
/// (replicated value) about it.
/// </summary>
/// <remarks>
/// <para>
/// Normally an effect gets one fact when an attempt is claimed (assigned to an executor), and one when the attempt succeeds. A rollback
/// adds facts for the start and the outcome of the undo. An attempt that never reports a success may still have had its effect, and the
/// compensation's <c>IfUnknown</c> setting decides whether the undo runs in that case.
/// </para>
/// <para>
/// All facts are written to the top-level workflow. Task statuses can't be used instead, because a merge after a network partition replaces
/// them, and nothing tracks a superseded child.
/// </para>
/// </remarks>
internal sealed class EffectWriter(TurnContext turn, RunWriter writes)
{
    private const string BrokenConnection = "HTTP_UNREACHABLE";
    private const string McpTransportError = "MCP_ERROR";

    private static readonly string[] GatewayErrors = ["the answer was 502", "the answer was 504"];

    private static readonly byte[] Null = [.. "null"u8];

    /// <summary>
    /// Returns the idempotency key with which an attempt was claimed. A merge may have changed its generation's key since then.
    /// </summary>
    public static ulong KeyOf(WorkflowCells cells, AttemptId attempt) =>
        (cells.Definition!.Tasks[attempt.Task].Compensation is null ? null : cells.Effects?.ClaimOf(attempt)?.Key)
        ?? TaskKeys.Of(cells, attempt.Task, attempt.Generation);

    /// <summary>Records the facts of a claim. It is called for every claim, in the same log record.</summary>
    public void OnClaimed(WorkflowCells cells, AttemptId attempt, IReadOnlyList<TaskInput> inputs)
    {
        if (cells.IsUndo) OnUndoClaimed(cells);
        if (!cells.Definition!.Tasks[attempt.Task].HasUndoableAttempts) return;
        var id = new EffectId(cells.SagaId, TaskKeys.Of(cells, attempt.Task, attempt.Generation));
        var claim = ClaimOf(cells, attempt, inputs);

        // If an attempt with an unknown outcome must be compensated, its end is awaited, because it could take effect after its undo.
        Write(cells.Root!, id, claim with { End = claim.IsUndoneIfUnknown ? ClaimEndState.Awaited : ClaimEndState.Untracked });
    }

    /// <summary>
    /// Records the facts of a reported outcome, even one that is otherwise ignored. Returns false if the executor must report it again.
    /// </summary>
    public bool TryRecordOutcome(WorkflowCells cells, AttemptEnded ended)
    {
        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded) return TryRecordSuccess(cells, ended.Attempt, ended.Outcome.Output);
        var task = cells.Definition!.Tasks[ended.Attempt.Task];

        // A worker's failure or stop has an output only if the handler returned early. Whatever it did until then must be compensated.
        if (task.Need.IsForWorker && !ended.Outcome.Output.IsEmpty)
            return TryRecordSuccess(cells, ended.Attempt, ended.Outcome.Output, hasReturnedEarly: true);
        return !task.HasUndoableAttempts || MayStillTakeEffect(task, ended) || TryRecordEnd(cells, ended.Attempt);
    }

    /// <summary>
    /// Records that an attempt didn't succeed and can no longer have an effect. Returns false if that can't be recorded yet.
    /// </summary>
    public bool TryRecordEnd(WorkflowCells cells, AttemptId attempt)
    {
        var task = cells.Definition!.Tasks[attempt.Task];
        if (task.Compensation?.Group!.IfUnknown != IfUnknown.Run) return true;

        // Without effect tracking there is nothing to record, unless the top-level workflow merely hasn't arrived yet.
        if (cells.Effects is not { } effects) return cells.Root is not null;
        if (EffectOf(cells, attempt) is not { } id) return false;
        var claim = KnownClaimOf(cells, attempt);
        if (claim.End != ClaimEndState.Ended && MayCompensateAgain(task, effects.Find(id)))
            Write(cells.Root!, id, claim with { End = ClaimEndState.Ended });
        return true;
    }

    /// <summary>
    /// Records a called workflow that has a compensation as one effect of the calling method, once it has succeeded and its step is closed.
    /// That also applies to a late success and to a forked history, unless the called workflow's own saga is rolling it back.
    /// </summary>
    public void RecordCall(WorkflowCells called)
    {
        if (called is not { Definition.Tasks: [{ Compensation: not null }], ParentStep: var step, Parent: { Effects: { } effects } caller })
            return;
        var isEffect = step?.State switch
        {
            StepState.Succeeded => true,
            null or StepState.Open => called is { Root.HasFork: true, Run.Outcome: WorkflowState.Succeeded },
            _ => called.Run!.Outcome == WorkflowState.Succeeded && (step.State == StepState.Stopped || effects.Find(called.SagaId) is null),
        };
        var id = new EffectId(called.CallerSaga.Id, TaskKeys.Of(called, 0, generation: 0));
        if (!isEffect || effects.RollbackCauseOf(called.SagaId) != StopCause.None || effects.Find(id)?.HasSucceeded == true) return;
        var result = called.ResultOf(0) ?? called.ReceivedResultUnless(0) ?? default;
        var output = ReadsOutput(called, called.Definition!.Tasks[0]) ? writes.WriteChunks(caller.RootId, result) : Blob.Of(default);

        // The called workflow has one task, so the fact names task 0, in generation 0 and without a token.
        Write(caller.Root!, id,
            new AttemptFact(EffectFactKind.Succeeded, called.Id, 0, 0, 0) { SagaChild = called.CallerSaga.Child, Output = output });
    }

    /// <summary>Returns true if a task's compensation refers to the task's own output.</summary>
    public static bool ReadsOutput(WorkflowCells cells, TaskDefinition task)
    {
        var (arguments, scheduling) = (task.Compensation!.Tasks[0].Arguments, task.Compensation.Tasks[0].Scheduling);
        string[] keys = [scheduling.Fairness.Key, scheduling.Placement.Affinity, .. scheduling.Limits.Select(static limit => limit.Key)];
        return keys.Select(static key => (JsonNode)key).Append(arguments).SelectMany(static value => ValueTemplate.ReferencesIn(value))
            .SelectMany(Variables.ReadBy).Any(variable => variable.Task == cells.Definition!.WrittenIdOf(task.Index));
    }

    /// <summary>Writes a fact. Returns false if that fact is already stored.</summary>
    public bool Write(WorkflowCells root, EffectId effect, EffectFact fact)
    {
        var payload = fact.Encode();

        // Compensations are ordered by the first success. The key includes the node, because a second planner's record of that success
        // would otherwise replace its timestamp.
        var hash = fact.Kind == EffectFactKind.Succeeded ? StableHash.Of(payload, turn.Self.Value) : StableHash.Of(payload);
        var key = new Subkey(effect.Saga, effect.Key, hash);
        if (root.Find(CellKind.Effect, key) is not null) return false;
        writes.Write(new CellKey(root.Id, CellKind.Effect, key), payload);
        // The write has made the effect table read all facts of this effect again, so that work is charged.
        root.OwningBucket!.Budget.Spend((long)(root.Effects?.Find(effect)?.Attempts.Count ?? 0) * TurnBudget.ItemCost);
        return true;
    }

    /// <summary>Makes a saga's rollback irrevocable, whatever any side of a partition has decided or will decide.</summary>
    public void BeginRollback(WorkflowCells root, ulong saga, StopCause cause)
    {
        if (saga == Saga.Whole) WritePhase(root, cause);
        else writes.Write(new CellKey(root.Id, CellKind.RollbackBegun, new Subkey(saga, (ulong)cause)), CellPayloads.Empty);
    }

    /// <summary>Permanently stops the tasks of a top-level workflow or a loop element, by moving it to the rollback phase.</summary>
    public void WritePhase(WorkflowCells cells, StopCause cause)
    {
        var replacement = cause == StopCause.Superseded ? cells.SupersededBy : null;
        var entry = new PhaseEntry(cells.Generation, WorkflowPhase.RollingBack, cause, replacement ?? default);
        writes.Write(new CellKey(cells.Id, CellKind.PhaseEntered, entry.Key), entry.Encode());
    }

    // A handler that its node has abandoned may still be running. So may a request that the server hasn't answered itself, including one
    // sent by a program that was killed.
    private static bool MayStillTakeEffect(TaskDefinition task, AttemptEnded ended)
    {
        if (task.Need.IsForWorker && !ended.IsFromWorker) return true;
        var isCutOff =
            ended.Outcome is { Kind: AttemptOutcomeKind.Stopped } or { Failure.Code: ToolFailureCode.Timeout or BrokenConnection };
        var failure = ended.Outcome.Failure;
        if (task.Tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost)
            return isCutOff || GatewayErrors.Any(prefix => failure.Message.StartsWith($"{task.Tool}: {prefix}", StringComparison.Ordinal));
        return WorkerTool.IsMcp(task.Tool) ? isCutOff || failure.Code == McpTransportError : task.Tool == ToolCatalog.Shell && isCutOff;
    }

    // Recording the end of an attempt makes its compensation due again, because an earlier undo may have run before the attempt took
    // effect. That is forbidden if the compensation was waived, or is `at_most_once` and has already started.
    private static bool MayCompensateAgain(TaskDefinition task, Effect? effect) => effect is null
        || (effect is { HasSucceeded: false, Status: not EffectStanding.Waived }
            && !(task.Compensation!.Tasks[0].AtMostOnce && effect.AllUndos.Any()));

    private static AttemptFact KnownClaimOf(WorkflowCells cells, AttemptId attempt)
    {
        var task = cells.Definition!.Tasks[attempt.Task];
        return cells.Effects!.ClaimOf(attempt)?.Fact is { } known && task.IsValidInputCount(known.InputOutcomes.Count)
            ? known
            : ClaimOf(cells, attempt, StaleInputs.CurrentInputsOf(cells, task));
    }

    private static AttemptFact ClaimOf(WorkflowCells cells, AttemptId attempt, IReadOnlyList<TaskInput> inputs) =>
        new(EffectFactKind.Claimed, cells.Id, attempt.Task, attempt.Generation, attempt.Token)
        {
            SagaChild = cells.SagaChild,
            IsUndoneIfUnknown = cells.Definition!.Tasks[attempt.Task].Compensation!.Group!.IfUnknown == IfUnknown.Run,
            InputOutcomes = [.. inputs.Select(DependencyOutcome.Of)],
        };

    private bool TryRecordSuccess(WorkflowCells cells, AttemptId attempt, ReadOnlyMemory<byte> output, bool hasReturnedEarly = false)
    {
        var task = cells.Definition!.Tasks[attempt.Task];
        if (!task.HasUndoableAttempts) return true;
        if (cells.Effects is not { } effects) return cells.Root is not null;
        if (EffectOf(cells, attempt) is not { } id) return false;
        var json = ReturnedWorkflow.IsEncodedIn(output) ? Null : output;
        var storesOutput = ReadsOutput(cells, task) && HasCapacity(cells, json.Length);
        if (effects.Find(id) is { HasSucceeded: true } effect && !(storesOutput && HasNewerOutput(cells, effect, attempt))) return true;
        var claim = KnownClaimOf(cells, attempt);
        var storedOutput = storesOutput ? writes.WriteChunks(cells.RootId, json) : claim.Output;
        Write(cells.Root!, id, claim with { Kind = EffectFactKind.Succeeded, Output = storedOutput, End = ClaimEndState.Untracked });

        // The attempt has also finished without success, so its output doesn't cover the work of a later attempt.
        if (hasReturnedEarly && storesOutput)
            Write(cells.Root!, id, claim with { Kind = EffectFactKind.Claimed, End = ClaimEndState.Ended });
        return true;
    }

    // An earlier attempt's handler may have returned early, so the undo needs the output of the attempt that has continued its work.
    private static bool HasNewerOutput(WorkflowCells cells, Effect effect, AttemptId attempt) =>
        cells.Definition!.Tasks[attempt.Task].Need.IsForWorker && cells.WinnerOf(attempt.Task) is null && !effect.AllUndos.Any()
        && effect.Attempts.All(fact => fact.Kind != EffectFactKind.Succeeded || fact.Token < attempt.Token);

    // A worker can report an attempt that was started by a retry on the other side of a partition. Under a wrong key, its effect would be
    // compensated twice, so this returns null while that retry may still arrive. A retry that was lost with its disk is assumed to have
    // kept the key, as retries normally do.
    private EffectId? EffectOf(WorkflowCells cells, AttemptId attempt)
    {
        if (cells.Effects!.ClaimOf(attempt) is not null)
            return new EffectId(cells.SagaId, KeyOf(cells, attempt));
        var known = cells.StatusOf(attempt.Task)?.Generation ?? 0;
        var isKeyMissing = Generations.IsRetryCellMissing(cells, cells.Definition!.Tasks[attempt.Task], attempt.Generation);
        if ((isKeyMissing || known < attempt.Generation) && turn.Placement.OtherHolders.Any(turn.Placement.IsDown)) return null;
        var generation = isKeyMissing ? Generations.LastRetry(cells, attempt.Task, attempt.Generation) : attempt.Generation;
        return new EffectId(cells.SagaId, TaskKeys.Of(cells, attempt.Task, generation));
    }

    // The compensation needs the output even if the workflow has exhausted its share of memory, so only the node's memory counts.
    private bool HasCapacity(WorkflowCells cells, int bytes) =>
        writes.Memory.FindStorageFailure(cells, bytes) is null || writes.Memory.ValidateGrowth(cells.Bucket, bytes) is null;

    // The rollback becomes irrevocable when its first undo is claimed, not when that undo is created. Otherwise, an isolated node without
    // workers would reverse an order that the other nodes completed.
    private void OnUndoClaimed(WorkflowCells undo)
    {
        if (undo.Effects!.RollbackCauseOf(undo.SagaId) != StopCause.None) return;
        var saga = undo.SagaId == Saga.Whole ? undo.Root : undo.FindRelative(undo.SagaChild);
        var cause = saga is { Run.IsCutShort: true } and ({ Cause: StopCause.Cancelled or StopCause.Timeout } or { IsReplaced: true })
            ? saga.Cause
            : StopCause.Failed;
        BeginRollback(undo.Root!, undo.SagaId, cause);
        turn.Outbox.Notify(new RollbackBegun(undo.RootId, saga?.Parent?.PathOf(saga.Lineage!.Task) ?? ""));
    }
}
