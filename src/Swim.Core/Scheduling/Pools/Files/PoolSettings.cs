namespace Swim.Core.Pools.Files;

/// <summary>An elastic pool: worker processes that a node starts and stops.</summary>
/// <param name="Name">For logs, metrics and worker IDs. Which tasks they run, the workers say themselves.</param>
/// <param name="Program">The worker.</param>
public sealed record PoolSettings(string Name, ProgramSettings Program)
{
    /// <summary>Processes that always run; at least 1.</summary>
    public int Min { get; init; } = 1;

    /// <summary>Most processes at once, those that are stopping included.</summary>
    public int Max { get; init; } = 1;

    /// <summary>A process is stopped when the pool has not needed it for so long.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>A new process has so long to connect.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromMinutes(1);
}
