namespace Swim.Chaos;

/// <summary>Counts what the ledger says about one partition. The script decides which counts are acceptable.</summary>
/// <param name="Isolated">The instance that was cut off.</param>
/// <param name="From">The time by which that instance must have noticed. Earlier starts don't count.</param>
/// <param name="Until">A time just before the partition ended.</param>
/// <param name="CancelledAt">When each cancellation was acknowledged.</param>
internal sealed record IsolationCheck(
    string Isolated, DateTimeOffset From, DateTimeOffset Until, IReadOnlyDictionary<Errand, DateTimeOffset> CancelledAt)
{
    // A job that was assigned just before its cancellation may still start.
    private static readonly TimeSpan DispatchTime = TimeSpan.FromSeconds(1);

    public IEnumerable<(string Name, int Count)> Count(IEnumerable<ErrandStart> ledger)
    {
        var starts = ledger.Where(start => start.At >= From).OrderBy(static start => start.At).ToList();
        var byKind = starts.ToLookup(static start => start.Errand.Kind);
        var lanes = byKind[ErrandKind.Limited].GroupBy(static start => start.Errand.Lane(), static start => start.At);
        return
        [
            ("plain_on_majority", CountInPartition(ErrandKind.Plain, onIsolated: false)),
            ("plain_on_minority", CountInPartition(ErrandKind.Plain, onIsolated: true)),
            ("stored_on_majority", CountInPartition(ErrandKind.Stored, onIsolated: false)),
            ("stored_on_minority", CountInPartition(ErrandKind.Stored, onIsolated: true)),
            ("keyed_on_minority", CountInPartition(ErrandKind.Keyed, onIsolated: true)),
            ("limited_on_minority", CountInPartition(ErrandKind.Limited, onIsolated: true)),
            ("recurring_on_minority", CountInPartition(ErrandKind.Recurring, onIsolated: true)),
            ("cancellations", CancelledAt.Count),
            ("cancelled_jobs_run", starts.Count(FollowsCancellation)),
            ("limit_overlaps", lanes.Sum(CountOverlaps)),
            ("keys_run_twice", CountRepeated(ErrandKind.Keyed)),
            ("stored_run_twice", CountRepeated(ErrandKind.Stored)),
            ("occurrences_run_twice", CountRepeated(ErrandKind.Recurring)),
        ];

        int CountInPartition(ErrandKind kind, bool onIsolated) =>
            byKind[kind].Count(start => start.At < Until && (start.Instance == Isolated) == onIsolated);

        // A job that first starts while the sides reconnect may run twice, like any job.
        int CountRepeated(ErrandKind kind) =>
            byKind[kind].GroupBy(static start => start.Errand).Count(same => same.Count() > 1 && same.First().At < Until - DispatchTime);
    }

    private static int CountOverlaps(IEnumerable<DateTimeOffset> starts) =>
        starts.Zip(starts.Skip(1)).Count(static pair => pair.Second - pair.First < Errands.LimitedWork);

    private bool FollowsCancellation(ErrandStart start) =>
        CancelledAt.TryGetValue(start.Errand, out var at) && start.At > at + DispatchTime;
}
