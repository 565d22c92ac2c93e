using System.Text.Json.Nodes;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Planning.Sagas;

/// <summary>
/// Writes the facts of effects into their top-level workflow. Statuses cannot serve: a merge replaces them, and nothing follows a child
/// that was superseded.
/// </summary>
internal sealed class EffectWriter(ReplicaCall call, RunWriter writes)
{
    private const string BrokenConnection = "HTTP_UNREACHABLE";
    private const string McpTransportError = "MCP_ERROR";

    private static readonly string[] GatewayAnswers = ["the answer was 502", "the answer was 504"];

    private static readonly byte[] Null = [.. "null"u8];

    /// <summary>The idempotency key of a claimed attempt. A merge may have changed that of its generation since.</summary>
    public static ulong KeyOf(WorkflowCells cells, AttemptId attempt) =>
        (cells.Definition!.Tasks[attempt.Task].Compensation is null ? null : cells.Effects?.ClaimOf(attempt)?.Key)
        ?? TaskKeys.Of(cells, attempt.Task, attempt.Generation);

    /// <summary>In the record of every claim.</summary>
    public void OnClaimed(WorkflowCells cells, AttemptId attempt, IReadOnlyList<TaskInput> given)
    {
        if (cells.IsUndo) Begin(cells);
        if (!cells.Definition!.Tasks[attempt.Task].HasUndoableAttempts) return;
        var id = new EffectId(cells.SagaId, TaskKeys.Of(cells, attempt.Task, attempt.Generation));
        var claim = ClaimOf(cells, attempt, given);
        Write(cells.Root!, id, claim with { End = claim.IsUndoneIfUnknown ? ClaimEnd.Awaited : ClaimEnd.Untracked });
    }

