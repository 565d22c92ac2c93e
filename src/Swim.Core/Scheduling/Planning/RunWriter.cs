using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Writes the cells (replicated records) of workflows and their tasks: submissions, children, statuses, results and stops. The planner and
/// the command handlers use it, so that each kind of cell is written in one way.
/// </summary>
internal sealed class RunWriter(TurnContext turn, CellStore store) : CellWriter(turn, store)
{
    private const int MarksPerTickMax = 256;

    public AcceptedWorkGate AcceptedWork => field ??= new(Turn, Store, Memory);

    /// <summary>True once every member can handle dropped attempts and rounds.</summary>
    public bool MayDropAttempts => Store.System.Level.IsActive(ClusterVersion.V7);

    /// <summary>True once every member knows <see cref="InheritedLabels"/>.</summary>
    public bool PassesLabels => Store.System.Level.IsActive(ClusterVersion.V7);

    /// <summary>Stores the sensitive paths that workers have declared, if this node writes the system bucket.</summary>
    public void WriteDeclaredMarks()
    {
        if (Store.System.Marks.Unstored is not { Count: > 0 } unstored) return;
        if (!Store.System.Level.IsActive(ClusterVersion.V7) || !Turn.Placement.Acts(Buckets.System)) return;
        foreach (var declaration in unstored.Take(MarksPerTickMax).ToList())
            WriteSystem(DeclaredMarkTable.KeyOf(declaration), DeclaredMarkTable.Encode(declaration));
    }

    /// <summary>Writes a task's status, and notifies the host.</summary>
    public Dot WriteStatus(WorkflowId workflow, int task, HlcTimestamp timestamp, TaskStatus status)
    {
        // Swim's own errors can quote values too, as those of expressions do.
        if (status is { State: TaskState.Failed, Detail.Failure: var failure } && Store.Find(workflow) is { } cells
            && RunMasks.OfAllValues(cells) is { } mask)
            status = status with { Detail = status.Detail with { Failure = failure with { Message = mask.HideInText(failure.Message) } } };

        // The caller reports a claim itself, because that notice includes how long the task waited.
        if (status is { State: not TaskState.Claimed, Detail: var detail })
            Turn.Outbox.Notify(
                new TaskMoved(
                    workflow, Store.TaskNameOf(workflow, task), status.Attempt, status.State, detail.Executor, detail.Failure.Code));
        return Write(timestamp, new CellKey(workflow, CellKind.Status, new Subkey((ulong)task)), CellPayloads.Encode(status));
    }

    /// <summary>Writes a submission. The definition cell comes last, so a replica that has it usually has the other cells too.</summary>
    public void WriteDefinition(SubmitCommand submit)
    {
        var (definition, input) = (WriteChunks(submit.Id, submit.Definition), WriteChunks(submit.Id, submit.Input));
        if (submit.Zone is { } zone) Write(new CellKey(submit.Id, CellKind.RunZone, default), CellPayloads.Write(zone.Write));
        if (CanonicalWorkflow.LevelOf(submit.Definition.Span) > 0)
            Write(new CellKey(submit.Id, CellKind.Plan, default), CellPayloads.Encode(WriteChunks(submit.Id, submit.Plan)));
        WritePrincipal(submit.Id, CellKind.Submitter, submit.By);
        if (submit.Trace.Length > 0) Write(new CellKey(submit.Id, CellKind.Trace, default), Encoding.UTF8.GetBytes(submit.Trace));
        var value = new DefinitionValue(submit.Namespace, submit.Key, submit.Ack, definition, input)
        {
            Voters = VotersOf(submit),
            // A continuation inherits from its parent. A successor already has the labels in its definition.
            Options = submit.Options is { After: { } parent, FirstRun: null } && PassesLabels
                ? InheritedLabels.AddTo(submit.Options, Store.Find(parent))
                : submit.Options,
        };
        var earlier = Store.Find(submit.Id) is { IsStoredInputIncomplete: true } incomplete ? incomplete : null;
        Write(new CellKey(submit.Id, CellKind.Definition, default), CellPayloads.Encode(value));

        // The cell of an earlier submission wins, and may refer to the chunks of another spelling.
        if (earlier is not null) ReplaceInput(earlier, input);
    }

