using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Reads and writes the cells that record work stealing. A task with an affinity key has a preferred home node. When another executor runs
/// an attempt instead, a cell records that home.
/// </summary>
internal static class StolenAttemptCell
{
    /// <summary>
    /// Returns the home node from which the executor stole the attempt, or <c>NodeId.None</c> if the attempt wasn't stolen.
    /// </summary>
    public static NodeId FindHome(WorkflowCells cells, int task, int generation, int attempt, NodeId executor)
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
