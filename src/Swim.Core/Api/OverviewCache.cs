using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Builds and caches this owner's part of the dashboard's overview. Building a part examines every unfinished workflow except scheduled
/// jobs, so the part is cached for a time that grows with their number. However many dashboards are open, they then take only a small,
/// fixed share of the state loop's time. Counts by label are always current, because they needn't examine waiting workflows either.
/// </summary>
internal sealed class OverviewCache(
    TurnContext turn, CellStore store, CountCacheTable counts, WorkflowLister lister, SlotOfferTable offers, JournalAgreement agreement,
    HeldWorkMonitor heldWork)
{
    private const int EntriesMax = 16;

    private readonly List<(string Namespace, BucketSet Buckets, long UntilTicks, OverviewPart Part)> _entries = [];

    /// <summary>Returns the cached part for these buckets, or null.</summary>
    public OverviewPart? Find(OverviewCommand command, BucketSet served)
    {
        _entries.RemoveAll(entry => entry.UntilTicks <= turn.Now.Ticks);
        if (command.Labels is not null) return null;
        return _entries.Find(entry => entry.Namespace == command.Namespace && entry.Buckets.Bytes.SequenceEqual(served.Bytes)).Part;
    }

    /// <summary>Creates the scan that counts the workflows in memory.</summary>
    public CountScan BeginScan(OverviewCommand command, BucketSet served)
    {
        var buckets = Convert.ToBase64String(served.Bytes);
        var subject = new CountCache.Subject(command.Namespace, command.Labels, buckets, store.System.Marks.Current.Fingerprint, false);
        var tally = new OverviewTally(turn.Now.WallMs, command.Labels);
        if (command.Labels is { } labels) return new LabelScan(turn, counts.GetOrAdd(subject), served, tally, labels, lister);
        var finder = new ConcernFinder(turn, offers, agreement, heldWork) { OnWaiting = tally.AddWaiting };
        var cache = counts.GetOrAdd(subject with { HasAnyMemberLeft = finder.HasAnyMemberLeft });
        return new OverviewScan(turn, cache, served, tally, finder, heldWork);
    }

    public OverviewPart Add(OverviewCommand command, BucketSet served, OverviewTally tally, TimeSpan lifetime)
    {
        var part = tally.ToPart(served.Members.First());
        if (command.Labels is not null) return part;
        if (_entries.Count == EntriesMax) _entries.RemoveAt(0);
        _entries.Add((command.Namespace, served, turn.Now.After(lifetime), part));
        return part;
    }
}
