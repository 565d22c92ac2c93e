using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;

namespace Swim.Core.Replication.Writers;

/// <summary>
/// Removes obsolete writer IDs from the causal contexts of buckets. A node often takes a new writer ID when it restarts, so contexts would
/// otherwise grow without limit. See "Unused writer IDs are dropped" in docs/internals/state.md.
/// </summary>
/// <remarks>
/// A home owner retires an ID if it was superseded before the garbage collector's horizon, no cell refers to it, and every home owner is
/// known to have the same data. A peer that still offers the entry gets a <c>WritersRetired</c> message and retires it immediately, so two
/// owners differ for only one exchange.
/// </remarks>
internal sealed class WriterRetirement(ReplicaCall call, CellStore store, ReplicationAcks acks)
{
    // Retirement waits for two more checks. An owner that still has a tombstone that this node has dropped offers it again, with its
    // writer's entry. That owner drops the tombstone in its own next round.
    private const int LooksBefore = 2;

    // For each bucket, this has a hash of the retirable entries, the bucket's version when they were found, and the number of consecutive
    // checks at which retiring them was safe.
    private readonly SortedDictionary<int, (ulong Writers, long Version, int Looks)> _ready = [];

    /// <summary>The number of context entries that this node has retired since startup.</summary>
    public long RetiredCount { get; private set; }

    /// <summary>
    /// Checks a bucket during the garbage collector's round. Retires the entries that were also safe to retire at the previous two checks.
    /// </summary>
    public void Tend(Bucket bucket)
    {
        if (bucket.Context.WriterCount >= call.Settings.WritersMany) Relieve(bucket);
        if (!call.Placement.Map.IsHomeOwner(bucket.Number, call.Self)) return;
        var ready = Retirable(bucket, bucket.Context.Writers.Where(IsOver));
        if (ready.Count == 0)
        {
            _ready.Remove(bucket.Number);
            return;
        }

        var hash = ready.Aggregate(0UL, static (hash, entry) => StableHash.Of(entry.Writer, entry.Seq, hash));
        if (!_ready.TryGetValue(bucket.Number, out var noted) || noted.Writers != hash) noted = (hash, bucket.Version, 0);
        var couldGo = acks.IsEverywhere(bucket.Number, noted.Version) && AreOwnersUp(bucket);
        _ready[bucket.Number] = noted with { Looks = couldGo ? noted.Looks + 1 : 0 };
        if (couldGo && noted.Looks >= LooksBefore) Retire(bucket, ready);
    }

    /// <summary>
    /// Immediately retires all superseded IDs that no cell refers to, because the context has too many writers. It doesn't wait for owners
    /// that are down, and the entries aren't learned again from them.
    /// </summary>
    public void Relieve(Bucket bucket)
    {
        var ready = Retirable(bucket, bucket.Context.Writers.Where(store.Writers.IsSuperseded));
        if (ready.Count == 0) return;
        var latest = ready.Max(entry => store.Writers.SupersededAt(entry.Writer)!.Value);
        if (latest > bucket.RelievedTo) bucket.RelievedTo = latest;
        Retire(bucket, ready);
    }

    /// <summary>
    /// Retires the IDs that another replica has retired, if no local cell refers to them. The message also names the successor of each ID,
    /// which proves that the ID is superseded.
    /// </summary>
    public void OnRetired(NodeId from, WritersRetired retired)
    {
        if (!call.Placement.Holds(from, retired.Bucket) || store.Find(retired.Bucket) is not { } bucket) return;
        foreach (var next in retired.Nexts) store.Writers.Note(next);
        var ready = Retirable(bucket, retired.Writers.Where(store.Writers.IsSuperseded));
        if (ready.Count > 0) Retire(bucket, ready);
    }

    // An owner that is down may still have a tombstone that this node has dropped. After restamping, only the context entry shows that the
    // key was reused after that tombstone.
    private bool AreOwnersUp(Bucket bucket) => !call.Placement.Map.HomeOwners(bucket.Number).ToArray().Any(call.Placement.IsDown);

    private void Retire(Bucket bucket, List<(ulong Writer, ulong Seq)> ready)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                ready.TrueForAll(entry => entry.Writer != store.Writer && store.Writers.IsSuperseded(entry.Writer)),
                "only a superseded writer ID is retired, and never the current one");
        }
        store.Forget(new Forgetting(bucket.Number, HlcTimestamp.Zero, [], []) { Retired = ready });
        RetiredCount += ready.Count;
        _ready.Remove(bucket.Number);
    }

    private List<(ulong Writer, ulong Seq)> Retirable(Bucket bucket, IEnumerable<ulong> writers)
    {
        var over = writers.Where(writer => writer != store.Writer && bucket.Context.Highest(writer) > 0).Distinct().Order().ToList();
        if (over.Count == 0) return [];
        var named = bucket.NamedWriters();
        return [.. over.Where(writer => !named.Contains(writer)).Select(writer => (writer, bucket.Context.Highest(writer)))];
    }

    private bool IsOver(ulong writer) => store.Writers.SupersededAt(writer) is { } at && at < store.Writers.Horizon;
}
