using Swim.Core.Planning.Queue;

namespace Swim.Core.Planning.Limits;

/// <summary>Lets only so many items of each line in at once; the others wait in their order.</summary>
internal sealed class Turnstile<TItem, TLine>(TimeSpan aging)
    where TItem : class
    where TLine : notnull
{
    private readonly KeyQueue<TItem, Room> _waiting = new(aging, static room => room.Name);
    private readonly Dictionary<TLine, Room> _rooms = [];
    private readonly Dictionary<TItem, Room> _inside = [];
    private readonly Queue<Room> _changed = [];
    private long _opened;

    /// <summary>It waits, until <see cref="TakeAdmitted"/> gives it.</summary>
    public void Enter(TItem item, TLine line, int max, Precedence precedence)
    {
        var room = Open(line, max);
        _waiting.Enter(item, room, precedence);
        if (room.Inside.Count < max) _changed.Enqueue(room);
    }

    /// <summary>It is inside, whether there is room or not.</summary>
    public void Force(TItem item, TLine line, int max)
    {
        _waiting.Leave(item);
        Seat(item, Open(line, max));
    }

    /// <summary>It is neither inside nor waiting any more.</summary>
    public void Leave(TItem item)
    {
        if (!_inside.Remove(item, out var room) && (room = _waiting.LineOf(item)) is null) return;
        _waiting.Leave(item);
        room.Inside.Remove(item);
        if (_waiting.FirstOf(room) is not null) _changed.Enqueue(room);
        else if (room.Inside.Count == 0) _rooms.Remove(room.Line);
    }

    /// <summary>Lets the next one in for which there is room; null where there is none.</summary>
    public TItem? TakeAdmitted()
    {
        for (; _changed.TryPeek(out var room); _changed.Dequeue())
        {
            if (room.Inside.Count >= room.Max || _waiting.FirstOf(room) is not { } next) continue;
            _waiting.Serve(next);
            Seat(next, room);
            return next;
        }

        return null;
    }

    /// <summary>Those that an item waits for; null where it does not wait here.</summary>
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
