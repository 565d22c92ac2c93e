using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>How far a workflow method's message to another workflow has come.</summary>
internal enum DeliveryStage : byte
{
    /// <summary>The message may have been sent to the record's run, and to no run before it that could still have it.</summary>
    Addressed = 1,

    /// <summary>The recipient has stored the request, and the sender has stopped waiting for the reply.</summary>
    Stored = 2,

    /// <summary>The step has its result or its error.</summary>
    Finished = 3,
}

/// <summary>
/// The progress of a message that a workflow method sends to another workflow. Each term (a planner's period of leadership) writes its own
/// cell, and the cell of the highest term counts.
/// </summary>
/// <param name="Stage">How far the message has come.</param>
/// <param name="Run">The recipient's run at which every further try must start, or zero if the message was never addressed.</param>
internal sealed record DeliveryRecord(DeliveryStage Stage, WorkflowId Run)
{
    private static readonly WireForm<DeliveryRecord> Form = new WireForm<DeliveryRecord>(
            4,
            static (ref to, record) =>
            {
                to.Write((byte)record.Stage);
                to.WriteId(record.Run);
                to.WriteOptional(record.Outcome, RequestReply.Write);
                to.Write(record.Generation);
            },
            static (ref from) => new DeliveryRecord(from.ReadOneOf(DeliveryStage.Addressed, DeliveryStage.Finished), from.ReadId())
            {
                Outcome = from.ReadOptional(RequestReply.Read),
                Generation = from.ReadIndex(),
            })
        .Then(
            static record => record.Call != default,
            static (ref to, record) => record.Call.Write(ref to),
            static (ref from, record) => record with { Call = CallId.Read(ref from) });

    /// <summary>The step's result or error. It is set only in the stage <c>Finished</c>.</summary>
    public RequestReply? Outcome { get; init; }

    /// <summary>The generation of the sending run. After a manual retry, a message that has failed is tried again.</summary>
    public int Generation { get; init; }

    /// <summary>The call ID that every further try of the submission must use, or zero while the one from the journal applies.</summary>
    public CallId Call { get; init; }

    public static Subkey KeyOf(ulong stepKey, Term term) => new(stepKey, (ulong)term.Round, term.Planner.Value);

    /// <summary>Returns the cell of the highest term for a step, or null.</summary>
    public static Cell? FindCell(WorkflowCells run, ulong stepKey) => run.CellsFrom(CellKind.Delivery, new Subkey(stepKey)).LastOrDefault();

    public static DeliveryRecord Of(Cell cell) => CellPayloads.Read(cell, Read);

    public static DeliveryRecord Read(ref MessagePackReader reader) => Form.Read(ref reader);

    /// <summary>Returns the outcome that counts in this generation of the sending run, or null.</summary>
    public RequestReply? OutcomeIn(int generation) => Outcome is { Code.Length: > 0 } && Generation < generation ? null : Outcome;

    public byte[] Encode() => CellPayloads.Write((ref writer) => Form.Write(ref writer, this));
}
