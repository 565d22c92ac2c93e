using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Tracks the system timers, such as that of <c>Task.Delay</c>, that a workflow method has armed. A replay restarts such a timer, so it can
/// lose a race that it should have won. Comparing the timer's due time with the workflow's clock reveals that in any process.
/// </summary>
internal sealed class SystemTimerTracker
{
    private const int TimersMax = 1_000;

    /// <summary>The timers that were armed since the last <c>Resolve</c>, by the hash code that the runtime's event reports.</summary>
    private readonly Dictionary<long, Entry> _newTimers = [];
    private readonly List<(object Timer, Entry Entry)> _pending = [];

    public void Add(long id, TimeSpan delay, DateTimeOffset now, SourceLine location)
    {
        // Libraries wake their own timers with a delay of zero, so the firing of such a timer is ignored.
        var dueTickCount = delay == TimeSpan.Zero ? long.MaxValue : Environment.TickCount64 + (long)delay.TotalMilliseconds;
        if (_newTimers.Count < TimersMax) _newTimers[id] = new Entry(now + delay, dueTickCount, location, ExecutionContext.Capture());
    }

    /// <summary>
    /// Finds the runtime's objects for the newly armed timers. Returns the source location of a timer that is still armed, and of a timer
    /// that may already have fired.
    /// </summary>
    public (SourceLine? Armed, SourceLine? Fired) Resolve()
    {
        if (_newTimers.Count == 0) return default;
        SourceLine? armed = null, fired = null;
        if (RuntimeInternals.FindTimers(_newTimers.Keys) is { } armedTimers)
        {
            _pending.RemoveAll(
                pending => _newTimers.ContainsKey(pending.Timer.GetHashCode()) || !RuntimeInternals.IsPending(pending.Timer));
            foreach (var (id, entry) in _newTimers)
            {
                if (!armedTimers.TryGetValue(id, out var timer))
                {
                    if (Environment.TickCount64 >= entry.DueTickCount) fired = entry.Location;
                }
                else if (!RuntimeInternals.WasCreatedElsewhere(timer, entry.Context))
                {
                    _pending.Add((timer, entry));
                    armed ??= entry.Location;
                }
            }

            if (_pending.Count > TimersMax) _pending.RemoveRange(0, _pending.Count - TimersMax);
        }

        _newTimers.Clear();
        return (armed, fired);
    }

    /// <summary>Returns the location of a timer that should have woken the method by now, or null.</summary>
    public SourceLine? FindOverdue(DateTimeOffset now) => _pending
        .Find(pending =>
            pending.Entry.Due <= now && RuntimeInternals.IsPending(pending.Timer) && RuntimeInternals.HasListeners(pending.Timer))
        .Entry?.Location;

    public SourceLine? FindDueBetween(DateTimeOffset from, DateTimeOffset to) =>
        _pending.Find(pending =>
            from < pending.Entry.Due && pending.Entry.Due <= to && RuntimeInternals.IsPending(pending.Timer)).Entry?.Location;

    private sealed record Entry(DateTimeOffset Due, long DueTickCount, SourceLine Location, ExecutionContext? Context);
}
