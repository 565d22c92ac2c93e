using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// Derives a workflow's merge report from its cells. Both sides of a network partition may run the same task, and only one outcome wins
/// when they merge. The report lists the tasks that ran more than once, and the attempts (consumers) that used a result which then lost.
/// </summary>
internal static partial class MergeReports
{
    private static readonly MergeReport None = new([], [], null, 0, 0, 0);

    // This report is empty too, but it is a separate instance because any further cell may change it. `StaysEmpty` compares by reference.
    private static readonly MergeReport OnlyRetries = None with { };

    /// <summary>
    /// Builds the report. It is empty (<see cref="MergeReport.IsEmpty"/>) if no task ran twice and no attempt used a replaced result.
    /// </summary>
    public static MergeReport Of(WorkflowCells cells, RunState run)
    {
        if (IsPlain(cells) && !run.Definition.Tasks.Any(task => MayBeOutranked(cells, task))) return None;
        var tasks = RunsOf(cells, run.Definition)
            .Select(entry => Merge(run.Definition.Tasks[entry.Key.Task].Id, entry.Key.Generation, entry.Value)).OfType<TaskMerge>()
            .Concat(Outranked(cells, run)).OrderBy(merge => run.Definition.Find(merge.Task)!.Index).ToList();
        var consumers = cells.OfKind(CellKind.Inputs).Select(cell => Consumer(cells, run, cell)).OfType<FedConsumer>().ToList();
        if (tasks.Count == 0 && consumers.Count == 0) return OnlyRetries;
        var latestMs = tasks.SelectMany(static task => task.Runs).Select(static told => told.Timestamp.PhysicalMs).DefaultIfEmpty().Max();
        return new MergeReport(tasks, consumers, null, latestMs, tasks.Count, consumers.Count).Cut(MergeReport.ShownMax);
    }

    /// <summary>
    /// Returns true if the cached report found nothing that ran twice, and the changed cell can't alter that. The caller can then keep the
    /// report.
    /// </summary>
    public static bool StaysEmpty(MergeReport? before, WorkflowCells cells, in CellKey key) =>
        ReferenceEquals(before, None) && key.Kind switch
        {
            CellKind.Duplicate or CellKind.Displaced or CellKind.AttemptEnd => false,
            CellKind.FirmEntry or CellKind.JournalEntry or CellKind.Chunk or CellKind.ChildForked => !cells.HasFirmEntry,
            CellKind.Result or CellKind.Status when HasOlderResult(cells, (int)key.Subkey.A) => false,
            CellKind.Result => !cells.HasTwoResults(key.Subkey.A),
            _ => true,
        };

    // Returns true if no task has two results, a failure reported by its executor, or a displaced outcome. In that case nothing ran twice,
    // and no attempt used a replaced result.
    public static bool IsPlain(WorkflowCells cells)
    {
        if (cells.OfKind(CellKind.Duplicate).Any() || cells.OfKind(CellKind.Displaced).Any() || cells.OfKind(CellKind.AttemptEnd).Any(static cell => !CellPayloads.AttemptEnd(cell).Lost)) return false;
        return !cells.HasTaskWithTwoResults;
    }

    /// <summary>
    /// Adds the workflow that took over this workflow's idempotency key. The time of that event is the cancellation, or the submission if
    /// this workflow had already finished.
    /// </summary>
    public static MergeReport Yielded(MergeReport report, WorkflowCells cells, WorkflowId holder)
    {
        var yieldedMs = cells.Find(CellKind.Phase, default)?.Timestamp.PhysicalMs ?? cells.Created.PhysicalMs;
        return report with { SupersededBy = holder, LatestUnixMs = Math.Max(report.LatestUnixMs, yieldedMs) };
    }

    // One finished execution of a task. `WasTaskOutcome` is true if the execution was the task's outcome at some point. Such an execution
    // is always reported, because a client may have seen it.
    private sealed record Run(ulong Token, TaskRun Told, bool HasStood = false)
    {
        public (bool, int, NodeId, ulong) Identity => (Told.IsSuccess, Told.Attempt, Told.Executor, Token);
    }

