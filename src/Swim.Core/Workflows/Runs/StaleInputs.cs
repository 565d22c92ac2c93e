using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the attempts that used a result which a merge has since replaced. Each claim records the results that its attempt receives, and
/// this class compares them with the current winning results. Equal results count as the same, whichever attempt produced them. An input
/// whose task was reopened isn't stale yet, because its new result is unknown.
/// </summary>
internal static class StaleInputs
{
    // Error: WINNER_CHANGED (workflow logic). The task used a result that was
    // [replaced after a partition](docs/reference/guarantees.md#after-a-partition).
    // Remedy: Check `swim merges ID` before you retry.
    /// <summary>The error code of a task that <see cref="WinnerChangePolicy.Fail"/> has failed.</summary>
    public const string Code = "WINNER_CHANGED";

    /// <summary>
    /// Returns the inputs to record for a new claim: the current outcomes of the tasks that this task refers to, and of the failed task
    /// that it reacts to.
    /// </summary>
    public static IReadOnlyList<TaskInput> CurrentInputsOf(WorkflowCells cells, TaskDefinition task)
    {
        if (!task.RecordsInputs) return [];
        var run = cells.Run!;
        var failed = !task.FollowsFailure ? null : task.Flow.Section == Section.OnFailure
            ? run.FirstFailed()
            : run.FailedDependency(task)?.Index;
        var inputTasks = failed is null ? task.Inputs : [.. task.Inputs.Union([failed.Value]).Order()];
        return [.. inputTasks.Select(other => CurrentOutcomeOf(cells, run, other))];
    }

    /// <summary>
    /// Returns the winning result of a task, with its dot (the unique ID of the write that stored it). If there is no result, the dot is
    /// zero and the hash holds the task's state.
    /// </summary>
    public static TaskInput CurrentOutcomeOf(WorkflowCells cells, RunState run, int task) =>
        cells.WinnerOf(task) is { } cell ? new(task, cell.ResultTag, RunPayloads.Result(cell).Hash) : new(task, default, (ulong)run[task]);

    /// <summary>
    /// Returns the recorded inputs of the attempt in the task's current status. Returns null if it had none, or if their cell hasn't
    /// arrived.
    /// </summary>
    public static InputsValue? RecordedInputsOf(WorkflowCells cells, TaskDefinition task, bool evenCancelled = false)
    {
        if (!task.RecordsInputs || cells.StatusOf(task.Index) is not { } status) return null;
        if ((TokenOf(cells, task.Index, status) ?? (evenCancelled ? status.Detail.Token : null)) is not { } token) return null;
        var key = RunPayloads.InputsKey(task.Index, status.Generation, status.Attempt, token, status.Detail.Executor);
        if (cells.Find(CellKind.Inputs, key) is { } cell) return RunPayloads.Inputs(cell);
        var wasDropped = DroppedAttempts.Of(cells, task.Index, status.Generation).Contains(status.Attempt);
        return wasDropped ? FirstInputsOf(cells, task, status) : null;
    }

    /// <summary>Returns the inputs of the task's current attempt that have since been replaced.</summary>
    public static IEnumerable<TaskInput> FindStale(WorkflowCells cells, RunState run, TaskDefinition task) =>
        RecordedInputsOf(cells, task)?.Inputs.Where(input => IsStale(cells, run, input)) ?? [];

    /// <summary>Returns true if the input's task has now finished with a different result or state than the recorded one.</summary>
    public static bool IsStale(WorkflowCells cells, RunState run, TaskInput input)
    {
        if (input.Task >= run.Definition.Tasks.Count || !run[input.Task].IsTerminal()) return false;

        // Without a dot, the task had no result when the input was recorded, and `Hash` holds the task's state instead.
        if (input.Dot == default) return (ulong)run[input.Task] != input.Hash;
        return cells.WinnerOf(input.Task) is not { } winner
            || (winner.ResultTag != input.Dot && RunPayloads.Result(winner).Hash != input.Hash);
    }

    // An attempt can win after the other side of a partition has dropped its number, and its inputs with it. Inputs change only through a
    // merge, so those of the first attempt stand in. If each side made a first attempt, the one from the winner's planner counts. Without
    // that, a stale one counts, because an unnecessary rerun is better than a result that is based on a replaced input.
    private static InputsValue? FirstInputsOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var first = RunPayloads.InputsKey(task.Index, status.Generation, 1, 0, NodeId.None).B;
        return cells.OfTask(CellKind.Inputs, task.Index).Where(cell => cell.Key.Subkey.B == first)
            .OrderByDescending(cell => (cell.Node == status.Node, HasStaleInput(cell))).Select(RunPayloads.Inputs).FirstOrDefault();

        bool HasStaleInput(Cell cell) => RunPayloads.Inputs(cell).Inputs.Any(input => IsStale(cells, cells.Run!, input));
    }

    private static ulong? TokenOf(WorkflowCells cells, int task, TaskStatus status) => status.State switch
    {
        TaskState.Claimed or TaskState.Running => ClaimedAttempt.Of(cells.Id, task, status).Token,
        TaskState.Succeeded => cells.WinnerOf(task) is { } winner ? RunPayloads.Result(winner).Token : null,
        // A Failed status keeps the token in the same field as a Running status.
        TaskState.Failed => status.Detail.Token,
        _ => null,
    };
}
