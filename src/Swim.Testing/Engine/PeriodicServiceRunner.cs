using Swim.Client.Hosting;

namespace Swim.Testing.Engine;

/// <summary>
/// Runs an application's background services, such as the outbox relay, on the test cluster's virtual clock. A service runs when it is
/// woken, and when its requested retry is due. A polling service also runs after the test or a handler may have given it work, and any
/// other service runs when its period has elapsed. Empty polls are skipped, because a test that advances the clock by three days would
/// otherwise poll an empty outbox 259,200 times.
/// </summary>
internal sealed class PeriodicServiceRunner(UserCodeRunner runner, TimeController clock)
{
    private readonly List<Entry> _entries = [];
    private readonly HashSet<UserWorkItem> _serviceWorkItems = [];

    /// <summary>The earliest virtual time at which a service has asked to run again.</summary>
    public long NextTicks => _entries.Select(static entry => entry.NextRunTicks).DefaultIfEmpty(long.MaxValue).Min();

    public void Add(IEnumerable<PeriodicService> services) => _entries.AddRange(services.Select(static service => new Entry(service)));

    public void Wake(PeriodicService service) => _entries.Find(entry => entry.Service == service)?.NextRunTicks = 0;

    /// <summary>
    /// Called when the test waits for the cluster to become idle. The test may have written to a database, so polling services must run.
    /// </summary>
    public void OnIdleRequested() => OnUserCodeRan(null);

    /// <summary>
    /// Called when a handler or an endpoint has run, because it may have written to a database too. Null stands for the test itself. The
    /// services' own rounds are ignored.
    /// </summary>
    public void OnUserCodeRan(UserWorkItem? workItem)
    {
        if (workItem is null || !_serviceWorkItems.Contains(workItem))
            _entries.ForEach(static entry => entry.MayHaveWork |= entry.Service.Polls);
    }

    public bool TryQueueDue() => TryQueue(entry => entry.NextRunTicks <= clock.Ticks);

    /// <summary>
    /// Queues one polling service that may have work, or one other service whose period has elapsed. Returns false if there is none.
    /// </summary>
    public bool TryQueuePolls() => TryQueue(
        entry => entry.MayHaveWork || (!entry.Service.Polls && clock.Ticks - entry.LastRunTicks >= PeriodOf(entry.Service).Ticks));

    // While a test advances the clock, the clock stops at every occurrence of a recurring job, and a service with a short period would run
    // at each stop. So the period is stretched to at least an hour, and grows with the distance from the start or end of the advance. Those
    // are the times at which the test has just acted, or is about to check the result.
    private TimeSpan PeriodOf(PeriodicService service) =>
        clock.IsAdvancing ? TimeSpan.FromHours(Math.Max(1, clock.DistanceToAdvanceEdge.TotalHours / 2)) : service.Period;

    private bool TryQueue(Predicate<Entry> isDue)
    {
        if (_entries.Find(entry => !entry.IsQueued && isDue(entry)) is not { } entry) return false;
        (entry.IsQueued, entry.MayHaveWork, entry.NextRunTicks) = (true, false, long.MaxValue);
        UserWorkItem? workItem = null;
        workItem = new UserWorkItem(entry.Service.GetType().Name, async stop =>
        {
            var retryAfter = await entry.Service.RunAsync(stop).ConfigureAwait(false);
            return () => End(entry, workItem!, retryAfter);
        });
        _serviceWorkItems.Add(workItem);
        runner.Add(workItem);
        return true;
    }

    private void End(Entry entry, UserWorkItem workItem, TimeSpan? retryAfter)
    {
        _serviceWorkItems.Remove(workItem);
        (entry.IsQueued, entry.LastRunTicks) = (false, clock.Ticks);
        if (retryAfter is { } time) entry.NextRunTicks = Math.Min(entry.NextRunTicks, clock.Ticks + time.Ticks);
    }

    private sealed class Entry(PeriodicService service)
    {
        public PeriodicService Service => service;

        public long NextRunTicks { get; set; }

        public long LastRunTicks { get; set; }

        public bool MayHaveWork { get; set; }

        public bool IsQueued { get; set; }
    }
}
