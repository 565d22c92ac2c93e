using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Writes the statuses of control tasks, which run a child workflow or a wait and need no executor. If a merge changes the child or event
/// after the task has finished, the task is corrected. A success replaces a failure, and a different result is written in a new generation,
/// to which <c>on_winner_change</c> then applies.
/// </summary>
internal sealed class ControlTaskWriter(
    TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans, UntilLoop untilLoop, TaskOutcomeWriter outcomes)
{
    /// <summary>
    /// Marks the task as running, without an executor or votes. Its recorded inputs are <paramref name="inputs"/>, or by default the
    /// current results of its dependencies.
    /// </summary>
    public void Begin(ValueScope scope, ControlTarget follows, IReadOnlyList<TaskInput>? inputs = null)
    {
        var (cells, task) = (scope.Cells, scope.Task!.Value);
        var timestamp = NextToken(cells, task);
        var detail = ControlStatus.Encode(follows) with { Token = timestamp.Value, StartedUnixMs = writes.TimeOf(timestamp) };
        var status = new TaskStatus(scope.Generation, TaskState.Running, scope.Attempt, timestamp, turn.Self, detail);
        writes.WriteStatus(cells.Id, task, timestamp, status);
        writes.WriteInputs(
            ClaimedAttempt.Of(cells.Id, task, status), NodeId.None,
            inputs ?? StaleInputs.CurrentInputsOf(cells, cells.Definition!.Tasks[task]));
    }

    /// <summary>Fails a task that can't start, or retries it later if the values that it needs haven't arrived.</summary>
    public void FailToStart(ValueScope scope, TaskFailure failure)
    {
        if (failure == FlowCodes.NotHereYet) replans.AddDelayed(scope.Cells.Id, scope.Task!.Value);
        else outcomes.FailUnclaimed(
            scope.Cells, scope.Cells.Definition!.Tasks[scope.Task!.Value], scope.Generation, scope.Attempt, failure);
    }

    /// <summary>
    /// Writes or corrects the task's outcome. Returns false if cells are missing, in which case a retry has been scheduled.
    /// </summary>
    public bool TrySettle(WorkflowCells cells, TaskDefinition task, TaskStatus status, ControlOutcome outcome)
    {
        var isSettled = outcome.Failure != FlowCodes.NotHereYet
            && (status.State == TaskState.Succeeded ? Correct(cells, task, status, outcome) : Finish(cells, task, status, outcome));
        if (!isSettled) replans.AddDelayed(cells.Id, task.Index);
        return isSettled;
    }

    // Returns the timestamp that serves as the task's token. A control task's recorded inputs are keyed by its token alone, and a timer
    // wakes both sides of a partition in the same millisecond. So the token must be unique to this planner.
    private HlcTimestamp NextToken(WorkflowCells cells, int task) => cells.Definition!.Tasks[task].RecordsInputs
        ? new HlcTimestamp(MajorityTokens.Next(store.Clock, turn.Now, turn.Self, [.. turn.Placement.Map.HomeOwners(cells.Bucket)]))
        : writes.NextTimestamp();

    // `Finish` and `Correct` return false if cells are missing. `IsLast` evaluates an `until` condition, and may start the next round.
    private bool Finish(WorkflowCells cells, TaskDefinition task, TaskStatus status, ControlOutcome outcome)
    {
        var isFinal = outcome.Failure is not null ? !status.State.IsTerminal() : IsLast(cells, task, status, outcome);

        // A lack of memory is this node's own view, unlike the failure of a child, whose tasks have had their checks.
        var lacksMemory = isFinal == true && outcome.Failure is null && !status.State.IsTerminal()
            && writes.Memory.FindResultFailure(cells, outcome.Json.Length) is not null;
        if (lacksMemory && !outcomes.TryPermitFailure(cells, task.Index, status.Generation, status.Attempt)) return false;

        // A finished task keeps its failure, except that a rejection that was sent in time replaces a timeout after a merge.
        if (isFinal == true) Write(cells, task, status, outcome, status.Detail.Token);
        else if ((status.Detail.Failure.Code, outcome.Failure?.Code) is (FlowCodes.Timeout, FlowCodes.Rejected))
            WriteInNewGeneration(cells, task, status, outcome, status.Detail.Token);
        return isFinal is not null;
    }

    private bool? IsLast(WorkflowCells cells, TaskDefinition task, TaskStatus status, ControlOutcome outcome) =>
        untilLoop.IsLast(
            cells, task, status, values => outcome.NamesChild ? values.Results(cells.ChildOf(task.Index)) : ValueNodes.Of(outcome.Json));

    // Replaces a stored success if the child or event now gives a different outcome.
    private bool Correct(WorkflowCells cells, TaskDefinition task, TaskStatus status, ControlOutcome outcome)
    {
        if (cells.WinnerOf(task.Index) is not { } cell) return true;
        if (Generations.HasFinalResult(cells, task)) return true;
        var result = RunPayloads.Result(cell);
        if (outcome.Failure is null && result.Hash == Blob.FingerprintOf(outcome.Json)) return true;
        // The cells that the result's writer had seen may still be in transit.
        if (!cells.OwningBucket!.Context.Contains(cell.Dot)) return false;
        var isFinal = outcome.Failure is null ? IsLast(cells, task, status, outcome) : true;
        if (isFinal == true) WriteInNewGeneration(cells, task, status, outcome, result.Token);
        return isFinal is not null;
    }

    private void WriteInNewGeneration(WorkflowCells cells, TaskDefinition task, TaskStatus status, ControlOutcome outcome, ulong token)
    {
        if (Assertions.Enabled)
            Assertions.Check(status.State.IsTerminal(), "only a finished control task is corrected in a new generation");
        DisplacedOutcomeRecorder.RecordBeforeNewGeneration(writes, cells.Id, task.Index, status);
        var next = new AttemptId(cells.Id, task.Index, status.Generation + 1, status.Attempt, token);
        writes.WriteInputs(next, NodeId.None, StaleInputs.RecordedInputsOf(cells, task)?.Inputs ?? []);
        Write(cells, task, status with { Generation = next.Generation }, outcome, token);
    }

    private void Write(WorkflowCells cells, TaskDefinition task, TaskStatus status, ControlOutcome outcome, ulong token)
    {
        var detail = status.Detail with { Token = token, Result = default, Failure = TaskFailure.None };
        if ((outcome.Failure ?? writes.Memory.FindResultFailure(cells, outcome.Json.Length)) is { } failure)
        {
            outcomes.Fail(cells.Id, task.Index, status with { State = TaskState.Running, Detail = detail }, failure.Code, failure.Message);
            return;
        }

        var result = new ResultValue(status.Generation, status.Attempt, NodeId.None, token, Blob.Of(outcome.Json))
        {
            RefersToChild = outcome.NamesChild,
        };
        writes.WriteSuccess(cells.Id, task.Index, result, outcome.Json, detail with { Token = 0 });
    }
}
