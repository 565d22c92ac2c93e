using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Derives a workflow's merge report from its cells (replicated values). Both sides of a network partition may run the same task, and only
/// one outcome wins when they merge. The report lists the tasks that ran more than once, and the attempts (consumers) that used a result
/// which then lost.
/// </summary>
/// <remarks>
/// <para>
/// A generation is one series of attempts of a task, and a finished task runs again only as a new generation. Normally a generation has at
/// most one success, which follows any failed attempts, and nothing is reported. After a merge, it can have several outcomes. A success
/// then wins over a failure or cancellation, and otherwise the earlier outcome wins. The losers remain in <c>Result</c> and
/// <c>Duplicate</c> cells (successes), <c>AttemptEnd</c> cells (failed attempts) and <c>Displaced</c> cells (failures and cancellations
/// that were once the task's outcome).
/// </para>
/// <para>
/// In a task's cells, <c>Subkey.A</c> is the task's index. In the cells of an attempt's end, <c>B</c> holds the generation and the attempt
/// number, and <c>C</c> the executor.
/// </para>
/// </remarks>
internal static partial class MergeReports
{
    private static readonly MergeReport None = new([], [], null, 0, 0, 0);

    // The empty report of a workflow that has possible conflicts, which all turned out to be harmless, such as ordinary retries. Any
    // further cell may change that, so it is a separate instance from `None`, which `StaysEmpty` recognizes by reference.
    private static readonly MergeReport OnlyRetries = None with { };

    /// <summary>
    /// Builds the report. It is empty (<see cref="MergeReport.IsEmpty"/>) if no task ran twice and no attempt used a replaced result.
    /// </summary>
    public static MergeReport Of(WorkflowCells cells, RunState run)
    {
        if (HasNoConflicts(cells) && !run.Definition.Tasks.Any(task => MayBeOutranked(cells, task))) return None;
        var tasks = CollectExecutions(cells, run.Definition)
            .Select(entry => BuildTaskMerge(run.Definition.Tasks[entry.Key.Task].Id, entry.Key.Generation, entry.Value)).OfType<TaskMerge>()
            .Concat(FindOutrankedTasks(cells, run)).OrderBy(merge => run.Definition.Find(merge.Task)!.Index).ToList();
        var consumers = cells.OfKind(CellKind.Inputs).Select(cell => FindStaleConsumer(cells, run, cell)).OfType<FedConsumer>().ToList();
        if (tasks.Count == 0 && consumers.Count == 0) return OnlyRetries;
        var latestMs = tasks.SelectMany(static task => task.Runs).Select(static reported => reported.Timestamp.PhysicalMs).DefaultIfEmpty()
            .Max();
        return new MergeReport(tasks, consumers, null, latestMs, tasks.Count, consumers.Count).Cut(MergeReport.ShownMax);
    }

    /// <summary>
    /// Returns true if the cached report found nothing that ran twice, and the changed cell can't alter that. The caller can then keep the
    /// report.
    /// </summary>
    public static bool StaysEmpty(MergeReport? cached, WorkflowCells cells, in CellKey key) =>
        ReferenceEquals(cached, None) && key.Kind switch
        {
            CellKind.Duplicate or CellKind.Displaced or CellKind.AttemptEnd => false,
            CellKind.CommitMarker or CellKind.JournalEntry or CellKind.Chunk or CellKind.ChildForked => !cells.HasCommittedEntry,
            CellKind.Result or CellKind.Status when HasOlderResult(cells, (int)key.Subkey.A) => false,
            CellKind.Result => !cells.HasTwoResults(key.Subkey.A),
            _ => true,
        };

    // Returns true if no task has two results, a failure reported by its executor, or a displaced outcome. In that case nothing ran twice,
    // and no attempt used a replaced result.
    public static bool HasNoConflicts(WorkflowCells cells)
    {
        if (cells.OfKind(CellKind.Duplicate).Any() || cells.OfKind(CellKind.Displaced).Any()
            || cells.OfKind(CellKind.AttemptEnd).Any(static cell => !CellPayloads.AttemptEnd(cell).Lost))
            return false;
        return !cells.HasTaskWithTwoResults;
    }

    /// <summary>
    /// Adds the workflow that took over this workflow's idempotency key. The time of that event is the cancellation, or the submission if
    /// this workflow had already finished.
    /// </summary>
    public static MergeReport WithSupersedingWorkflow(MergeReport report, WorkflowCells cells, WorkflowId holder)
    {
        var supersededMs = cells.Find(CellKind.Phase, default)?.Timestamp.PhysicalMs ?? cells.Created.PhysicalMs;
        return report with { SupersededBy = holder, LatestUnixMs = Math.Max(report.LatestUnixMs, supersededMs) };
    }

    // One finished execution of a task. `WasTaskOutcome` is true if the execution was the task's outcome at some point. Such an execution
    // is always reported, because a client may have seen it.
    private sealed record ExecutionRecord(ulong Token, TaskRun Reported, bool WasTaskOutcome = false)
    {
        public (bool, int, NodeId, ulong) Identity => (Reported.IsSuccess, Reported.Attempt, Reported.Executor, Token);
    }

