namespace Swim.Core.Planning.Limits;

/// <summary>Lets only so many passages of each line in at once; the others wait in their order.</summary>
internal sealed class Turnstile<TLine>(TimeSpan aging)
    where TLine : notnull
{
    private readonly KeyQueue<Passage, Room> _waiting = new(aging, static room => room.Name);
    private readonly Dictionary<TLine, Room> _rooms = [];
    private readonly Dictionary<Passage, Room> _inside = [];
    private readonly Queue<Room> _changed = [];
    private long _opened;

    /// <summary>It waits, until <see cref="TakeAdmitted"/> gives it.</summary>
    public void Enter(Passage passage, TLine line, int max)
    {
        var room = Open(line, max);
        _waiting.Enter(passage, room, passage.Terms.Precedence);
        if (room.Inside.Count < max) _changed.Enqueue(room);
    }

    /// <summary>It is inside, whether there is room or not.</summary>
    public void Force(Passage passage, TLine line, int max)
    {
        _waiting.Leave(passage);
        Seat(passage, Open(line, max));
    }

    /// <summary>It is neither inside nor waiting any more.</summary>
    public void Leave(Passage passage)
    {
        if (!_inside.Remove(passage, out var room) && (room = _waiting.LineOf(passage)) is null) return;
        _waiting.Leave(passage);
        room.Inside.Remove(passage);
        if (_waiting.FirstOf(room) is not null) _changed.Enqueue(room);
        else if (room.Inside.Count == 0) _rooms.Remove(room.Line);
    }

    /// <summary>Lets the next one in for which there is room; null where there is none.</summary>
    public Passage? TakeAdmitted()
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

    /// <summary>Those that a passage waits for; null where it does not wait here.</summary>
    public IReadOnlyCollection<Passage>? InTheWayOf(Passage passage) => _waiting.LineOf(passage)?.Inside;

    public void Age(long nowMs) => _waiting.Age(nowMs);

    private void Seat(Passage passage, Room room) => (_inside[passage] = room).Inside.Add(passage);

    private Room Open(TLine line, int max) => _rooms.GetValueOrDefault(line) ?? (_rooms[line] = new Room(line, max, ++_opened));

    private sealed class Room(TLine line, int max, long number)
    {
        public TLine Line => line;
        public int Max => max;
        public string Name => $"{number}";
        public HashSet<Passage> Inside { get; } = [];
    }
}
