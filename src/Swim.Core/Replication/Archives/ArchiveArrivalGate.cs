using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Defers incoming frames (batches of replicated cells) and messages that concern archived workflows, until those workflows have been
/// loaded from disk. Nothing in a deferred frame is acknowledged. Workflows are looked up by "place", the placement hash that is the first
/// half of a workflow ID.
/// </summary>
internal sealed class ArchiveArrivalGate(TurnContext turn, CellStore store, ArchiveLoader loader, IArchiveUser user)
{
    /// <summary>
    /// Returns the cells that can be merged now, or null if they must wait. In that case, the message from
    /// <paramref name="createRedelivery"/> is delivered later, unless too many messages are waiting. If <paramref name="trustsContext"/> is
    /// true, a cell whose write the bucket has already seen, according to its causal context, is dropped without loading its archive entry.
    /// </summary>
    public IReadOnlyList<Cell>? FilterOrDefer(
        NodeId from, int bucketNumber, IReadOnlyList<Cell> cells, bool trustsContext, Func<PeerMessage> createRedelivery)
    {
        if (store.Find(bucketNumber) is not { HasArchivedEntries: true } bucket) return cells;
        if (!AffectedPlaces.Of(cells).Any(bucket.MustLoad)) return cells;
        var unseen = cells.Where(cell => !trustsContext || !bucket.Context.Contains(cell.Dot) || !bucket.MustLoad(cell.Key.Workflow.Place))
            .ToList();
        if (!AffectedPlaces.Of(unseen).Any(bucket.MustLoad)) return unseen;
        Defer(from, createRedelivery(), AffectedPlaces.Of(unseen), cells.Sum(DeltaFrame.BytesOf), isUrgent: false);
        return null;
    }

    /// <summary>
    /// Returns true if the message concerns archived workflows. It is then delivered again later, or dropped. Dropping is safe, because the
    /// sender repeats the message until it gets a response. An urgent message doesn't queue behind client reads.
    /// </summary>
    public bool TryDefer(NodeId from, PeerMessage message, IEnumerable<WorkflowId> workflows, bool isUrgent)
    {
        var places = workflows.Select(static id => id.Place);
        if (!places.Any(loader.MustLoad)) return false;
        Defer(from, message, places, 0, isUrgent);
        return true;
    }

    // If there is no room to wait, the message is dropped without counting as seen, so its sender or a repair brings it again.
    private void Defer(NodeId from, PeerMessage message, IEnumerable<ulong> places, long bytes, bool isUrgent) =>
        loader.TryLoad(places, bytes, wasLoaded =>
        {
            if (wasLoaded && !turn.IsDiskFull) user.Deliver(from, message);
        }, isUrgent);
}
