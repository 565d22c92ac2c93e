using MessagePack;
using Swim.Core.Api;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Sealing.Rows;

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
    public static void Write(ref MessagePackWriter writer, in HistoryRow row, int kind)
    {
        writer.Write(kind);
        writer.Write(row.Place.Created.Value);
        writer.WriteIdFields(row.Place.Id);
        writer.Write(row.Pack);
        writer.Write(row.FinishedMs - row.Place.Created.PhysicalMs);
        writer.Write(row.LastWriteMs - row.FinishedMs);
        writer.Write(row.RetentionMs);
        writer.Write(row.Details.Span);
    }

    public static void ReadBlock(byte[] block, IReadOnlyList<RunKind> kinds, List<HistoryRow> into)
    {
        var reader = new MessagePackReader(block);
        while (!reader.End)
        {
            var kind = kinds[reader.ReadInt32()];
            var place = new ListPlace(new HlcTimestamp(reader.ReadUInt64()), reader.ReadIdFields());
            var pack = reader.ReadInt32();
            var finishedMs = place.Created.PhysicalMs + reader.ReadInt64();
            var lastWriteMs = finishedMs + reader.ReadInt64();
            into.Add(new HistoryRow(kind, place, pack, finishedMs, lastWriteMs, reader.ReadInt64(), reader.ReadBytes()!.Value.First));
        }
    }
}
