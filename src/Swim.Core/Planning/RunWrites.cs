using System.Globalization;
using System.Text;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>Writes what is known of a workflow and its tasks into their cells.</summary>
internal static class RunWrites
{
    /// <summary>Writes where a task stands, and tells of it.</summary>
    public static Dot WriteStatus(this ReplicaState state, WorkflowId workflow, int task, HlcTimestamp stamp, TaskStatus status)
    {
        // A claim is told by whoever writes it: with how long the task waited.
        if (status.State != TaskState.Claimed)
            state.Outbox.Notify(new TaskMoved(workflow, state.NameOf(workflow, task), status.Attempt, status.State, status.Detail.Executor, status.Detail.Failure.Code));
        return state.Store.Write(state.Self, stamp, new CellKey(workflow, CellKind.Status, new Subkey((ulong)task)), CellPayloads.Encode(status));
    }

    /// <summary>The task's name within the workflow; its index where the definition is not here.</summary>
    public static string NameOf(this ReplicaState state, WorkflowId workflow, int task) =>
        state.Store.Find(workflow)?.Definition is { } definition && task < definition.Tasks.Count ? definition.Tasks[task].Id : task.ToString(CultureInfo.InvariantCulture);

    /// <summary>Writes what was submitted. Parts come first: who has the definition mostly has them.</summary>
    public static void WriteDefinition(this ReplicaState state, SubmitCommand submit)
    {
        var (definition, input) = (WriteParts(state, submit.Id, submit.Definition), WriteParts(state, submit.Id, submit.Input));
        if (submit.Zone is { } zone) state.Write(new CellKey(submit.Id, CellKind.RunZone, default), CellPayloads.Write(zone.Write));
        if (CanonicalWorkflow.LevelOf(submit.Definition.Span) > 0) WritePlan(state, submit);
        state.WritePrincipal(submit.Id, CellKind.Submitter, submit.By);
        if (submit.Trace.Length > 0) state.Write(new CellKey(submit.Id, CellKind.Trace, default), Encoding.UTF8.GetBytes(submit.Trace));
        var value = new DefinitionValue(submit.Namespace, submit.Key, submit.Ack, definition, input) { Voters = VotersOf(state, submit) };
        state.Write(new CellKey(submit.Id, CellKind.Definition, default), CellPayloads.Encode(value));
    }

    private static void WritePlan(ReplicaState state, SubmitCommand submit) =>
        state.Write(new CellKey(submit.Id, CellKind.Plan, default), CellPayloads.Encode(WriteParts(state, submit.Id, submit.Plan)));

    /// <summary>Notes who did something to a workflow, if that is known.</summary>
    public static void WritePrincipal(this ReplicaState state, WorkflowId workflow, CellKind kind, Principal? by)
    {
        if (by is not null) state.Write(new CellKey(workflow, kind, default), CellPayloads.Write(by.Write));
    }

    /// <summary>Writes a child, with the namespace, acknowledgement level and voters of its parent.</summary>
    public static void WriteChild(
        this ReplicaState state, WorkflowId id, DefinitionValue parent, byte[] definition, byte[] input, byte[] lineage)
    {
        var value = parent with { Key = "", Definition = WriteParts(state, id, definition), Input = WriteParts(state, id, input) };
        state.Write(new CellKey(id, CellKind.Lineage, default), lineage);
        state.Write(new CellKey(id, CellKind.Plan, default), CellPayloads.Encode(Blob.Of(default)));
        state.Write(new CellKey(id, CellKind.Definition, default), CellPayloads.Encode(value));
    }

    /// <summary>Has the tasks of a workflow end. In generation 0 the cell that every version reads says so.</summary>
    public static void WriteStop(this ReplicaState state, WorkflowCells cells, StopCause cause, WorkflowId by = default)
    {
        var entry = new PhaseEntry(cells.Generation, WorkflowPhase.Cancelling, cause, by);
        if (entry.Generation > 0 || cells.Definition!.HasFlow)
            state.Write(new CellKey(cells.Id, CellKind.PhaseEntered, entry.Key), entry.Encode());
        if (entry.Generation == 0) state.Write(new CellKey(cells.Id, CellKind.Phase, default), CellPayloads.Encode(entry.Phase));
    }

