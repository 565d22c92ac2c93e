using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// The payload of the cell that links a child workflow to its parent and root. The child's ID is derived from it, so it contains nothing
/// that two planners could choose differently.
/// </summary>
/// <param name="Root">The top-level workflow of the tree.</param>
/// <param name="Parent">The workflow whose task runs the child.</param>
/// <param name="Task">The index of that task in the parent.</param>
/// <param name="Round">The generation in which that task started the child.</param>
/// <param name="Attempt">Starts at 1, and is higher if an earlier child was stopped by mistake.</param>
/// <param name="Key">The idempotency key of that task, from which the child's keys are derived.</param>
/// <param name="Path">The same key, computed without rounds.</param>
/// <param name="InputOutcomes">The outcomes of the parent's tasks that the child refers to.</param>
/// <param name="Source">The child whose results are the loop's elements, if the input has only their hashes. Otherwise, it is zero.</param>
internal sealed record Lineage(
    WorkflowId Root, WorkflowId Parent, int Task, int Round, int Attempt, ulong Key, ulong Path,
    IReadOnlyList<DependencyOutcome> InputOutcomes, WorkflowId Source)
{
    private const int Fields = 9;
    private const int SagaFields = 3;

    /// <summary>
    /// Identifies the nested saga (such as a loop element) within which the child rolls back. It is 0 for the top-level workflow's saga.
    /// </summary>
    public ulong Saga { get; init; }

    /// <summary>The child workflow that forms that saga, or zero if this child forms it.</summary>
    public WorkflowId SagaChild { get; init; }

    /// <summary>For a compensation, the facts that it reverses, as in <see cref="UndoFact.Covers"/>. It is 0 for any other child.</summary>
    public ulong Covers { get; init; }

    public bool BeginsSaga => Saga != 0 && SagaChild == default && Covers == 0;

    /// <summary>Returns the placement hash (the first half of the ID) of a child, which is always in its parent's bucket.</summary>
    public static ulong PlaceOf(WorkflowId parent, int task, int round) =>
        Buckets.InSameBucket(parent.Place, StableHash.Of(StableHash.Of(parent.Place, parent.Content), (ulong)task << 32 | (uint)round));

    public static Lineage Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields >= Fields);
        var lineage = new Lineage(
            reader.ReadId(), reader.ReadId(), reader.ReadIndex(), reader.ReadIndex(), reader.ReadIndex(), reader.ReadUInt64(),
            reader.ReadUInt64(), reader.ReadList(DependencyOutcome.Read), reader.ReadId());
        return fields < Fields + SagaFields
            ? lineage
            : lineage with { Saga = reader.ReadUInt64(), SagaChild = reader.ReadId(), Covers = reader.ReadUInt64() };
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        var hasSagaFields = Saga != 0 || Covers != 0;
        writer.WriteArrayHeader(hasSagaFields ? Fields + SagaFields : Fields);
        writer.WriteId(Root);
        writer.WriteId(Parent);
        writer.Write(Task);
        writer.Write(Round);
        writer.Write(Attempt);
        writer.Write(Key);
        writer.Write(Path);
        writer.WriteList(InputOutcomes, DependencyOutcome.Write);
        writer.WriteId(Source);
        if (!hasSagaFields) return;
        writer.Write(Saga);
        writer.WriteId(SagaChild);
        writer.Write(Covers);
    });
}

/// <summary>
/// The final state of a task that another task or child depends on, with the hash of its result. Unlike a dot, it is equal on both sides of
/// a partition if the results are equal.
/// </summary>
internal readonly record struct DependencyOutcome(int Task, TaskState State, ulong Hash)
{
    // An input without a dot has no result, and stores the task's state in place of the hash.
    public static DependencyOutcome Of(TaskInput input) =>
        input.Dot == default ? new(input.Task, (TaskState)(byte)input.Hash, 0) : new(input.Task, TaskState.Succeeded, input.Hash);

    public static void Write(ref MessagePackWriter writer, DependencyOutcome outcome)
    {
        writer.WriteArrayHeader(3);
        writer.Write(outcome.Task);
        writer.Write((byte)outcome.State);
        writer.Write(outcome.Hash);
    }

    public static DependencyOutcome Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(3);
        return new DependencyOutcome(reader.ReadIndex(), (TaskState)reader.ReadByte(), reader.ReadUInt64());
    }
}
