using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>What a cell of kind <see cref="CellKind.Effect"/> says. An effect is what a task did under one idempotency key.</summary>
internal abstract record EffectFact(EffectFactKind Kind)
{
    public static EffectFact Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields >= 1);
        var kind = (EffectFactKind)reader.ReadByte();
        return kind is EffectFactKind.Claimed or EffectFactKind.Succeeded
            ? AttemptFact.Read(kind, fields, ref reader)
            : UndoFact.Read(kind, fields, ref reader);
    }

    public abstract byte[] Encode();
}

internal enum EffectFactKind : byte
{
    Claimed = 1,
    Succeeded = 2,
    UndoStarted = 3,
    Undone = 4,
    UndoFailed = 5,

    /// <summary>That undo counts as never started: it was called off, or somebody retried it.</summary>
    UndoDropped = 6,
    Waived = 7,
}

/// <summary>What is known of the end of a claimed attempt whose undo also runs without a success.</summary>
internal enum ClaimEnd : byte
{
    /// <summary>Nobody notes it: the undo needs a success, or the claim is of release 0.4.</summary>
    Untracked = 0,

    /// <summary>The attempt may have its effect at any time, until another fact says that it has ended.</summary>
    Awaited = 1,

    /// <summary>It has ended without a success. Release 0.4 reads this as one more claim, and so runs the undo again too.</summary>
    Ended = 2,
}

/// <summary>An attempt was claimed, or has succeeded. It has all that an undo needs to be started.</summary>
internal sealed record AttemptFact(EffectFactKind Kind, WorkflowId Workflow, int Task, int Generation, ulong Token) : EffectFact(Kind)
{
    private const int Fields = 9;

    /// <summary>The element in which it ran; zero for none.</summary>
    public WorkflowId SagaChild { get; init; }

    public bool IsUndoneIfUnknown { get; init; }

    public IReadOnlyList<GivenEnd> Given { get; init; } = [];

    /// <summary>Of a success: JSON. Empty where the compensation does not read it, or there was no room.</summary>
    public Blob Output { get; init; } = Blob.Of(default);

    public ClaimEnd End { get; init; }

    public static AttemptFact Read(EffectFactKind kind, int fields, ref MessagePackReader reader)
    {
        CellPayloads.Expect(fields >= Fields);
        return new AttemptFact(kind, reader.ReadId(), reader.ReadIndex(), reader.ReadIndex(), reader.ReadUInt64())
        {
            SagaChild = reader.ReadId(),
            IsUndoneIfUnknown = reader.ReadBoolean(),
            Given = reader.ReadList(GivenEnd.Read),
            Output = Blob.ReadShared(ref reader),
            End = fields > Fields ? (ClaimEnd)reader.ReadByte() : ClaimEnd.Untracked,
        };
    }

    public override byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(Fields + 1);
        writer.Write((byte)Kind);
        writer.WriteId(Workflow);
        writer.Write(Task);
        writer.Write(Generation);
        writer.Write(Token);
        writer.WriteId(SagaChild);
        writer.Write(IsUndoneIfUnknown);
        writer.WriteList(Given, GivenEnd.Write);
        Output.Write(ref writer);
        writer.Write((byte)End);
    });
}

/// <summary>What became of an undo.</summary>
/// <param name="Kind">Which step.</param>
/// <param name="Covers"><see cref="CoversSuccess"/>, or a hash of the claims that were known of an effect without a success.</param>
/// <param name="Number">From 1 among the undos that cover the same.</param>
/// <param name="Child">The undo; zero where there is none.</param>
internal sealed record UndoFact(EffectFactKind Kind, ulong Covers, int Number, WorkflowId Child = default) : EffectFact(Kind)
{
    public const ulong CoversSuccess = 1;

    private const int Fields = 6;

    public string Code { get; init; } = "";

    public string Message { get; init; } = "";

    public static UndoFact Read(EffectFactKind kind, int fields, ref MessagePackReader reader)
    {
        CellPayloads.Expect(fields >= Fields);
        var fact = new UndoFact(kind, reader.ReadUInt64(), reader.ReadIndex(), reader.ReadId());
        return fact with { Code = reader.ReadText(), Message = reader.ReadText() };
    }

    public override byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(Fields);
        writer.Write((byte)Kind);
        writer.Write(Covers);
        writer.Write(Number);
        writer.WriteId(Child);
        writer.Write(Code);
        writer.Write(Message);
    });
}