    /// <summary>Writes what an attempt was decided on, in the record of its claim.</summary>
    public static void WriteInputs(this ReplicaState state, AttemptId attempt, NodeId executor, IReadOnlyList<TaskInput> given)
    {
        if (given.Count == 0) return;
        var key = RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);
        state.Write(new CellKey(attempt.Workflow, CellKind.Inputs, key), RunPayloads.Encode(new InputsValue(executor, given)));
    }

    /// <summary>Notes for the history that an attempt succeeded without ending its task.</summary>
    public static void WritePassed(this ReplicaState state, WorkflowId workflow, int task, TaskStatus attempt, string why)
    {
        var key = CellPayloads.AttemptEndKey(task, attempt.Generation, attempt.Attempt, attempt.Detail.Executor);
        state.Write(new CellKey(workflow, CellKind.AttemptPassed, key), Note.Encode(why));
    }

    /// <summary>What a result was decided on holds for a later generation too.</summary>
    public static void CopyInputs(
        this ReplicaState state, WorkflowCells cells, int task, ResultValue result, int generation, int? attempt = null)
    {
        var to = new AttemptId(cells.Id, task, generation, attempt ?? result.Attempt, result.Token);
        var from = RunPayloads.InputsKey(task, result.Generation, to.Attempt, result.Token, result.Executor);
        if (cells.Find(CellKind.Inputs, from) is { } cell) state.WriteInputs(to, result.Executor, RunPayloads.Inputs(cell).Inputs);
    }

    /// <summary>Writes a result and the status that names it.</summary>
    public static void WriteSuccess(
        this ReplicaState state, WorkflowId workflow, int task, ResultValue result, ReadOnlyMemory<byte> json, TaskStatusDetail detail,
        int? attempt = null)
    {
        var stamp = state.Clock.Tick(state.Now);
        detail = detail with { Executor = result.Executor, Result = state.WriteResult(workflow, task, stamp, result, json) };
        state.WriteStatus(
            workflow, task, stamp,
            new TaskStatus(result.Generation, TaskState.Succeeded, attempt ?? result.Attempt, stamp, state.Self, detail));
    }

    // Fixed with the submission: whoever owns the bucket later, these vote.
    private static NodeId[] VotersOf(ReplicaState state, SubmitCommand submit) => CanonicalWorkflow.IsMajority(submit.Definition.Span)
        ? [.. state.Placement.Map.HomeOwners(Buckets.BucketOf(submit.Id.Place)).ToArray().Take(DefinitionValue.VotersMax).Order()]
        : [];

    /// <summary>
    /// Writes a result, whose parts come before it; gives the dot that names it. The status that does so is written next, with the same stamp, so
    /// that results order as their statuses do.
    /// </summary>
    public static Dot WriteResult(
        this ReplicaState state, WorkflowId workflow, int task, HlcTimestamp stamp, ResultValue result, ReadOnlyMemory<byte> json)
    {
        WriteParts(state, workflow, json);
        var payload = RunPayloads.Encode(result);
        return state.Store.Write(
            state.Self, stamp, dot => new Cell(new CellKey(workflow, CellKind.Result, CellPayloads.ResultKey(task, dot)), stamp, state.Self, dot, payload),
            Buckets.BucketOf(workflow.Place));
    }

    /// <summary>Writes the chunks of bytes that are too many for one cell.</summary>
    public static Blob WriteParts(this ReplicaState state, WorkflowId workflow, ReadOnlyMemory<byte> bytes)
    {
        var blob = Blob.Of(bytes);
        for (var part = 0; part < blob.ChunkCount; part++)
        {
            if (state.Store.Find(workflow)?.Find(CellKind.Chunk, blob.KeyOf(part)) is not null) continue;
            state.Write(new CellKey(workflow, CellKind.Chunk, blob.KeyOf(part)), Blob.ChunkOf(bytes, part).ToArray());
        }

        return blob;
    }
}
