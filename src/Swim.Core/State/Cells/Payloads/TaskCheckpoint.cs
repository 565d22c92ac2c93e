using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell that stores a task's checkpoint, which is a value that a handler saves so that its next attempt can resume from
/// there.
/// </summary>
/// <param name="Attempt">The attempt that saved the checkpoint.</param>
/// <param name="Source">Identifies the sender. It stays the same for as long as the attempt stays on one node.</param>
/// <param name="Version">The checkpoint's number among those of that sender.</param>
/// <param name="Json">The value that the handler saved. It has at most <see cref="BytesMax"/> bytes.</param>
internal sealed record TaskCheckpoint(int Attempt, ulong Source, long Version, ReadOnlyMemory<byte> Json)
{
    /// <summary>The maximum size of a checkpoint.</summary>
    public const int BytesMax = 32 * 1024;

    /// <summary>Returns the checkpoint that is stored for the attempt's task and generation, or null.</summary>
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
