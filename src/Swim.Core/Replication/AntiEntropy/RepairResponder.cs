using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// The responding side of repair (anti-entropy): it serves the requests for cells and coded symbols that a peer's <c>Repairer</c> sends.
/// Coded symbols are a compact encoding of a set, from which the peer finds the cells that differ. This class keeps no state for an
/// exchange, except for sketches. A sketch is a snapshot of a bucket's cell digests, which keeps the coded symbols of one exchange
/// consistent while the cells change. A sketch that was evicted is built again.
/// </summary>
internal sealed class RepairResponder(TurnContext turn, CellStore store, ArchiveLoader loader, Action<NodeId, int> onFullySupplied)
{
    /// <summary>The maximum number of sketches. It allows a full window of buckets for each of a few peers.</summary>
    public const int SketchesMax = 8 * Repairer.Window;

    /// <summary>The maximum total number of items in all sketches, at 24 bytes each. A single sketch may be larger.</summary>
    public const int ItemsMax = 1 << 20;

    private static readonly TimeSpan SketchLifetime = TimeSpan.FromSeconds(5);
    private readonly SortedDictionary<(NodeId Peer, int Bucket), Sketch> _sketches = [];
    private long _lastSnapshotNumber;

    private ArchivedPageResponder ArchivedPages => field ??= new ArchivedPageResponder(turn, store, loader, TrySendPage);

    /// <summary>
    /// Sends the next page of cells that the requester hasn't seen or explicitly wants. The response is delayed if archived cells must be
    /// read first.
    /// </summary>
    public void OnPageRequest(NodeId from, RepairAsk request)
    {
        var hasSeenAllArchived = store.Find(request.Bucket)?.Archive?.Totals.IsSeenBy(request.Context) != false;
        if (hasSeenAllArchived) TrySendPage(from, request, IndexEntry.PrefixEnd);
        else ArchivedPages.OnPageRequest(from, request);
    }

    // Sends a page from the cells in memory. `prefixEnd` is the ID prefix up to which all needed archive entries are loaded. Returns false
    // without sending if the page would be empty but not the last, because the requester continues from a page's last key.
    private bool TrySendPage(NodeId from, RepairAsk request, int prefixEnd)
    {
        var bucket = store.Find(request.Bucket);
        var wantedDigests = request.Wants.ToHashSet();
        var page = new List<Cell>();
        var bytes = 0;
        var isLast = true;
        foreach (var cell in (wantedDigests.Count > 0 ? bucket?.CellsAndTombstones : bucket?.CellsNotSeenBy(request.Context)) ?? [])
        {
            if (IndexEntry.PrefixOf(cell.Key.Workflow.Place) >= prefixEnd) break;
            if (request.After is { } after && cell.Key <= after) continue;
            if (request.Context.Contains(cell.Dot) && (wantedDigests.Count == 0 || !wantedDigests.Contains(cell.Digest))) continue;
            isLast = bytes < DeltaFrame.CellsBytesMax;
            if (!isLast) break;
            page.Add(cell);
            bytes += DeltaFrame.BytesOf(cell);
        }

        isLast &= prefixEnd == IndexEntry.PrefixEnd;
        if (page.Count == 0 && !isLast) return false;
        var frame = DeltaFrame.Repair(request.Bucket, page, bucket?.Context.Clone() ?? new DotContext());
        turn.Send(from, new RepairCells(request.Request, frame, bucket?.Digest ?? 0, isLast)
        {
            Pause = store.System.Pause.Frame,
            LowWaterMark = bucket?.Tombstones.LowWaterMark ?? default,
        });
        if (isLast && request.After is null && wantedDigests.Count == 0) onFullySupplied(from, request.Bucket);
        return true;
    }

    /// <summary>
    /// Sends the next coded symbols of the requested sketch. If that sketch no longer exists, sends the first symbols of a new sketch.
    /// </summary>
    public void OnSketchRequest(NodeId from, RepairSketchAsk request)
    {
        var isKnown = _sketches.TryGetValue((from, request.Bucket), out var sketch) && sketch.Snapshot == request.Snapshot;
        if (!isKnown || sketch is null) sketch = CreateSketch(from, request.Bucket);
        sketch.UsedTicks = turn.Now.Ticks;
        var start = isKnown ? request.From : 0;
        turn.Send(from,
            new RepairSymbols(request.Request, request.Bucket, sketch.Snapshot, start, sketch.Encoder.Take(start, request.Count)));
    }

    /// <summary>Removes the sketches that haven't been used recently.</summary>
    public void OnTick()
    {
        if (_sketches.Count == 0) return;
        foreach (var (key, sketch) in _sketches.ToList())
        {
            if (turn.Now.Since(sketch.UsedTicks) >= SketchLifetime) _sketches.Remove(key);
        }
    }

    private Sketch CreateSketch(NodeId peer, int bucket)
    {
        _sketches.Remove((peer, bucket));
        var stored = store.Find(bucket);
        // Archived cells are left out. A node that has archived cells fetches the whole bucket instead of using symbols when it opens an
        // exchange itself.
        var items = (stored?.Cells ?? []).Select(static cell => cell.Digest).ToList();
        EvictFor(items.Count);
        return _sketches[(peer, bucket)] = new Sketch(++_lastSnapshotNumber, new SymbolEncoder(items));
    }

    // Evicting a sketch is safe. Its exchange starts over with a new sketch, which only costs traffic.
    private void EvictFor(int items)
    {
        var totalItems = (long)items + _sketches.Values.Sum(static sketch => sketch.Encoder.ItemCount);
        while (_sketches.Count >= SketchesMax || (totalItems > ItemsMax && _sketches.Count > 0))
        {
            var (key, oldest) = _sketches.MinBy(static entry => (entry.Value.UsedTicks, entry.Value.Snapshot));
            totalItems -= oldest.Encoder.ItemCount;
            _sketches.Remove(key);
        }
    }

    private sealed class Sketch(long snapshot, SymbolEncoder encoder)
    {
        public long Snapshot => snapshot;
        public SymbolEncoder Encoder => encoder;
        public long UsedTicks { get; set; }
    }
}
