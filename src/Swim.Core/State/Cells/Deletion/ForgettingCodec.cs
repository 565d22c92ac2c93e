using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Serializes the state of deletion for this node's own log and checkpoints. The read methods throw
/// <see cref="MessagePackSerializationException"/> for malformed input.
/// <para>There are two forms:</para>
/// <list type="bullet">
/// <item>A log record has a list of purges, each <c>[bucket, low-water mark, dropped tombstones, quarantined workflows]</c>. A fifth field,
/// <c>[writer, seq, …]</c>, follows if writers are retired.</item>
/// <item>In a checkpoint, a bucket's frame of cells is followed by <c>[low-water mark, frame of quarantined cells or nil]</c>.</item>
/// </list>
/// </summary>
internal static class ForgettingCodec
{
    public static void Write(ref MessagePackWriter writer, IReadOnlyList<Forgetting> forgettings)
    {
        writer.WriteArrayHeader(forgettings.Count);
        foreach (var forgetting in forgettings)
        {
            writer.WriteArrayHeader(forgetting.Retired.Count == 0 ? 4 : 5);
            writer.Write(forgetting.Bucket);
            writer.Write(forgetting.Floor.Value);
            WriteIds(ref writer, forgetting.Dropped);
            WriteIds(ref writer, forgetting.SetAside);
            if (forgetting.Retired.Count > 0) WriteRetired(ref writer, forgetting.Retired);
        }
    }

    public static List<Forgetting> Read(ref MessagePackReader reader)
    {
        var forgettings = new List<Forgetting>();
        for (var left = reader.ReadArrayHeader(); left > 0; left--)
        {
            var fields = reader.ReadArrayHeader();
            if (fields is not (4 or 5))
                throw new MessagePackSerializationException("This version does not know this form of deletion records.");
            var forgetting = new Forgetting(Buckets.Read(ref reader), new HlcTimestamp(reader.ReadUInt64()), ReadIds(ref reader), ReadIds(ref reader));
            forgettings.Add(fields == 4 ? forgetting : forgetting with { Retired = ReadRetired(ref reader) });
        }

        return forgettings;
    }

    private static void WriteRetired(ref MessagePackWriter writer, IReadOnlyList<(ulong Writer, ulong Seq)> retired)
    {
        writer.WriteArrayHeader(retired.Count * 2);
        foreach (var (id, seq) in retired)
        {
            writer.Write(id);
            writer.Write(seq);
        }
    }

    private static List<(ulong Writer, ulong Seq)> ReadRetired(ref MessagePackReader reader)
    {
        var numbers = reader.ReadArrayHeader();
        if (numbers % 2 != 0) throw new MessagePackSerializationException("Retired writers must be pairs of numbers.");
        var retired = new List<(ulong, ulong)>();
        for (var left = numbers / 2; left > 0; left--) retired.Add((reader.ReadUInt64(), reader.ReadUInt64()));
        return retired;
    }

    /// <summary>
    /// Writes a bucket's low-water mark and quarantined cells to a checkpoint. The tombstones are in the preceding frame, with the other
    /// cells.
    /// </summary>
    public static void WriteState(ref MessagePackWriter writer, Bucket bucket)
    {
        var forgotten = bucket.Forgotten;
        writer.WriteArrayHeader(2);
        writer.Write(forgotten.Floor.Value);
        if (forgotten.Aside.Count == 0) writer.WriteNil();
        else DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(bucket.Number, [.. forgotten.Aside], null));
    }

    /// <summary>
    /// Reads the form that <c>WriteState</c> writes. A damaged bucket gets no low-water mark, because it may be missing older workflows.
    /// </summary>
    public static void ReadState(ref MessagePackReader reader, Forgotten forgotten, bool isPossiblyDamaged)
    {
        // In a checkpoint from a version without deletion, the block ends after the frame.
        if (reader.End) return;
        reader.ReadArrayHeader();
        var floor = new HlcTimestamp(reader.ReadUInt64());
        if (!isPossiblyDamaged) forgotten.Raise(floor);
        if (!reader.TryReadNil()) forgotten.SetAside(DeltaFrameCodec.Read(ref reader).Cells);
    }

    /// <summary>Writes workflow IDs as one flat array with two numbers for each ID.</summary>
    public static void WriteIds(ref MessagePackWriter writer, IReadOnlyList<WorkflowId> ids)
    {
        writer.WriteArrayHeader(ids.Count * 2);
        foreach (var id in ids)
        {
            writer.Write(id.Place);
            writer.Write(id.Content);
        }
    }

    /// <summary>Reads the form that <see cref="WriteIds"/> writes.</summary>
    public static List<WorkflowId> ReadIds(ref MessagePackReader reader)
    {
        var numbers = reader.ReadArrayHeader();
        if (numbers % 2 != 0) throw new MessagePackSerializationException("IDs must be pairs of numbers.");
        var ids = new List<WorkflowId>();
        for (var left = numbers / 2; left > 0; left--) ids.Add(new WorkflowId(reader.ReadUInt64(), reader.ReadUInt64()));
        return ids;
    }
}