    // Collects the finished executions by task and generation. An execution that two owners stored counts once. A generation that has only
    // failures of distinct attempts can't be reported, so its cells aren't decoded. Otherwise, each manual retry would cost more.
    private static SortedDictionary<(int Task, int Generation), List<ExecutionRecord>> CollectExecutions(
        WorkflowCells cells, WorkflowDefinition definition)
    {
        var runs = new SortedDictionary<(int, int), List<ExecutionRecord>>();
        foreach (var cell in cells.OfKind(CellKind.Result)) Add(cell, ResultOf(cell));
        foreach (var cell in cells.OfKind(CellKind.Duplicate)) Add(cell, DuplicateOf(cell));
        foreach (var cell in cells.OfKind(CellKind.Displaced))
        {
            Add(cell, DisplacedOf(cell));
            Add(cell, ReplacementOf(cells, cell));
        }

        for (var task = 0; task < definition.Tasks.Count && cells.MayHave(CellKind.AttemptEnd); task++) AddFailures(task);
        return runs;

        void AddFailures(int task)
        {
            var (keys, previous) = (cells.LatestSubkeysOf(CellKind.AttemptEnd, task), (ulong?)null);
            foreach (var key in keys)
            {
                if (key.B == previous) runs.TryAdd((task, (int)(key.B >> 32)), []);
                previous = key.B;
            }

            foreach (var key in keys.Where(key => runs.ContainsKey((task, (int)(key.B >> 32)))))
            {
                var cell = cells.Find(CellKind.AttemptEnd, key)!;
                Add(cell, FailedAttemptOf(cell));
            }
        }

        void Add(Cell cell, (int Generation, ExecutionRecord Run)? entry)
        {
            if (entry is not { } execution || cell.Key.Subkey.A >= (ulong)definition.Tasks.Count) return;
            var taskGeneration = ((int)cell.Key.Subkey.A, execution.Generation);
            if (!runs.TryGetValue(taskGeneration, out var executions)) runs[taskGeneration] = executions = [];
            // A success that a worker reported through two nodes also counts once.
            var mayRepeat = definition.Tasks[taskGeneration.Item1].Need.IsForWorker && execution.Run.Reported.IsSuccess;
            if (!mayRepeat
                || !executions.Exists(
                    other => other.Token == execution.Run.Token && other.Reported.ResultHash == execution.Run.Reported.ResultHash))
                executions.Add(
                    execution.Run with { Reported = WithHome(cells, taskGeneration.Item1, execution.Generation, execution.Run.Reported) });
        }
    }

    // Adds the task's home node, if another node took the attempt from it.
    private static TaskRun WithHome(WorkflowCells cells, int task, int generation, TaskRun run) =>
        run with { StolenFrom = StolenAttemptCell.FindHome(cells, task, generation, run.Attempt, run.Executor) };

    private static (int, ExecutionRecord)? FailedAttemptOf(Cell cell)
    {
        var end = CellPayloads.AttemptEnd(cell);
        var (generation, attempt) = Attempt(cell);
        return end.Lost
            ? null
            : (generation, new ExecutionRecord(
                0, new TaskRun(attempt, new NodeId(cell.Key.Subkey.C), cell.Node, cell.Timestamp, false, 0, end.Failure.Code)));
    }

    private static (int Generation, ExecutionRecord Run) ResultOf(Cell cell)
    {
        var result = RunPayloads.Result(cell);
        return (result.Generation, new ExecutionRecord(
            result.Token, new TaskRun(result.Attempt, result.Executor, cell.Node, cell.Timestamp, true, result.Hash, "")));
    }

    private static (int, ExecutionRecord)? DuplicateOf(Cell cell)
    {
        var value = RunPayloads.Duplicate(cell);
        var (generation, attempt) = Attempt(cell);
        return (generation, new ExecutionRecord(
            value.Token, new TaskRun(attempt, new NodeId(cell.Key.Subkey.C), cell.Node, cell.Timestamp, true, value.Hash, "")));
    }

    private static (int Generation, ExecutionRecord Run) DisplacedOf(Cell cell)
    {
        var value = RunPayloads.Displaced(cell);
        var (generation, attempt) = Attempt(cell);
        return (generation, new ExecutionRecord(
            0, new TaskRun(attempt, new NodeId(cell.Key.Subkey.C), value.CommittedBy, value.Timestamp, false, 0, value.ErrorCode), true));
    }

    // A displaced outcome is one that a merge has replaced. This returns the failure or cancellation (a status of rank 1) that replaced it.
    // A success needs no entry here, because it has a result cell.
    private static (int, ExecutionRecord)? ReplacementOf(WorkflowCells cells, Cell displaced) =>
        cells.StatusOf((int)displaced.Key.Subkey.A) is { Rank: 1 } status && status.Generation == Attempt(displaced).Generation
            ? (status.Generation, new ExecutionRecord(0, FailureOf(status), true))
            : null;

