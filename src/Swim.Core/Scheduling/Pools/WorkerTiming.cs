namespace Swim.Core.Scheduling;

/// <summary>The intervals and timeouts that workers, their nodes and planners must agree on.</summary>
internal static class WorkerTiming
{
    /// <summary>How often a node pings each worker.</summary>
    public static readonly TimeSpan PingPeriod = TimeSpan.FromSeconds(1);

    /// <summary>A worker that has been silent for this long gets no new tasks, and its attempts may move to another node.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    /// <summary>If no node has heard from a worker for this long, its attempts are lost.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    /// <summary>How long a worker has to report an attempt's outcome after it was told to stop the attempt.</summary>
    public static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The grace period that replaces <c>StopGrace</c> if reporting an outcome would let a retry, or the next task with the attempt's
    /// concurrency key, start. It is limited so that a handler that never returns can't keep its key and slot forever.
    /// </summary>
    public static readonly TimeSpan KeyGrace = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a planner's notice that an attempt has a key stays valid. It is long enough for another planner to take over.
    /// </summary>
    public static readonly TimeSpan KeyNotice = TimeSpan.FromSeconds(30);

    /// <summary>How long a worker group, and so its handlers, stays listed after its last worker has gone.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(30);
}
