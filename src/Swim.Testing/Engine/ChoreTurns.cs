using Swim.Client.Chores;

namespace Swim.Testing.Engine;

/// <summary>
/// Runs an application's background services, such as the outbox relay, on the test cluster's virtual clock. A service runs when it is
/// woken, when its requested retry is due, and before the cluster becomes idle. Rounds with nothing to do are skipped, or else three days
/// would poll an empty outbox 259,200 times.
/// </summary>
internal sealed class ChoreTurns(Turns turns, Pace pace)
{
    private readonly List<Entry> _entries = [];
    private readonly HashSet<Turn> _own = [];

    /// <summary>The earliest virtual time at which a service has asked to run again.</summary>
    public long NextTicks => _entries.Select(static entry => entry.AgainTicks).DefaultIfEmpty(long.MaxValue).Min();

    public void Add(IEnumerable<Chore> chores) => _entries.AddRange(chores.Select(static chore => new Entry(chore)));

    public void Wake(Chore chore) => _entries.Find(entry => entry.Chore == chore)?.AgainTicks = 0;

    /// <summary>
    /// Called when the test waits for the cluster to become idle. The test may have written to a database, so polling services must run.
    /// </summary>
    public void OnRestWanted() => OnOutsideRan(null);

    /// <summary>
    /// Called when a handler or an endpoint has run, because it may have written to a database too. The services' own rounds are ignored.
    /// </summary>
    public void OnOutsideRan(Turn? turn)
    {
        if (turn is null || !_own.Contains(turn)) _entries.ForEach(static entry => entry.MayHaveWork |= entry.Chore.Polls);
    }

    public bool TryQueueDue() => TryQueue(entry => entry.AgainTicks <= pace.Ticks);

    /// <summary>
    /// Queues one polling service that may have work, or one other service whose period has elapsed. Returns false if there is none.
    /// </summary>
    public bool TryQueuePolls() => TryQueue(
        entry => entry.MayHaveWork || (!entry.Chore.Polls && pace.Ticks - entry.RanTicks >= PeriodOf(entry.Chore).Ticks));

    // The period is longer during an advance, or a round would follow every occurrence of a schedule. Rounds matter most just after the
    // test has acted, and just before it checks the result.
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
