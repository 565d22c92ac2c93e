using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Planning;

/// <summary>
/// Finds the open workflows that must be replanned after this node starts or takes over buckets. It scans one step per turn, so that a
/// large backlog doesn't block the state loop. Workflows with running attempts come first, because they hold concurrency limits. Jobs that
/// aren't due soon come last. Design: docs/internals/state.md.
/// </summary>
internal sealed class OpenRuns(ReplicaCall call, CellStore store, Planner planner, Duties duties, RunTable runs)
{
    // Planning one workflow takes about as long as skipping this many.
    private const int PlanCost = 32;
    private const long SoonMs = 60_000;

    private readonly BucketPass _soon = new();
    private readonly BucketPass _later = new();
    private BucketSet? _added;
    private bool _hasFoundNew;

    public bool IsUnderWay => _soon.IsUnderWay || _later.IsUnderWay;

    public bool IsStepDue => IsUnderWay && (_added is not null || call.IsTimerTurn);

    /// <summary>True while the scan may still find ready tasks that the planner doesn't know about.</summary>
    public bool IsFindingWork => _soon.IsUnderWay && _hasFoundNew;

    public void AddAll()
    {
        foreach (var bucket in store.WorkflowBuckets) Add(bucket.Number);
    }

    public void Add(int bucket)
    {
        if (bucket == Buckets.System || store.Find(bucket) is not { WorkflowCount: > 0 }) return;
        if (!call.PlansSomeOf(bucket, store.System.Level.Value)) return;
        (_added ??= new()).Add(bucket);
        _soon.Add(bucket);
        _later.Add(bucket);
    }

    /// <summary>Returns the workflows of the next step. All their tasks are marked for planning.</summary>
    public List<WorkflowId> TakeStep()
    {
        var found = new List<WorkflowId>();
        var left = call.Settings.StepWorkflows * PlanCost;
        _soon.GoOn(runs.Open, id => TryTake(id, run => !run.IsDueAfter(call.Now.WallMs + SoonMs)));
        _hasFoundNew |= found.Exists(id => !planner.Waiting.Backlog.Has(id) && store.Find(id)!.IsOpen);
        _hasFoundNew &= _soon.IsUnderWay;
        if (!_soon.IsUnderWay) _later.GoOn(runs.Open, id => TryTake(id, static run => run.IsRestingJob));
        if (_added is { } added) found.AddRange(runs.WithAttempts.Where(id => IsIn(added, id) && Touch(store.Find(id)!)));
        _added = null;
        return found;

        bool TryTake(WorkflowId id, Func<DerivedRun, bool> isOfPass)
        {
            if (--left < 0) return false;
            if (store.Find(id) is not { } cells || !isOfPass(DerivedRun.Of(cells)) || IsUpToDate(cells) || !Touch(cells)) return true;
            found.Add(id);
            left -= PlanCost;
            return true;
        }
    }

    private static bool IsIn(BucketSet buckets, WorkflowId id) => buckets.Contains(Buckets.BucketOf(id.Place));

    // A waiting job that was already planned here needs no replanning, unless it depends on other workflows. Its wait doesn't depend on the
    // members.
    private bool IsUpToDate(WorkflowCells cells) =>
        DerivedRun.Of(cells).IsPlanned && cells is { AwaitsParent: false, SharesPlace: false } && !KeyKeeper.MayStop(cells);

    // Returns true if the workflow must be planned. A finished workflow normally has nothing to plan. Only a write can reopen it, and a
    // write triggers planning anyway.
    private bool Touch(WorkflowCells cells)
    {
        if (!call.Plans(cells)) return false;
        var run = DerivedRun.Of(cells);
        var wasAwake = run.IsAwake;
        var hasWork = cells.IsOpen || ReplacedResults.IsDue(cells) || run.IsToReview;
        if (hasWork) run.TouchAll();
        if (!wasAwake && !cells.IsOpen && store.Commons.IsTight) run.Rest();
        cells.NotePassed();
        return hasWork && duties.Plans(cells.Id);
    }
}
