using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The kind of a <c>DecisionInput</c>. The values match <c>DecisionInput.Kind</c> in workers.proto.</summary>
internal enum InputKind : byte
{
    /// <summary>The run has started.</summary>
    Started = 1,

    /// <summary>A call has succeeded.</summary>
    Succeeded = 2,

    /// <summary>A call has failed.</summary>
    Failed = 3,

    /// <summary>The deadline of a wait has passed.</summary>
    Due = 4,

    /// <summary>A wait has received a signal.</summary>
    Event = 5,

    /// <summary>The run is asked to stop, because of a cancellation or a timeout.</summary>
    Cancelled = 6,
}

/// <summary>
/// An event that is delivered to a workflow method, such as the result of a call or a signal. <c>Step</c> is the number of the call or wait
/// that the event belongs to. The message of the same name in workers.proto says which fields each kind uses.
/// </summary>
internal sealed record DecisionInput(InputKind Kind, int Step = 0)
{
    private const int Fields = 7;

    // The encoding. `Then` appends a field that is omitted while it has its default value.
    private static readonly WireForm<DecisionInput> Form = new WireForm<DecisionInput>(Fields, WriteFields, ReadFields)
        .Then(
            static input => input.AtMs != 0,
            static (ref to, input) => to.Write(input.AtMs),
            static (ref from, input) => input with { AtMs = from.ReadCount() });

    /// <summary>The arguments, result or signal payload, as JSON.</summary>
    public ReadOnlyMemory<byte> Json { get; init; }

    /// <summary>The error code of a failed call, or the reason why the run is asked to stop.</summary>
    public string Code { get; init; } = "";

    public string Message { get; init; } = "";

    /// <summary>The ID of the received signal, for <c>InputKind.Event</c>.</summary>
    public string EventId { get; init; } = "";

    /// <summary>The run's random seed, for <c>InputKind.Started</c>.</summary>
    public ulong Seed { get; init; }

    /// <summary>
    /// The run's time at which the input happened, or 0. The journal keeps it only for a decision that has depended on it.
    /// </summary>
    public long AtMs { get; init; }

    public static void Write(ref MessagePackWriter writer, DecisionInput input) => Form.Write(ref writer, input);

    public static DecisionInput Read(ref MessagePackReader reader) => Form.Read(ref reader);

    private static void WriteFields(ref MessagePackWriter writer, DecisionInput input)
    {
        writer.Write((byte)input.Kind);
        writer.Write(input.Step);
        writer.Write(input.Json.Span);
        writer.Write(input.Code);
        writer.Write(input.Message);
        writer.Write(input.EventId);
        writer.Write(input.Seed);
    }

    private static DecisionInput ReadFields(ref MessagePackReader from) =>
        new(from.ReadOneOf(InputKind.Started, InputKind.Cancelled), from.ReadIndex())
        {
            Json = from.ReadBinary(),
            Code = from.ReadText(),
            Message = from.ReadText(),
            EventId = from.ReadText(),
            Seed = from.ReadUInt64(),
        };
}
