using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// A priority queue with aging and weighted fairness, ordered by <see cref="QueueOrder"/>. Adding and removing take logarithmic time. The
/// ready queue and the queues for concurrency and rate limits are built on it.
/// <para>Items that wait for the same resource form a line, so an item that can't be served blocks only the items that need the same
/// resource. Within a line, the items with the same priority and fairness key (such as a tenant) form a lane, oldest first. Within a
/// priority, the fairness keys take turns in proportion to their weights. An item's <c>Precedence</c> has its priority, key, weight and
/// arrival time.</para>
/// <para>Where items have fairness keys, all items of a scope with the same original priority age together, at the pace of the oldest. An
/// old backlog would otherwise outrank the new items of every other key.</para>
/// </summary>
/// <param name="aging">The waiting time after which an item moves up by one priority.</param>
/// <param name="scopeOf">
/// Returns the name of a line's scope. Fairness is accounted per scope, so serving a key in one line also counts against that key in the
/// scope's other lines.
/// </param>
internal sealed partial class FairQueue<TItem, TLine>(TimeSpan aging, Func<TLine, string> scopeOf)
    where TItem : notnull
    where TLine : notnull
{
    // The minimum interval between two passes of `Age`.
    private const long AgingCheckIntervalMs = 500;
    private const int KeptCapacityMax = 4_096;
    private readonly Dictionary<TItem, Entry> _entries = [];
    private readonly Dictionary<TLine, Line> _lines = [];
    private readonly FairShareClock _fairShares = new();

    // The aged priority of the oldest item, for each scope and original priority that has items with a fairness key.
    private readonly Dictionary<(string Scope, Priority Original), Priority> _sharedPriorities = [];
    private long _nowMs;

    public int Count => _entries.Count;

    /// <summary>A number that increases with each change.</summary>
    public long Version { get; private set; }

    /// <summary>The lines that have at least one waiting item.</summary>
    public Dictionary<TLine, Line>.ValueCollection Lines => _lines.Values;

    public IEnumerable<Entry> Entries => _entries.Values;

    public Entry? Find(TItem item) => _entries.GetValueOrDefault(item);

    /// <summary>Returns the next item of a line, or null if the line is empty.</summary>
    public Entry? FirstOf(TLine line) => _lines.GetValueOrDefault(line)?.First.Head;

    /// <summary>Adds an item to a line, and removes it from any other line.</summary>
    public void Enter(TItem item, TLine key, Precedence precedence)
    {
        Leave(item);
        if (!_lines.TryGetValue(key, out var line)) _lines[key] = line = new Line(key, scopeOf(key));
        var lane = line.GetOrAddLane(precedence);
        var entry = _entries[item] = new Entry(item, lane, precedence.SinceMs, ++Version);
        lane.Entries.Add(entry);
        line.Count++;
        if (lane.Head == entry) Reposition(lane);
    }

    /// <summary>Removes an item without charging its fairness key. Does nothing if the item isn't waiting.</summary>
    public void Leave(TItem item)
    {
        if (!_entries.Remove(item, out var entry)) return;
        Version++;
        if (Count == 0 && _entries.Capacity > KeptCapacityMax) _entries.TrimExcess();
        entry.Lane.Entries.Remove(entry);
        if (--entry.Line.Count == 0) _lines.Remove(entry.Line.Key);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                (Count == 0) == (_lines.Count == 0) && entry.Line.Count >= entry.Lane.Entries.Count,
                "the lines count exactly the items that wait");
        }

        Reposition(entry.Lane);
    }

    /// <summary>Removes an item that has been served, and charges its fairness key.</summary>
    public void Serve(Entry entry)
    {
        entry.Lane.Share!.Charge(entry.Precedence.Weight);
        Leave(entry.Item);
    }

    /// <summary>
    /// Returns the first item among the lines that can be served. Within the highest priority, the <paramref name="favored"/> fairness key
    /// goes first.
    /// </summary>
    public Entry? Next(Func<Line, bool> canServe, ulong? favored = null)
    {
        (QueueOrder Order, Lane? Lane) next = default;
        foreach (var line in _lines.Values)
        {
            var first = line.FirstFavoring(favored);
            if ((next.Lane is null || first.Order.CompareTo(next.Order) < 0) && canServe(line)) next = first;
        }

        return next.Lane?.Head;
    }

    /// <summary>
    /// Raises the priority of the items that have waited long enough. The cost is one check per lane, however many items it has.
    /// </summary>
    /// <param name="nowMs">The current wall-clock time.</param>
    /// <param name="canEverServe">
    /// Excludes the lines that nothing could serve. Their age must not raise the priority of other lines.
    /// </param>
    public void Age(long nowMs, Predicate<TLine>? canEverServe = null)
    {
        if (Math.Abs(nowMs - _nowMs) < AgingCheckIntervalMs) return;
        _nowMs = nowMs;
        UpdateSharedPriorities(canEverServe);
        foreach (var lane in Lines.SelectMany(static line => line.Lanes).Where(lane => AgedPriorityOf(lane.Head) != lane.Order.Priority)
            .ToList())
        {
            Reposition(lane);
            Version++;
        }
    }

    /// <summary>Returns an item's current priority, including aging.</summary>
    public Priority AgedPriorityOf(Entry entry)
    {
        var own = entry.Precedence.AgedAt(_nowMs, aging);
        return _sharedPriorities.Count > 0 && _sharedPriorities.TryGetValue((entry.Line.Scope, entry.Precedence.Priority), out var shared)
            && shared < own ? shared : own;
    }

    private void UpdateSharedPriorities(Predicate<TLine>? canEverServe)
    {
        _sharedPriorities.Clear();
        foreach (var lane in Lines.SelectMany(static line => line.Lanes).Where(static lane => lane.Precedence.Key != 0))
            _sharedPriorities[(lane.Line.Scope, lane.Precedence.Priority)] = lane.Precedence.Priority;
        if (_sharedPriorities.Count == 0) return;
        foreach (var lane in Lines.Where(line => canEverServe?.Invoke(line.Key) != false).SelectMany(static line => line.Lanes))
        {
            var group = (lane.Line.Scope, lane.Precedence.Priority);
            if (_sharedPriorities.ContainsKey(group)) _sharedPriorities[group] = AgedPriorityOf(lane.Head);
        }
    }

    // Sorts a lane again after its first item or aged priority has changed. A lane holds a reference to its key's account (`Share`). It
    // joins the new account before it leaves the old one, so that an unchanged account isn't dropped and reset in between.
    private void Reposition(Lane lane)
    {
        var previousShare = lane.Share;
        if (lane.Entries.Count == 0) lane.Line.RemoveLane(lane);
        else lane.Line.Reposition(lane, _fairShares.Join(lane.Line.Scope, lane.Head.Precedence with
        {
            Priority = AgedPriorityOf(lane.Head),
        }));
        if (previousShare is not null) _fairShares.Leave(previousShare);
    }
}
