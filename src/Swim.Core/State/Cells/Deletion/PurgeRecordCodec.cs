using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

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
internal static class PurgeRecordCodec
{
    public static void Write(ref MessagePackWriter writer, IReadOnlyList<PurgeRecord> purges)
    {
        writer.WriteArrayHeader(purges.Count);
        foreach (var purge in purges)
        {
            writer.WriteArrayHeader(purge.RetiredWriters.Count == 0 ? 4 : 5);
            writer.Write(purge.Bucket);
            writer.Write(purge.LowWaterMark.Value);
            WriteIds(ref writer, purge.DroppedTombstones);
            WriteIds(ref writer, purge.Quarantined);
            if (purge.RetiredWriters.Count > 0) WriteRetired(ref writer, purge.RetiredWriters);
        }
    }

    public static List<PurgeRecord> Read(ref MessagePackReader reader)
    {
        var purges = new List<PurgeRecord>();
        for (var remaining = reader.ReadArrayHeader(); remaining > 0; remaining--)
        {
            var fields = reader.ReadArrayHeader();
            if (fields is not (4 or 5))
                throw new MessagePackSerializationException("This version does not know this form of deletion records.");
            var purge = new PurgeRecord(
                Buckets.Read(ref reader), new HlcTimestamp(reader.ReadUInt64()), ReadIds(ref reader), ReadIds(ref reader));
            purges.Add(fields == 4 ? purge : purge with { RetiredWriters = ReadRetired(ref reader) });
        }

        return purges;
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
        var length = reader.ReadArrayHeader();
        if (length % 2 != 0) throw new MessagePackSerializationException("Retired writers must be pairs of numbers.");
        var retired = new List<(ulong, ulong)>();
        for (var remaining = length / 2; remaining > 0; remaining--) retired.Add((reader.ReadUInt64(), reader.ReadUInt64()));
        return retired;
    }

    /// <summary>
    /// Writes a bucket's low-water mark and quarantined cells to a checkpoint. The tombstones are in the preceding frame, with the other
    /// cells.
    /// </summary>
    public static void WriteState(ref MessagePackWriter writer, Bucket bucket)
    {
        var tombstones = bucket.Tombstones;
        writer.WriteArrayHeader(2);
        writer.Write(tombstones.LowWaterMark.Value);
        if (tombstones.QuarantinedCells.Count == 0) writer.WriteNil();
        else DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(bucket.Number, [.. tombstones.QuarantinedCells], null));
    }

    /// <summary>
    /// Reads the form that <c>WriteState</c> writes. A damaged bucket gets no low-water mark, because it may be missing older workflows.
    /// </summary>
    public static void ReadState(ref MessagePackReader reader, TombstoneTable tombstones, bool isPossiblyDamaged)
    {
        // In a checkpoint from a version without deletion, the block ends after the frame.
        if (reader.End) return;
        reader.ReadArrayHeader();
        var lowWaterMark = new HlcTimestamp(reader.ReadUInt64());
        if (!isPossiblyDamaged) tombstones.RaiseLowWaterMark(lowWaterMark);
        if (!reader.TryReadNil()) tombstones.Quarantine(DeltaFrameCodec.Read(ref reader).Cells);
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
        var length = reader.ReadArrayHeader();
        if (length % 2 != 0) throw new MessagePackSerializationException("IDs must be pairs of numbers.");
        var ids = new List<WorkflowId>();
        for (var remaining = length / 2; remaining > 0; remaining--) ids.Add(new WorkflowId(reader.ReadUInt64(), reader.ReadUInt64()));
        return ids;
    }
}
