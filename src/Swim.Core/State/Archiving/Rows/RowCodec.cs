using MessagePack;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Serializes the summary rows of a history file. A row's kind (its namespace, name and state) repeats often, so each section lists its
/// kinds once and rows refer to them by index. See docs/internals/protocol.md.
/// </summary>
internal static class RowCodec
{
    public static void WriteKind(ref MessagePackWriter writer, RunKind kind)
    {
        writer.WriteArrayHeader(4);
        writer.Write(kind.Namespace);
        writer.Write(kind.Name);
        writer.Write((byte)kind.State);
        writer.Write(kind.IsChild);
    }

    public static RunKind ReadKind(ref MessagePackReader reader)
    {
        reader.ExpectFields(4);
        return new RunKind(reader.ReadText(), reader.ReadText(), (WorkflowState)reader.ReadByte(), reader.ReadBoolean());
    }

    /// <summary>
    /// Writes a row. The finish time is relative to the submission, and the last write is relative to the finish time, because small
    /// numbers take fewer bytes.
    /// </summary>
    public static void Write(ref MessagePackWriter writer, in HistoryRow row, int kindIndex)
    {
        writer.Write(kindIndex);
        writer.Write(row.ListPosition.Created.Value);
        writer.WriteIdFields(row.ListPosition.Id);
        writer.Write(row.EntryOrdinal);
        writer.Write(row.FinishedMs - row.ListPosition.Created.PhysicalMs);
        writer.Write(row.LastWriteMs - row.FinishedMs);
        writer.Write(row.RetentionMs);
        writer.Write(row.Details.Span);
        if (row.Dormant is not { } dormant) return;
        writer.Write((byte)dormant.Before.Activity);
        writer.Write(dormant.Before.DueMs);
        writer.Write(dormant.WakeMs);
        writer.Write(dormant.IsHeld);
    }

    public static void ReadBlock(byte[] block, IReadOnlyList<RunKind> kinds, List<HistoryRow> rows)
    {
        var reader = new MessagePackReader(block);
        while (!reader.End)
        {
            var kind = kinds[reader.ReadInt32()];
            var position = new ListPlace(new HlcTimestamp(reader.ReadUInt64()), reader.ReadIdFields());
            var entryOrdinal = reader.ReadInt32();
            var finishedMs = position.Created.PhysicalMs + reader.ReadInt64();
            var lastWriteMs = finishedMs + reader.ReadInt64();
            var row = new HistoryRow(
                kind, position, entryOrdinal, finishedMs, lastWriteMs, reader.ReadInt64(), reader.ReadBytes()!.Value.First);
            rows.Add(row.Section == SectionKind.Open ? row with { Dormant = ReadActivity(ref reader) } : row);
        }
    }

    private static DormantActivity ReadActivity(ref MessagePackReader reader) =>
        new(new DueActivity((RunActivity)reader.ReadByte(), reader.ReadInt64()), reader.ReadInt64(), reader.ReadBoolean());
}
