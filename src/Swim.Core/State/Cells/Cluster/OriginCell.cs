using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Serializes a cluster origin cell, which records who wrote it, when, and which members the cluster had at that time. Two origins without
/// a common member reveal that separate clusters have joined (see <c>ClusterOriginTracker</c>).
/// </summary>
internal static class OriginCell
{
    // About as many member IDs as fit in one cell.
    private const int MembersMax = 7_000;

    public static byte[] Encode(NodeId writtenBy, long atUnixMs, IReadOnlyCollection<NodeId> members)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(3);
        writer.Write(writtenBy.Value);
        writer.Write(atUnixMs);
        writer.WriteArrayHeader(Math.Min(members.Count, MembersMax));
        foreach (var member in members.Take(MembersMax)) writer.Write(member.Value);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Returns the cell's writer and the members that it lists. Older nodes forward this kind of cell without validating it, so a malformed
    /// payload is tolerated.
    /// </summary>
    public static List<NodeId> MembersOf(Cell cell)
    {
        // The subkey is the node that wrote the cell.
        List<NodeId> members = [new(cell.Key.Subkey.A)];
        try
        {
            var reader = new MessagePackReader(cell.Payload);
            if (reader.ReadArrayHeader() < 3) return members;
            reader.ReadUInt64();
            reader.ReadInt64();
            for (var remaining = reader.ReadArrayHeader(); remaining > 0; remaining--) members.Add(new NodeId(reader.ReadUInt64()));
            return members;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return members;
        }
    }
}
