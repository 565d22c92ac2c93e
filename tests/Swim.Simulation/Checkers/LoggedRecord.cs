using MessagePack;
using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>What checkers need of a record that a node hands to its log.</summary>
internal sealed record LoggedRecord(List<DeltaFrame> Frames, List<int> DroppedBuckets)
{
    private const int FieldsWithDrops = 4;

    public static LoggedRecord Read(ReadOnlyMemory<byte> bytes)
    {
        var record = new LoggedRecord([], []);
        var reader = new MessagePackReader(bytes);
        var fields = reader.ReadArrayHeader();
        reader.Skip();
        for (var left = reader.ReadArrayHeader(); left > 0; left--) record.Frames.Add(DeltaFrameCodec.Read(ref reader));
        if (fields < FieldsWithDrops) return record;

        reader.Skip();
        for (var left = reader.ReadArrayHeader() / 2; left > 0; left--)
        {
            record.DroppedBuckets.Add(reader.ReadInt32());
            reader.Skip();
        }

        return record;
    }
}
