namespace Swim.Core.Scheduling;

/// <summary>The settings of an elastic pool, which consists of worker processes that a node starts and stops as the load changes.</summary>
/// <param name="Name">The name for logs, metrics and worker IDs. The workers themselves declare which tasks they run.</param>
/// <param name="Program">The worker's program.</param>
internal sealed record PoolSettings(string Name, ProgramSettings Program)
{
    /// <summary>The number of processes that always run. It is at least 1.</summary>
    public int Min { get; init; } = 1;

    /// <summary>The maximum number of processes, including those that are stopping.</summary>
    public int Max { get; init; } = 1;

    /// <summary>A process is stopped when the pool hasn't needed it for this long.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a new process may take to connect.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromMinutes(1);
}
