using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// The responding side of repair: it serves the requests for cells and coded symbols that a peer's <c>Repairer</c> sends. It keeps no state
/// for an exchange, except for sketches. A sketch is a snapshot of a bucket's cell digests, which keeps the coded symbols of one exchange
/// consistent while the cells change. A sketch that was evicted is built again.
/// </summary>
internal sealed class RepairAnswers(ReplicaCall call, CellStore store, PackLoads loads, Action<NodeId, int> onToldAll)
{
    /// <summary>The maximum number of sketches. It allows a full window of buckets for each of a few peers.</summary>
    public const int SketchesMax = 8 * Repairer.Window;

    /// <summary>The maximum total number of items in all sketches, at 24 bytes each. A single sketch may be larger.</summary>
    public const int ItemsMax = 1 << 20;

    private static readonly TimeSpan SketchLife = TimeSpan.FromSeconds(5);
    private readonly SortedDictionary<(NodeId Peer, int Bucket), Sketch> _sketches = [];
    private long _snapshots;

    private SealedPages SealedPages => field ??= new SealedPages(call, store, loads, TryAnswer);

    /// <summary>
    /// Sends the next page of cells that the requester hasn't seen or explicitly wants. The response is delayed if archived cells must be
    /// read first.
    /// </summary>
    public void OnAsk(NodeId from, RepairAsk ask)
    {
        var hasAllSealed = store.Find(ask.Bucket)?.Sealed?.Sums.IsWithin(ask.Context) != false;
        if (hasAllSealed) TryAnswer(from, ask, IndexEntry.PrefixEnd);
        else SealedPages.OnAsk(from, ask);
    }

    // Sends a page from the cells in memory. `prefixEnd` is the ID prefix up to which all needed archive entries are loaded. Returns false
    // without sending if the page would be empty but not the last, because the requester continues from a page's last key.
    private bool TryAnswer(NodeId from, RepairAsk ask, int prefixEnd)
    {
        var bucket = store.Find(ask.Bucket);
        var wants = ask.Wants.ToHashSet();
        var page = new List<Cell>();
        var bytes = 0;
        var isLast = true;
        foreach (var cell in (wants.Count > 0 ? bucket?.CellsAndTombstones : bucket?.CellsBeyond(ask.Context)) ?? [])
        {
            if (IndexEntry.PrefixOf(cell.Key.Workflow.Place) >= prefixEnd) break;
            if (ask.After is { } after && cell.Key <= after) continue;
            if (ask.Context.Contains(cell.Dot) && (wants.Count == 0 || !wants.Contains(cell.Digest))) continue;
            isLast = bytes < DeltaFrame.CellsBytesMax;
            if (!isLast) break;
            page.Add(cell);
            bytes += DeltaFrame.BytesOf(cell);
        }

        isLast &= prefixEnd == IndexEntry.PrefixEnd;
        if (page.Count == 0 && !isLast) return false;
        var frame = DeltaFrame.Repair(ask.Bucket, page, bucket?.Context.Clone() ?? new DotContext());
        call.Send(from, new RepairCells(ask.Request, frame, bucket?.Digest ?? 0, isLast)
        {
            Pause = store.System.Pause.Frame,
            Floor = bucket?.Forgotten.Floor ?? default,
        });
        if (isLast && ask.After is null && wants.Count == 0) onToldAll(from, ask.Bucket);
        return true;
    }

    /// <summary>
    /// Sends the next coded symbols of the requested sketch. If that sketch no longer exists, sends the first symbols of a new sketch.
    /// </summary>
    public void OnSketchAsk(NodeId from, RepairSketchAsk ask)
    {
        var isKnown = _sketches.TryGetValue((from, ask.Bucket), out var sketch) && sketch.Snapshot == ask.Snapshot;
        if (!isKnown || sketch is null) sketch = Make(from, ask.Bucket);
        sketch.UsedTicks = call.Now.Ticks;
        var start = isKnown ? ask.From : 0;
        call.Send(from, new RepairSymbols(ask.Request, ask.Bucket, sketch.Snapshot, start, sketch.Encoder.Take(start, ask.Count)));
    }

    /// <summary>Removes the sketches that haven't been used recently.</summary>
    public void Tend()
    {
        if (_sketches.Count == 0) return;
        foreach (var (key, sketch) in _sketches.ToList())
        {
            if (call.Now.Since(sketch.UsedTicks) >= SketchLife) _sketches.Remove(key);
        }
    }

    private Sketch Make(NodeId peer, int bucket)
    {
        _sketches.Remove((peer, bucket));
        var held = store.Find(bucket);
        // Archived cells are left out. A node that has archived cells fetches the whole bucket instead of using symbols when it opens an
        // exchange itself.
        var items = (held?.Cells ?? []).Select(static cell => cell.Digest).ToList();
        MakeRoomFor(items.Count);
        return _sketches[(peer, bucket)] = new Sketch(++_snapshots, new SymbolEncoder(items));
    }

    // Evicting a sketch is safe. Its exchange starts over with a new sketch, which only costs traffic.
    private void MakeRoomFor(int items)
    {
        var all = (long)items + _sketches.Values.Sum(static sketch => sketch.Encoder.ItemCount);
        while (_sketches.Count >= SketchesMax || (all > ItemsMax && _sketches.Count > 0))
        {
            var (key, oldest) = _sketches.MinBy(static entry => (entry.Value.UsedTicks, entry.Value.Snapshot));
            all -= oldest.Encoder.ItemCount;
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