    // Collects all finished executions by task and generation. An execution that two owners stored counts once.
    private static SortedDictionary<(int Task, int Generation), List<Run>> RunsOf(WorkflowCells cells, WorkflowDefinition definition)
    {
        var runs = new SortedDictionary<(int, int), List<Run>>();
        foreach (var cell in cells.OfKind(CellKind.AttemptEnd)) Add(cell, EndOf(cell));
        foreach (var cell in cells.OfKind(CellKind.Result)) Add(cell, ResultOf(cell));
        foreach (var cell in cells.OfKind(CellKind.Duplicate)) Add(cell, DuplicateOf(cell));
        foreach (var cell in cells.OfKind(CellKind.Displaced))
        {
            Add(cell, DisplacedOf(cell));
            Add(cell, StandingOf(cells, cell));
        }

        return runs;

        void Add(Cell cell, (int Generation, Run Run)? entry)
        {
            if (entry is not { } found || cell.Key.Subkey.A >= (ulong)definition.Tasks.Count) return;
            var place = ((int)cell.Key.Subkey.A, found.Generation);
            if (!runs.TryGetValue(place, out var of)) runs[place] = of = [];
            // A success that a worker reported through two nodes also counts once.
            var mayRepeat = definition.Tasks[place.Item1].Need.IsForWorker && found.Run.Told.IsSuccess;
            if (!mayRepeat || !of.Exists(run => run.Token == found.Run.Token && run.Told.ResultHash == found.Run.Told.ResultHash))
                of.Add(found.Run with { Told = WithHome(cells, place.Item1, found.Generation, found.Run.Told) });
        }
    }

    // Adds the task's home node, if another node took the attempt from it.
    private static TaskRun WithHome(WorkflowCells cells, int task, int generation, TaskRun run) =>
        run with { StolenFrom = Steals.From(cells, task, generation, run.Attempt, run.Executor) };

    private static (int, Run)? EndOf(Cell cell)
    {
        var end = CellPayloads.AttemptEnd(cell);
        var (generation, attempt) = Attempt(cell);
        return end.Lost ? null : (generation, new Run(0, new TaskRun(attempt, new NodeId(cell.Key.Subkey.C), cell.Node, cell.Timestamp, false, 0, end.Failure.Code)));
    }

    private static (int Generation, Run Run) ResultOf(Cell cell)
    {
        var result = RunPayloads.Result(cell);
        return (result.Generation, new Run(result.Token, new TaskRun(result.Attempt, result.Executor, cell.Node, cell.Timestamp, true, result.Hash, "")));
    }

    private static (int, Run)? DuplicateOf(Cell cell)
    {
        var value = RunPayloads.Duplicate(cell);
        var (generation, attempt) = Attempt(cell);
        return (generation, new Run(value.Token, new TaskRun(attempt, new NodeId(cell.Key.Subkey.C), cell.Node, cell.Timestamp, true, value.Hash, "")));
    }

    private static (int Generation, Run Run) DisplacedOf(Cell cell)
    {
        var value = RunPayloads.Displaced(cell);
        var (generation, attempt) = Attempt(cell);
        return (generation, new Run(0, new TaskRun(attempt, new NodeId(cell.Key.Subkey.C), value.CommittedBy, value.Timestamp, false, 0, value.ErrorCode), true));
    }

    // Returns the failure or cancellation that replaced a displaced outcome. A success needs no entry here, because it has a result cell.
    private static (int, Run)? StandingOf(WorkflowCells cells, Cell displaced) =>
        cells.StatusOf((int)displaced.Key.Subkey.A) is { Rank: 1 } status && status.Generation == Attempt(displaced).Generation
            ? (status.Generation, new Run(0, FailureOf(status), true))
            : null;

    private static TaskRun FailureOf(TaskStatus status) =>
        new(status.Attempt, status.Detail.Executor, status.Node, status.Timestamp, false, 0, status.Detail.Failure.Code);

    /// <summary>Unpacks the generation and the attempt number from a cell's subkey.</summary>
    private static (int Generation, int Attempt) Attempt(Cell cell) => ((int)(cell.Key.Subkey.B >> 32), (int)(uint)cell.Key.Subkey.B);

