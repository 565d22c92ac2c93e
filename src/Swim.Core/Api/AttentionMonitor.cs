using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Counts the runs that need attention, for the node's metrics. It covers only the runs that this node plans, so the counts of all nodes
/// add up to those of the dashboard. A scan takes one small step per tick, and a reader gets the result of the last complete scan. Scanning
/// starts with the first read, so a node that nobody monitors pays nothing.
/// </summary>
internal sealed class AttentionMonitor(
    TurnContext turn, RunTable runs, SlotOfferTable offers, JournalAgreement agreement, HeldWorkMonitor heldWork)
{
    /// <summary>The work after which a step ends. Each run in memory is one unit, and so is each task of an open run.</summary>
    public const int WorkPerStep = 2_048;

    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    // The pause between two scans grows with their length, so that they take a fixed share of the time.
    private static readonly TimeSpan PausePerStep = TimeSpan.FromMilliseconds(100);

    private AttentionCounts? _latest;
    private Scan? _scan;

    // Null until the first read.
    private long? _nextScanTicks;

    /// <summary>Returns the number of archived runs with a failed compensation that this node plans.</summary>
    public Func<int>? CountArchivedFailedUndos { get; set; }

    /// <summary>Adds the dormant runs that this node plans to the result of a scan.</summary>
    public Action<AttentionCounts>? AddDormantRuns { get; set; }

    /// <summary>Returns the latest counts, or null while the first scan is still in progress.</summary>
    public AttentionCounts? Read()
    {
        if (_nextScanTicks is not null) return _latest;
        _nextScanTicks = turn.Now.Ticks;
        OnTick();
        return _latest;
    }

    public void OnTick()
    {
        if (_nextScanTicks is not { } dueTicks || turn.Now.Ticks < dueTicks) return;
        var scan = _scan ??= BeginScan();
        if (!RunStep(scan)) return;
        scan.Counts.Add(Concerns.RollbackFailed, StuckReason.None, CountArchivedFailedUndos?.Invoke() ?? 0);
        AddDormantRuns?.Invoke(scan.Counts);
        (_latest, _scan) = (scan.Counts, null);
        _nextScanTicks = turn.Now.After(PauseMin + (scan.Steps * PausePerStep));
    }

    private Scan BeginScan()
    {
        var counts = new AttentionCounts();
        return new Scan(counts, new ConcernFinder(turn, offers, agreement, heldWork) { OnWaiting = AddWaiting });

        void AddWaiting(WaitingTasks tasks) => counts.AddWaiting(tasks, turn.Now.WallMs);
    }

    // Returns true if the scan is complete. It moves from the newest run to the oldest, so new submissions don't prolong it.
    private bool RunStep(Scan scan)
    {
        var (visited, tasksBefore) = (0, scan.Finder.TasksSeen);
        scan.Steps++;
        foreach (var run in runs.After(scan.Reached))
        {
            if (run.Cells.Lineage is null && turn.Plans(run.Cells) && run.Summary is { } summary)
                scan.Counts.Add(scan.Finder.Of(run.Cells, summary, out var stuck), stuck);
            scan.Reached = run.Place;
            if (++visited + scan.Finder.TasksSeen - tasksBefore >= WorkPerStep) return false;
        }

        return true;
    }

    private sealed record Scan(AttentionCounts Counts, ConcernFinder Finder)
    {
        public ListPlace Reached { get; set; } = ListPlace.Start;

        public int Steps { get; set; }
    }
}
