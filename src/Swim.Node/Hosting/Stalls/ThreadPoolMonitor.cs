namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Detects, for the watchdog, that the application has blocked the thread pool. Replication and handlers need the pool, whereas membership
/// probes don't, so the node would otherwise look healthy to its peers.
/// </summary>
internal sealed class ThreadPoolMonitor
{
    // A pool that completes this many items before the watchdog's deadline is overloaded rather than blocked.
    private const int ProgressItemsMin = 200;

    // The same goes for slow items that keep the process computing for this long.
    private static readonly TimeSpan ProgressCpuTimeMin = TimeSpan.FromSeconds(4);

    private TimeSpan _cpuTimeAtProgress;
    private long _completedAtProgress;

    /// <summary>The number of consecutive samples that have found queued items and no progress.</summary>
    public int StalledSamples { get; private set; }

    public void Sample(long pendingItems, long completedItems, TimeSpan cpuTime)
    {
        var completed = completedItems - _completedAtProgress;
        var hasProgressed = completed >= ProgressItemsMin || (completed > 0 && cpuTime - _cpuTimeAtProgress >= ProgressCpuTimeMin);
        StalledSamples = pendingItems > 0 && !hasProgressed ? StalledSamples + 1 : 0;
        if (StalledSamples == 0) (_completedAtProgress, _cpuTimeAtProgress) = (completedItems, cpuTime);
    }
}