    /// <summary>Makes the stored submission refer to another spelling of its input, whose chunks must all be here.</summary>
    public void ReplaceInput(WorkflowCells cells, Blob input)
    {
        // Of two definitions, the earlier one wins. No clock issues the timestamp zero.
        if (cells.Find(CellKind.Definition, default) is not { Timestamp.Value: > 0 } stored) return;
        var value = CellPayloads.Definition(stored) with { Input = input };
        Write(new HlcTimestamp(stored.Timestamp.Value - 1), stored.Key, CellPayloads.Encode(value));
    }

    /// <summary>Records who submitted or cancelled a workflow, if the caller is known.</summary>
    public void WritePrincipal(WorkflowId workflow, CellKind kind, Principal? by)
    {
        if (by is not null) Write(new CellKey(workflow, kind, default), CellPayloads.Write(by.Write));
    }

    /// <summary>
    /// Writes a child workflow, with the namespace, acknowledgment level and voters of its parent. Unless <paramref name="headers"/> is
    /// empty, it replaces the inherited headers.
    /// </summary>
    public void WriteChild(
        WorkflowId id, DefinitionValue parent, byte[] definition, byte[] input, byte[] lineage, ReadOnlyMemory<byte> headers = default)
    {
        var options = headers.IsEmpty ? null : new SubmissionOptions { Headers = headers };
        var value = parent with { Key = "", Options = options, Definition = WriteChunks(id, definition), Input = WriteChunks(id, input) };
        Write(new CellKey(id, CellKind.Lineage, default), lineage);
        Write(new CellKey(id, CellKind.Plan, default), CellPayloads.Encode(Blob.Of(default)));
        Write(new CellKey(id, CellKind.Definition, default), CellPayloads.Encode(value));
    }

    /// <summary>
    /// Removes what is left of an earlier child with the same ID. A key can be reused once its workflow has a tombstone, but that
    /// workflow's children or their tombstones may still be stored. This method may close the open log record, so call it before
    /// <see cref="WriteChild"/> and before writing any cell that refers to the child.
    /// </summary>
    public void DropPreviousChild(WorkflowId child)
    {
        if (Store.Find(Buckets.BucketOf(child.Place)) is not { } bucket) return;
        if (bucket.Find(child) is { } existing && EarlierUseChildren.IsFromEarlierUse(Turn, existing))
            EarlierUseChildren.Quarantine(Turn, Store, [existing]);
        // A log replay reads the archive entry first, so the log must record that a tombstone in the archive no longer applies. Timestamps
        // aren't compared, because an operator's repair of future timestamps can make such a tombstone newer than the workflow.
        if (bucket.MustLoad(child.Place) || bucket.Tombstones.Find(child) is not null) Store.DropReusedTombstones(bucket.Number, [child]);
    }

    /// <summary>
    /// Stops a workflow's tasks. Generation 0 also writes the Phase cell. A cancellation of a document without control flow writes only
    /// that cell.
    /// </summary>
    public void WriteStop(WorkflowCells cells, StopCause cause, WorkflowId by = default)
    {
        var entry = new PhaseEntry(cells.Generation, WorkflowPhase.Cancelling, cause, by);
        if (entry.Generation > 0 || cells.Level >= DocumentFormat.ControlFlow || cause != StopCause.Cancelled)
            Write(new CellKey(cells.Id, CellKind.PhaseEntered, entry.Key), entry.Encode());
        if (entry.Generation == 0) Write(new CellKey(cells.Id, CellKind.Phase, default), CellPayloads.Encode(entry.Phase));
    }

    /// <summary>Cancels a workflow method without running its cleanup code.</summary>
    public void WriteForcedCancel(WorkflowCells run) =>
        Write(new CellKey(run.Id, CellKind.ForcedCancel, Forks.ForcedCancelKeyOf(run)), CellPayloads.Empty);

