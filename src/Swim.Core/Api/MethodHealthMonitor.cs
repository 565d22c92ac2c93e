using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Periodically checks the workflow method runs that this node plans, and finds those that need an operator. A run qualifies if it waits
/// for a quorum, is blocked, or is approaching a journal limit. The result feeds the node's health, and a notice is logged at most once an
/// hour for each kind of problem.
/// </summary>
internal sealed class MethodHealthMonitor(TurnContext turn, CellStore store, RunTable runs, JournalAgreement agreement)
{
    private const int CauseBytesMax = 512;
    private const int RunsPerTick = 2_048;
    private static readonly TimeSpan ScanPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromHours(1);

    // The period grows with the number of runs, so that checking takes a fixed share of the time.
    private static readonly TimeSpan PeriodPerRun = TimeSpan.FromMilliseconds(0.5);

    /// <summary>For each kind of problem, the earliest time at which it is logged again.</summary>
    private readonly Dictionary<MethodTroubleKind, long> _nextNoticeTicks = [];

    /// <summary>
    /// The runs whose decision was failing in the last scan. The generation of the method's task identifies that decision.
    /// </summary>
    private Dictionary<WorkflowId, (int Generation, TaskFailure Failure)> _failing = [];

    /// <summary>The runs that the current scan has found to be failing or large so far.</summary>
    private readonly SortedSet<WorkflowId> _candidates = [];

    /// <summary>The ID at which the current scan continues, or zero at its start.</summary>
    private WorkflowId _cursor;
    private long _nextScanTicks = long.MinValue;

    public MethodHealth Health { get; private set; }

    /// <summary>Continues the scan of the open runs if one is due, and updates <c>Health</c> when the scan is complete.</summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _nextScanTicks || (runs.OpenMethods.Count == 0 && _failing.Count == 0 && Health == default)) return;
        if (!ScanNextBatch()) return;
        _nextScanTicks = turn.Now.After(ScanPeriod + (runs.OpenMethods.Count * PeriodPerRun));
        var planned = PlannedOf(_candidates).ToList();
        _candidates.Clear();
        var stalled = agreement.StalledRuns.Where(static run => run.IsOpen).ToList();
        var blocked = FindBlocked(planned);
        var large = planned.FindAll(IsLarge);
        string?[] reports =
        [
            Report(MethodTroubleKind.NoQuorum, "wait for a quorum", stalled, DescribeStall),
            Report(MethodTroubleKind.Blocked, "are blocked", blocked, run => CauseOf(_failing[run.Id].Failure)),
            Report(MethodTroubleKind.NearLimit, "are past half of a limit", large,
                static run => MethodRunText.SizeWarningOf(run.Method!.Journal)),
        ];
        var text = string.Join(' ', reports.OfType<string>());
        Health = new MethodHealth(stalled.Count, blocked.Count, large.Count, text.Length == 0 ? null : text);
    }

    // Scans the next batch of runs. Returns true once all runs have been scanned.
    private bool ScanNextBatch()
    {
        var batch = runs.OpenMethods.From(_cursor).Take(RunsPerTick).ToList();
        var candidates = PlannedOf(batch).Where(run => run.Method!.BlockReason is not null || _failing.ContainsKey(run.Id) || IsLarge(run));
        _candidates.UnionWith(candidates.Select(static run => run.Id));
        _cursor = batch.Count == RunsPerTick ? batch[^1] : default;
        return batch.Count < RunsPerTick;
    }

    private IEnumerable<WorkflowCells> PlannedOf(IEnumerable<WorkflowId> ids) =>
        ids.Select(store.Find).OfType<WorkflowCells>().Where(run => run.IsOpen && turn.Plans(run));

    private static bool IsLarge(WorkflowCells run) => run.Method!.JournalIfRead is { } journal && MethodRunText.IsLarge(journal);

    private static string CauseOf(TaskFailure block) =>
        MethodRunText.DescribeBlock(block with { Message = CellPayloads.Clip(block.Message, CauseBytesMax).ReplaceLineEndings(" ") });

    // A run counts as blocked from the second scan that finds the same decision failing, and continues to count while that decision is
    // retried.
    private List<WorkflowCells> FindBlocked(List<WorkflowCells> planned)
    {
        var blocked = new List<WorkflowCells>();
        var previous = _failing;
        _failing = [];
        foreach (var run in planned)
        {
            var generation = run.StatusOf(run.Method!.Task.Index)?.Generation ?? 0;
            var earlier = previous.TryGetValue(run.Id, out var seen) && seen.Generation == generation ? seen.Failure : null;
            if ((run.Method!.BlockReason ?? earlier) is { } failure) _failing[run.Id] = (generation, failure);
            if (earlier is not null) blocked.Add(run);
        }

        return blocked;
    }

    // The description of a minority already has the remedy.
    private string? DescribeStall(WorkflowCells run) =>
        turn.IsInMinority ? "This node reaches no majority of the members." : agreement.FindStallReason(run);

    private string? Report(MethodTroubleKind kind, string problem, List<WorkflowCells> affected, Func<WorkflowCells, string?> describe)
    {
        if (affected is not [var first, ..])
        {
            _nextNoticeTicks.Remove(kind);
            return null;
        }

        var text = $"Runs of workflow methods {problem}: {affected.Count}, such as {first.Id} of {first.Method!.Task.Tool}. {describe(first)}";
        if (_nextNoticeTicks.TryGetValue(kind, out var dueTicks) && turn.Now.Ticks < dueTicks) return text;
        _nextNoticeTicks[kind] = turn.Now.After(NoticePeriod);
        turn.Outbox.Notify(new MethodTrouble(kind, text));
        return text;
    }
}
