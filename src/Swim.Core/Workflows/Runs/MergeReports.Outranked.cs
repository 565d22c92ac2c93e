using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <content>
/// The part of the merge report that covers outcomes which lost to a later generation of their task. A task gets a new generation whenever
/// it is reopened. Only automatic generations count here: another round of <c>until</c>, or the planner's correction of a control task (a
/// loop, a wait or another task that the planner runs itself).
/// </content>
internal static partial class MergeReports
{
    /// <summary>The error code under which a skipped task appears in the report.</summary>
    public const string Skipped = "SKIPPED";

    private static bool IsSkip(TaskRun run) => run is { Attempt: 0, ErrorCode: Skipped };

    private static bool HasOlderResult(WorkflowCells cells, int task) => cells.StatusOf(task) is { Generation: > 0 and var generation }
        && cells.ResultsOf(task).Any(cell => RunPayloads.Result(cell).Generation < generation);

    private static bool MayBeOutranked(WorkflowCells cells, TaskDefinition task) =>
        Generations.MayAdvanceAutomatically(task) && HasOlderResult(cells, task.Index);

    private static IEnumerable<TaskMerge> FindOutrankedTasks(WorkflowCells cells, RunState run) => run.Definition.Tasks
        .Where(task => Generations.MayAdvanceAutomatically(task) && run[task.Index].IsTerminal())
        .Select(task => FindOutrankedOutcomes(cells, run, task.Index)).OfType<TaskMerge>();

    // Returns the task's current outcome together with the different outcomes of earlier generations, or null if there are none.
    private static TaskMerge? FindOutrankedOutcomes(WorkflowCells cells, RunState run, int task)
    {
        if (cells.StatusOf(task) is not { Generation: > 0 } status) return null;
        var current = cells.WinnerOf(task) is { } winner ? ResultOf(winner).Run.Reported : FailureOf(status);

        // A status has rank 0 while it is unfinished. The task has finished nevertheless, so it was skipped, which is never stored.
        if (status.Rank == 0) current = current with { ErrorCode = Skipped };
        var requestedGeneration = LastRequestedGeneration(cells, run, task);
        var lost = cells.ResultsOf(task).Select(ResultOf).Concat(cells.OfTask(CellKind.Displaced, task).Select(DisplacedOf))
            .Where(outcome => outcome.Generation >= requestedGeneration && outcome.Generation < status.Generation)
            .OrderByDescending(static outcome => outcome.Generation)
            .Select(static outcome => outcome.Run.Reported)
            .Where(outcome => !outcome.IsSuccess || outcome.ResultHash != current.ResultHash);
        List<TaskRun> reported = [current, .. lost.Take(MergeReport.NamedMax - 1)];
        return reported.Count < 2
            ? null
            : new(run.Definition.Tasks[task].Id, status.Generation, WinReason.Rank, IsSameResult(reported), reported);
    }

    // Returns the last generation that a manual retry or `on_winner_change` started. Earlier outcomes are left out here, because the
    // history or the report's list of consumers already covers them.
    private static int LastRequestedGeneration(WorkflowCells cells, RunState run, int task) => cells.OfTask(CellKind.Inputs, task)
        .Where(_ => run.InputChecks is not null).Select(cell => FindStaleConsumer(cells, run, cell)?.Generation + 1 ?? 0)
        .Append(Generations.LastRetry(cells, task)).Max();
}
