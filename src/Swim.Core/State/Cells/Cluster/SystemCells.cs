using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>A member that was taken off the ring for good, as it was up to a boot epoch.</summary>
/// <param name="Node">Which.</param>
/// <param name="Epoch">Its boot counter then: what it does in a later life, with nothing of this one, is another matter.</param>
/// <param name="By">The node that wrote it.</param>
/// <param name="AtUnixMs">When, by that node's clock.</param>
public sealed record Removal(NodeId Node, ulong Epoch, NodeId By, long AtUnixMs);

/// <summary>
/// The cells of the system bucket: their keys and the bytes of their values. They belong to no workflow; all of them stand under
/// one id, which no other bucket's cells are looked up by.
/// </summary>
internal static class SystemCells
{
    /// <summary>Stands where cells of workflows name theirs.</summary>
    public static readonly WorkflowId Id;

    /// <summary>Where the removal of a node at an epoch stands: two removals never contend for a cell.</summary>
    public static CellKey KeyOfRemoval(NodeId node, ulong epoch) => new(Id, CellKind.MemberRemoved, new Subkey(node.Value, epoch));

    /// <summary>
    /// Where it stands that the cluster uses a language level. No cell takes the place of another, so the level never falls.
    /// </summary>
    public static CellKey KeyOfLevel(int level) => new(Id, CellKind.LevelRaised, new Subkey((ulong)level));

    /// <summary>Bytes of a removal: <c>[by, at]</c>; the rest is the key.</summary>
    public static byte[] Encode(Removal removal) => Encode(removal.By, removal.AtUnixMs);

    /// <summary>Bytes of who wrote something, and when by that node's clock.</summary>
    public static byte[] Encode(NodeId by, long atUnixMs)
    {
        var buffer = new ArrayBufferWriter<byte>(24);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(2);
        writer.Write(by.Value);
        writer.Write(atUnixMs);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Reads the level of a key; throws <see cref="MessagePackSerializationException"/> on anything else.</summary>
    public static int ReadLevel(in CellKey key, ref MessagePackReader reader)
    {
        Malformed.Unless(key.Subkey is { A: > 0 and <= int.MaxValue, B: 0, C: 0 }, "a level is a number from 1 on");
        Malformed.Skip(ref reader);
        return (int)key.Subkey.A;
    }

    /// <summary>The removal of a cell that was checked.</summary>
    public static Removal Removal(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadRemoval(cell.Key, ref reader);
    }

    /// <summary>Reads a removal; throws <see cref="MessagePackSerializationException"/> on anything else.</summary>
    public static Removal ReadRemoval(in CellKey key, ref MessagePackReader reader)
    {
        Malformed.Unless(key.Subkey is { A: > 0, B: > 0, C: 0 } && reader.ReadArrayHeader() >= 2, "a removal names node and epoch");
        return new Removal(new NodeId(key.Subkey.A), key.Subkey.B, new NodeId(reader.ReadUInt64()), reader.ReadInt64());
    }
}
