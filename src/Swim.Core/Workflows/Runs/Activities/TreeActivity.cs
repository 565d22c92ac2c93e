using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// What a workflow is doing, including its child workflows and compensations. Lists and views show the highest-ranking activity in that
/// tree.
/// </summary>
/// <param name="Due">The activity and its time. It is the default value for a finished workflow.</param>
/// <param name="Source">The workflow in the tree whose tasks determined the activity.</param>
internal readonly record struct TreeActivity(DueActivity Due, WorkflowCells Source)
{
    public static TreeActivity Of(WorkflowCells cells, long nowMs)
    {
        if (!DerivedRun.Of(cells).IsOpen) return new(default, cells);
        var (best, isPaused) = (new TreeActivity(DueActivity.Waiting, cells), cells.IsPaused);
        best = DerivedRun.Of(cells).IdleActivityAt(nowMs) is { } idle ? new(idle, cells) : best.CombineWith(cells, nowMs, isPaused);
        if (best.Due.Activity == RunActivity.Queued && HoldReasons.Of(cells) != HoldReason.None) return new(DueActivity.Waiting, cells);

        // An undo is a child workflow that runs a compensation. A saga is due if it has to roll back.
        if (!DerivedRun.Of(cells).Summary!.HasUndos || cells.Run!.Effects is not { } effects) return best;
        foreach (var undo in effects.Sagas.Where(effects.IsDue).SelectMany(static saga => saga.StartedUndos))
        {
            if (best.Due == DueActivity.Running) break;
            best = best.CombineWith(cells.FindUndo(undo), nowMs, isPaused);
        }

        return best;
    }

    /// <summary>The failed attempt whose retry delay the workflow is waiting for. Null for any other activity.</summary>
    public FailedAttempt? Retry
    {
        get
        {
            if (Due.Activity != RunActivity.Retrying || DerivedRun.Of(Source).Activity?.RetryingTask is not { } task) return null;
            var status = Source.StatusOf(task)!;
            var message = CellPayloads.Clip(status.Detail.Failure.Message, RunSummary.MessageBytesMax);
            var failure = new RunFailure(Source.PathOf(task), Source.Definition!.Tasks[task].Tool, status.Detail.Failure.Code, message);
            return new FailedAttempt(status.Attempt, failure);
        }
    }

    // Returns the highest-ranking activity among this one, the given workflow and its descendants.
    private TreeActivity CombineWith(WorkflowCells? cells, long nowMs, bool isPaused)
    {
        if (cells is null || DerivedRun.Of(cells).Activity is not { } summary) return this;
        var due = summary.At(nowMs, isPaused);
        var best = due.Outranks(Due) ? new TreeActivity(due, cells) : this;
        for (var at = 0; at < summary.Children.Count && best.Due != DueActivity.Running; at++)
            best = best.CombineWith(cells.Child(summary.Children[at]), nowMs, isPaused);
        foreach (var step in cells.OpenStepChildren())
        {
            if (best.Due == DueActivity.Running) break;
            best = best.CombineWith(step, nowMs, isPaused);
        }

        return best;
    }
}
