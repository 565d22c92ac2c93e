using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The kind of a workflow method's step. The values match <c>WorkflowStepKind</c> in workflows.proto.</summary>
internal enum StepRowKind : byte
{
    Task = 1,

    /// <summary>A call of a flow, which is a workflow that a document defines.</summary>
    Flow = 2,

    /// <summary>A call of a child workflow method.</summary>
    Method = 3,
    Delay = 4,
    Event = 5,

    /// <summary>A signal, a request or a submission that the method sends to another workflow.</summary>
    Message = 6,
}

/// <summary>The state of a workflow method's step. The values match <c>WorkflowStepState</c> in workflows.proto.</summary>
internal enum StepRowState : byte
{
    Queued = 1,
    Running = 2,
    Retrying = 3,
    Waiting = 4,
    Blocked = 5,

    /// <summary>The step's child workflow has finished, but the method hasn't received the outcome yet.</summary>
    Ended = 6,
    Succeeded = 7,
    Failed = 8,
    TimedOut = 9,
    Cancelled = 10,
}

/// <summary>
/// One row in the list of a workflow method's steps: a call or wait, with its current state and its values. Times are in Unix milliseconds,
/// and 0 means none.
/// </summary>
internal sealed record StepRow(StepView View, StepRowKind Kind, StepRowState State)
{
    private const int Fields = 11;
    private const int OverheadBytes = 128;

    private static readonly WireForm<StepRow> Form = new WireForm<StepRow>(Fields, WriteFields, ReadFields)
        .Then(
            static row => row.Reply is not null,
            static (ref to, row) => to.WriteOptional(row.Reply, StepValueView.Write),
            static (ref from, row) => row with { Reply = from.ReadOptional(StepValueView.Read) });

    public StepValueView? Arguments { get; init; }

    public StepValueView? Result { get; init; }

    /// <summary>The value with which the method replied to a request. For an error reply, <see cref="Code"/> is set instead.</summary>
    public StepValueView? Reply { get; init; }

    /// <summary>The code of the error because of which the step failed, is being retried or is blocked.</summary>
    public string Code { get; init; } = "";

    public string Message { get; init; } = "";

    public int Attempt { get; init; }

    public long StartedMs { get; init; }

    public long FinishedMs { get; init; }

    /// <summary>The deadline of a wait, or the time of the next attempt.</summary>
    public long DueMs { get; init; }

    /// <summary>The approximate size of the row in a reply, in bytes.</summary>
    public int Size =>
        OverheadBytes + View.Name.Length + View.Source.Length + Code.Length + Message.Length + (Arguments?.Size ?? 0) + (Result?.Size ?? 0)
        + (Reply?.Size ?? 0);

    public static void Write(ref MessagePackWriter writer, StepRow row) => Form.Write(ref writer, row);

    public static StepRow Read(ref MessagePackReader reader) => Form.Read(ref reader);

    private static void WriteFields(ref MessagePackWriter writer, StepRow row)
    {
        StepView.Write(ref writer, row.View);
        writer.Write((byte)row.Kind);
        writer.Write((byte)row.State);
        writer.WriteOptional(row.Arguments, StepValueView.Write);
        writer.WriteOptional(row.Result, StepValueView.Write);
        writer.Write(row.Code);
        writer.Write(row.Message);
        writer.Write(row.Attempt);
        writer.Write(row.StartedMs);
        writer.Write(row.FinishedMs);
        writer.Write(row.DueMs);
    }

    private static StepRow ReadFields(ref MessagePackReader from) =>
        new(StepView.Read(ref from), (StepRowKind)from.ReadByte(), (StepRowState)from.ReadByte())
        {
            Arguments = from.ReadOptional(StepValueView.Read),
            Result = from.ReadOptional(StepValueView.Read),
            Code = from.ReadText(),
            Message = from.ReadText(),
            Attempt = from.ReadInt32(),
            StartedMs = from.ReadInt64(),
            FinishedMs = from.ReadInt64(),
            DueMs = from.ReadInt64(),
        };
}

/// <summary>
/// The arguments, result or reply of a step, as returned to clients. <c>Bytes</c> is the value's full size. <paramref name="Json"/> is
/// empty if the value is too large for a page.
/// </summary>
internal sealed record StepValueView(ReadOnlyMemory<byte> Json, int Bytes, string Summary)
{
    private const int Fields = 3;

    public int Size => Json.Length + Summary.Length;

    public static void Write(ref MessagePackWriter writer, StepValueView value)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(value.Json.Span);
        writer.Write(value.Bytes);
        writer.Write(value.Summary);
    }

    public static StepValueView Read(ref MessagePackReader reader) =>
        reader.ReadFields(Fields, static (ref from) => new StepValueView(from.ReadBinary(), from.ReadIndex(), from.ReadText()));
}
