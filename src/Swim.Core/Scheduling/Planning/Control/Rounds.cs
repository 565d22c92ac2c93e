using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Planning.Control;

/// <summary>Decides <c>until</c>, in the call that takes in a round's success. Only the last round has a result.</summary>
internal sealed class Rounds(ReplicaCall call, RunWriter writes, TaskEnds ends)
{
    /// <summary>
    /// True where the success ends the task. False where the next round or a failure was written in its place; null where that cannot be
    /// told here yet.
    /// </summary>
    public bool? IsLast(WorkflowCells cells, TaskDefinition task, TaskStatus round, Func<FlowValues, DocumentNode> output)
    {
        if (task.Flow.Until is not { } until) return true;
        if (!cells.Run!.Rules.HasValues(task)) return null;
        var values = new FlowValues();
        // The correction of a child's result is a generation, but no round.
        var generation = cells.RoundOf(task.Index, round);
        var scope = new ValueScope(cells, task.Index) { Own = output(values), Generation = generation, Attempt = round.Attempt };
        if (values.Holds("until", until, scope) && values.Failure is null) return true;
        if (values.Failure == FlowCodes.NotHereYet) return null;
        var rounds = round.Generation + 1 - Generations.LastRetry(cells, task.Index, round.Generation);
        var failure = values.Failure ?? (rounds % task.Flow.MaxRounds == 0 ? TooMany(task) : null);
        if (round.State == TaskState.Succeeded || (failure is null && round.State != TaskState.Cancelled)) Next(cells, task, round);
        else if (failure is not null && !round.State.IsTerminal()) ends.Fail(cells.Id, task.Index, round, failure.Code, failure.Message);
        return false;
    }

    /// <summary>A success that comes late stands against a later round, and against a retry with the same key.</summary>
    public void KeepSuccess(WorkflowCells cells, TaskDefinition task)
    {
        if (cells.StatusOf(task.Index) is not { State: not TaskState.Succeeded } status) return;
        // A result does not say which child gave it. Where it must follow one, a new child runs with the same keys.
        if (task.Flow.Body is not null && !Generations.HasFinalResult(cells, task)) return;
        if (cells.ResultsOf(task.Index).Min(RunOrder.OfResults) is not { } cell || RunPayloads.Result(cell) is not { } result) return;
        if (result.Generation >= status.Generation || result.Generation < Generations.Since(cells, task, status.Generation)) return;
        if (cells.BytesOf(result.Output) is not { } json) return;
        writes.CopyInputs(cells, task.Index, result, status.Generation);
        writes.WriteSuccess(cells.Id, task.Index, result with { Generation = status.Generation }, json, TaskStatusDetail.Empty);
    }

    private static TaskFailure TooMany(TaskDefinition task) =>
        new(FlowCodes.TooManyRounds, $"'until' was still false after {task.Flow.MaxRounds} rounds: raise 'max_rounds' or 'every'.", false);

    private void Next(WorkflowCells cells, TaskDefinition task, TaskStatus round)
    {
        DisplacedEnds.Keep(writes, cells.Id, task.Index, round);
        writes.WritePassed(cells.Id, task.Index, round, "'until' is false");
        var stamp = writes.Tick();
        var detail = TaskStatusDetail.Empty with { RetryAtUnixMs = call.Now.WallMs + (long)task.Flow.Every.TotalMilliseconds };
        writes.WriteStatus(
            cells.Id, task.Index, stamp, new TaskStatus(round.Generation + 1, TaskState.RetryWait, 0, stamp, call.Self, detail));
    }
}
