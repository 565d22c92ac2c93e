namespace Swim.Core.Pools;

/// <summary>The times that workers, their nodes and planners agree on.</summary>
public static class WorkerTiming
{
    /// <summary>A node pings each worker so often.</summary>
    public static readonly TimeSpan PingPeriod = TimeSpan.FromSeconds(1);

    /// <summary>A worker that is silent for so long gets no new tasks, and its attempts may move to another node.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    /// <summary>The attempts of a worker that no node has heard for so long are lost.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    /// <summary>A worker that was told to stop an attempt has so long to report its end.</summary>
    public static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    /// <summary>The same for an attempt with a concurrency key. A handler that never returns must not keep the key for ever.</summary>
    public static readonly TimeSpan KeyGrace = TimeSpan.FromMinutes(10);

    /// <summary>A planner's word that an attempt has a key counts for so long: enough for another planner to take over.</summary>
    public static readonly TimeSpan KeyNotice = TimeSpan.FromSeconds(30);

    /// <summary>Tasks stay known for so long after their last worker has gone.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(30);
}
