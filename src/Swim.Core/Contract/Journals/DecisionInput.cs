using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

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

    /// <summary>The arguments, result or signal payload, as canonical JSON.</summary>
    public ReadOnlyMemory<byte> Json { get; init; }

    /// <summary>The error code of a failed call, or the reason why the run is asked to stop.</summary>
    public string Code { get; init; } = "";

    public string Message { get; init; } = "";

    /// <summary>The ID of the received signal, for <c>InputKind.Event</c>.</summary>
    public string EventId { get; init; } = "";

    /// <summary>The run's random seed, for <c>InputKind.Started</c>.</summary>
    public ulong Seed { get; init; }

    public static void Write(ref MessagePackWriter writer, DecisionInput input)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write((byte)input.Kind);
        writer.Write(input.Step);
        writer.Write(input.Json.Span);
        writer.Write(input.Code);
        writer.Write(input.Message);
        writer.Write(input.EventId);
        writer.Write(input.Seed);
    }

    public static DecisionInput Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) => new DecisionInput(from.ReadOneOf(InputKind.Started, InputKind.Cancelled), from.ReadIndex())
        {
            Json = from.ReadBinary(),
            Code = from.ReadText(),
            Message = from.ReadText(),
            EventId = from.ReadText(),
            Seed = from.ReadUInt64(),
        });
}
