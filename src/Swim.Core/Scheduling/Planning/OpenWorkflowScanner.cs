using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Finds the open workflows that must be replanned after this node starts or takes over buckets. It scans one step per turn, so that a
/// large backlog doesn't block the state loop. Workflows with running attempts come first, because they hold concurrency limits. Jobs that
/// aren't due soon come last. Design: docs/internals/state.md.
/// </summary>
internal sealed class OpenWorkflowScanner(TurnContext turn, CellStore store, BacklogTracker backlog, PlannerRole role, RunTable runs)
{
    // Planning one workflow takes about as long as skipping this many.
    private const int PlanCost = 32;
    private const long DueSoonMs = 60_000;

    private readonly BucketScan _urgentScan = new();
    private readonly BucketScan _idleJobScan = new();

    // The buckets that were added since the last step, or null if there are none.
    private BucketSet? _addedBuckets;

    // True if the current urgent scan has found an open workflow that this planner didn't know yet.
    private bool _hasFoundNew;

    public bool IsInProgress => _urgentScan.IsInProgress || _idleJobScan.IsInProgress;

    public bool IsStepDue => IsInProgress && (_addedBuckets is not null || turn.IsTimerTurn);

    /// <summary>True while the scan may still find ready tasks that the planner doesn't know about.</summary>
    public bool IsFindingWork => _urgentScan.IsInProgress && _hasFoundNew;

    public void AddAll()
    {
        foreach (var bucket in store.WorkflowBuckets) Add(bucket.Number);
    }

    public void Add(int bucket)
    {
        if (bucket == Buckets.System || store.Find(bucket) is not { WorkflowCount: > 0 }) return;
        if (!turn.Placement.Plans(bucket)) return;
        (_addedBuckets ??= new()).Add(bucket);
        _urgentScan.Add(bucket);
        _idleJobScan.Add(bucket);
    }

    /// <summary>Returns the workflows of the next step. All their tasks are marked for planning.</summary>
    public List<WorkflowId> TakeStep()
    {
        var workflows = new List<WorkflowId>();
        var budget = turn.Settings.WorkflowsPerStep * PlanCost;
        _urgentScan.Continue(runs.Open, id => TryTake(id, run => !run.IsDueAfter(turn.Now.WallMs + DueSoonMs)));
        _hasFoundNew |= workflows.Exists(id => !backlog.Has(id) && store.Find(id)!.IsOpen);
        _hasFoundNew &= _urgentScan.IsInProgress;
        if (!_urgentScan.IsInProgress) _idleJobScan.Continue(runs.Open, id => TryTake(id, static run => run.IsIdleJob));
        if (_addedBuckets is { } added)
            workflows.AddRange(runs.WithAttempts.Where(id => IsIn(added, id) && MarkForPlanning(store.Find(id)!)));
        _addedBuckets = null;
        return workflows;

        bool TryTake(WorkflowId id, Func<DerivedRun, bool> belongsToScan)
        {
            if (--budget < 0) return false;
            if (store.Find(id) is not { } cells || !belongsToScan(DerivedRun.Of(cells)) || IsUpToDate(cells) || !MarkForPlanning(cells))
                return true;
            workflows.Add(id);
            budget -= PlanCost;
            return true;
        }
    }

    private static bool IsIn(BucketSet buckets, WorkflowId id) => buckets.Contains(Buckets.BucketOf(id.Place));

    // A waiting job that was already planned here needs no replanning, because a change of members doesn't affect its wait. The exception
    // is a job that depends on other workflows: on a parent, or on another workflow with the same key.
    private bool IsUpToDate(WorkflowCells cells) =>
        DerivedRun.Of(cells).IsPlanned && cells is { AwaitsParent: false, SharesPlace: false } && !JobKeyEnforcer.MayStop(cells);

    // Returns true if the workflow must be planned. A finished workflow normally has nothing to plan. Only a write can reopen it, and a
    // write triggers planning anyway.
    private bool MarkForPlanning(WorkflowCells cells)
    {
        if (!turn.Plans(cells)) return false;
        var run = DerivedRun.Of(cells);
        var hadTaskStates = run.HasTaskStates;
        var hasWork = cells.IsOpen || WinnerChangeHandler.IsDue(cells) || run.NeedsReview;
        if (hasWork) run.TouchAll();
        if (!hadTaskStates && !cells.IsOpen && store.Resources.IsMemoryFull) run.Trim();
        cells.ReportScanProgress();
        return hasWork && role.Plans(cells.Id);
    }
}
