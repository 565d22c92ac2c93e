using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Removes obsolete writer IDs from the causal contexts of buckets. A node numbers its writes under a writer ID, and a context has an entry
/// for each ID that says which of those writes were seen. A node often takes a new ID when it restarts, so contexts would otherwise grow
/// without limit. See "Unused writer IDs are dropped" in docs/internals/state.md.
/// </summary>
/// <remarks>
/// A home owner retires an ID if a newer ID superseded it before the garbage collector's horizon (the time up to which this node has every
/// member's writes), no cell refers to it, and every home owner is known to have the same data. A peer that still offers the entry gets a
/// <c>WritersRetired</c> message and retires it immediately, so two owners differ for only one exchange.
/// </remarks>
internal sealed class WriterRetirement(TurnContext turn, CellStore store, ReplicationAcks acks)
{
    // Retirement waits for two more checks. An owner that still has a tombstone that this node has dropped offers it again, with its
    // writer's entry. That owner drops the tombstone in its own next round.
    private const int RequiredPriorChecks = 2;

    // For each bucket, this has a hash of the retirable entries, the bucket's version when they were found, and the number of consecutive
    // checks at which retiring them was safe.
    private readonly SortedDictionary<int, (ulong Writers, long Version, int Checks)> _candidatesByBucket = [];

    /// <summary>The number of context entries that this node has retired since startup.</summary>
    public long RetiredCount { get; private set; }

    /// <summary>
    /// Checks a bucket during the garbage collector's round. Retires the entries that were also safe to retire at the previous two checks.
    /// </summary>
    public void OnBucketVisited(Bucket bucket)
    {
        if (bucket.Context.WriterCount >= turn.Settings.WritersHighWatermark) RetireEarly(bucket);
        if (!turn.Placement.Map.IsHomeOwner(bucket.Number, turn.Self)) return;
        var retirable = FindRetirable(bucket, bucket.Context.Writers.Where(IsSupersededBeforeHorizon));
        if (retirable.Count == 0)
        {
            _candidatesByBucket.Remove(bucket.Number);
            return;
        }

        var hash = retirable.Aggregate(0UL, static (hash, entry) => StableHash.Of(entry.Writer, entry.Seq, hash));
        if (!_candidatesByBucket.TryGetValue(bucket.Number, out var candidate) || candidate.Writers != hash)
            candidate = (hash, bucket.Version, 0);
        var isSafe = acks.IsEverywhere(bucket.Number, candidate.Version) && AreOwnersUp(bucket);
        _candidatesByBucket[bucket.Number] = candidate with { Checks = isSafe ? candidate.Checks + 1 : 0 };
        if (isSafe && candidate.Checks >= RequiredPriorChecks) Retire(bucket, retirable);
    }

    /// <summary>
    /// Immediately retires all superseded IDs that no cell refers to, because the context has too many writers. It doesn't wait for owners
    /// that are down, and the entries aren't learned again from them.
    /// </summary>
    public void RetireEarly(Bucket bucket)
    {
        var retirable = FindRetirable(bucket, bucket.Context.Writers.Where(store.Writers.IsSuperseded));
        if (retirable.Count == 0) return;
        var latest = retirable.Max(entry => store.Writers.SupersededAt(entry.Writer)!.Value);
        if (latest > bucket.WritersRetiredUpTo) bucket.WritersRetiredUpTo = latest;
        Retire(bucket, retirable);
    }

    /// <summary>
    /// Retires the IDs that another replica has retired, if no local cell refers to them. The message also names the successor of each ID,
    /// which proves that the ID is superseded.
    /// </summary>
    public void OnRetired(NodeId from, WritersRetired retired)
    {
        if (!turn.Placement.Holds(from, retired.Bucket) || store.Find(retired.Bucket) is not { } bucket) return;
        foreach (var next in retired.Nexts) store.Writers.Add(next);
        var retirable = FindRetirable(bucket, retired.Writers.Where(store.Writers.IsSuperseded));
        if (retirable.Count > 0) Retire(bucket, retirable);
    }

    // An owner that is down may still have a tombstone that this node has dropped. If an operator has moved timestamps back, only the
    // context entry shows that the workflow's key was reused after that tombstone.
    private bool AreOwnersUp(Bucket bucket) => !turn.Placement.Map.HomeOwners(bucket.Number).ToArray().Any(turn.Placement.IsDown);

    private void Retire(Bucket bucket, List<(ulong Writer, ulong Seq)> retirable)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                retirable.TrueForAll(entry => entry.Writer != store.Writer && store.Writers.IsSuperseded(entry.Writer)),
                "only a superseded writer ID is retired, and never the current one");
        }

        store.Purge(new PurgeRecord(bucket.Number, HlcTimestamp.Zero, [], []) { RetiredWriters = retirable });
        RetiredCount += retirable.Count;
        _candidatesByBucket.Remove(bucket.Number);
    }

    private List<(ulong Writer, ulong Seq)> FindRetirable(Bucket bucket, IEnumerable<ulong> writers)
    {
        var present = writers.Where(writer => writer != store.Writer && bucket.Context.Highest(writer) > 0).Distinct().Order().ToList();
        if (present.Count == 0) return [];
        var referenced = bucket.ReferencedWriters();
        return [.. present.Where(writer => !referenced.Contains(writer)).Select(writer => (writer, bucket.Context.Highest(writer)))];
    }

    private bool IsSupersededBeforeHorizon(ulong writer) =>
        store.Writers.SupersededAt(writer) is { } supersededAt && supersededAt < store.Writers.Horizon;
}
