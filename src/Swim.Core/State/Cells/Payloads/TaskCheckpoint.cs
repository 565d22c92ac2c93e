using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>The value of a task's checkpoint cell.</summary>
/// <param name="Attempt">Which attempt saved it.</param>
/// <param name="Source">Which stay of that attempt on a node.</param>
/// <param name="Version">Counts the checkpoints of that stay.</param>
/// <param name="Json">What the handler saved; at most <see cref="BytesMax"/>.</param>
public sealed record TaskCheckpoint(int Attempt, ulong Source, long Version, ReadOnlyMemory<byte> Json)
{
    /// <summary>Bytes of a checkpoint.</summary>
    public const int BytesMax = 32 * 1024;

    /// <summary>The one that is stored for the attempt's task, or null.</summary>
    internal static TaskCheckpoint? Of(WorkflowCells cells, AttemptId attempt)
    {
        if (cells.Find(CellKind.TaskCheckpoint, KeyOf(attempt).Subkey) is not { } cell) return null;
        var reader = new MessagePackReader(cell.Payload);
        return Read(ref reader);
    }

    internal static CellKey KeyOf(AttemptId attempt) =>
        new(attempt.Workflow, CellKind.TaskCheckpoint, new Subkey((ulong)attempt.Task, (ulong)attempt.Generation));

    internal static TaskCheckpoint Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 4);
        return new TaskCheckpoint(reader.ReadInt32(), reader.ReadUInt64(), reader.ReadCount(), reader.ReadBinary(BytesMax));
    }

    internal byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(4);
        writer.Write(Attempt);
        writer.Write(Source);
        writer.Write(Version);
        writer.Write(Json.Span);
    });
}
