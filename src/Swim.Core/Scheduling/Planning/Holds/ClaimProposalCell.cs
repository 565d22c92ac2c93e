using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The cell in which a node proposes to claim an attempt. The payload is <c>[[place, content], task]</c>. Within a workflow method, the
/// cell is written together with the claim, whose token follows as a third field.
/// </summary>
internal static class ClaimProposalCell
{
    /// <summary>Returns the subkey of a node's proposal. Rival proposals have the same <c>A</c> and <c>B</c>.</summary>
    public static Subkey KeyOf(NextAttempt next, NodeId proposer) => new(
        IdentityOf(next.Cells, next.Task.Index),
        ((ulong)next.Generation << 32) | (uint)next.Number,
        StableHash.Of(proposer.Value, next.Cells.Id.Content));

    public static byte[] Encode(TaskRef task) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(2);
        writer.WriteId(task.Workflow);
        writer.Write(task.Task);
    });

    public static byte[] Encode(AttemptId claimed) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(3);
        writer.WriteId(claimed.Workflow);
        writer.Write(claimed.Task);
        writer.Write(claimed.Token);
    });

    /// <summary>Returns the proposal's task, or null if the cell is malformed. Earlier releases stored it without validation.</summary>
    public static TaskRef? Read(Cell cell)
    {
        try
        {
            var reader = new MessagePackReader(cell.Payload);
            return reader.ReadArrayHeader() >= 2 ? new TaskRef(reader.ReadId(), reader.ReadInt32()) : null;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return null;
        }
    }

    /// <summary>Returns the first part of the subkeys of a task's proposals.</summary>
    /// <remarks>
    /// A manual retry can start a new child with the same idempotency keys. That child has another round, or as an undo another number.
    /// </remarks>
    public static ulong IdentityOf(WorkflowCells cells, int task)
    {
        if (cells.Lineage is null) return (ulong)task;
        var identity = TaskKeys.Of(cells, task, generation: 0);
        for (var child = cells; child?.Lineage is { } lineage; child = child.Parent)
        {
            var undo = child.IsUndo ? StableHash.Of(lineage.Covers, (ulong)lineage.Attempt) : 0;
            identity = StableHash.Of(identity, (ulong)lineage.Round, undo);
        }

        return identity;
    }
}
