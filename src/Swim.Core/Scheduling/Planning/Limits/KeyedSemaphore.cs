using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// A non-blocking counting semaphore for each key, called a line. It admits a limited number of items per line, and queues the others by
/// priority, fairness key and age. <c>LimitGate</c> uses it for <c>max_concurrency</c>, and to bound its requests for permits.
/// </summary>
internal sealed class KeyedSemaphore<TItem, TLine>(TimeSpan aging)
    where TItem : class
    where TLine : notnull
{
    private readonly KeyedQueue<TItem, LineState> _waiting = new(aging, static state => state.Name);
    private readonly Dictionary<TLine, LineState> _lines = [];
    private readonly Dictionary<TItem, LineState> _admitted = [];

    // The lines that may have both a waiting item and free capacity.
    private readonly Queue<LineState> _changed = [];
    private long _lastNumber;

    /// <summary>Queues an item. It waits until <see cref="TakeAdmitted"/> returns it, even if its line has capacity now.</summary>
    public void Enter(TItem item, TLine line, int max, Precedence precedence)
    {
        var state = GetOrAddLine(line, max);
        _waiting.Enter(item, state, precedence);
        if (state.Admitted.Count < max) _changed.Enqueue(state);
    }

    /// <summary>Admits an item immediately, even if that exceeds the line's limit.</summary>
    public void ForceAdmit(TItem item, TLine line, int max)
    {
        _waiting.Leave(item);
        Admit(item, GetOrAddLine(line, max));
    }

    /// <summary>Removes an item, whether it is admitted or waiting.</summary>
    public void Leave(TItem item)
    {
        if (!_admitted.Remove(item, out var state) && (state = _waiting.LineOf(item)) is null) return;
        _waiting.Leave(item);
        state.Admitted.Remove(item);
        if (_waiting.FirstOf(state) is not null) _changed.Enqueue(state);
        else if (state.Admitted.Count == 0) _lines.Remove(state.Line);
    }

    /// <summary>Admits and returns the next item whose line has capacity, or returns null if there is none.</summary>
    public TItem? TakeAdmitted()
    {
        for (; _changed.TryPeek(out var state); _changed.Dequeue())
        {
            if (state.Admitted.Count >= state.Max || _waiting.FirstOf(state) is not { } next) continue;
            if (Assertions.Enabled) Assertions.Check(!_admitted.ContainsKey(next), "an item is never both waiting and admitted");
            _waiting.Serve(next);
            Admit(next, state);
            return next;
        }

        return null;
    }

    /// <summary>Returns the admitted items that an item is waiting for, or null if the item isn't waiting.</summary>
    public IReadOnlyCollection<TItem>? BlockersOf(TItem item) => _waiting.LineOf(item)?.Admitted;

    /// <summary>Returns the admitted items of an admitted item's line, including that item.</summary>
    public IReadOnlyCollection<TItem> AdmittedWith(TItem item) => _admitted[item].Admitted;

    public bool IsAdmitted(TItem item) => _admitted.ContainsKey(item);

    public void Age(long nowMs) => _waiting.Age(nowMs);

    private void Admit(TItem item, LineState state) => (_admitted[item] = state).Admitted.Add(item);

    private LineState GetOrAddLine(TLine line, int max) =>
        _lines.GetValueOrDefault(line) ?? (_lines[line] = new LineState(line, max, ++_lastNumber));

    private sealed class LineState(TLine line, int max, long number)
    {
        public TLine Line => line;
        public int Max => max;

        // A unique name, which keeps the fairness accounting of each line separate.
        public string Name => $"{number}";
        public HashSet<TItem> Admitted { get; } = [];
    }
}
