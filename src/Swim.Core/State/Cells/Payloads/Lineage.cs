using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>Where a child stands in its tree. Part of its ID, so it has nothing that two planners would choose differently.</summary>
/// <param name="Root">The top-level workflow.</param>
/// <param name="Parent">Whose task runs it.</param>
/// <param name="Task">The index of that task.</param>
/// <param name="Round">The generation in which that task started it.</param>
/// <param name="Attempt">From 1; higher where an earlier child was stopped by mistake.</param>
/// <param name="Key">The idempotency key of that task. The child's keys are made from it.</param>
/// <param name="Path">The same without rounds.</param>
/// <param name="Given">How the parent's tasks that the child names had ended.</param>
/// <param name="Source">The child whose results are the elements, where the input has only their hashes; else zero.</param>
internal sealed record Lineage(
    WorkflowId Root, WorkflowId Parent, int Task, int Round, int Attempt, ulong Key, ulong Path, IReadOnlyList<GivenEnd> Given,
    WorkflowId Source)
{
    private const int Fields = 9;
    private const int SagaFields = 3;

    /// <summary>Names the element within which it rolls back; 0 for the top-level workflow.</summary>
    public ulong Saga { get; init; }

    /// <summary>The child that is that element; zero where this one is.</summary>
    public WorkflowId SagaChild { get; init; }

    /// <summary>Of an undo: which facts of its effect it answers, as <see cref="UndoFact.Covers"/>. Else 0.</summary>
    public ulong Covers { get; init; }

    public bool BeginsSaga => Saga != 0 && SagaChild == default && Covers == 0;

    /// <summary>The first half of a child's ID: in its parent's bucket.</summary>
    public static ulong PlaceOf(WorkflowId parent, int task, int round) =>
        Buckets.Beside(parent.Place, StableHash.Of(StableHash.Of(parent.Place, parent.Content), (ulong)task << 32 | (uint)round));

    public static Lineage Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields >= Fields);
        var lineage = new Lineage(
            reader.ReadId(), reader.ReadId(), reader.ReadIndex(), reader.ReadIndex(), reader.ReadIndex(), reader.ReadUInt64(),
            reader.ReadUInt64(), reader.ReadList(GivenEnd.Read), reader.ReadId());
        return fields < Fields + SagaFields
            ? lineage
            : lineage with { Saga = reader.ReadUInt64(), SagaChild = reader.ReadId(), Covers = reader.ReadUInt64() };
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        var isOfSaga = Saga != 0 || Covers != 0;
        writer.WriteArrayHeader(isOfSaga ? Fields + SagaFields : Fields);
        writer.WriteId(Root);
        writer.WriteId(Parent);
        writer.Write(Task);
        writer.Write(Round);
        writer.Write(Attempt);
        writer.Write(Key);
        writer.Write(Path);
        writer.WriteList(Given, GivenEnd.Write);
        writer.WriteId(Source);
        if (!isOfSaga) return;
        writer.Write(Saga);
        writer.WriteId(SagaChild);
        writer.Write(Covers);
    });
}

/// <summary>How a task ended, with the hash of its result. The same on both sides of a partition if the result is.</summary>
internal readonly record struct GivenEnd(int Task, TaskState State, ulong Hash)
{
    public static GivenEnd Of(TaskInput input) =>
        input.Dot == default ? new(input.Task, (TaskState)(byte)input.Hash, 0) : new(input.Task, TaskState.Succeeded, input.Hash);

    public static void Write(ref MessagePackWriter writer, GivenEnd end)
    {
        writer.WriteArrayHeader(3);
        writer.Write(end.Task);
        writer.Write((byte)end.State);
        writer.Write(end.Hash);
    }

    public static GivenEnd Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(3);
        return new GivenEnd(reader.ReadIndex(), (TaskState)reader.ReadByte(), reader.ReadUInt64());
    }
}
