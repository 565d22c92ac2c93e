using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Starts the child workflow (an undo) that compensates an effect, such as the refund of a charge, when <c>RollbackPlanner</c> decides that
/// it is next. It records the undo's start and outcome as facts, which are cells of the top-level workflow. Only those facts determine
/// which undos are pending, so a finished undo can be deleted. The limits on the size of a workflow tree never reject an undo. If memory is
/// low, the undo is deleted after it finishes instead.
/// </summary>
internal sealed class UndoRunner(TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans)
{
    private const int MessageBytesMax = 1_024;
    private const int ShortMessageBytesMax = 128;

    // The approximate memory that remains of a deleted undo: the facts of its start and its outcome, and its tombstone.
    private const int BytesAfterDeletion = 1_400;

    private readonly EffectWriter _effects = new(turn, writes);

    public UndoMemoryLimiter MemoryLimiter { get; } = new(turn, store, writes.Memory);

    /// <summary>Returns the effect that an undo compensates.</summary>
    public static EffectId EffectOf(WorkflowCells undo) => new(undo.SagaId, undo.Lineage!.Key);

    /// <summary>
    /// Starts the undo of an effect. Its ID is derived from the facts, so starting it again writes the same child. Returns false if
    /// something hasn't arrived: the task's workflow or output, or the outcome of an undo that was deleted.
    /// </summary>
    public bool TryStart(WorkflowCells root, Effect effect)
    {
        var source = effect.Source!;
        if (root.FindRelative(source.Workflow) is not { } parent || parent.RootId != root.Id) return false;
        if (parent.Definition!.Tasks.ElementAtOrDefault(source.Task) is not { Compensation: { } body } task) return false;
        if (!task.IsValidInputCount(source.InputOutcomes.Count)) return false;
        if (InputOf(root, parent, effect, EffectWriter.ReadsOutput(parent, task)) is not { } input) return false;
        var definition = CanonicalWorkflow.WriteChild(Inherit(parent.Definition, source.Task, body), 1);
        var path = TaskKeys.PathHashOf(parent, source.Task);

        // For an undo, `Attempt` is the undo's number for this effect, and `Covers` identifies the attempts that it reverses.
        var lineage = new Lineage(
            root.Id, parent.Id, source.Task, source.Generation, effect.UndoNumber, effect.Id.Key, path, source.InputOutcomes, default)
        {
            Saga = effect.Id.Saga,
            SagaChild = source.SagaChild,
            Covers = effect.Covers,
        }.Encode();
        var content = StableHash.Of(lineage, WorkflowId.FromRandom(0, definition, input).Content);
        var id = new WorkflowId(Lineage.PlaceOf(parent.Id, source.Task, source.Generation), content);
        store.Budget.Spend(TurnBudget.EvaluationCost + definition.Length + input.Length);
        if (root.OwningBucket!.Tombstones.Find(id) is { } tombstone && !TombstoneTable.IsOfEarlierTree(tombstone, root.Created))
            return false;
        writes.DropPreviousChild(id);
        if (root.FindRelative(id) is null) writes.WriteChild(id, parent.Submission!, definition, input, lineage);
        _effects.Write(root, effect.Id, new UndoFact(EffectFactKind.UndoStarted, effect.Covers, effect.UndoNumber, id));
        if (root.FindUndo(id) is { } undo) MemoryLimiter.Update(undo);
        replans.AddNow(id);
        return true;
    }

    /// <summary>Records the undo as failed, because the values that it needs never arrived.</summary>
    public void GiveUp(WorkflowCells root, Effect effect) =>
        Record(root, effect.Id, new UndoFact(EffectFactKind.UndoFailed, effect.Covers, effect.UndoNumber), FlowCodes.UndoWithoutValues);

