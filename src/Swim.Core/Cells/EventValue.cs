using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>An event as it was sent. <paramref name="Payload"/> is canonical JSON.</summary>
internal sealed record EventValue(string Name, string Id, byte[] Payload, string By)
{
    /// <summary>Most events of one workflow.</summary>
    public const int CountMax = 100_000;

    // The stamp is part of the key, or a copy that was written later would take its place.
    public Subkey KeyAt(HlcTimestamp stamp) => new(StableHash.Of(Name), StableHash.Of(Id), stamp.Value);

    public static EventValue Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 4);
        return new EventValue(reader.ReadText(), reader.ReadText(), reader.ReadBinary(SignalCommand.PayloadBytesMax), reader.ReadText());
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(4);
        writer.Write(Name);
        writer.Write(Id);
        writer.Write(Payload);
        writer.Write(By);
    });
}
