using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Planning;

/// <summary>
/// Keeps the end of what programs wrote in attempts that gave no result, each in a cell of its own. The executor sends it where a result
/// would stand, which nodes of earlier versions do not read.
/// </summary>
internal static class AttemptTails
{
    /// <summary>Writes what <paramref name="ended"/> brings along, unless it is kept already.</summary>
    public static void Keep(RunWriter writes, WorkflowCells cells, NodeId executor, AttemptEnded ended)
    {
        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded || OutputTail.Decode(ended.Outcome.Output) is not { IsEmpty: false } tail) return;
        if (writes.Memory.WhyNotAdd(cells, tail.Length) is not null) return;
        var attempt = ended.Attempt;
        var key = CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, executor);
        if (cells.Find(CellKind.OutputTail, key) is not null || !MakeRoom(writes, cells, attempt.Task, tail.Length)) return;
        writes.Write(new CellKey(cells.Id, CellKind.OutputTail, key), tail.Encode());
    }

    // The newest attempt of a task tells most. A cell is never removed, but a later write of it may be empty.
    private static bool MakeRoom(RunWriter writes, WorkflowCells cells, int task, int length)
    {
        var empty = OutputTail.Empty.Encode();
        if (cells.TailBytes + length > OutputTail.OfWorkflowBytesMax)
        {
            foreach (var cell in cells.OfTask(CellKind.OutputTail, task).Where(cell => cell.Payload.Length > empty.Length).ToList())
            {
                writes.Write(cell.Key, empty);
                if (cells.TailBytes + length <= OutputTail.OfWorkflowBytesMax) break;
            }
        }

        return cells.TailBytes + length <= OutputTail.OfWorkflowBytesMax;
    }
}
