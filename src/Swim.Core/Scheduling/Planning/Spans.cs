using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Claims;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;

namespace Swim.Core.Planning;

/// <summary>
/// Notifies the host of finished attempts and workflows, which it exports as spans of a distributed trace. The planner reports them because
/// it already has all the data, so no message needs extra fields.
/// </summary>
internal static class Spans
{
    public static void OfAttempt(ReplicaCall call, WorkflowCells cells, NodeId executor, AttemptEnded ended)
    {
        if (!call.Settings.TellsOfSpans) return;
        var (attempt, outcome) = ended;
        var tool = cells.Definition!.Tasks[attempt.Task].Tool;
        var span = new SpanEnded(
            Dispatches.TraceOf(cells), cells.RootId, tool, outcome.StartedUnixMs, outcome.FinishedUnixMs, outcome.Failure);
        call.Outbox.Notify(span with { Task = cells.PathOf(attempt.Task), Attempt = attempt.Attempt, Executor = executor });
    }

    public static void OfWorkflow(ReplicaCall call, WorkflowCells cells, RunState run)
    {
        if (!call.Settings.TellsOfSpans) return;
        var failure = run.Outcome == WorkflowState.Succeeded ? TaskFailure.None : new TaskFailure(EnumName.Of(run.Outcome), "", false);
        call.Outbox.Notify(
            new SpanEnded(Dispatches.TraceOf(cells), cells.Id, run.Definition.Name, cells.Created.PhysicalMs, call.Now.WallMs, failure));
    }
}
