using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;

namespace Swim.Core.Replication.Writers;

/// <summary>
/// Retires the entries of contexts whose writers were given up: a home owner does so once no cell names a write of theirs, everything as old
/// as that is known here and every home owner was found to hold the same. Whoever still has such an entry and offers it is told, and lets it
/// go at once: two owners differ for one exchange. Design: docs/internals/state.md.
/// </summary>
internal sealed class WriterRetirement(ReplicaCall call, CellStore store, ReplicationAcks acks)
{
    // An owner that still has a tombstone which this one dropped offers it again, with the entry of its writer. It drops it at its next look.
    private const int LooksBefore = 2;

    // Of each bucket what was found ready to go, the version of the bucket then, and at how many looks it could go since.
    private readonly SortedDictionary<int, (ulong Writers, long Version, int Looks)> _ready = [];

    /// <summary>Entries retired here since the start.</summary>
    public long RetiredCount { get; private set; }

    /// <summary>Looks at a bucket: retires what was ready and everywhere at the last two looks too.</summary>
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
    /// The context has many writers: what was given up and no cell names goes at once, whoever is down and holds it still, and is not learned back.
    /// </summary>
    public void Relieve(Bucket bucket)
    {
        var ready = Retirable(bucket, bucket.Context.Writers.Where(store.Writers.IsSuperseded));
        if (ready.Count == 0) return;
        var latest = ready.Max(entry => store.Writers.SupersededAt(entry.Writer)!.Value);
        if (latest > bucket.RelievedTo) bucket.RelievedTo = latest;
        Retire(bucket, ready);
    }

    /// <summary>A holder of the bucket has let these go: all that is known of them is known there, and the next id of each.</summary>
    public void OnRetired(NodeId from, WritersRetired retired)
    {
        if (!call.Placement.Holds(from, retired.Bucket) || store.Find(retired.Bucket) is not { } bucket) return;
        foreach (var next in retired.Nexts) store.Writers.Note(next);
        var ready = Retirable(bucket, retired.Writers.Where(store.Writers.IsSuperseded));
        if (ready.Count > 0) Retire(bucket, ready);
    }

    // An owner that is down may still have such a tombstone. After restamping, only the entry shows that a key was reused after it.
    private bool AreOwnersUp(Bucket bucket) => !call.Placement.Map.HomeOwners(bucket.Number).ToArray().Any(call.Placement.IsDown);

    private void Retire(Bucket bucket, List<(ulong Writer, ulong Seq)> ready)
    {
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