    /// <summary>Records which results of other tasks an attempt received, in the same log record as its claim.</summary>
    public void WriteInputs(AttemptId attempt, NodeId executor, IReadOnlyList<TaskInput> inputs)
    {
        if (inputs.Count == 0 || Store.Find(attempt.Workflow)?.Definition?.Tasks[attempt.Task].IsValidInputCount(inputs.Count) == false)
            return;
        var key = RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);
        Write(new CellKey(attempt.Workflow, CellKind.Inputs, key), RunPayloads.Encode(new InputsValue(executor, inputs)));
    }

    /// <summary>Records in the history that an attempt succeeded without finishing its task.</summary>
    public void WritePassed(WorkflowId workflow, int task, TaskStatus attempt, string reason)
    {
        var key = CellPayloads.AttemptEndKey(task, attempt.Generation, attempt.Attempt, attempt.Detail.Executor);
        Write(new CellKey(workflow, CellKind.AttemptPassed, key), NotePayload.Encode(reason));
    }

    /// <summary>Copies the recorded inputs of a result to a later generation.</summary>
    public void CopyInputs(WorkflowCells cells, int task, ResultValue result, int generation)
    {
        var to = new AttemptId(cells.Id, task, generation, result.Attempt, result.Token);
        var from = RunPayloads.InputsKey(task, result.Generation, to.Attempt, result.Token, result.Executor);
        if (cells.Find(CellKind.Inputs, from) is { } cell) WriteInputs(to, result.Executor, RunPayloads.Inputs(cell).Inputs);
    }

    /// <summary>Writes a result and the SUCCEEDED status that refers to it.</summary>
    public void WriteSuccess(WorkflowId workflow, int task, ResultValue result, ReadOnlyMemory<byte> json, TaskStatusDetail detail)
    {
        var timestamp = NextTimestamp();
        detail = detail with { Executor = result.Executor, Result = WriteResult(workflow, task, timestamp, result, json) };
        var status = new TaskStatus(result.Generation, TaskState.Succeeded, result.Attempt, timestamp, Turn.Self, detail);
        WriteStatus(workflow, task, timestamp, status);
    }

    // The voters are fixed at submission, and don't change when the bucket gets new owners.
    private NodeId[] VotersOf(SubmitCommand submit) => CanonicalWorkflow.IsMajority(submit.Definition.Span)
        ? [.. Turn.Placement.Map.HomeOwners(Buckets.BucketOf(submit.Id.Place)).ToArray().Take(DefinitionValue.VotersMax).Order()]
        : [];

    /// <summary>
    /// Writes a result after its chunks, and returns its dot (the unique ID of the write). The caller writes the status that refers to it
    /// with the same timestamp, so that results and statuses have the same order.
    /// </summary>
    public Dot WriteResult(WorkflowId workflow, int task, HlcTimestamp timestamp, ResultValue result, ReadOnlyMemory<byte> json)
    {
        if (json.Length > Blob.InlineBytesMax) WriteChunks(workflow, json);
        var payload = RunPayloads.Encode(result);
        return Store.Write(Turn.Self, timestamp, CellOf, Buckets.BucketOf(workflow.Place));

        Cell CellOf(Dot dot) => new(new(workflow, CellKind.Result, CellPayloads.ResultKey(task, dot)), timestamp, Turn.Self, dot, payload);
    }

    /// <summary>Writes a value as chunks if it is too large for one cell.</summary>
    public Blob WriteChunks(WorkflowId workflow, ReadOnlyMemory<byte> bytes)
    {
        var blob = Blob.Of(bytes);
        for (var part = 0; part < blob.ChunkCount; part++)
        {
            if (Store.Find(workflow)?.Find(CellKind.Chunk, blob.KeyOf(part)) is not null) continue;
            Write(new CellKey(workflow, CellKind.Chunk, blob.KeyOf(part)), Blob.ChunkOf(bytes, part).ToArray());
        }

        return blob;
    }
}
