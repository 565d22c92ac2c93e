using Swim.Core.Agreement;
using Swim.Core.Contract;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Activities;

namespace Swim.Core.Api;

/// <summary>
/// Builds and caches this owner's part of the dashboard's overview. Building a part scans every workflow in memory, so the part is cached
/// for a time that grows with their number. However many dashboards are open, they then take only a small, fixed share of the state loop's
/// time.
/// </summary>
internal sealed class Overviews(ReplicaCall call, Offers offers, JournalAgreement agreement)
{
    private const int KeptMax = 16;
    private static readonly TimeSpan LifePerWorkflow = TimeSpan.FromMicroseconds(20), LifePerTask = TimeSpan.FromMicroseconds(5);

    private readonly List<(string Namespace, BucketSet Buckets, long UntilTicks, OverviewPart Part)> _kept = [];

    /// <summary>Returns the cached part for these buckets, or null.</summary>
    public OverviewPart? Find(string @namespace, BucketSet served)
    {
        _kept.RemoveAll(one => one.UntilTicks <= call.Now.Ticks);
        return _kept.Find(one => one.Namespace == @namespace && one.Buckets.Bytes.SequenceEqual(served.Bytes)).Part;
    }

    /// <summary>Creates the scan that counts the workflows in memory.</summary>
    public Count Begin(string @namespace, BucketSet served)
    {
        var tally = new OverviewTally(call.Now.WallMs);
        return new Count(call, @namespace, served, tally, new ConcernFinder(call, offers, agreement) { OnWaiting = tally.AddWaiting });
    }

    public OverviewPart Keep(string @namespace, BucketSet served, OverviewTally tally, TimeSpan life)
    {
        var part = tally.ToPart(served.Members.First());
        if (_kept.Count == KeptMax) _kept.RemoveAt(0);
        _kept.Add((@namespace, served, call.Now.After(life), part));
        return part;
    }

    /// <summary>A scan in progress, which adds each run to a tally.</summary>
    internal sealed class Count(ReplicaCall call, string @namespace, BucketSet served, OverviewTally tally, ConcernFinder finder) : IRunScan
    {
        private int _runs;

        public OverviewTally Tally => tally;

        /// <summary>How long to cache the result, which is proportional to the work of the scan.</summary>
        public TimeSpan Life => (_runs * LifePerWorkflow) + (finder.TasksSeen * LifePerTask);

        public bool Take(ListPlace place, DerivedRun run)
        {
            _runs++;
            if (run.Cells.Lineage is not null || !served.Contains(run.Cells.Bucket) || run.Summary is not { } summary) return true;
            if (summary.Namespace != @namespace) tally.AddNamespace(summary.Namespace);
            else tally.Add(place.Created.PhysicalMs, summary, run.Failure, finder.Of(run.Cells, summary), ActivityOf(run));
            return true;
        }

        private RunActivity ActivityOf(DerivedRun run) => TreeActivity.Of(run.Cells, call.Now.WallMs).Due.Activity;
    }
}
