using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Reports that a bucket's causal context has many writer IDs, all of which are in use or referenced by stored cells. It is issued once for
/// a bucket, and again only after the number has fallen in between.
/// </summary>
/// <param name="Bucket">The number of the bucket.</param>
/// <param name="Writers">The number of writer IDs.</param>
internal sealed record ManyWriters(int Bucket, int Writers) : Notice;

/// <summary>
/// Limits the number of writer IDs in each bucket's causal context, which records the writes seen from each ID. A node often takes a new
/// writer ID when it restarts, which supersedes its old ID. From <see cref="ReplicaSettings.WritersHighWatermark"/> IDs on, superseded IDs
/// are retired (removed) immediately. If a context is full, a node that has no entry in it accepts no new work for that bucket. Accepted
/// work always continues, because owners may see different contexts and must still agree on it.
/// </summary>
internal sealed class WriterCap(TurnContext turn, CellStore store, WriterRetirement retirement)
{
    /// <summary>The number of current members' writer IDs at which a context is full.</summary>
    public const int DefaultLimit = 64;

    /// <summary>
    /// The factor by which the limit is higher if the IDs of former members are included. Those IDs remain as long as their workflows do.
    /// Every ephemeral pod leaves one behind, and a restored cluster inherits all IDs of the old cluster.
    /// </summary>
    public const int FormerMembersFactor = 8;

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    // This has the number of writers that each large context had after the last check. A check scans all cells, so it is repeated only if
    // that number has changed.
    private readonly SortedDictionary<int, int> _lastCountByBucket = [];

    private readonly SortedSet<int> _reportedBuckets = [];

    private long _nextCheckTicks;

    /// <summary>The largest number of writers in any local context.</summary>
    public int HighestWriterCount { get; private set; }

    // Error: TOO_MANY_WRITERS (overload). Nodes restarted many times while a member was down.
    // Remedy: [Start or remove that member](docs/operations/troubleshooting.md#nodes-restart-too-often).
    /// <summary>The reply to a request for new work if <see cref="RejectsNewWork"/> is true.</summary>
    public Refused Rejection => new(
        RefusalReason.ResourceExhausted, "TOO_MANY_WRITERS",
        $"The bucket of this workflow has reached {turn.Settings.WritersLimit} writer IDs, or {FormerMembersFactor * turn.Settings.WritersLimit} "
        + "with those of former members, because nodes were restarted or replaced very often. "
        + "Try again; without an idempotency key, the workflow then goes to another bucket.");

    /// <summary>Returns true if new work would add this node's writer ID to a context that is full.</summary>
    public bool RejectsNewWork(int bucket) =>
        store.Find(bucket)?.Context is { } context && context.Highest(store.Writer) == 0 && HasReached(context, turn.Settings.WritersLimit);

    /// <summary>Returns true if the context is half full.</summary>
    public bool IsCrowded(DotContext context) => HasReached(context, turn.Settings.WritersLimit / 2);

    /// <summary>Checks all contexts, once per second.</summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _nextCheckTicks) return;
        _nextCheckTicks = turn.Now.After(CheckPeriod);
        HighestWriterCount = 0;
        foreach (var bucket in store.Buckets)
        {
            if (bucket.Context.WriterCount >= turn.Settings.WritersHighWatermark) Shrink(bucket);
            else if (_lastCountByBucket.Remove(bucket.Number)) _reportedBuckets.Remove(bucket.Number);
            HighestWriterCount = Math.Max(HighestWriterCount, bucket.Context.WriterCount);
        }
    }

    private void Shrink(Bucket bucket)
    {
        if (_lastCountByBucket.GetValueOrDefault(bucket.Number) == bucket.Context.WriterCount) return;
        retirement.RetireEarly(bucket);
        var remaining = bucket.Context.WriterCount;
        if (remaining < turn.Settings.WritersHighWatermark) return;
        if (HasReached(bucket.Context, turn.Settings.WritersHighWatermark) && _reportedBuckets.Add(bucket.Number))
            turn.Outbox.Notify(new ManyWriters(bucket.Number, remaining));
        _lastCountByBucket[bucket.Number] = remaining;
    }

    private bool HasReached(DotContext context, int limit)
    {
        if (context.WriterCount < limit) return false;
        if (context.WriterCount >= FormerMembersFactor * limit) return true;

        // A writer ID's family identifies its node, so this counts only the IDs of current members.
        var families = turn.Placement.OtherHolders.Append(turn.Self).Select(WriterId.FamilyOf).ToHashSet();
        return context.Vector.Keys.Count(writer => families.Contains(WriterId.FamilyOf(writer))) >= limit;
    }
}
