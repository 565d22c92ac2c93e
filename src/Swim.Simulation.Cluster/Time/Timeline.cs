namespace Swim.Simulation.Time;

/// <summary>
/// The virtual clock and event queue of a discrete-event simulation. Events run in order of their due time, and then in the order in which
/// they were scheduled. No real clock is read, so a run depends only on what is scheduled.
/// </summary>
internal sealed class Timeline
{
    private readonly PriorityQueue<SimEvent, (long Due, long Sequence)> _events = new(new ByDueThenSequence());
    private long _sequence;

    /// <summary>The virtual time since the start of the run, in units of 100 ns.</summary>
    public long Ticks { get; private set; }

    /// <summary>The due time of the next event, or <c>long.MaxValue</c> if there is none.</summary>
    internal long NextTicks => _events.TryPeek(out _, out var next) ? next.Due : long.MaxValue;

    /// <summary>A hash of all events that have run so far.</summary>
    public TraceHash Trace { get; } = new();

    /// <summary>A callback that receives each event before it runs, for debugging.</summary>
    internal Action<long, SimEvent>? OnEvent { get; set; }

    /// <summary>Schedules <paramref name="simEvent"/> after <paramref name="delay"/>, which must not be negative.</summary>
    internal void After(TimeSpan delay, SimEvent simEvent) => At(Ticks + delay.Ticks, simEvent);

    /// <summary>Schedules <paramref name="simEvent"/> at <paramref name="dueTicks"/>, or now if that time has passed.</summary>
    internal void At(long dueTicks, SimEvent simEvent) => _events.Enqueue(simEvent, (Math.Max(dueTicks, Ticks), _sequence++));

    /// <summary>Runs all events that are due up to <paramref name="ticks"/>, and then advances the clock to that time.</summary>
    public void RunUntil(long ticks)
    {
        while (_events.TryPeek(out _, out var next) && next.Due <= ticks)
        {
            Ticks = next.Due;
            Execute(_events.Dequeue());
        }

        Ticks = Math.Max(Ticks, ticks);
    }

    private void Execute(in SimEvent simEvent)
    {
        if (simEvent.Life is { IsOver: true }) return;
        if (simEvent.Life is { } life && life.ResumesAtTicks > Ticks)
        {
            // Postponed events are requeued in the order in which they were dequeued, so they keep their order.
            At(life.ResumesAtTicks, simEvent);
            return;
        }

        Trace.Add(Ticks, simEvent.Node, simEvent.Kind, simEvent.Bytes.Span);
        OnEvent?.Invoke(Ticks, simEvent);
        simEvent.Run();
    }

    // This is faster than the default tuple comparer, which makes two virtual calls for each comparison.
    private sealed class ByDueThenSequence : IComparer<(long Due, long Sequence)>
    {
        public int Compare((long Due, long Sequence) x, (long Due, long Sequence) y) =>
            x.Due != y.Due ? x.Due.CompareTo(y.Due) : x.Sequence.CompareTo(y.Sequence);
    }
}
