using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Builds and caches this owner's part of the dashboard's overview. Building a part scans every workflow in memory, so the part is cached
/// for a time that grows with their number. However many dashboards are open, they then take only a small, fixed share of the state loop's
/// time.
/// </summary>
internal sealed class OverviewCache(TurnContext turn, SlotOfferTable offers, JournalAgreement agreement, HeldWorkMonitor heldWork)
{
    private const int EntriesMax = 16;
    private static readonly TimeSpan LifetimePerWorkflow = TimeSpan.FromMicroseconds(20), LifetimePerTask = TimeSpan.FromMicroseconds(5);

    private readonly List<(string Namespace, BucketSet Buckets, long UntilTicks, OverviewPart Part)> _entries = [];

    /// <summary>Returns the cached part for these buckets, or null.</summary>
    public OverviewPart? Find(string @namespace, BucketSet served)
    {
        _entries.RemoveAll(entry => entry.UntilTicks <= turn.Now.Ticks);
        return _entries.Find(entry => entry.Namespace == @namespace && entry.Buckets.Bytes.SequenceEqual(served.Bytes)).Part;
    }

    /// <summary>Creates the scan that counts the workflows in memory.</summary>
    public Scan BeginScan(string @namespace, BucketSet served)
    {
        var tally = new OverviewTally(turn.Now.WallMs);
        var finder = new ConcernFinder(turn, offers, agreement, heldWork) { OnWaiting = tally.AddWaiting };
        return new Scan(turn, @namespace, served, tally, finder);
    }

    public OverviewPart Add(string @namespace, BucketSet served, OverviewTally tally, TimeSpan lifetime)
    {
        var part = tally.ToPart(served.Members.First());
        if (_entries.Count == EntriesMax) _entries.RemoveAt(0);
        _entries.Add((@namespace, served, turn.Now.After(lifetime), part));
        return part;
    }

    /// <summary>A scan in progress, which adds each run to a tally.</summary>
    internal sealed class Scan(TurnContext turn, string @namespace, BucketSet served, OverviewTally tally, ConcernFinder finder) : IRunScan
    {
        private int _runCount;

        public OverviewTally Tally => tally;

        /// <summary>How long to cache the result, which is proportional to the work of the scan.</summary>
        public TimeSpan Lifetime => (_runCount * LifetimePerWorkflow) + (finder.TasksSeen * LifetimePerTask);

        public bool Visit(ListPlace position, DerivedRun run)
        {
            _runCount++;
            if (run.Cells.Lineage is not null || !served.Contains(run.Cells.Bucket) || run.Summary is not { } summary) return true;
            if (summary.Namespace != @namespace) tally.AddNamespace(summary.Namespace);
            else tally.Add(
                position.Created.PhysicalMs, summary, RunMasks.Hide(run.Cells, run.Failure), finder.Of(run.Cells, summary),
                ActivityOf(run));
            return true;
        }

        private RunActivity ActivityOf(DerivedRun run) => TreeActivity.Of(run.Cells, turn.Now.WallMs).Due.Activity;
    }
}
