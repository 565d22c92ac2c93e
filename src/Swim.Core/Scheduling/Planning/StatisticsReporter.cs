using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Notifies the host of the events that it counts for the dashboard's statistics. The planner reports them because it sees each attempt
/// of its workflows once, whichever node or worker ran it.
/// </summary>
internal static class StatisticsReporter
{
    /// <summary>Reports an attempt, unless it was stopped or snoozed, which is neither a success nor a failure.</summary>
    public static void ReportAttempt(TurnContext turn, WorkflowCells cells, string tool, AttemptOutcome outcome)
    {
        if (!turn.Settings.ReportsStatistics || outcome.Kind == AttemptOutcomeKind.Stopped) return;
        var hasFailed = outcome.Kind == AttemptOutcomeKind.Failed;
        if (hasFailed && outcome.Failure.IsSnooze) return;
        var durationMs = outcome.FinishedUnixMs - outcome.StartedUnixMs;
        turn.Outbox.Notify(new AttemptSample(cells.Submission!.Namespace, turn.Now.WallMs, tool, hasFailed, durationMs));
    }

    /// <summary>Reports a finished top-level workflow, unless it was cancelled.</summary>
    public static void ReportRun(TurnContext turn, WorkflowCells cells, WorkflowState state)
    {
        if (turn.Settings.ReportsStatistics && cells.Lineage is null && state != WorkflowState.Cancelled)
            turn.Outbox.Notify(new RunSample(cells.Submission!.Namespace, turn.Now.WallMs, state != WorkflowState.Succeeded));
    }
}
