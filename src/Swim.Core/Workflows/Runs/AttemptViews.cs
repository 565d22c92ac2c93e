using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Runs;

/// <summary>Shows the attempts of a task that gave no result, from its cells.</summary>
internal static class AttemptViews
{
    // What an attempt takes beside its texts.
    private const int OwnBytes = 64;

    /// <summary>Those of a task, the newest first, as many as fit into what is <paramref name="left"/>.</summary>
    public static IReadOnlyList<AttemptView> Of(WorkflowCells cells, int task, ref int left)
    {
        var status = cells.StatusOf(task);
        if (status is null || left <= 0 || !(cells.MayHave(CellKind.AttemptEnd) || cells.MayHave(CellKind.OutputTail))) return [];
        var views = new List<AttemptView>();
        foreach (var key in Keys(cells, task))
        {
            var view = Of(cells, key, status);
            left -= OwnBytes + view.Failure.Message.Length + view.Written.Length;
            if (left < 0) break;
            views.Add(view);
        }

        return views;
    }

    /// <summary>That attempt, where it is known to have given no result.</summary>
    public static IReadOnlyList<AttemptView> Of(WorkflowCells cells, AttemptId attempt)
    {
        if (cells.StatusOf(attempt.Task) is not { } status) return [];
        var wanted = CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, NodeId.None);
        return [.. Keys(cells, attempt.Task).Where(key => key.B == wanted.B).Take(1).Select(key => Of(cells, key, status))];
    }

    private static IEnumerable<Subkey> Keys(WorkflowCells cells, int task) => cells.OfTask(CellKind.AttemptEnd, task)
        .Concat(cells.OfTask(CellKind.OutputTail, task))
        .Select(static cell => cell.Key.Subkey)
        .Distinct()
        .OrderDescending();

    // Of one that was cancelled only the status of its task says so.
    private static AttemptView Of(WorkflowCells cells, Subkey key, TaskStatus status)
    {
        var (generation, attempt) = ((int)(key.B >> 32), (int)(uint)key.B);
        var (end, tail) = (cells.Find(CellKind.AttemptEnd, key), cells.Find(CellKind.OutputTail, key));
        var isLast = (status.Generation, status.Attempt, status.Detail.Executor.Value) == (generation, attempt, key.C);
        var failure = end is not null ? CellPayloads.AttemptEnd(end).Failure : isLast ? status.Detail.Failure : TaskFailure.None;
        return new AttemptView(
            generation, attempt, new NodeId(key.C), failure with { Retryable = false }, (end ?? tail)!.Timestamp.PhysicalMs,
            tail is null ? OutputTail.Empty : OutputTail.Decode(tail.Payload)!);
    }
}
