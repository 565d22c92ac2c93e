using System.Diagnostics;
using Hangfire.Storage;

namespace Swim.Hangfire.Recurring;

/// <summary>The locks of recurring jobs within this process. The connection and the thread that took a lock can take it again.</summary>
internal sealed class RecurringLocks
{
    private readonly Dictionary<string, RecurringLock> _held = [];

    /// <exception cref="DistributedLockTimeoutException">Another caller didn't release the lock in time.</exception>
    public RecurringLock Enter(string id, object connection, TimeSpan timeout)
    {
        var (thread, startedAt) = (Environment.CurrentManagedThreadId, Stopwatch.GetTimestamp());
        lock (_held)
        {
            RecurringLock? held;
            while (_held.TryGetValue(id, out held) && held.Connection != connection && held.Thread != thread)
            {
                var remaining = timeout - Stopwatch.GetElapsedTime(startedAt);
                if (remaining <= TimeSpan.Zero) throw new DistributedLockTimeoutException($"lock:recurring-job:{id}");
                Monitor.Wait(_held, (int)Math.Min(remaining.TotalMilliseconds + 1, int.MaxValue));
            }

            held ??= _held[id] = new RecurringLock(id, connection, thread, timeout);
            held.Depth++;
            return held;
        }
    }

    public void Exit(RecurringLock held)
    {
        lock (_held)
        {
            if (--held.Depth > 0) return;
        }

        // The shared lock is released first, so that the next caller in this process doesn't have to poll for it.
        try
        {
            held.Shared?.Dispose();
        }
        finally
        {
            lock (_held)
            {
                _held.Remove(held.Id);
                Monitor.PulseAll(_held);
            }
        }
    }
}

/// <summary>A recurring job's lock that a caller in this process holds.</summary>
internal sealed class RecurringLock(string id, object connection, int thread, TimeSpan timeout)
{
    public int Depth { get; set; }

    public string Id => id;

    public object Connection => connection;

    public int Thread => thread;

    public TimeSpan Timeout => timeout;

    /// <summary>The same lock in the application's storage or in the cluster, which excludes other instances.</summary>
    public IDisposable? Shared { get; set; }

    /// <summary>Whether the holder has found no such recurring job and has written nothing since, which is how a trigger ends.</summary>
    public bool HasMissed { get; set; }

    /// <summary>Whether Hangfire has read the recurring job's hash, so that any later read is the application's.</summary>
    public bool HasReadHash { get; set; }
}
