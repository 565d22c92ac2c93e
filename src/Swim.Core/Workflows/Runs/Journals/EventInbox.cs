using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Journals;

/// <summary>
/// Matches the events (signals) that a workflow method hasn't received yet with the method's open waits. Events of one name are delivered
/// oldest first, and each event ID is received at most once. The run's <c>Journal</c> keeps the inbox current. Event names and IDs are
/// represented by their hashes.
/// </summary>
internal sealed class EventInbox(WorkflowCells root)
{
    // For each received event, the number of the wait that received it, or 0 if an operator discarded it.
    private readonly Dictionary<(ulong Name, ulong Id), int> _received = [];
    private readonly Dictionary<(ulong Name, ulong Id), ulong> _stamps = [];
    private readonly SortedDictionary<ulong, SortedSet<(ulong Stamp, ulong Id)>> _byName = [];
    private readonly Dictionary<ulong, Step> _waits = [];

    // The names that have a wait and an event from before the wait's deadline, each with the timestamp of its oldest event.
    private readonly Dictionary<ulong, ulong> _met = [];
    private readonly SortedSet<(ulong Stamp, ulong Name)> _metInOrder = [];

    // The names that have a wait other than a poll (a wait with a zero timeout), and whose oldest event arrived at or after its deadline.
    private readonly Dictionary<ulong, (long DeadlineMs, ulong Stamp)> _late = [];
    private readonly SortedSet<(long DeadlineMs, ulong Stamp, ulong Name)> _lateInOrder = [];

    /// <summary>How far the run's time, in which deadlines are expressed, is ahead of the wall-clock times of events.</summary>
    public long AheadMs { get; set; }

    public int UnreceivedCount => _stamps.Count;

    /// <summary>The approximate memory that the unreceived events use.</summary>
    public long UnreceivedBytes { get; private set; }

    /// <summary>A hash of the set of unreceived events, which doesn't depend on their order.</summary>
    public ulong UnreceivedHash { get; private set; }

    /// <summary>The unreceived events. The deliverable ones come first, because one of them may be what blocks the run.</summary>
    public IEnumerable<Cell> Unreceived => Deliverable.Select(static next => next.Event)
        .UnionBy(_byName.SelectMany(named => named.Value.Select(sent => CellOf(named.Key, sent))), static cell => cell.Key);

    /// <summary>The events that an operator or a wait has discarded. They also count as received.</summary>
    public List<(string Name, string Id)> Discarded => field ??= [];

    /// <summary>The waits that can receive an event now, each with that event, oldest first.</summary>
    public IEnumerable<(Step Wait, Cell Event)> Deliverable =>
        _metInOrder.Where(met => IsDeliverable(met.Name)).Select(met => (_waits[met.Name], CellOf(met.Name, _byName[met.Name].Min)));

    public bool HasDeliverable => _met.Count > 0 && (_late.Count == 0 || _metInOrder.Any(met => IsDeliverable(met.Name)));

    public bool HasEventFor(Step wait) => wait.AwaitsEvent && IsDeliverable(StableHash.Of(wait.Name));

    public bool HasReceived(string name, string id) => ReceiverOf(name, id) is not null;

    /// <summary>
    /// Returns the number of the wait that received the event, 0 if an operator discarded it, and null if it hasn't been received.
    /// </summary>
    public int? ReceiverOf(string name, string id) =>
        _received.TryGetValue((StableHash.Of(name), StableHash.Of(id)), out var step) ? step : null;

    public bool IsPending(string name, string id) => _stamps.ContainsKey((StableHash.Of(name), StableHash.Of(id)));

    public int CountUnreceived(string name) => _byName.GetValueOrDefault(StableHash.Of(name))?.Count ?? 0;

    public Step? WaitFor(string name) => _waits.GetValueOrDefault(StableHash.Of(name));

    /// <summary>Adds a stored event, unless it was already received. If an ID was stored several times, the earliest copy counts.</summary>
    public void Add(Subkey key)
    {
        var (name, id, stamp) = key;
        if (_received.ContainsKey((name, id)) || (_stamps.TryGetValue((name, id), out var known) && known <= stamp)) return;
        Remove(name, id);
        _stamps[(name, id)] = stamp;
        UnreceivedBytes += BytesOf(name, (stamp, id));
        UnreceivedHash ^= StableHash.Of(name, id);
        if (!_byName.TryGetValue(name, out var events)) _byName[name] = events = [];
        events.Add((stamp, id));
        Match(name);
    }

    public void Receive(string name, string id, int step)
    {
        var sent = (Name: StableHash.Of(name), Id: StableHash.Of(id));
        _received.TryAdd(sent, step);
        Remove(sent.Name, sent.Id);
    }

    public void Discard(string name, string id, int step = 0)
    {
        Receive(name, id, step);
        Discarded.Add((name, id));
    }

    public void Open(Step wait)
    {
        var name = StableHash.Of(wait.Name);
        _waits[name] = wait;
        Match(name);
    }

    public void Close(Step wait)
    {
        var name = StableHash.Of(wait.Name);
        _waits.Remove(name);
        Match(name);
    }

    private Cell CellOf(ulong name, (ulong Stamp, ulong Id) sent) => root.Find(CellKind.Event, new Subkey(name, sent.Id, sent.Stamp))!;

    private long BytesOf(ulong name, (ulong Stamp, ulong Id) sent) => HeldMemory.OfJournalEvent + CellOf(name, sent).Payload.Length;

    private void Remove(ulong name, ulong id)
    {
        if (!_stamps.Remove((name, id), out var stamp)) return;
        UnreceivedBytes -= BytesOf(name, (stamp, id));
        UnreceivedHash ^= StableHash.Of(name, id);
        _byName[name].Remove((stamp, id));
        if (_byName[name].Count == 0) _byName.Remove(name);
        Match(name);
    }

    // After a clock was set back, a newer event can have an earlier wall-clock time. It must not overtake an older event that has missed
    // the same deadline.
    private bool IsDeliverable(ulong name)
    {
        if (!_met.TryGetValue(name, out var stamp)) return false;
        if (_late.Count == 0 || _waits[name] is not { IsPoll: false, DeadlineMs: var deadlineMs }) return true;
        return _lateInOrder.GetViewBetween((deadlineMs, 0, 0), (deadlineMs, stamp, 0)).Min == default;
    }

    // Reevaluates whether the oldest event with this name can complete the wait for that name.
    private void Match(ulong name)
    {
        if (_met.Remove(name, out var stamp)) _metInOrder.Remove((stamp, name));
        if (_late.Remove(name, out var late)) _lateInOrder.Remove((late.DeadlineMs, late.Stamp, name));
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _met.Count == _metInOrder.Count && _late.Count == _lateInOrder.Count,
                "the ordered indexes of signals match their dictionaries");
        }
        if (!_waits.TryGetValue(name, out var wait) || !_byName.TryGetValue(name, out var events)) return;
        var isLate = wait.DeadlineMs != 0 && EventValue.TimeOf(CellOf(name, events.Min)) >= wait.DeadlineMs - AheadMs;
        if (isLate && !wait.IsPoll)
        {
            _late[name] = (wait.DeadlineMs, events.Min.Stamp);
            _lateInOrder.Add((wait.DeadlineMs, events.Min.Stamp, name));
            return;
        }

        if (Assertions.Enabled)
            Assertions.Check(!_received.ContainsKey((name, events.Min.Id)), "a signal that was received is never offered again");
        _met[name] = events.Min.Stamp;
        _metInOrder.Add((events.Min.Stamp, name));
    }
}
