using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Encodes and decodes the saved member list. The host keeps it in the data directory, so that a restarted node can find its peers.
/// </summary>
internal static class KnownMembers
{
    // Older releases can't read an additional field. So the epochs of graceful shutdowns are stored in a record's list of reporters, which
    // those releases ignore in this file.
    internal const int StoppedEpochsMax = RecordCodec.ReportersMax;

    private const int FormatVersion = 1;

    /// <summary>Encodes all members, ordered by ID, as <c>[1, [record, …]]</c>.</summary>
    public static byte[] Encode(MembersSnapshot snapshot)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(2);
        writer.Write(FormatVersion);
        writer.WriteArrayHeader(snapshot.Members.Count);
        foreach (var record in snapshot.Members.Values)
        {
            // The reporter list holds node IDs, so each epoch is stored as if it were an ID.
            var stopped = snapshot.StoppedEpochs.Of(record.Id).Select(static epoch => new NodeId(epoch)).ToArray();
            writer.WriteRaw(RecordCodec.Encode(record, stopped));
        }

        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Decodes the output of <see cref="Encode"/>. Returns false, with an empty list, if the bytes are invalid.</summary>
    public static bool TryDecode(ReadOnlyMemory<byte> bytes, out IReadOnlyList<MemberRecord> members) =>
        TryDecode(bytes, out members, out _);

    internal static bool TryDecode(ReadOnlyMemory<byte> bytes, out IReadOnlyList<MemberRecord> members, out StoppedEpochs stopped)
    {
        members = [];
        stopped = StoppedEpochs.None;
        try
        {
            var views = ReadViews(bytes);
            var records = new List<MemberRecord>(views.Count);
            foreach (var view in views)
            {
                if (!RecordCodec.TryDecodeMeta(view.Meta, out var meta)) return false;
                records.Add(new MemberRecord(view.Id, view.Standing.Epoch, view.Standing.Incarnation, view.Standing.State, meta));
                foreach (var epoch in view.Reporters.Span) stopped = stopped.With(view.Id, epoch.Value);
            }

            members = records;
            return true;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return false;
        }
    }

    private static List<RecordView> ReadViews(ReadOnlyMemory<byte> bytes)
    {
        var reader = new MessagePackReader(bytes);
        Malformed.ThrowUnless(reader.ReadArrayHeader() == 2 && reader.ReadInt32() == FormatVersion, "the list is of a known version");
        var views = new List<RecordView>();
        SwimCodec.ReadRecords(ref reader, views, int.MaxValue);
        Malformed.ThrowUnless(reader.End, "nothing follows the list");
        return views;
    }
}
