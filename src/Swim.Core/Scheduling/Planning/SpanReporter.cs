using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Notifies the host of finished attempts and workflows, which it exports as spans of a distributed trace. The planner reports them because
/// it already has all the data, so no message needs extra fields.
/// </summary>
internal static class SpanReporter
{
    public static void ReportAttempt(TurnContext turn, WorkflowCells cells, NodeId executor, AttemptEnded ended)
    {
        if (!turn.Settings.TellsOfSpans) return;
        var (attempt, outcome) = ended;
        var tool = cells.Definition!.Tasks[attempt.Task].Tool;
        var span = new SpanEnded(
            DispatchBuilder.TraceOf(cells), cells.RootId, tool, outcome.StartedUnixMs, outcome.FinishedUnixMs, outcome.Failure);
        turn.Outbox.Notify(span with { Task = cells.PathOf(attempt.Task), Attempt = attempt.Attempt, Executor = executor });
    }

    public static void ReportWorkflow(TurnContext turn, WorkflowCells cells, RunState run)
    {
        if (!turn.Settings.TellsOfSpans) return;
        var failure = run.Outcome == WorkflowState.Succeeded ? TaskFailure.None : new TaskFailure(EnumName.Of(run.Outcome), "", false);
        turn.Outbox.Notify(
            new SpanEnded(
                DispatchBuilder.TraceOf(cells), cells.Id, run.Definition.Name, cells.Created.PhysicalMs, turn.Now.WallMs, failure));
    }
}
