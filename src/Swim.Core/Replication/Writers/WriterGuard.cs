using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Writers;

/// <summary>
/// Keeps retired entries of contexts from coming back: looks at the contexts of other nodes before they are joined. An entry that this node
/// does not hold is not learned where its writer id was given up before all that this node has heard, or before there were too many, unless a cell of it is here or comes
/// with it; and its sender is told that it may go. Not learning is always safe: what is not marked seen is asked for again. Design: docs/internals/state.md.
/// </summary>
internal sealed class WriterGuard(ReplicaCall call, CellStore store)
{
    private readonly SortedDictionary<ulong, ulong> _skipped = [];

    /// <summary>Contexts that named more writers than any can come to, and were not joined.</summary>
    public long OverlongCount { get; private set; }

    /// <summary>How many writes of an id the context named that came last, where that was not learned: all that its sender holds of it is here.</summary>
    public ulong SkippedUpTo(ulong writer) => _skipped.GetValueOrDefault(writer);

    /// <summary>The frame with what may be learned of its context.</summary>
    public DeltaFrame Pass(NodeId from, DeltaFrame frame)
    {
        _skipped.Clear();
        if (frame.Context is not { } theirs) return frame;
        if (theirs.WriterCount > DotContext.WritersMax)
        {
            OverlongCount++;
            return frame with { Context = null };
        }

        store.Writers.Note(frame);
        Judge(frame, theirs);
        if (_skipped.Count == 0) return frame;
        var writers = _skipped.Keys.Take(WritersRetired.CountMax).ToList();
        call.Send(from, new WritersRetired(frame.Bucket, writers, [.. writers.Select(store.Writers.NextOf)]));
        return frame with { Context = theirs.Without(_skipped.Keys) };
    }

    // Where this node holds nothing of the bucket it may be about to begin: it learns all.
    private void Judge(DeltaFrame frame, DotContext theirs)
    {
        if (store.Find(frame.Bucket) is not { } bucket) return;
        HashSet<ulong>? named = null;
        foreach (var writer in theirs.Writers.Distinct())
        {
            if (bucket.Context.Highest(writer) > 0 || writer == store.Writer || !IsPast(bucket, writer)) continue;
            named ??= [.. bucket.NamedWriters(), .. Bucket.NamedWriters(frame.Cells)];
            if (!named.Contains(writer)) _skipped[writer] = theirs.SeenUpTo(writer);
        }
    }

    private bool IsPast(Bucket bucket, ulong writer) =>
        store.Writers.SupersededAt(writer) is { } at
        && (at <= bucket.RelievedTo || ((at < bucket.Forgotten.Floor || at < store.Writers.Horizon) && !IsStandIn(bucket)));

    // A stand-in never had the entry, which doesn't mean that it was retired. The owners keep it for the one that is down.
    private bool IsStandIn(Bucket bucket) => bucket.Number != Buckets.System
        && !call.Placement.Map.IsHomeOwner(bucket.Number, call.Self) && call.Placement.Acts(bucket.Number);
}
