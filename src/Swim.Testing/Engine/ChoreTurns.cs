using Swim.Client.Chores;

namespace Swim.Testing.Engine;

/// <summary>
/// Runs the chores of an application on the virtual clock: when one is woken, when it has asked to try again, and before the cluster rests.
/// Their idle rounds are left out, or three days would take 259,200 looks at an empty outbox.
/// </summary>
internal sealed class ChoreTurns(Turns turns, Pace pace)
{
    private readonly List<Entry> _entries = [];
    private readonly HashSet<Turn> _own = [];

    /// <summary>When the first of them wants to try again.</summary>
    public long NextTicks => _entries.Select(static entry => entry.AgainTicks).DefaultIfEmpty(long.MaxValue).Min();

    public void Add(IEnumerable<Chore> chores) => _entries.AddRange(chores.Select(static chore => new Entry(chore)));

    public void Wake(Chore chore) => _entries.Find(entry => entry.Chore == chore)?.AgainTicks = 0;

    /// <summary>The test may have written to a database.</summary>
    public void OnRestWanted() => OnOutsideRan(null);

    /// <summary>So may a handler or an endpoint.</summary>
    public void OnOutsideRan(Turn? turn)
    {
        if (turn is null || !_own.Contains(turn)) _entries.ForEach(static entry => entry.MayHaveWork |= entry.Chore.Polls);
    }

    public bool TryQueueDue() => TryQueue(entry => entry.AgainTicks <= pace.Ticks);

    /// <summary>Also those whose period is over.</summary>
    public bool TryQueuePolls() => TryQueue(
        entry => entry.MayHaveWork || (!entry.Chore.Polls && pace.Ticks - entry.RanTicks >= PeriodOf(entry.Chore).Ticks));

    // Otherwise each tick would be followed by a round. Rounds matter most just after the test has acted, and just before it looks.
    private TimeSpan PeriodOf(Chore chore) => pace.IsAdvancing ? TimeSpan.FromHours(Math.Max(1, pace.Depth.TotalHours / 2)) : chore.Period;

    private bool TryQueue(Predicate<Entry> isDue)
    {
        if (_entries.Find(entry => !entry.IsQueued && isDue(entry)) is not { } entry) return false;
        (entry.IsQueued, entry.MayHaveWork, entry.AgainTicks) = (true, false, long.MaxValue);
        Turn? turn = null;
        turn = new Turn(entry.Chore.GetType().Name, async stop =>
        {
            var again = await entry.Chore.RunAsync(stop).ConfigureAwait(false);
            return () => End(entry, turn!, again);
        });
        _own.Add(turn);
        turns.Add(turn);
        return true;
    }

    private void End(Entry entry, Turn turn, TimeSpan? again)
    {
        _own.Remove(turn);
        (entry.IsQueued, entry.RanTicks) = (false, pace.Ticks);
        if (again is { } time) entry.AgainTicks = Math.Min(entry.AgainTicks, pace.Ticks + time.Ticks);
    }

    private sealed class Entry(Chore chore)
    {
        public Chore Chore => chore;

        public long AgainTicks { get; set; }

        public long RanTicks { get; set; }

        public bool MayHaveWork { get; set; }

        public bool IsQueued { get; set; }
    }
}
