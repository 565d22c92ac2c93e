using System.Diagnostics;

namespace Swim.Hangfire.Migration;

/// <summary>
/// Remembers the old storage's queues that contain only jobs that have already been imported. Nothing removes those entries once the last
/// Hangfire server has stopped, and listing them takes quadratic time on SQLite. So a queue is listed again only when its length changes.
/// </summary>
internal sealed class MovedQueues
{
    // A server that runs between two passes could leave the same length behind.
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    private readonly Dictionary<string, (long Length, long ListedAt)> _queues = [];

    public bool Contains(string queue, long length) =>
        _queues.TryGetValue(queue, out var known) && known.Length == length && Stopwatch.GetElapsedTime(known.ListedAt) < Lifetime;

    public void Record(string queue, long length, bool hasWaitingJobs)
    {
        if (hasWaitingJobs) _queues.Remove(queue);
        else _queues[queue] = (length, Stopwatch.GetTimestamp());
    }
}
