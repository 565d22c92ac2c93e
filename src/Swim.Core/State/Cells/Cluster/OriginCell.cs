using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>The value of an origin cell: who wrote it and when, and the members that the cluster had then.</summary>
internal static class OriginCell
{
    // As many as fit into a cell.
    private const int MembersMax = 7_000;

    public static byte[] Encode(NodeId by, long atUnixMs, IReadOnlyCollection<NodeId> members)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(3);
        writer.Write(by.Value);
        writer.Write(atUnixMs);
        writer.WriteArrayHeader(Math.Min(members.Count, MembersMax));
        foreach (var member in members.Take(MembersMax)) writer.Write(member.Value);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>The founder and the members that the cell names. Older nodes pass the cell on unchecked, so it may hold anything.</summary>
    public static List<NodeId> MembersOf(Cell cell)
    {
        List<NodeId> members = [new(cell.Key.Subkey.A)];
        try
        {
            var reader = new MessagePackReader(cell.Payload);
            if (reader.ReadArrayHeader() < 3) return members;
            reader.ReadUInt64();
            reader.ReadInt64();
            for (var left = reader.ReadArrayHeader(); left > 0; left--) members.Add(new NodeId(reader.ReadUInt64()));
            return members;
        }
        catch (Exception thrown) when (Malformed.Covers(thrown))
        {
            return members;
        }
    }
}