    /// <summary>For every end that is reported, even one that counts for nothing else. False where it has to be reported again.</summary>
    public bool TryNote(WorkflowCells cells, AttemptEnded ended)
    {
        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded) return TryNoteSuccess(cells, ended.Attempt, ended.Outcome.Output);
        var task = cells.Definition!.Tasks[ended.Attempt.Task];
        return !task.HasUndoableAttempts || MayGoOn(task, ended) || TryNoteEnd(cells, ended.Attempt);
    }

    /// <summary>The attempt has no success, and can have no effect from now on. False where that cannot be noted yet.</summary>
    public bool TryNoteEnd(WorkflowCells cells, AttemptId attempt)
    {
        var task = cells.Definition!.Tasks[attempt.Task];
        if (task.Compensation?.Group!.IfUnknown != IfUnknown.Run) return true;
        if (cells.Effects is not { } book) return cells.Root is not null;
        if (EffectOf(cells, attempt) is not { } id) return false;
        var claim = KnownClaimOf(cells, attempt);
        if (claim.End != ClaimEnd.Ended && MayUndoAgain(task, book.Find(id))) Write(cells.Root!, id, claim with { End = ClaimEnd.Ended });
        return true;
    }

    /// <summary>
    /// A workflow that a method has called with an undo is one effect of its caller, once it has succeeded and its step is closed. That holds
    /// for a late success and for a forked history too, unless its own saga undoes it.
    /// </summary>
    public void NoteCall(WorkflowCells called)
    {
        if (called is not { Definition.Tasks: [{ Compensation: not null }], OwnStep: var step, Parent: { Effects: { } book } caller }) return;
        var isEffect = step?.State switch
        {
            StepState.Succeeded => true,
            null or StepState.Open => called is { Root.HasFork: true, Run.Outcome: WorkflowState.Succeeded },
            _ => called.Run!.Outcome == WorkflowState.Succeeded && (step.State == StepState.Stopped || book.Find(called.SagaId) is null),
        };
        var id = new EffectId(caller.SagaId, TaskKeys.Of(called, 0, generation: 0));
        if (!isEffect || book.WhyBegun(called.SagaId) != StopCause.None || book.Find(id)?.IsDone == true) return;
        var result = called.ResultOf(0) ?? called.ReceivedResultUnless(0) ?? default;
        var output = ReadsOutput(called, called.Definition!.Tasks[0]) ? writes.WriteParts(caller.RootId, result) : Blob.Of(default);
        Write(caller.Root!, id, new AttemptFact(EffectFactKind.Succeeded, called.Id, 0, 0, 0) { SagaChild = caller.SagaChild, Output = output });
    }

    /// <summary>True where the compensation of a task names the task's own output.</summary>
    public static bool ReadsOutput(WorkflowCells cells, TaskDefinition task)
    {
        var (arguments, scheduling) = (task.Compensation!.Tasks[0].Arguments, task.Compensation.Tasks[0].Scheduling);
        string[] keys = [scheduling.Fairness.Key, scheduling.Placement.Affinity, .. scheduling.Limits.Select(static limit => limit.Key)];
        return keys.Select(static key => (JsonNode)key).Append(arguments).SelectMany(static value => ValueTemplate.ReferencesIn(value))
            .SelectMany(Variables.In).Any(variable => variable.Task == cells.Definition!.WrittenIdOf(task.Index));
    }

    /// <summary>False where that fact is there already.</summary>
    public bool Write(WorkflowCells root, EffectId effect, EffectFact fact)
    {
        var payload = fact.Encode();

        // Undos are ordered by the first success. Under the same key, a second planner's note of it would replace that stamp.
        var hash = fact.Kind == EffectFactKind.Succeeded ? StableHash.Of(payload, call.Self.Value) : StableHash.Of(payload);
        var key = new Subkey(effect.Saga, effect.Key, hash);
        if (root.Find(CellKind.Effect, key) is not null) return false;
        writes.Write(new CellKey(root.Id, CellKind.Effect, key), payload);
        // The book has read all facts of the effect again.
        root.Home!.Budget.Spend((long)(root.Effects?.Find(effect)?.Attempts.Count ?? 0) * CallBudget.OfItem);
        return true;
    }

    /// <summary>From now on the saga is due, whatever any side has found or will find.</summary>
    public void Begin(WorkflowCells root, ulong saga, StopCause cause)
    {
        if (saga == Saga.Whole) WritePhase(root, cause);
        else writes.Write(new CellKey(root.Id, CellKind.RollbackBegun, new Subkey(saga, (ulong)cause)), CellPayloads.Empty);
    }

    /// <summary>Stops the tasks of a top-level workflow or an element for good.</summary>
    public void WritePhase(WorkflowCells cells, StopCause cause)
    {
        var entry = new PhaseEntry(cells.Generation, WorkflowPhase.RollingBack, cause);
        writes.Write(new CellKey(cells.Id, CellKind.PhaseEntered, entry.Key), entry.Encode());
    }

    // A handler that its node has given up may still run. So may a request that a server has not answered itself, also one that a killed
    // program has sent.
    private static bool MayGoOn(TaskDefinition task, AttemptEnded ended)
    {
        if (task.Need.IsForWorker && !ended.IsFromWorker) return true;
        var isCutOff = ended.Outcome is { Kind: AttemptOutcomeKind.Stopped } or { Failure.Code: ToolFailureCode.Timeout or BrokenConnection };
        var failure = ended.Outcome.Failure;
        if (task.Tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost)
            return isCutOff || GatewayAnswers.Any(answer => failure.Message.StartsWith($"{task.Tool}: {answer}", StringComparison.Ordinal));
        return WorkerTool.IsMcp(task.Tool) ? isCutOff || failure.Code == McpTransportError : task.Tool == ToolCatalog.Shell && isCutOff;
    }

    // The end of an attempt makes its undo due once more, which a waiver and at_most_once forbid.
    private static bool MayUndoAgain(TaskDefinition task, Effect? effect) => effect is null
        || (effect is { IsDone: false, Standing: not EffectStanding.Waived }
            && !(task.Compensation!.Tasks[0].AtMostOnce && effect.Children.Any()));

    private static AttemptFact KnownClaimOf(WorkflowCells cells, AttemptId attempt)
    {
        var task = cells.Definition!.Tasks[attempt.Task];
        return cells.Effects!.ClaimOf(attempt)?.Fact is { } known && task.MayBeGiven(known.Given.Count)
            ? known
            : ClaimOf(cells, attempt, StaleInputs.Winners(cells, task));
    }

    private static AttemptFact ClaimOf(WorkflowCells cells, AttemptId attempt, IReadOnlyList<TaskInput> given) =>
        new(EffectFactKind.Claimed, cells.Id, attempt.Task, attempt.Generation, attempt.Token)
        {
            SagaChild = cells.SagaChild,
            IsUndoneIfUnknown = cells.Definition!.Tasks[attempt.Task].Compensation!.Group!.IfUnknown == IfUnknown.Run,
            Given = [.. given.Select(GivenEnd.Of)],
        };

    private bool TryNoteSuccess(WorkflowCells cells, AttemptId attempt, ReadOnlyMemory<byte> output)
    {
        var task = cells.Definition!.Tasks[attempt.Task];
        if (!task.HasUndoableAttempts) return true;
        if (cells.Effects is not { } book) return cells.Root is not null;
        if (EffectOf(cells, attempt) is not { } id) return false;
        if (book.Find(id)?.IsDone == true) return true;
        var claim = KnownClaimOf(cells, attempt);
        var json = ReturnedWorkflow.IsIn(output) ? Null : output;
        var isKept = ReadsOutput(cells, task) && HasRoom(cells, json.Length);
        var kept = isKept ? writes.WriteParts(cells.RootId, json) : claim.Output;
        Write(cells.Root!, id, claim with { Kind = EffectFactKind.Succeeded, Output = kept, End = ClaimEnd.Untracked });
        return true;
    }

    // A worker can report an attempt that a retry beyond a partition has begun. Under a wrong key its effect would be undone twice, so
    // this is null while that retry may still arrive. One that was lost with its disk is taken to have kept the key, as retries do.
    private EffectId? EffectOf(WorkflowCells cells, AttemptId attempt)
    {
        if (cells.Effects!.ClaimOf(attempt) is not null)
            return new EffectId(cells.SagaId, KeyOf(cells, attempt));
        var known = cells.StatusOf(attempt.Task)?.Generation ?? 0;
        var lacksKey = Generations.LacksKey(cells, cells.Definition!.Tasks[attempt.Task], attempt.Generation);
        if ((lacksKey || known < attempt.Generation) && call.Placement.OtherHolders.Any(call.Placement.IsDown)) return null;
        var generation = lacksKey ? Generations.LastRetry(cells, attempt.Task, attempt.Generation) : attempt.Generation;
        return new EffectId(cells.SagaId, TaskKeys.Of(cells, attempt.Task, generation));
    }

    // The undo needs the output even where the workflow has used up its share, so only the memory of the node counts.
    private bool HasRoom(WorkflowCells cells, int bytes) =>
        writes.Memory.FailureOf(cells, bytes) is null || writes.Memory.WhyNotGrow(cells.Bucket, bytes) is null;

    // Not when the undo is started: a node that is cut off and has no workers would reverse an order that the others completed.
    private void Begin(WorkflowCells undo)
    {
        if (undo.Effects!.WhyBegun(undo.SagaId) != StopCause.None) return;
        var saga = undo.SagaId == Saga.Whole ? undo.Root : undo.Relative(undo.SagaChild);
        var cause = saga is { Run.IsCutShort: true, Cause: StopCause.Cancelled or StopCause.Timeout } ? saga.Cause : StopCause.Failed;
        Begin(undo.Root!, undo.SagaId, cause);
        call.Outbox.Notify(new RollbackBegun(undo.RootId, saga?.Parent?.PathOf(saga.Lineage!.Task) ?? ""));
    }
}
