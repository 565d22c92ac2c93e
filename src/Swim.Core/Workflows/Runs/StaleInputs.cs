using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs;

/// <summary>
/// Which attempts were given results that no longer are the winners. Derived from the cells; equal results count as the same, whoever
/// gave them. An input whose task is open again is neither: what it will give is not known.
/// </summary>
internal static class StaleInputs
{
    /// <summary>The code of a task that <see cref="WinnerChangePolicy.Fail"/> ended.</summary>
    public const string Code = "WINNER_CHANGED";

    /// <summary>What a claim made now is decided on: the ends of the tasks that it names, and the failure that it follows.</summary>
    public static IReadOnlyList<TaskInput> Winners(WorkflowCells cells, TaskDefinition task)
    {
        if (!task.RecordsInputs) return [];
        var run = cells.Run!;
        var failed = !task.FollowsFailure ? null : task.Flow.Section == Section.OnFailure
            ? run.FirstFailed()
            : run.FailedDependency(task)?.Index;
        var decisive = failed is null ? task.Inputs : [.. task.Inputs.Union([failed.Value]).Order()];
        return [.. decisive.Select(other => Now(cells, run, other))];
    }

    /// <summary>The winning result of a task, or else its state.</summary>
    public static TaskInput Now(WorkflowCells cells, RunState run, int task) =>
        cells.WinnerOf(task) is { } cell ? new(task, cell.Dot, RunPayloads.Result(cell).Hash) : new(task, default, (ulong)run[task]);

    /// <summary>What the attempt was given that the task's status names; null when nothing was, or nothing is known of it.</summary>
    public static InputsValue? OfStatus(WorkflowCells cells, TaskDefinition task, bool evenCancelled = false)
    {
        if (!task.RecordsInputs || cells.StatusOf(task.Index) is not { } status) return null;
        if ((TokenOf(cells, task.Index, status) ?? (evenCancelled ? status.Detail.Token : null)) is not { } token) return null;
        var key = RunPayloads.InputsKey(task.Index, status.Generation, status.Attempt, token, status.Detail.Executor);
        return cells.Find(CellKind.Inputs, key) is { } cell ? RunPayloads.Inputs(cell) : null;
    }

    /// <summary>Of what the status's attempt was given, what no longer is the winner.</summary>
    public static IEnumerable<TaskInput> OfTask(WorkflowCells cells, RunState run, TaskDefinition task) =>
        OfStatus(cells, task)?.Inputs.Where(input => IsStale(cells, run, input)) ?? [];

    /// <summary>True when another result than that one stands now, or none.</summary>
    public static bool IsStale(WorkflowCells cells, RunState run, TaskInput input)
    {
        if (input.Task >= run.Definition.Tasks.Count || !run[input.Task].IsTerminal()) return false;
        if (input.Dot == default) return (ulong)run[input.Task] != input.Hash;
        return cells.WinnerOf(input.Task) is not { } winner || (winner.Dot != input.Dot && RunPayloads.Result(winner).Hash != input.Hash);
    }

    private static ulong? TokenOf(WorkflowCells cells, int task, TaskStatus status) => status.State switch
    {
        TaskState.Claimed or TaskState.Running => ClaimedAttempt.Of(cells.Id, task, status).Token,
        TaskState.Succeeded => cells.WinnerOf(task) is { } winner ? RunPayloads.Result(winner).Token : null,
        // FAILED keeps the token where RUNNING has it.
        TaskState.Failed => status.Detail.Token,
        _ => null,
    };
}
