using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// The payload of an event cell, which stores a signal that was sent to a workflow. <paramref name="Payload"/> is canonical JSON, and
/// <paramref name="By"/> is the sender.
/// </summary>
internal sealed record EventValue(string Name, string Id, byte[] Payload, string By)
{
    /// <summary>The maximum number of signals that one workflow can store.</summary>
    public const int CountMax = 100_000;

    private const int Fields = 4;

    /// <summary>The wall-clock time at which the signal arrived, or 0 if that is the time of the cell's timestamp.</summary>
    public long AtUnixMs { get; init; }

    // The timestamp is part of the key, because a duplicate that is written later would otherwise overwrite the original.
    public Subkey KeyAt(HlcTimestamp timestamp) => new(StableHash.Of(Name), StableHash.Of(Id), timestamp.Value);

    public static EventValue Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields >= Fields);
        var signal = new EventValue(
            reader.ReadText(), reader.ReadText(), reader.ReadBinary(SignalCommand.PayloadBytesMax), reader.ReadText());
        return fields > Fields ? signal with { AtUnixMs = reader.ReadInt64() } : signal;
    }

    /// <summary>Returns when a cell's signal arrived, without copying its payload.</summary>
    public static long ArrivalTimeOf(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        if (reader.ReadArrayHeader() == Fields) return cell.Timestamp.PhysicalMs;
        for (var field = 0; field < Fields; field++) reader.Skip();
        return reader.ReadInt64();
    }

    /// <summary>Returns the payload for a copy of the cell. The copy gets a new timestamp, but keeps the signal's arrival time.</summary>
    public static byte[] CopyOf(Cell cell) => (CellPayloads.Read(cell, Read) with { AtUnixMs = ArrivalTimeOf(cell) }).Encode();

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