    /// <summary>Records the outcome of a finished undo.</summary>
    public void RecordOutcome(WorkflowCells root, WorkflowCells undo)
    {
        MemoryLimiter.Update(undo);
        var (run, lineage) = (undo.Run!, undo.Lineage!);

        // An undo has a single task.
        var kind = run[0] switch
        {
            TaskState.Succeeded => EffectFactKind.Undone,
            TaskState.Failed => EffectFactKind.UndoFailed,
            _ => EffectFactKind.UndoDropped,
        };
        var failure = kind == EffectFactKind.UndoFailed ? undo.StatusOf(0)!.Detail.Failure : TaskFailure.None;
        // A concurrency limit has cancelled the undo, and would cancel the next one too, so it counts as failed.
        if (kind == EffectFactKind.UndoDropped && undo.Phase == WorkflowPhase.Active)
            (kind, failure) = (EffectFactKind.UndoFailed, undo.StatusOf(0)?.Detail.Failure ?? FlowCodes.UndoWithoutValues);
        Record(root, EffectOf(undo), new UndoFact(kind, lineage.Covers, lineage.Attempt, undo.Id), failure);
    }

    /// <summary>Deletes an undo whose outcome has been recorded, if the rest of the rollback needs its memory.</summary>
    public void DeleteIfMemoryIsLow(WorkflowCells root, WorkflowCells undo)
    {
        // Until the planner has processed its outcome, the undo may still hold a concurrency key.
        if (undo.WasSeenOpen || !IsShortOfMemory(root)) return;
        var tree = undo.Tree().Reverse().ToList();
        if (tree.Exists(static cells => cells.IsOpen)) return;
        foreach (var cells in tree)
        {
            var tombstone = new TombstoneValue(cells.Created, cells.Run!.Outcome);
            writes.Write(new CellKey(cells.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
        }
    }

    // The input is a JSON array that has the compensated task's output, or is empty if the undo doesn't get one. Returns null if that
    // output hasn't arrived.
    private static byte[]? InputOf(WorkflowCells root, WorkflowCells parent, Effect effect, bool readsOutput)
    {
        if (!effect.HasSucceeded || !readsOutput) return [.. "[]"u8];
        // A step may have run twice with different results. Its undo gets the one on which the workflow method has acted.
        var recorded = SuccessOf(parent, effect).Output;
        var bytes = parent.ReceivedResultUnless(recorded.Fingerprint) ?? root.BytesOf(recorded);
        return bytes is { Length: > 0 } output ? [(byte)'[', .. output.Span, (byte)']'] : null;
    }

    // Of several results, the undo gets the one that completed the task. If none did, the latest attempt's result covers the most work.
    private static AttemptFact SuccessOf(WorkflowCells parent, Effect effect)
    {
        var winner = parent.WinnerOf(effect.Source!.Task) is { } cell ? RunPayloads.Result(cell).Token : 0;
        return effect.Attempts.Where(static fact => fact.Kind == EffectFactKind.Succeeded)
            .MaxBy(fact => (fact.Token == winner, fact.Token))!;
    }

    private static WorkflowDefinition Inherit(WorkflowDefinition parent, int task, WorkflowDefinition body) => body with
    {
        Name = CellPayloads.Clip($"{parent.Name}/{parent.WrittenIdOf(task)}/undo", WorkflowLimits.NameLengthMax),
        Level = parent.Level,
        Consistency = parent.Consistency,
    };

    private bool IsShortOfMemory(WorkflowCells root) =>
        root.Effects!.Counts.Pending is > 0 and var pending
        && (writes.Memory.ValidateAddition(root, (long)pending * BytesAfterDeletion) is not null
            || writes.Memory.FindWaitReason(root.Bucket) is not null);

    private void Record(WorkflowCells root, EffectId id, UndoFact fact, TaskFailure failure)
    {
        if (root.Effects!.Find(id)?.HasFact(fact) == true) return;
        var isShort = failure.Message.Length > 0 && IsShortOfMemory(root);
        fact = fact with
        {
            Code = CellPayloads.Clip(failure.Code, MessageBytesMax),
            Message = CellPayloads.Clip(failure.Message, isShort ? ShortMessageBytesMax : MessageBytesMax),
        };
        if (!_effects.Write(root, id, fact) || fact.Kind == EffectFactKind.UndoDropped) return;
        turn.Outbox.Notify(new UndoEnded(root.Id, root.Run!.Effects!.Find(id) is { } effect ? root.PathOf(effect) : "", fact.Code));
    }
}
