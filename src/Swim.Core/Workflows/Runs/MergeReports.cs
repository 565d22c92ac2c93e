using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>Makes the merge report of a workflow from its cells.</summary>
internal static partial class MergeReports
{
    private static readonly MergeReport None = new([], [], null, 0, 0, 0);

    // It says the same, but any further cell may change it.
    private static readonly MergeReport OnlyRetries = None with { };

    /// <summary>The report; <see cref="MergeReport.IsEmpty"/> where nothing ran twice and nobody was given what lost.</summary>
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
    /// True where the report of before is that of a workflow in which nothing ran twice, and the cell under that key changes nothing of
    /// that.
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

    // Without two results of a task, a failure that somebody reported and an end that did not stay, nothing was run twice and nobody was given what lost.
    public static bool IsPlain(WorkflowCells cells)
    {
        if (cells.OfKind(CellKind.Duplicate).Any() || cells.OfKind(CellKind.Displaced).Any() || cells.OfKind(CellKind.AttemptEnd).Any(static cell => !CellPayloads.AttemptEnd(cell).Lost)) return false;
        return !cells.HasTaskWithTwoResults;
    }

    /// <summary>The report with the workflow to which it lost its key: when it was cancelled for that, or, where it had ended, when it was submitted.</summary>
    public static MergeReport Yielded(MergeReport report, WorkflowCells cells, WorkflowId holder)
    {
        var yieldedMs = cells.Find(CellKind.Phase, default)?.Timestamp.PhysicalMs ?? cells.Created.PhysicalMs;
        return report with { SupersededBy = holder, LatestUnixMs = Math.Max(report.LatestUnixMs, yieldedMs) };
    }

    // One that stood for the end of its task is told of whatever it was.
    private sealed record Run(ulong Token, TaskRun Told, bool HasStood = false)
    {
        public (bool, int, NodeId, ulong) Identity => (Told.IsSuccess, Told.Attempt, Told.Executor, Token);
    }

    // All that ended, by task and generation. One run that two owners committed is one run.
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
            // So is one whose worker reported it through two nodes.
            var mayRepeat = definition.Tasks[place.Item1].Need.IsForWorker && found.Run.Told.IsSuccess;
            if (!mayRepeat || !of.Exists(run => run.Token == found.Run.Token && run.Told.ResultHash == found.Run.Told.ResultHash))
                of.Add(found.Run with { Told = WithHome(cells, place.Item1, found.Generation, found.Run.Told) });
        }
    }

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

    // What took its place, where that is no success: those are in the cells of results.
    private static (int, Run)? StandingOf(WorkflowCells cells, Cell displaced) =>
        cells.StatusOf((int)displaced.Key.Subkey.A) is { Rank: 1 } status && status.Generation == Attempt(displaced).Generation
            ? (status.Generation, new Run(0, FailureOf(status), true))
            : null;

    private static TaskRun FailureOf(TaskStatus status) =>
        new(status.Attempt, status.Detail.Executor, status.Node, status.Timestamp, false, 0, status.Detail.Failure.Code);

    private static (int Generation, int Attempt) Attempt(Cell cell) => ((int)(cell.Key.Subkey.B >> 32), (int)(uint)cell.Key.Subkey.B);

    private static TaskMerge? Merge(string task, int generation, List<Run> all)
    {
        // One attempt may have stood with two ends: it failed on one side, and was cancelled on the other.
        // Or with two results: each side met a wait with another event.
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

    // Failures before the attempt that succeeded are what retries are for. One of the same attempt, or of a later one, was made elsewhere.
    private static bool IsContested(List<Run> runs, Run failure) =>
        runs.Exists(run => run != failure && (run.Told.IsSuccess ? run.Told.Attempt <= failure.Told.Attempt : run.Told.Attempt == failure.Told.Attempt));

    private static WinReason Why(TaskRun winner, TaskRun other) => (winner, other) switch
    {
        _ when winner.IsSuccess != other.IsSuccess || IsSkip(other) => WinReason.Rank,
        _ when winner.Timestamp != other.Timestamp => WinReason.Earlier,
        _ when winner.CommittedBy != other.CommittedBy => WinReason.Node,
        _ => WinReason.Attempt,
    };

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

    private static FlipAnswer AnswerOf(WorkflowCells cells, RunState run, TaskDefinition task, int generation, InputsValue value)
    {
        var status = cells.StatusOf(task.Index);
        if (status is not null && status.Generation > generation) return status.Detail.Failure.Code == StaleInputs.Code ? FlipAnswer.Failed : FlipAnswer.Rerun;
        if (StaleInputs.OfStatus(cells, task) is not { } current || !current.Inputs.SequenceEqual(value.Inputs) || current.Executor != value.Executor) return FlipAnswer.Discarded;
        return run.Definition.OnWinnerChange == WinnerChangePolicy.Accept || run.Phase != WorkflowPhase.Active ? FlipAnswer.Accepted : FlipAnswer.Open;
    }
}
