using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;

namespace Swim.Core.Replication.Writers;

/// <summary>
/// Reports that a bucket's causal context has many writer IDs, all of which are in use or referenced by stored cells. It is issued once for
/// a bucket, and again only after the number has fallen in between.
/// </summary>
/// <param name="Bucket">The number of the bucket.</param>
/// <param name="Writers">The number of writer IDs.</param>
public sealed record ManyWriters(int Bucket, int Writers) : Notice;

/// <summary>
/// Limits the number of writer IDs in each bucket's causal context, which would otherwise grow with every restart. From
/// <see cref="ReplicaSettings.WritersMany"/> IDs on, superseded IDs are retired immediately. If a context is full, a node that has no entry
/// in it accepts no new work for that bucket. Accepted work always continues, because owners may see different contexts and must still
/// agree on it.
/// </summary>
internal sealed class WriterCap(ReplicaCall call, CellStore store, WriterRetirement retirement)
{
    /// <summary>The number of current members' writer IDs at which a context is full.</summary>
    public const int Full = 64;

    /// <summary>
    /// The factor by which the limit is higher if the IDs of former members are included. Those IDs remain as long as their workflows do.
    /// Every ephemeral pod leaves one behind, and a restored cluster inherits all IDs of the old cluster.
    /// </summary>
    public const int FactorWithFormer = 8;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // This has the number of writers that each large context had after the last check. A check scans all cells, so it is repeated only if
    // that number has changed.
    private readonly SortedDictionary<int, int> _many = [];

    private readonly SortedSet<int> _told = [];

    private long _lookAt;

    /// <summary>The largest number of writers in any local context.</summary>
    public int Most { get; private set; }

    /// <summary>The reply to a request for new work if <see cref="IsBarred"/> is true.</summary>
    public Refused Refusal => new(
        RefusalReason.ResourceExhausted, "TOO_MANY_WRITERS",
        $"The bucket of this workflow has reached {call.Settings.WritersFull} writer IDs, or {FactorWithFormer * call.Settings.WritersFull} "
        + "with those of former members, because nodes were restarted or replaced very often. "
        + "Try again; without an idempotency key, the workflow then goes to another bucket.");

    /// <summary>Returns true if new work would add this node's writer ID to a context that is full.</summary>
    public bool IsBarred(int bucket) =>
        store.Find(bucket)?.Context is { } context && context.Highest(store.Writer) == 0 && HasReached(context, call.Settings.WritersFull);

    /// <summary>Checks all contexts, once per second.</summary>
    public void Tend()
    {
        if (call.Now.Ticks < _lookAt) return;
        _lookAt = call.Now.After(LookPeriod);
        Most = 0;
        foreach (var bucket in store.Buckets)
        {
            if (bucket.Context.WriterCount >= call.Settings.WritersMany) Relieve(bucket);
            else if (_many.Remove(bucket.Number)) _told.Remove(bucket.Number);
            Most = Math.Max(Most, bucket.Context.WriterCount);
        }
    }

    private void Relieve(Bucket bucket)
    {
        if (_many.GetValueOrDefault(bucket.Number) == bucket.Context.WriterCount) return;
        retirement.Relieve(bucket);
        var left = bucket.Context.WriterCount;
        if (left < call.Settings.WritersMany) return;
        if (HasReached(bucket.Context, call.Settings.WritersMany) && _told.Add(bucket.Number)) call.Outbox.Notify(new ManyWriters(bucket.Number, left));
        _many[bucket.Number] = left;
    }

    private bool HasReached(DotContext context, int limit)
    {
        if (context.WriterCount < limit) return false;
        if (context.WriterCount >= FactorWithFormer * limit) return true;
        var families = call.Placement.OtherHolders.Append(call.Self).Select(WriterId.FamilyOf).ToHashSet();
        return context.Vector.Keys.Count(writer => families.Contains(WriterId.FamilyOf(writer))) >= limit;
    }
}
