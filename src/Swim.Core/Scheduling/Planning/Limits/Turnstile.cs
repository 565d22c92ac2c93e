using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// A non-blocking counting semaphore for each key, called a line. It admits a limited number of items per line, and queues the others by
/// priority, fairness key and age. <c>LimitGate</c> uses it for <c>max_concurrency</c>, and to bound its requests for permits.
/// </summary>
internal sealed class Turnstile<TItem, TLine>(TimeSpan aging)
    where TItem : class
    where TLine : notnull
{
    private readonly KeyQueue<TItem, Room> _waiting = new(aging, static room => room.Name);
    private readonly Dictionary<TLine, Room> _rooms = [];
    private readonly Dictionary<TItem, Room> _inside = [];

    // The lines that may have both a waiting item and free capacity.
    private readonly Queue<Room> _changed = [];
    private long _opened;

    /// <summary>Queues an item. It waits until <see cref="TakeAdmitted"/> returns it, even if its line has capacity now.</summary>
    public void Enter(TItem item, TLine line, int max, Precedence precedence)
    {
        var room = Open(line, max);
        _waiting.Enter(item, room, precedence);
        if (room.Inside.Count < max) _changed.Enqueue(room);
    }

    /// <summary>Admits an item immediately, even if that exceeds the line's limit.</summary>
    public void Force(TItem item, TLine line, int max)
    {
        _waiting.Leave(item);
        Seat(item, Open(line, max));
    }

    /// <summary>Removes an item, whether it is admitted or waiting.</summary>
    public void Leave(TItem item)
    {
        if (!_inside.Remove(item, out var room) && (room = _waiting.LineOf(item)) is null) return;
        _waiting.Leave(item);
        room.Inside.Remove(item);
        if (_waiting.FirstOf(room) is not null) _changed.Enqueue(room);
        else if (room.Inside.Count == 0) _rooms.Remove(room.Line);
    }

    /// <summary>Admits and returns the next item whose line has capacity, or returns null if there is none.</summary>
    public TItem? TakeAdmitted()
    {
        for (; _changed.TryPeek(out var room); _changed.Dequeue())
        {
            if (room.Inside.Count >= room.Max || _waiting.FirstOf(room) is not { } next) continue;
            if (Assertions.Enabled) Assertions.Check(!_inside.ContainsKey(next), "an item is never both waiting and admitted");
            _waiting.Serve(next);
            Seat(next, room);
            return next;
        }

        return null;
    }

    /// <summary>Returns the admitted items that an item is waiting for, or null if the item isn't waiting.</summary>
    public IReadOnlyCollection<TItem>? InTheWayOf(TItem item) => _waiting.LineOf(item)?.Inside;

    public bool IsInside(TItem item) => _inside.ContainsKey(item);

    public void Age(long nowMs) => _waiting.Age(nowMs);

    private void Seat(TItem item, Room room) => (_inside[item] = room).Inside.Add(item);

    private Room Open(TLine line, int max) => _rooms.GetValueOrDefault(line) ?? (_rooms[line] = new Room(line, max, ++_opened));

    private sealed class Room(TLine line, int max, long number)
    {
        public TLine Line => line;
        public int Max => max;
        public string Name => $"{number}";
        public HashSet<TItem> Inside { get; } = [];
    }
}
