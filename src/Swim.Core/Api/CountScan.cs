using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// A scan that adds the top-level runs in the served buckets to a tally. It takes whole segments of runs from a <see cref="CountCache"/>,
/// and stores the runs that it visits there as new segments.
/// </summary>
internal abstract class CountScan(TurnContext turn, CountCache cache, BucketSet served, OverviewTally tally) : IRunScan
{
    // A change costs the next scan this many visits, and a whole segment costs it about ten.
    private const int SegmentRunsFactor = 4, MergeWork = 10;

    private static readonly TimeSpan LifetimePerVisit = TimeSpan.FromMicroseconds(20);

    private CountCache.Segment? _segment;
    private bool _isPastNewest;
    private int _work;

    public OverviewTally Tally => tally;

    public CountCache Cache => cache;

    /// <summary>How long to cache the result, which is proportional to the work of the scan.</summary>
    public virtual TimeSpan Lifetime => _work * LifetimePerVisit;

    protected long NowMs => turn.Now.WallMs;

    /// <summary>False while the counts of any run may depend on more than its cells.</summary>
    protected virtual bool MayUseCache => true;

    public (ListPlace Last, int Work)? TrySkip(ListPlace position)
    {
        if (!MayUseCache || cache.StartingAt(position, NowMs) is not { } known) return null;
        EndSegment();
        _isPastNewest = true;
        tally.Add(known.Tally);
        foreach (var run in known.Volatile) Add(tally, run, run.Summary!);
        _work += MergeWork + known.Volatile.Count;
        return (known.Last, MergeWork + known.Volatile.Count);
    }

    public bool Visit(ListPlace position, DerivedRun run)
    {
        var segment = _segment ??= new(position, tally.CreateEmpty());
        (segment.Last, _work) = (position, _work + 1);
        if (run.Cells.Lineage is null && served.Contains(run.Cells.Bucket) && run.Summary is { } summary) Add(segment, run, summary);
        if (++segment.RunCount < turn.Settings.WorkflowsPerStep * SegmentRunsFactor) return true;
        _isPastNewest = true;
        EndSegment();
        return true;
    }

    public void OnStepEnded() => EndSegment();

    /// <summary>
    /// Returns the Unix time in milliseconds until which the run counts the same unless its cells change, or null if that can end any time.
    /// </summary>
    protected abstract long? StableUntilMs(DerivedRun run, RunSummary summary);

    protected abstract void Add(OverviewTally target, DerivedRun run, RunSummary summary);

    private void Add(CountCache.Segment segment, DerivedRun run, RunSummary summary)
    {
        if (summary.Namespace != cache.Counted.Namespace)
        {
            segment.Tally.AddNamespace(summary.Namespace);
        }
        else if (StableUntilMs(run, summary) is { } untilMs)
        {
            segment.UntilMs = Math.Min(segment.UntilMs, untilMs);
            Add(segment.Tally, run, summary);
        }
        else
        {
            segment.Volatile.Add(run);
            Add(tally, run, summary);
        }
    }

    // The newest runs become a segment only once they fill it. Otherwise, each scan would add another small one.
    private void EndSegment()
    {
        if (_segment is null) return;
        tally.Add(_segment.Tally);
        if (_isPastNewest && MayUseCache) cache.Add(_segment);
        _segment = null;
    }
}

/// <summary>Counts runs for the dashboard's overview. The concerns of an unfinished run depend on the time and on the workers.</summary>
internal sealed class OverviewScan(
    TurnContext turn, CountCache cache, BucketSet served, OverviewTally tally, ConcernFinder finder, HeldWorkMonitor heldWork)
    : CountScan(turn, cache, served, tally)
{
    private static readonly TimeSpan LifetimePerTask = TimeSpan.FromMicroseconds(5);

    public override TimeSpan Lifetime => base.Lifetime + (finder.TasksSeen * LifetimePerTask);

    protected override bool MayUseCache => !heldWork.HasStuck;

    protected override long? StableUntilMs(DerivedRun run, RunSummary summary)
    {
        if (summary.Outcome.IsTerminal()) return long.MaxValue;
        // A scheduled job has no concern before it is due, unless its parent fails or its owners leave.
        return run.IdleActivityAt(NowMs) is (RunActivity.Scheduled, var dueMs) && !run.Cells.AwaitsParent && !finder.HasAnyMemberLeft
            ? dueMs
            : null;
    }

    protected override void Add(OverviewTally target, DerivedRun run, RunSummary summary) => target.Add(
        run.Created.PhysicalMs, summary, RunMasks.Hide(run.Cells, run.Failure), finder.Of(run.Cells, summary),
        TreeActivity.Of(run.Cells, NowMs).Due.Activity);
}

/// <summary>Counts the runs that have a label, by the state and the activity that a list would show.</summary>
internal sealed class LabelScan(
    TurnContext turn, CountCache cache, BucketSet served, OverviewTally tally, LabelQuery query, WorkflowLister lister)
    : CountScan(turn, cache, served, tally)
{
    protected override long? StableUntilMs(DerivedRun run, RunSummary summary)
    {
        if (LabelTally.ValueOf(summary.Facts, query.Label) is null) return long.MaxValue;
        // An outcome that isn't shown yet will be in a moment, so the next scan builds the segment again.
        if (summary.Outcome.IsTerminal()) return lister.VisibleStateOf(run.Cells, summary).IsTerminal() ? long.MaxValue : NowMs;
        // Another workflow decides whether a reusable key is in use.
        if (run.Cells.HasReusableKey) return null;
        var (activity, dueMs) = lister.ActivityOf(run.Cells, summary);
        return activity switch
        {
            RunActivity.Scheduled => dueMs,
            // A retry hides a delay of another task, which may end earlier.
            RunActivity.Retrying => run.IsIdleJob || summary.Tasks == 1 ? dueMs : null,
            _ => long.MaxValue,
        };
    }

    protected override void Add(OverviewTally target, DerivedRun run, RunSummary summary)
    {
        if (LabelTally.ValueOf(summary.Facts, query.Label) is null) return;
        var state = lister.VisibleStateOf(run.Cells, summary);
        if (state.IsTerminal()) target.Labels!.AddFinished(state, summary.FinishedMs, summary.Facts);
        else target.Labels!.AddOpen(run.Place, state, lister.ActivityOf(run.Cells, summary).Activity, summary.Facts, summary.Ended);
    }
}
