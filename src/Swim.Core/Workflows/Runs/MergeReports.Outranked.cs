using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <content>
/// The part of the merge report that lists outcomes which a task once had, and which a later generation of that task has replaced
/// (outranked). A client may have seen such an outcome, so the report shows it next to the current one.
/// </content>
/// <remarks>
/// <para>
/// A finished task runs again only as a new generation, and the higher generation always wins when replicas merge. Two kinds of generation
/// start without anyone requesting them. The first is another round of <c>until</c>. The second is the correction of a control task (a
/// loop, a wait or another task that the planner runs itself), after a merge has changed its child's results or brought an earlier event.
/// </para>
/// <para>
/// An ordinary <c>until</c> loop isn't reported, because only its last round stores a result. An outcome in an earlier generation therefore
/// shows that the task had already finished, for example on one side of a network partition while the other side began another round.
/// </para>
/// </remarks>
internal static partial class MergeReports
{
    /// <summary>The error code under which a skipped task appears in the report.</summary>
    public const string Skipped = "SKIPPED";

    private static bool IsSkip(TaskRun run) => run is { Attempt: 0, ErrorCode: Skipped };

    private static bool HasOlderResult(WorkflowCells cells, int task) => cells.StatusOf(task) is { Generation: > 0 and var generation }
        && cells.ResultsOf(task).Any(cell => RunPayloads.Result(cell).Generation < generation);

    // A quick check that lets `Of` avoid building a report for most workflows.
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

        // The caller passes only finished tasks. If the stored status is nevertheless unfinished (rank 0), the task was skipped, because
        // the skipped state is derived and never stored as a status.
        if (status.Rank == 0) current = current with { ErrorCode = Skipped };
        var requestedGeneration = LastRequestedGeneration(cells, run, task);
        // Earlier successes are in result cells, and earlier failures and cancellations are in `Displaced` cells. `Run.Reported` is the
        // report's entry for one execution (a `TaskRun`). A success with the same result as the current one is no conflict.
        var lost = cells.ResultsOf(task).Select(ResultOf).Concat(cells.OfTask(CellKind.Displaced, task).Select(DisplacedOf))
            .Where(outcome => outcome.Generation >= requestedGeneration && outcome.Generation < status.Generation)
            .OrderByDescending(static outcome => outcome.Generation)
            .Select(static outcome => outcome.Run.Reported)
            .Where(outcome => !outcome.IsSuccess || outcome.ResultHash != current.ResultHash);
        List<TaskRun> reported = [current, .. lost.Take(MergeReport.NamedMax - 1)];
        // The report has no separate reason for a win by generation, so it uses `WinReason.Rank`.
        return reported.Count < 2
            ? null
            : new(run.Definition.Tasks[task].Id, status.Generation, WinReason.Rank, IsSameResult(reported), reported);
    }

    // Returns the last generation that was started on request, or 0. A user requests one with a manual retry. A workflow's
    // `on_winner_change` policy requests one after an attempt (a stale consumer) has used another task's result that a merge then replaced.
    // Outcomes before that generation are left out here, because the history or the report's list of stale consumers already covers them.
    // Each `Inputs` cell records the results that one attempt used, and the policy starts the generation after that attempt's.
    // `InputChecks` is null if the policy accepts replaced results, in which case the `Where` drops all cells.
    private static int LastRequestedGeneration(WorkflowCells cells, RunState run, int task) => cells.OfTask(CellKind.Inputs, task)
        .Where(_ => run.InputChecks is not null).Select(cell => FindStaleConsumer(cells, run, cell)?.Generation + 1 ?? 0)
        .Append(Generations.LastRetry(cells, task)).Max();
}
