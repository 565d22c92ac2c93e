using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// Things that wait, in the order of <see cref="QueueOrder"/>. Those that wait for the same stand in one line, so that what cannot be
/// served holds up only its like. Entering and leaving take logarithmic time.
/// </summary>
/// <param name="aging">After so long a waiting thing has the next higher priority.</param>
/// <param name="scopeOf">Lines of one scope share the turns of their fairness keys.</param>
internal sealed partial class FairQueue<TItem, TLine>(TimeSpan aging, Func<TLine, string> scopeOf)
    where TItem : notnull
    where TLine : notnull
{
    private const long AgingPeriodMs = 500;
    private const int KeptCapacityMax = 4_096;
    private readonly Dictionary<TItem, Entry> _entries = [];
    private readonly Dictionary<TLine, Line> _lines = [];
    private readonly Turns _turns = new();
    private long _nowMs;

    public int Count => _entries.Count;

    /// <summary>Grows with each change.</summary>
    public long Version { get; private set; }

    /// <summary>Those in which something waits.</summary>
    public Dictionary<TLine, Line>.ValueCollection Lines => _lines.Values;

    public IEnumerable<Entry> Entries => _entries.Values;

    public Entry? Find(TItem item) => _entries.GetValueOrDefault(item);

    /// <summary>Who is next in that line; null where nobody waits.</summary>
    public Entry? FirstOf(TLine line) => _lines.GetValueOrDefault(line)?.First.Head;

    /// <summary>Puts it in line, and out of any other.</summary>
    public void Enter(TItem item, TLine key, Precedence precedence)
    {
        Leave(item);
        if (!_lines.TryGetValue(key, out var line)) _lines[key] = line = new Line(key, scopeOf(key));
        var lane = line.Open(precedence);
        var entry = _entries[item] = new Entry(item, lane, precedence.SinceMs, ++Version);
        lane.Entries.Add(entry);
        line.Count++;
        if (lane.Head == entry) Place(lane);
    }

    /// <summary>Takes it out unserved; nothing where it does not wait.</summary>
    public void Leave(TItem item)
    {
        if (!_entries.Remove(item, out var entry)) return;
        Version++;
        if (Count == 0 && _entries.Capacity > KeptCapacityMax) _entries.TrimExcess();
        entry.Lane.Entries.Remove(entry);
        if (--entry.Line.Count == 0) _lines.Remove(entry.Line.Key);
        Place(entry.Lane);
    }

    /// <summary>Takes it out, and counts a turn of its key.</summary>
    public void Serve(Entry entry)
    {
        entry.Lane.Share!.Charge(entry.Precedence.Weight);
        Leave(entry.Item);
    }

    /// <summary>Who is next of the open lines. Within the highest priority, the <paramref name="favoured"/> key goes first.</summary>
    public Entry? Next(Func<Line, bool> isOpen, ulong? favoured = null)
    {
        (QueueOrder Order, Lane? Lane) next = default;
        foreach (var line in _lines.Values)
        {
            var first = line.FirstFavouring(favoured);
            if ((next.Lane is null || first.Order.CompareTo(next.Order) < 0) && isOpen(line)) next = first;
        }

        return next.Lane?.Head;
    }

    /// <summary>Time has passed. Costs a look at each lane, however many wait in it.</summary>
    public void Age(long nowMs)
    {
        if (Math.Abs(nowMs - _nowMs) < AgingPeriodMs) return;
        _nowMs = nowMs;
        foreach (var lane in Lines.SelectMany(static line => line.Lanes).Where(lane => Aged(lane.Head) != lane.Order.Priority).ToList())
        {
            Place(lane);
            Version++;
        }
    }

    /// <summary>Its priority by now.</summary>
    public Priority Aged(Entry entry) => entry.Precedence.AgedAt(_nowMs, aging);

    private void Place(Lane lane)
    {
        var former = lane.Share;
        if (lane.Entries.Count == 0) lane.Line.Close(lane);
        else lane.Line.Sort(lane, _turns.Join(lane.Line.Scope, lane.Head.Precedence with { Priority = Aged(lane.Head) }));
        if (former is not null) _turns.Leave(former);
    }
}
