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

    private const int Fields = 4;

    /// <summary>When it came, by the wall clock, where its stamp does not tell that; else 0.</summary>
    public long AtUnixMs { get; init; }

    // The stamp is part of the key, or a copy that was written later would take its place.
    public Subkey KeyAt(HlcTimestamp stamp) => new(StableHash.Of(Name), StableHash.Of(Id), stamp.Value);

    public static EventValue Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields >= Fields);
        var sent = new EventValue(reader.ReadText(), reader.ReadText(), reader.ReadBinary(SignalCommand.PayloadBytesMax), reader.ReadText());
        return fields > Fields ? sent with { AtUnixMs = reader.ReadInt64() } : sent;
    }

    /// <summary>When the event of a cell came. Its payload is not copied.</summary>
    public static long TimeOf(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        if (reader.ReadArrayHeader() == Fields) return cell.Timestamp.PhysicalMs;
        for (var field = 0; field < Fields; field++) reader.Skip();
        return reader.ReadInt64();
    }

    /// <summary>Returns the payload for a copy of the cell. The copy keeps the event's time, although it gets a new stamp.</summary>
    public static byte[] CopyOf(Cell cell) => (CellPayloads.Read(cell, Read) with { AtUnixMs = TimeOf(cell) }).Encode();

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(AtUnixMs == 0 ? Fields : Fields + 1);
        writer.Write(Name);
        writer.Write(Id);
        writer.Write(Payload);
        writer.Write(By);
        if (AtUnixMs != 0) writer.Write(AtUnixMs);
    });
}
