using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// The stored failure of a task's last attempt, whose FAILED status waits for a quorum check. The task gets no further attempt, but
/// another attempt that is already running can still succeed.
/// </summary>
internal sealed record HeldFailure(int Attempt, NodeId Executor, TaskFailure Failure, HeldAttemptDetail Detail)
{
    /// <summary>Returns the first held failure in a generation of an unfinished task, or null if it has none.</summary>
    public static HeldFailure? Find(WorkflowCells cells, int task, int generation)
    {
        if (!cells.MayHave(CellKind.AttemptEnd)) return null;
        foreach (var (attempt, executor, end) in cells.EndsOf(task, generation))
        {
            if (end.Held is { } detail) return new HeldFailure(attempt, executor, end.Failure, detail);
        }

        return null;
    }

    /// <summary>
    /// Returns true if this executor has reported the attempt's failure. Each side of a partition may have an attempt with this number.
    /// </summary>
    public static bool HasFailedOn(WorkflowCells cells, AttemptId attempt, NodeId executor) =>
        cells.Find(CellKind.AttemptEnd, CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, executor)) is { } end
        && !CellPayloads.AttemptEnd(end).Lost;
}
