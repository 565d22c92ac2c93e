using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Matches the events (signals) that a workflow method hasn't received yet with the method's open waits. Events of one name are delivered
/// oldest first, and each event ID is received at most once. The run's <c>Journal</c> keeps the inbox current. Event names and IDs are
/// represented by their hashes.
/// </summary>
internal sealed class EventInbox(WorkflowCells run)
{
    // For each received event, the number of the wait that received it, or 0 if an operator discarded it.
    private readonly Dictionary<(ulong Name, ulong Id), int> _receiverByEvent = [];
    private readonly Dictionary<(ulong Name, ulong Id), ulong> _unreceivedTimestamps = [];
    private readonly SortedDictionary<ulong, SortedSet<(ulong Timestamp, ulong Id)>> _unreceivedByName = [];
    private readonly Dictionary<ulong, Step> _waitsByName = [];

    // The unreceived requests that have a deadline. `Expire` moves them from the first set to the second, and out of `_unreceivedByName`.
    private readonly SortedSet<(long DeadlineMs, Subkey Event)> _deadlines = [];
    private readonly SortedSet<(long DeadlineMs, Subkey Event)> _expired = [];

    // The names whose oldest event can complete their wait, each with the timestamp of that event. The event arrived before the wait's
    // deadline, or the wait has no deadline or is a poll.
    private readonly Dictionary<ulong, ulong> _matched = [];
    private readonly SortedSet<(ulong Timestamp, ulong Name)> _matchedInOrder = [];

    // The names that have a wait other than a poll (a wait with a zero timeout), and whose oldest event arrived at or after its deadline.
    private readonly Dictionary<ulong, (long DeadlineMs, ulong Timestamp)> _late = [];
    private readonly SortedSet<(long DeadlineMs, ulong Timestamp, ulong Name)> _lateInOrder = [];

    /// <summary>
    /// How far the run's time, in which deadlines are expressed, is ahead of the wall-clock times of events. It is 0 unless a wrong clock
    /// once moved the run's time into the future.
    /// </summary>
    public long AheadMs { get; set; }

    public int UnreceivedCount => _unreceivedTimestamps.Count;

    /// <summary>The approximate memory that the unreceived events use.</summary>
    public long UnreceivedBytes { get; private set; }

    /// <summary>A hash of the set of unreceived events, which doesn't depend on their order.</summary>
    public ulong UnreceivedHash { get; private set; }

    /// <summary>The unreceived events. The deliverable ones come first, because one of them may be what blocks the run.</summary>
    public IEnumerable<Cell> Unreceived => Deliverable.Select(static next => next.Event)
        .UnionBy(_unreceivedByName.SelectMany(named => named.Value.Select(sent => CellOf(named.Key, sent))), static cell => cell.Key)
        .Concat(Expired);

    /// <summary>The requests whose deadline has passed, but which the journal hasn't discarded yet. No wait receives them.</summary>
    public IEnumerable<Cell> Expired => _expired.Select(request => run.Find(CellKind.Event, request.Event)!);

    /// <summary>The earliest deadline among <see cref="Expired"/>, or null.</summary>
    public long? FirstExpiredMs => _expired.Count > 0 ? _expired.Min.DeadlineMs : null;

    /// <summary>The wall-clock time at which <see cref="Expire"/> will next find a request, or null.</summary>
    public long? NextExpiryMs => _deadlines.Count > 0 ? _deadlines.Min.DeadlineMs : null;

    /// <summary>The events that an operator or a wait has discarded. They also count as received.</summary>
    public List<(string Name, string Id)> Discarded => field ??= [];

    /// <summary>The waits that can receive an event now, each with that event, oldest first.</summary>
    public IEnumerable<(Step Wait, Cell Event)> Deliverable =>
        _matchedInOrder.Where(matched => IsDeliverable(matched.Name))
            .Select(matched => (_waitsByName[matched.Name], CellOf(matched.Name, _unreceivedByName[matched.Name].Min)));

    public bool HasDeliverable => _matched.Count > 0 && (_late.Count == 0 || _matchedInOrder.Any(matched => IsDeliverable(matched.Name)));

    public bool HasEventFor(Step wait) => wait.AwaitsEvent && IsDeliverable(StableHash.Of(wait.Name));

    public bool HasReceived(string name, string id) => ReceiverOf(name, id) is not null;

    /// <summary>Returns true if the event of the cell with this subkey was received or discarded.</summary>
    public bool HasReceived(Subkey key) => _receiverByEvent.ContainsKey((key.A, key.B));

    /// <summary>
    /// Returns the number of the wait that received the event, 0 if an operator discarded it, and null if it hasn't been received.
    /// </summary>
    public int? ReceiverOf(string name, string id) =>
        _receiverByEvent.TryGetValue((StableHash.Of(name), StableHash.Of(id)), out var step) ? step : null;

    public bool IsPending(string name, string id) => _unreceivedTimestamps.ContainsKey((StableHash.Of(name), StableHash.Of(id)));

    /// <summary>Returns true if the event cell with this subkey is unreceived, and is the copy of its ID that a wait would get.</summary>
    public bool IsUnreceived(Subkey key) => _unreceivedTimestamps.TryGetValue((key.A, key.B), out var timestamp) && timestamp == key.C;

    public int CountUnreceived(string name) => _unreceivedByName.GetValueOrDefault(StableHash.Of(name))?.Count ?? 0;

