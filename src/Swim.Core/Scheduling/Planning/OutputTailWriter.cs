using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Stores the last part of a program's output when an attempt finishes without a result, so that users can see why it failed. Each tail
/// gets its own cell. The executor sends the tail in the outcome's output field, which earlier releases ignore for an unsuccessful attempt.
/// </summary>
internal static class OutputTailWriter
{
    /// <summary>Stores the tail in <paramref name="ended"/>, unless it is already stored or there is no space for it.</summary>
    public static void Write(RunWriter writes, WorkflowCells cells, NodeId executor, AttemptEnded ended)
    {
        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded || OutputTail.Decode(ended.Outcome.Output) is not { IsEmpty: false } tail)
            return;
        if (writes.Memory.ValidateAddition(cells, tail.Length) is not null) return;
        var attempt = ended.Attempt;
        var key = CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, executor);
        if (cells.Find(CellKind.OutputTail, key) is not null || !TryFreeSpace(writes, cells, attempt.Task, tail.Length)) return;
        writes.Write(new CellKey(cells.Id, CellKind.OutputTail, key), tail.Encode());
    }

    // Erases the task's older tails until the new one fits, because the newest is the most useful. A cell can't be removed, so it is
    // overwritten with an empty value.
    private static bool TryFreeSpace(RunWriter writes, WorkflowCells cells, int task, int length)
    {
        var empty = OutputTail.Empty.Encode();
        if (cells.OutputTailBytes + length > OutputTail.OfWorkflowBytesMax)
        {
            foreach (var cell in cells.OfTask(CellKind.OutputTail, task).Where(cell => cell.Payload.Length > empty.Length).ToList())
            {
                writes.Write(cell.Key, empty);
                if (cells.OutputTailBytes + length <= OutputTail.OfWorkflowBytesMax) break;
            }
        }

        return cells.OutputTailBytes + length <= OutputTail.OfWorkflowBytesMax;
    }
}
