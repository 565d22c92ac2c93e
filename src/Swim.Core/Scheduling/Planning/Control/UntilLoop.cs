using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Repeats a task until its <c>until</c> condition is true. Each round is a new generation (series of attempts) of the task, and the
/// condition is evaluated as soon as the round's success arrives. Only the last round stores a result.
/// </summary>
internal sealed class UntilLoop(TurnContext turn, RunWriter writes, TaskOutcomeWriter outcomes)
{
    /// <summary>
    /// Returns true if the success finishes the task, and false if the next round or a failure was written instead. Returns null if the
    /// values that the condition needs haven't arrived, or if the failure must wait for a quorum check.
    /// </summary>
    public bool? IsLast(WorkflowCells cells, TaskDefinition task, TaskStatus round, Func<FlowValueResolver, DocumentNode> output)
    {
        if (task.Flow.Until is not { } until) return true;
        if (!cells.Run!.Rules.AreInputsFinished(task)) return null;
        var values = new FlowValueResolver();
        // Correcting a child's result creates a generation, but doesn't count as a round.
        var generation = cells.RoundOf(task.Index, round);
        var scope = new ValueScope(cells, task.Index) { OwnOutput = output(values), Generation = generation, Attempt = round.Attempt };
        if (values.EvaluateCondition("until", until, scope) && values.Failure is null) return true;
        if (values.Failure == FlowCodes.NotHereYet) return null;
        var rounds = round.Generation + 1 - Generations.LastRetry(cells, task.Index, round.Generation);

        // The rounds are counted from the last manual retry.
        var failure = values.Failure ?? (rounds % task.Flow.MaxRounds == 0 ? TooManyRounds(task) : null);
        if (round.State == TaskState.Succeeded || (failure is null && round.State != TaskState.Cancelled))
            StartNextRound(cells, task, round);
        else if (failure is null || round.State.IsTerminal()) return false;
        else if (outcomes.TryPermitFailure(cells, task.Index, round.Generation, round.Attempt))
            outcomes.Fail(cells.Id, task.Index, round, failure.Code, failure.Message);
        else return null;
        return false;
    }

    /// <summary>
    /// Copies a success from an earlier generation into the current one. A late success takes precedence over a later round, and over a
    /// retry with the same idempotency key.
    /// </summary>
    public void CarrySuccessForward(WorkflowCells cells, TaskDefinition task)
    {
        if (cells.StatusOf(task.Index) is not { State: not TaskState.Succeeded } status) return;
        // A result doesn't say which child produced it. If the task must follow a child, a new child runs with the same idempotency keys
        // instead.
        if (task.Flow.Body is not null && !Generations.HasFinalResult(cells, task)) return;
        if (cells.ResultsOf(task.Index).Min(ResultOrder.WinnerFirst) is not { } cell || RunPayloads.Result(cell) is not { } result) return;
        if (result.Generation >= status.Generation
            || result.Generation < Generations.FirstCountedGeneration(cells, task, status.Generation))
            return;
        if (cells.BytesOf(result.Output) is not { } json) return;
        writes.CopyInputs(cells, task.Index, result, status.Generation);
        writes.WriteSuccess(cells.Id, task.Index, result with { Generation = status.Generation }, json, TaskStatusDetail.Empty);
    }

    private static TaskFailure TooManyRounds(TaskDefinition task) =>
        new(FlowCodes.TooManyRounds, $"'until' was still false after {task.Flow.MaxRounds} rounds: raise 'max_rounds' or 'every'.", false);

    private void StartNextRound(WorkflowCells cells, TaskDefinition task, TaskStatus round)
    {
        DisplacedOutcomeRecorder.RecordBeforeNewGeneration(writes, cells.Id, task.Index, round);
        writes.WritePassed(cells.Id, task.Index, round, "'until' is false");
        var timestamp = writes.NextTimestamp();
        var detail = TaskStatusDetail.Empty with { RetryAtUnixMs = turn.Now.WallMs + (long)task.Flow.Every.TotalMilliseconds };
        writes.WriteStatus(
            cells.Id, task.Index, timestamp, new TaskStatus(round.Generation + 1, TaskState.RetryWait, 0, timestamp, turn.Self, detail));
        AttemptTrimmer.OnRoundStarted(writes, cells, task, round.Generation + 1);
    }
}
