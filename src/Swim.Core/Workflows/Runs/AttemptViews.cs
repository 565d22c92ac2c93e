using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the API's view of a task's past attempts that ended without a result, such as failed, lost and cancelled attempts. The views are
/// read from the workflow's cells (its replicated values).
/// </summary>
internal static class AttemptViews
{
    // The estimated size of a view, excluding its message and its program output.
    private const int OverheadBytes = 64;

    /// <summary>
    /// Returns a task's attempts, newest first, as long as they fit into <paramref name="remainingBytes"/>. Their size is subtracted from
    /// that budget.
    /// </summary>
    public static IReadOnlyList<AttemptView> Of(WorkflowCells cells, int task, ref int remainingBytes)
    {
        var status = cells.StatusOf(task);
        if (status is null || remainingBytes <= 0 || !(cells.MayHave(CellKind.AttemptEnd) || cells.MayHave(CellKind.OutputTail))) return [];
        var views = new List<AttemptView>();
        foreach (var key in AttemptKeysOf(cells, task))
        {
            var view = Of(cells, key, status);

            // `Written` is the end of the program output that the attempt produced.
            remainingBytes -= OverheadBytes + view.Failure.Message.Length + view.Written.Length;
            if (remainingBytes < 0) break;
            views.Add(view);
        }

        return views;
    }

    /// <summary>Returns the view of one attempt, or an empty list if that attempt isn't known to have ended without a result.</summary>
    public static IReadOnlyList<AttemptView> Of(WorkflowCells cells, AttemptId attempt)
    {
        if (cells.StatusOf(attempt.Task) is not { } status) return [];

        // Only part B of this subkey is used, which packs the generation and the attempt number.
        var wanted = CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, NodeId.None);
        return [.. AttemptKeysOf(cells, attempt.Task).Where(key => key.B == wanted.B).Take(1).Select(key => Of(cells, key, status))];
    }

    // The subkey identifies the attempt: A is the task, B is the generation (high half) and attempt number (low half), and C is the
    // executor.
    private static IEnumerable<Subkey> AttemptKeysOf(WorkflowCells cells, int task) => cells.MayHave(CellKind.OutputTail)
        ? cells.LatestSubkeysOf(CellKind.AttemptEnd, task).Union(cells.LatestSubkeysOf(CellKind.OutputTail, task)).OrderDescending()
        : cells.LatestSubkeysOf(CellKind.AttemptEnd, task);

    // A cancelled attempt has no `AttemptEnd` cell, so its error is taken from the task's status.
    private static AttemptView Of(WorkflowCells cells, Subkey key, TaskStatus status)
    {
        var (generation, attempt) = ((int)(key.B >> 32), (int)(uint)key.B);
        var (end, outputTail) = (cells.Find(CellKind.AttemptEnd, key), cells.Find(CellKind.OutputTail, key));
        var isLatestAttempt = (status.Generation, status.Attempt, status.Detail.Executor.Value) == (generation, attempt, key.C);
        var failure = end is not null ? CellPayloads.AttemptEnd(end).Failure : isLatestAttempt ? status.Detail.Failure : TaskFailure.None;
        return new AttemptView(
            generation, attempt, new NodeId(key.C), failure with { Retryable = false }, (end ?? outputTail)!.Timestamp.PhysicalMs,
            outputTail is null ? OutputTail.Empty : OutputTail.Decode(outputTail.Payload)!);
    }
}
