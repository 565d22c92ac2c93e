using Swim.Core.Agreement;
using Swim.Core.Contract;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Activities;

namespace Swim.Core.Api;

/// <summary>
/// Makes this owner's part of an overview. That takes a look at each workflow, so a part is kept for a time that grows with their
/// number: however many pages are open, they take a small, fixed share of the loop.
/// </summary>
internal sealed class Overviews(ReplicaCall call, RunTable runs, Offers offers, JournalAgreement agreement)
{
    private const int KeptMax = 16;
    private static readonly TimeSpan LifePerWorkflow = TimeSpan.FromMicroseconds(20), LifePerTask = TimeSpan.FromMicroseconds(5);

    private readonly List<(string Namespace, BucketSet Buckets, long UntilTicks, OverviewPart Part)> _kept = [];

    /// <summary>The part that is kept, or null.</summary>
    public OverviewPart? Find(string @namespace, BucketSet served)
    {
        _kept.RemoveAll(one => one.UntilTicks <= call.Now.Ticks);
        return _kept.Find(one => one.Namespace == @namespace && one.Buckets.Bytes.SequenceEqual(served.Bytes)).Part;
    }

    /// <summary>Counts what is in memory, and says how long that is worth keeping.</summary>
    public (OverviewTally Tally, TimeSpan Life) Count(string @namespace, BucketSet served)
    {
        var tally = new OverviewTally(call.Now.WallMs);
        var finder = new ConcernFinder(call, offers, agreement) { OnWaiting = tally.AddWaiting };
        foreach (var (place, run) in runs.After(ListPlace.Start))
        {
            if (run.Cells.Lineage is not null || !served.Contains(run.Cells.Bucket) || run.Summary is not { } summary) continue;
            if (summary.Namespace != @namespace) tally.AddNamespace(summary.Namespace);
            else tally.Add(place.Created.PhysicalMs, summary, run.Failure, finder.Of(run.Cells, summary), ActivityOf(run));
        }

        return (tally, (runs.Count * LifePerWorkflow) + (finder.TasksSeen * LifePerTask));
    }

    public OverviewPart Keep(string @namespace, BucketSet served, OverviewTally tally, TimeSpan life)
    {
        var part = tally.ToPart(served.Members.First());
        if (_kept.Count == KeptMax) _kept.RemoveAt(0);
        _kept.Add((@namespace, served, call.Now.After(life), part));
        return part;
    }

    private RunActivity ActivityOf(DerivedRun run) => TreeActivity.Of(run.Cells, call.Now.WallMs).Due.Activity;
}
