using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Records that a member has been permanently removed from the cluster.</summary>
/// <param name="Node">The removed member.</param>
/// <param name="Epoch">
/// The member's epoch (its startup counter) at the time. The removal doesn't apply if the node later returns without its old state.
/// </param>
/// <param name="By">The node that wrote the removal.</param>
/// <param name="AtUnixMs">When the removal was written, by the writing node's clock.</param>
internal sealed record Removal(NodeId Node, ulong Epoch, NodeId By, long AtUnixMs);

/// <summary>
/// Defines the keys and payloads of cells in the system bucket, which holds cluster-wide state. These cells belong to no workflow, so they
/// all use one placeholder workflow ID.
/// </summary>
internal static class SystemCells
{
    /// <summary>The placeholder workflow ID of all system cells, which is zero.</summary>
    public static readonly WorkflowId Id;

    /// <summary>
    /// Returns the key of a node's removal at an epoch. The epoch is part of the key, so two removals never overwrite each other.
    /// </summary>
    public static CellKey KeyOfRemoval(NodeId node, ulong epoch) => new(Id, CellKind.MemberRemoved, new Subkey(node.Value, epoch));

    /// <summary>
    /// Returns the key that records the use of a language level. Each level has its own cell, so the cluster's level never decreases.
    /// </summary>
    public static CellKey KeyOfLevel(int level) => new(Id, CellKind.LevelRaised, new Subkey((ulong)level));

    /// <summary>Encodes a removal as <c>[by, at]</c>. The node and the epoch are in the cell's key.</summary>
    public static byte[] Encode(Removal removal) => Encode(removal.By, removal.AtUnixMs);

    /// <summary>Encodes which node wrote a cell, and when by that node's clock.</summary>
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

    /// <summary>
    /// Validates a language level cell, and returns the level in its key. Throws <see cref="MessagePackSerializationException"/> if the
    /// cell is malformed.
    /// </summary>
    public static int ReadLevel(in CellKey key, ref MessagePackReader reader)
    {
        Malformed.ThrowUnless(key.Subkey is { A: > 0 and <= int.MaxValue, B: 0, C: 0 }, "a level is a number from 1 on");
        Malformed.Skip(ref reader);
        return (int)key.Subkey.A;
    }

    /// <summary>Decodes a validated removal cell.</summary>
    public static Removal DecodeRemoval(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadRemoval(cell.Key, ref reader);
    }

    /// <summary>Reads a removal. Throws <see cref="MessagePackSerializationException"/> if the cell is malformed.</summary>
    public static Removal ReadRemoval(in CellKey key, ref MessagePackReader reader)
    {
        Malformed.ThrowUnless(key.Subkey is { A: > 0, B: > 0, C: 0 } && reader.ReadArrayHeader() >= 2, "a removal names node and epoch");
        return new Removal(new NodeId(key.Subkey.A), key.Subkey.B, new NodeId(reader.ReadUInt64()), reader.ReadInt64());
    }
}
