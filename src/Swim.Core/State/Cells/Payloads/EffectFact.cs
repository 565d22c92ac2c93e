using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell of kind <see cref="CellKind.Effect"/>, which records a fact about an effect or its compensation (undo). An effect
/// is what a task did under one idempotency key. These facts are only ever added, and every node derives the pending compensations of a
/// saga from them.
/// </summary>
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

/// <summary>
/// Specifies what an <c>EffectFact</c> records. The first two kinds describe an attempt, and the others describe a compensation.
/// </summary>
internal enum EffectFactKind : byte
{
    Claimed = 1,
    Succeeded = 2,
    UndoStarted = 3,
    Undone = 4,
    UndoFailed = 5,

    /// <summary>The compensation counts as never started, because it was called off or a user has retried it.</summary>
    UndoDropped = 6,

    /// <summary>The compensation is no longer required, for example because an operator has waived it.</summary>
    Waived = 7,
}

/// <summary>Tracks whether a claimed attempt has finished, for a task that is compensated even if it didn't succeed.</summary>
internal enum ClaimEndState : byte
{
    /// <summary>The end isn't tracked, because the compensation requires a success, or because release 0.4 wrote the claim.</summary>
    Untracked = 0,

    /// <summary>The attempt can still take effect at any time, until another fact records that it has finished.</summary>
    Awaited = 1,

    /// <summary>
    /// The attempt has finished without success. Release 0.4 reads this as another claim, so it also runs the compensation again.
    /// </summary>
    Ended = 2,
}

/// <summary>
/// Records that an attempt was claimed (assigned to a node) or has succeeded. It holds everything that is needed to start the compensation.
/// <c>Token</c> is the attempt's fencing token.
/// </summary>
internal sealed record AttemptFact(EffectFactKind Kind, WorkflowId Workflow, int Task, int Generation, ulong Token) : EffectFact(Kind)
{
    private const int Fields = 9;

    /// <summary>The child workflow that forms the nested saga in which the attempt ran, or zero for none.</summary>
    public WorkflowId SagaChild { get; init; }

    /// <summary>True if the compensation must run even though it isn't known whether the attempt took effect.</summary>
    public bool IsUndoneIfUnknown { get; init; }

    /// <summary>The outcomes of the other tasks that the attempt received.</summary>
    public IReadOnlyList<DependencyOutcome> InputOutcomes { get; init; } = [];

    /// <summary>
    /// The result of a successful attempt, as JSON. It is empty if the compensation doesn't read it, or if it didn't fit.
    /// </summary>
    public Blob Output { get; init; } = Blob.Of(default);

    public ClaimEndState End { get; init; }

    public static AttemptFact Read(EffectFactKind kind, int fields, ref MessagePackReader reader)
    {
        CellPayloads.Expect(fields >= Fields);
        return new AttemptFact(kind, reader.ReadId(), reader.ReadIndex(), reader.ReadIndex(), reader.ReadUInt64())
        {
            SagaChild = reader.ReadId(),
            IsUndoneIfUnknown = reader.ReadBoolean(),
            InputOutcomes = reader.ReadList(DependencyOutcome.Read),
            Output = Blob.ReadWithoutCopy(ref reader),
            End = fields > Fields ? (ClaimEndState)reader.ReadByte() : ClaimEndState.Untracked,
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
        writer.WriteList(InputOutcomes, DependencyOutcome.Write);
        Output.Write(ref writer);
        writer.Write((byte)End);
    });
}

/// <summary>Records the progress of a compensation.</summary>
/// <param name="Kind">What has happened to the compensation.</param>
/// <param name="Covers">
/// The facts that the compensation reverses: <see cref="CoversSuccess"/>, or a hash of the known claims if the effect has no success.
/// </param>
/// <param name="Number">The compensation's number among those with the same <paramref name="Covers"/>, starting at 1.</param>
/// <param name="Child">The child workflow that runs the compensation, or zero for none.</param>
internal sealed record UndoFact(EffectFactKind Kind, ulong Covers, int Number, WorkflowId Child = default) : EffectFact(Kind)
{
    public const ulong CoversSuccess = 1;

    private const int Fields = 6;

    /// <summary>The error code of a failed compensation, or an empty string.</summary>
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