    private static TaskRun FailureOf(TaskStatus status) =>
        new(status.Attempt, status.Detail.Executor, status.Node, status.Timestamp, false, 0, status.Detail.Failure.Code);

    /// <summary>Unpacks the generation and the attempt number from a cell's subkey.</summary>
    private static (int Generation, int Attempt) Attempt(Cell cell) => ((int)(cell.Key.Subkey.B >> 32), (int)(uint)cell.Key.Subkey.B);

    // Orders the executions of one generation with the winner first. Returns null if fewer than two are worth reporting.
    private static TaskMerge? BuildTaskMerge(string task, int generation, List<ExecutionRecord> all)
    {
        // One attempt can have two outcomes, if it failed on one side of a partition and was cancelled on the other. It can also have two
        // results, if each side completed a wait with a different event.
        var formerOutcomes = all.Where(static execution => execution.WasTaskOutcome).Select(static execution => execution.Identity)
            .ToHashSet();
        var runs = all.Where(execution => execution.WasTaskOutcome || !formerOutcomes.Contains(execution.Identity))
            .OrderBy(static execution => execution.Reported.IsSuccess ? 0 : IsSkip(execution.Reported) ? 2 : 1)
            .ThenBy(static execution => execution.Reported.Timestamp)
            .ThenBy(static execution => execution.Reported.CommittedBy).ThenBy(static execution => execution.Reported.Attempt)
            .ThenBy(static execution => execution.Reported.Executor)
            .DistinctBy(static execution => (execution.Identity, execution.Reported.ResultHash, execution.WasTaskOutcome
                ? execution.Reported.Timestamp
                : default)).ToList();
        var reported = runs.Where(execution => execution.WasTaskOutcome || execution.Reported.IsSuccess || IsContested(runs, execution))
            .Select(static execution => execution.Reported).ToList();
        if (reported.Count < 2) return null;
        return new TaskMerge(
            task, generation, FindWinReason(reported[0], reported[1]), IsSameResult(reported), [.. reported.Take(MergeReport.NamedMax)]);
    }

    private static bool IsSameResult(List<TaskRun> reported) =>
        reported.Where(static run => run.IsSuccess).Select(static run => run.ResultHash).Distinct().Count() <= 1;

    // Failures before the successful attempt are ordinary retries. A failure of the same or a later attempt must have happened on another
    // side of a partition, and so must two failures with the same attempt number.
    private static bool IsContested(List<ExecutionRecord> runs, ExecutionRecord failure) =>
        runs.Exists(
            other => other != failure && (other.Reported.IsSuccess
                ? other.Reported.Attempt <= failure.Reported.Attempt
                : other.Reported.Attempt == failure.Reported.Attempt));

    private static WinReason FindWinReason(TaskRun winner, TaskRun other) => (winner, other) switch
    {
        _ when winner.IsSuccess != other.IsSuccess || IsSkip(other) => WinReason.Rank,
        _ when winner.Timestamp != other.Timestamp => WinReason.Earlier,
        _ when winner.CommittedBy != other.CommittedBy => WinReason.Node,
        _ => WinReason.Attempt,
    };

    // Returns the attempt that an `Inputs` cell describes if that attempt used a replaced result, and null otherwise.
    private static FedConsumer? FindStaleConsumer(WorkflowCells cells, RunState run, Cell cell)
    {
        var tasks = run.Definition.Tasks;
        if (cell.Key.Subkey.A >= (ulong)tasks.Count) return null;
        var task = tasks[(int)cell.Key.Subkey.A];
        var value = RunPayloads.Inputs(cell);
        var stale = value.Inputs.Where(input => StaleInputs.IsStale(cells, run, input)).Select(input => tasks[input.Task].Id)
            .Take(MergeReport.NamedMax).ToList();
        if (stale.Count == 0) return null;
        var (generation, attempt) = Attempt(cell);
        return new FedConsumer(task.Id, generation, attempt, value.Executor, stale, FindPolicyAction(cells, run, task, generation, value));
    }

    // Determines how the workflow's `on_winner_change` policy has treated an attempt that used a replaced result. The policy accepts the
    // attempt, or starts a new generation that reruns or fails the task. `Discarded` means that the attempt is no longer the one that
    // counts, and `Open` that the policy has yet to act.
    private static FlipAnswer FindPolicyAction(WorkflowCells cells, RunState run, TaskDefinition task, int generation, InputsValue value)
    {
        var status = cells.StatusOf(task.Index);
        if (status is not null && status.Generation > generation)
            return status.Detail.Failure.Code == StaleInputs.Code ? FlipAnswer.Failed : FlipAnswer.Rerun;
        if (StaleInputs.RecordedInputsOf(cells, task) is not { } current || !current.Inputs.SequenceEqual(value.Inputs)
            || current.Executor != value.Executor)
            return FlipAnswer.Discarded;
        return run.Definition.OnWinnerChange == WinnerChangePolicy.Accept || run.Phase != WorkflowPhase.Active
            ? FlipAnswer.Accepted
            : FlipAnswer.Open;
    }
}
