using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;

namespace Swim.Core.Replication.Writers;

/// <summary>The context of a bucket has many writers, all of them in use or named by what is kept there. Said once per bucket, and again after it had fewer.</summary>
/// <param name="Bucket">Which bucket.</param>
/// <param name="Writers">How many.</param>
public sealed record ManyWriters(int Bucket, int Writers) : Notice;

/// <summary>
/// Keeps contexts small. From <see cref="ReplicaSettings.WritersMany"/> writers on those that were given up go at once. A node that has no entry in a
/// context which is full takes no new work there. What was accepted goes on, whoever plans it: owners may see a context differently, and must agree on that.
/// </summary>
internal sealed class WriterCap(ReplicaCall call, CellStore store, WriterRetirement retirement)
{
    /// <summary>Writers of today's members with which a context is full.</summary>
    public const int Full = 64;

    /// <summary>
    /// So many times more with those of former members, which count for as long as their workflows are kept: every ephemeral pod leaves one
    /// behind, and a restored cluster inherits all of the old one.
    /// </summary>
    public const int FactorWithFormer = 8;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // Of each bucket with many writers how many there were at the last look: a look at all cells is worth it only when there are others.
    private readonly SortedDictionary<int, int> _many = [];

    private readonly SortedSet<int> _told = [];

    private long _lookAt;

    /// <summary>The most writers that any context here has.</summary>
    public int Most { get; private set; }

    /// <summary>What is said to who asks for new work where <see cref="IsBarred"/>.</summary>
    public Refused Refusal => new(
        RefusalReason.ResourceExhausted, "TOO_MANY_WRITERS",
        $"The bucket of this workflow has reached {call.Settings.WritersFull} writer IDs, or {FactorWithFormer * call.Settings.WritersFull} "
        + "with those of former members, because nodes were restarted or replaced very often. "
        + "Try again; without an idempotency key, the workflow then goes to another bucket.");

    /// <summary>True where new work would make this node begin an entry in a full context.</summary>
    public bool IsBarred(int bucket) =>
        store.Find(bucket)?.Context is { } context && context.Highest(store.Writer) == 0 && HasReached(context, call.Settings.WritersFull);

    /// <summary>Time has passed: looks at all contexts once a second.</summary>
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
