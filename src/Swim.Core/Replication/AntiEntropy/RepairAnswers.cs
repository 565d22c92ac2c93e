using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// The side of repair that is asked. It keeps nothing of an exchange but the sets that coded symbols are made of, so that those of one
/// exchange are of one set though cells change meanwhile; a set that was dropped is made anew.
/// </summary>
internal sealed class RepairAnswers(ReplicaCall call, CellStore store, PackLoads loads, Action<NodeId, int> onToldAll)
{
    /// <summary>Sets kept for coded symbols: a window of buckets for each of a few peers.</summary>
    public const int SketchesMax = 8 * Repairer.Window;

    /// <summary>Items in all those sets together, of 24 bytes, or in one that is larger.</summary>
    public const int ItemsMax = 1 << 20;

    private static readonly TimeSpan SketchLife = TimeSpan.FromSeconds(5);
    private readonly SortedDictionary<(NodeId Peer, int Bucket), Sketch> _sketches = [];
    private long _snapshots;

    private SealedPages SealedPages => field ??= new SealedPages(call, store, loads, TryAnswer);

    /// <summary>Answers with the next page of what the asker has not seen, or wants; later where packs have to be read.</summary>
    public void OnAsk(NodeId from, RepairAsk ask)
    {
        var hasAllSealed = store.Find(ask.Bucket)?.Sealed?.Sums.IsWithin(ask.Context) != false;
        if (hasAllSealed) TryAnswer(from, ask, IndexEntry.PrefixEnd);
        else SealedPages.OnAsk(from, ask);
    }

    // From memory, as far as that has all. A page that is not the last must have a cell, by which the asker goes on.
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

    /// <summary>Answers with the next coded symbols of the set asked for, or the first ones of the set as it is now.</summary>
    public void OnSketchAsk(NodeId from, RepairSketchAsk ask)
    {
        var isKnown = _sketches.TryGetValue((from, ask.Bucket), out var sketch) && sketch.Snapshot == ask.Snapshot;
        if (!isKnown || sketch is null) sketch = Make(from, ask.Bucket);
        sketch.UsedTicks = call.Now.Ticks;
        var start = isKnown ? ask.From : 0;
        call.Send(from, new RepairSymbols(ask.Request, ask.Bucket, sketch.Snapshot, start, sketch.Encoder.Take(start, ask.Count)));
    }

    /// <summary>Drops the sets of exchanges that are over.</summary>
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
        // Without what is sealed: a node that has some compares everything when it opens an exchange itself.
        var items = (held?.Cells ?? []).Select(static cell => cell.Digest).ToList();
        MakeRoomFor(items.Count);
        return _sketches[(peer, bucket)] = new Sketch(++_snapshots, new SymbolEncoder(items));
    }

    // An exchange whose set goes begins with another: it costs bytes, no more.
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