    public Step? WaitFor(string name) => _waitsByName.GetValueOrDefault(StableHash.Of(name));

    /// <summary>Adds a stored event, unless it was already received. If an ID was stored several times, the earliest copy counts.</summary>
    public void Add(Subkey key)
    {
        var (name, id, timestamp) = key;
        if (_receiverByEvent.ContainsKey((name, id))
            || (_unreceivedTimestamps.TryGetValue((name, id), out var knownTimestamp) && knownTimestamp <= timestamp))
            return;
        Remove(name, id);
        _unreceivedTimestamps[(name, id)] = timestamp;
        UnreceivedBytes += BytesOf(name, (timestamp, id));
        UnreceivedHash ^= StableHash.Of(name, id);
        if (!_unreceivedByName.TryGetValue(name, out var events)) _unreceivedByName[name] = events = [];
        events.Add((timestamp, id));
        if (EventValue.DeadlineOf(CellOf(name, (timestamp, id))) is > 0 and var deadlineMs) _deadlines.Add((deadlineMs, key));
        UpdateMatch(name);
    }

    /// <summary>
    /// Withholds the requests whose deadline has passed from all waits. Only the planner calls this, and it isn't stored. A sender learns
    /// of the expiry only from the journal entry that discards the request.
    /// </summary>
    public void Expire(long wallMs)
    {
        while (NextExpiryMs <= wallMs)
        {
            var request = _deadlines.Min;
            _deadlines.Remove(request);
            _expired.Add(request);
            RemoveFromQueue(request.Event);
        }
    }

    public void Receive(string name, string id, int step)
    {
        var sent = (Name: StableHash.Of(name), Id: StableHash.Of(id));
        _receiverByEvent.TryAdd(sent, step);
        Remove(sent.Name, sent.Id);
    }

    public void Discard(string name, string id, int step = 0)
    {
        Receive(name, id, step);
        Discarded.Add((name, id));
    }

    public void AddWait(Step wait)
    {
        var name = StableHash.Of(wait.Name);
        _waitsByName[name] = wait;
        UpdateMatch(name);
    }

    public void RemoveWait(Step wait)
    {
        var name = StableHash.Of(wait.Name);
        _waitsByName.Remove(name);
        UpdateMatch(name);
    }

    private Cell CellOf(ulong name, (ulong Timestamp, ulong Id) sent) =>
        run.Find(CellKind.Event, new Subkey(name, sent.Id, sent.Timestamp))!;

    private long BytesOf(ulong name, (ulong Timestamp, ulong Id) sent) => MemoryAccount.PerJournalEvent + CellOf(name, sent).Payload.Length;

    private void Remove(ulong name, ulong id)
    {
        if (!_unreceivedTimestamps.Remove((name, id), out var timestamp)) return;
        UnreceivedBytes -= BytesOf(name, (timestamp, id));
        UnreceivedHash ^= StableHash.Of(name, id);
        var key = new Subkey(name, id, timestamp);
        var request = (EventValue.DeadlineOf(CellOf(name, (timestamp, id))), key);
        _deadlines.Remove(request);
        if (!_expired.Remove(request)) RemoveFromQueue(key);
    }

    private void RemoveFromQueue(Subkey key)
    {
        var (name, id, timestamp) = key;
        if (!_unreceivedByName.TryGetValue(name, out var events) || !events.Remove((timestamp, id))) return;
        if (events.Count == 0) _unreceivedByName.Remove(name);
        UpdateMatch(name);
    }

    // Returns true if the name's oldest event may be delivered now. Suppose that two waits have the same deadline, and the clock was set
    // back between their events. The older event can then miss the deadline while the newer one meets it. The newer event is held back, so
    // that it doesn't overtake the older one.
    private bool IsDeliverable(ulong name)
    {
        if (!_matched.TryGetValue(name, out var timestamp)) return false;
        if (_late.Count == 0 || _waitsByName[name] is not { IsPoll: false, DeadlineMs: var deadlineMs }) return true;
        return _lateInOrder.GetViewBetween((deadlineMs, 0, 0), (deadlineMs, timestamp, 0)).Min == default;
    }

    // Reevaluates whether the oldest event with this name can complete the wait for that name.
    private void UpdateMatch(ulong name)
    {
        if (_matched.Remove(name, out var timestamp)) _matchedInOrder.Remove((timestamp, name));
        if (_late.Remove(name, out var late)) _lateInOrder.Remove((late.DeadlineMs, late.Timestamp, name));
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _matched.Count == _matchedInOrder.Count && _late.Count == _lateInOrder.Count,
                "the ordered indexes of signals match their dictionaries");
        }

        if (!_waitsByName.TryGetValue(name, out var wait) || !_unreceivedByName.TryGetValue(name, out var events)) return;
        var isLate = wait.DeadlineMs != 0 && EventValue.ArrivalTimeOf(CellOf(name, events.Min)) >= wait.DeadlineMs - AheadMs;
        if (isLate && !wait.IsPoll)
        {
            _late[name] = (wait.DeadlineMs, events.Min.Timestamp);
            _lateInOrder.Add((wait.DeadlineMs, events.Min.Timestamp, name));
            return;
        }

        if (Assertions.Enabled)
            Assertions.Check(!_receiverByEvent.ContainsKey((name, events.Min.Id)), "a signal that was received is never offered again");
        _matched[name] = events.Min.Timestamp;
        _matchedInOrder.Add((events.Min.Timestamp, name));
    }
}
