namespace Swim.Node.Configuration;

/// <summary>
/// The timeouts after which the watchdog considers a node stalled, and the delay before a failed node restarts. Only tests change them.
/// </summary>
internal sealed record StallTimes
{
    /// <summary>The interval between two checks by the watchdog.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>After a loop has spent this long on one input, the node reports a stall and lets its peers take over.</summary>
    public TimeSpan LoopTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The corresponding timeout for one file operation. It leaves the peers enough time to take over within 30 seconds.</summary>
    public TimeSpan DiskTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The corresponding timeout for a blocked thread pool.</summary>
    public TimeSpan ThreadPoolTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The delay before an application restarts its failed node. It doubles with each restart that fails.</summary>
    public TimeSpan RestartDelay { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>After a loop has stalled for this long, the node fails, because only a restart can help.</summary>
    public TimeSpan FatalTimeout { get; init; } = TimeSpan.FromSeconds(80);
}
