using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of the cell that links a child workflow to its parent and root. The child's ID is derived from it, so it contains nothing
/// that two planners could choose differently.
/// </summary>
/// <param name="Root">The top-level workflow of the tree.</param>
/// <param name="Parent">The workflow whose task runs the child.</param>
/// <param name="Task">The index of that task in the parent.</param>
/// <param name="Round">
/// The generation in which that task started the child. If a workflow method's call starts the child, it is the number of that step
/// instead.
/// </param>
/// <param name="Attempt">
/// Starts at 1, and is higher if the child replaces an earlier one, such as one that was stopped by mistake or a compensation that is
/// retried.
/// </param>
/// <param name="Key">The idempotency key of that task, from which the keys of the child's tasks are derived.</param>
/// <param name="Path">A hash that identifies that task within the tree. Unlike the key, it is the same in every round of the task.</param>
/// <param name="InputOutcomes">The outcomes of the parent's tasks that the child refers to.</param>
/// <param name="Source">
/// For a loop whose input has only the hashes of its elements, the child workflow whose results are those elements. Otherwise, it is zero.
/// </param>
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
/// The final state of a task that another task or child depends on, with the hash of its result. Unlike the dot (write ID) of the result,
/// it is equal on both sides of a partition if the results are equal.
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
