using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

internal enum InputKind : byte
{
    Started = 1,
    Succeeded = 2,
    Failed = 3,
    Due = 4,
    Event = 5,
    Cancelled = 6,
}

/// <summary>Something that has happened to a run. The message of the same name in workers.proto says which fields each kind has.</summary>
internal sealed record DecisionInput(InputKind Kind, int Step = 0)
{
    private const int Fields = 7;

    /// <summary>Canonical JSON.</summary>
    public ReadOnlyMemory<byte> Json { get; init; }

    public string Code { get; init; } = "";

    public string Message { get; init; } = "";

    public string EventId { get; init; } = "";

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