    // Orders the executions of one generation with the winner first. Returns null if fewer than two are worth reporting.
    private static TaskMerge? Merge(string task, int generation, List<Run> all)
    {
        // One attempt can have two outcomes, if it failed on one side of a partition and was cancelled on the other. It can also have two
        // results, if each side completed a wait with a different event.
        var stood = all.Where(static run => run.HasStood).Select(static run => run.Identity).ToHashSet();
        var runs = all.Where(run => run.HasStood || !stood.Contains(run.Identity))
            .OrderBy(static run => run.Told.IsSuccess ? 0 : IsSkip(run.Told) ? 2 : 1).ThenBy(static run => run.Told.Timestamp)
            .ThenBy(static run => run.Told.CommittedBy).ThenBy(static run => run.Told.Attempt).ThenBy(static run => run.Told.Executor)
            .DistinctBy(static run => (run.Identity, run.Told.ResultHash, run.HasStood ? run.Told.Timestamp : default)).ToList();
        var told = runs.Where(run => run.HasStood || run.Told.IsSuccess || IsContested(runs, run)).Select(static run => run.Told).ToList();
        if (told.Count < 2) return null;
        return new TaskMerge(task, generation, Why(told[0], told[1]), IsSameResult(told), [.. told.Take(MergeReport.NamedMax)]);
    }

    private static bool IsSameResult(List<TaskRun> told) =>
        told.Where(static run => run.IsSuccess).Select(static run => run.ResultHash).Distinct().Count() <= 1;

    // Failures before the successful attempt are ordinary retries. A failure of the same or a later attempt must have happened on another
    // side of a partition, and so must two failures with the same attempt number.
    private static bool IsContested(List<Run> runs, Run failure) =>
        runs.Exists(run => run != failure && (run.Told.IsSuccess ? run.Told.Attempt <= failure.Told.Attempt : run.Told.Attempt == failure.Told.Attempt));

    private static WinReason Why(TaskRun winner, TaskRun other) => (winner, other) switch
    {
        _ when winner.IsSuccess != other.IsSuccess || IsSkip(other) => WinReason.Rank,
        _ when winner.Timestamp != other.Timestamp => WinReason.Earlier,
        _ when winner.CommittedBy != other.CommittedBy => WinReason.Node,
        _ => WinReason.Attempt,
    };

    // Returns the attempt that an `Inputs` cell describes if that attempt used a replaced result, and null otherwise.
    private static FedConsumer? Consumer(WorkflowCells cells, RunState run, Cell cell)
    {
        var tasks = run.Definition.Tasks;
        if (cell.Key.Subkey.A >= (ulong)tasks.Count) return null;
        var task = tasks[(int)cell.Key.Subkey.A];
        var value = RunPayloads.Inputs(cell);
        var stale = value.Inputs.Where(input => StaleInputs.IsStale(cells, run, input)).Select(input => tasks[input.Task].Id).Take(MergeReport.NamedMax).ToList();
        if (stale.Count == 0) return null;
        var (generation, attempt) = Attempt(cell);
        return new FedConsumer(task.Id, generation, attempt, value.Executor, stale, AnswerOf(cells, run, task, generation, value));
    }

    // Determines how the `on_winner_change` policy has treated an attempt that used a replaced result.
    private static FlipAnswer AnswerOf(WorkflowCells cells, RunState run, TaskDefinition task, int generation, InputsValue value)
    {
        var status = cells.StatusOf(task.Index);
        if (status is not null && status.Generation > generation) return status.Detail.Failure.Code == StaleInputs.Code ? FlipAnswer.Failed : FlipAnswer.Rerun;
        if (StaleInputs.OfStatus(cells, task) is not { } current || !current.Inputs.SequenceEqual(value.Inputs) || current.Executor != value.Executor) return FlipAnswer.Discarded;
        return run.Definition.OnWinnerChange == WinnerChangePolicy.Accept || run.Phase != WorkflowPhase.Active ? FlipAnswer.Accepted : FlipAnswer.Open;
    }
}
