using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Keeps a list of the dormant runs that this node must wake next, and renews it from the tickets whenever it may be incomplete. Each
/// search starts from the earliest ticket, so a run that arrives late or in a new bucket can't be missed.
/// </summary>
internal sealed class DueRunFinder(
    TurnContext turn, CellStore store, DormancyPolicy policy, JournalAgreement agreement, HistoryJobRunner jobs)
{
    // A search looks ahead by this multiple of `WakeLead`, and is repeated after two thirds of that time.
    private const int LookaheadFactor = 30;
    private const int RunsMax = 32_768;
    private const int BytesPerRun = 256;

    // Optional searches are spaced out by their length, so that they take a small share of one core.
    private static readonly TimeSpan PausePerTicket = TimeSpan.FromMicroseconds(10);

    // What the latest search has covered, or null if the list isn't valid.
    private FindDueRunsJob? _covered;
    private DueRuns _found = new([], false, 0, []);
    private int _foundCount;
    private long _foundTicks = long.MinValue / 2;
    private bool _isSearching;

    /// <summary>The runs in the order in which they should wake. The caller removes those that it takes.</summary>
    public List<DueRun> Runs => _found.Runs;

    private long LeadMs => (long)policy.Options!.WakeLead.TotalMilliseconds;

    /// <summary>Requests another search, because a run that was taken from the list is still dormant.</summary>
    public void OnRunLeftBehind() => _covered = null;

    /// <summary>Starts a search if one is needed.</summary>
    public void Refresh()
    {
        var (history, untilMs) = (store.History, turn.Now.WallMs + (LookaheadFactor * LeadMs));
        if (_isSearching || turn.Now.Since(_foundTicks) < policy.Options!.WakeLead / 8) return;
        if (!history.DormantFiles.Any(HasTicketsInTime)) return;
        var (buckets, withoutQuorum) = (BucketSet.Where(policy.Wakes), agreement.BucketsWithoutQuorum());
        if (buckets.IsEmpty || !NeedsSearch(buckets, withoutQuorum)) return;

        var countMax = (int)Math.Clamp(store.Resources.Shares.OfBuffer / BytesPerRun, 1, RunsMax);
        var files = history.DormantFiles.Where(HasTicketsInTime).Select(static file => file.Snapshot()).ToList();
        (_isSearching, history.FirstNewWakeMs) = (true, long.MaxValue);
        jobs.Start(_covered = new FindDueRunsJob(files, buckets, withoutQuorum, untilMs, countMax), OnFound);

        bool HasTicketsInTime(HistoryFile file) => file.Table!.Tickets!.FirstWakeMs <= untilMs;
    }

    private bool NeedsSearch(BucketSet buckets, BucketSet withoutQuorum)
    {
        if (_covered is not { } covered) return turn.Now.Since(_foundTicks) >= policy.Options!.WakeLead / 2;
        if (covered.UntilMs - turn.Now.WallMs <= LookaheadFactor * LeadMs / 3 || store.History.FirstNewWakeMs <= covered.UntilMs)
            return true;
        if (!covered.Buckets.Bytes.SequenceEqual(buckets.Bytes) || !covered.WithoutQuorum.Bytes.SequenceEqual(withoutQuorum.Bytes))
            return true;
        return _found.IsPartial && Runs.Count < _foundCount
            && (Runs.Count <= _foundCount / 2 || turn.Now.Since(_foundTicks) >= _found.TicketsRead * PausePerTicket);
    }

    private void OnFound(DueRuns? found)
    {
        (_isSearching, _foundTicks) = (false, turn.Now.Ticks);

        // The job isn't kept, because its snapshots would keep deleted files in memory.
        _covered = found is null || _covered is null ? null : _covered with { Files = [] };
        if (found is null) return;
        foreach (var file in found.DamagedFiles) jobs.OnDamaged(file);
        (_found, _foundCount) = (found with { DamagedFiles = [] }, found.Runs.Count);
    }
}
