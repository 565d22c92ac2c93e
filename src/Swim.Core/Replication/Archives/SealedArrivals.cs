using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Packs;

/// <summary>Holds back frames with cells for sealed workflows until those are in memory. Nothing of such a frame is acknowledged.</summary>
internal sealed class SealedArrivals(ReplicaCall call, CellStore store, PackLoads loads, IPackUser user)
{
    /// <summary>
    /// The cells that can be merged now, or null: then <paramref name="again"/> comes back later, unless too much waits. Where the context
    /// <paramref name="isTrusted"/>, a sealed cell that it has seen is left out unread.
    /// </summary>
    public IReadOnlyList<Cell>? Pass(NodeId from, int number, IReadOnlyList<Cell> cells, bool isTrusted, Func<PeerMessage> again)
    {
        if (store.Find(number) is not { HasSealed: true } bucket) return cells;
        if (!PackPlaces.Of(cells).Any(bucket.MustLoad)) return cells;
        var news = cells.Where(cell => !isTrusted || !bucket.Context.Contains(cell.Dot) || !bucket.MustLoad(cell.Key.Workflow.Place))
            .ToList();
        if (!PackPlaces.Of(news).Any(bucket.MustLoad)) return news;
        Defer(from, again(), PackPlaces.Of(news), cells.Sum(DeltaFrame.BytesOf));
        return null;
    }

    /// <summary>
    /// True where the message is about sealed workflows: then it comes back later, or is dropped. Its sender repeats it until it is
    /// answered.
    /// </summary>
    public bool HoldsBack(NodeId from, PeerMessage message, IEnumerable<WorkflowId> workflows)
    {
        var places = workflows.Select(static id => id.Place);
        if (!places.Any(loads.MustLoad)) return false;
        Defer(from, message, places, 0);
        return true;
    }

    // If there is no room to wait, the message is dropped without counting as seen, so its sender or a repair brings it again.
    private void Defer(NodeId from, PeerMessage message, IEnumerable<ulong> places, long bytes) => loads.TryLoad(places, bytes, isRead =>
    {
        if (isRead && !call.IsDiskFull) user.Deliver(from, message);
    });
}
