using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Keeps retired writer IDs from returning to a bucket's causal context, by filtering received contexts before they are merged. A node
/// numbers its writes under a writer ID, and a context has an entry for each ID that says which of those writes were seen.
/// <c>WriterRetirement</c> removes the entries of IDs that a newer ID has superseded, and this filter keeps a peer that still has them from
/// adding them back. See "Unused writer IDs are dropped" in docs/internals/state.md.
/// </summary>
/// <remarks>
/// An entry that this node doesn't have is skipped if its ID was superseded before the horizon or the low-water mark, which are times up to
/// which this node has received every write. It is also skipped if it was retired early because the context was too large. An entry that a
/// stored or received cell refers to is never skipped. The sender is told to retire the skipped IDs too. Skipping is always safe, because a
/// write that isn't marked as seen is merely requested again.
/// </remarks>
internal sealed class RetiredWriterFilter(TurnContext turn, CellStore store)
{
    private readonly SortedDictionary<ulong, ulong> _skippedSeqByWriter = [];

    /// <summary>The number of contexts that weren't merged because they had more writers than a valid context can have.</summary>
    public long OversizedContextCount { get; private set; }

    /// <summary>
    /// Returns how far the latest context had seen a writer that was skipped, or 0. This node has all of that writer's cells that the
    /// sender has.
    /// </summary>
    public ulong SkippedUpTo(ulong writer) => _skippedSeqByWriter.GetValueOrDefault(writer);

    /// <summary>Returns the frame without the context entries that must not be learned.</summary>
    public DeltaFrame Filter(NodeId from, DeltaFrame frame)
    {
        _skippedSeqByWriter.Clear();
        if (frame.Context is not { } senderContext) return frame;
        if (senderContext.WriterCount > DotContext.WritersMax)
        {
            OversizedContextCount++;
            return frame with { Context = null };
        }

        store.Writers.Add(frame);
        FindRetiredEntries(frame, senderContext);
        if (_skippedSeqByWriter.Count == 0) return frame;
        var writers = _skippedSeqByWriter.Keys.Take(WritersRetired.CountMax).ToList();
        turn.Send(from, new WritersRetired(frame.Bucket, writers, [.. writers.Select(store.Writers.SuccessorOf)]));
        return frame with { Context = senderContext.Without(_skippedSeqByWriter.Keys) };
    }

    /// <summary>Returns true if the bucket has seen all of a peer's writes, apart from those of writers that it has retired.</summary>
    public static bool HasSeen(TurnContext turn, CellStore store, Bucket bucket, DotContext writes)
    {
        if (bucket.Context.Covers(writes)) return true;
        var retired = writes.Writers.Where(writer => bucket.Context.Highest(writer) == 0 && IsRetired(turn, store, bucket, writer))
            .ToList();
        return retired.Count > 0 && bucket.Context.Covers(writes.Without(retired));
    }

    // A node that has nothing of the bucket may be about to copy it, so it learns every entry.
    private void FindRetiredEntries(DeltaFrame frame, DotContext senderContext)
    {
        if (store.Find(frame.Bucket) is not { } bucket) return;
        HashSet<ulong>? referenced = null;
        foreach (var writer in senderContext.Writers.Distinct())
        {
            if (bucket.Context.Highest(writer) > 0 || writer == store.Writer || !IsRetired(turn, store, bucket, writer)) continue;
            referenced ??= [.. bucket.ReferencedWriters(), .. Bucket.ReferencedWriters(frame.Cells)];
            if (!referenced.Contains(writer)) _skippedSeqByWriter[writer] = senderContext.SeenUpTo(writer);
        }
    }

    private static bool IsRetired(TurnContext turn, CellStore store, Bucket bucket, ulong writer) =>
        store.Writers.SupersededAt(writer) is { } supersededAt
        && (supersededAt <= bucket.WritersRetiredUpTo
            || ((supersededAt < bucket.Tombstones.LowWaterMark || supersededAt < store.Writers.Horizon) && !IsStandIn(turn, bucket)));

    // A stand-in stores the bucket only while regular owners are down. It may never have had the entry, so its absence doesn't mean that it
    // was retired. The owners keep the entry for the owner that is down.
    private static bool IsStandIn(TurnContext turn, Bucket bucket) => bucket.Number != Buckets.System
        && !turn.Placement.Map.IsHomeOwner(bucket.Number, turn.Self) && turn.Placement.Acts(bucket.Number);
}
