using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>The cells that say from whom an executor took an attempt.</summary>
internal static class Steals
{
    /// <summary>The home of the task when the executor took that attempt; none where it was not stolen.</summary>
    public static NodeId From(WorkflowCells cells, int task, int generation, int attempt, NodeId executor)
    {
        if (cells.Find(CellKind.Stolen, CellPayloads.AttemptEndKey(task, generation, attempt, executor)) is not { } cell)
            return NodeId.None;
        var reader = new MessagePackReader(cell.Payload);
        return Read(ref reader);
    }

    public static NodeId Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 1);
        return new NodeId(reader.ReadUInt64());
    }

    public static byte[] Encode(NodeId home) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(1);
        writer.Write(home.Value);
    });
}
