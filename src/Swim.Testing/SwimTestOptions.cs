namespace Swim.Testing;

/// <summary>How a <see cref="SwimTestCluster"/> is made.</summary>
public sealed record SwimTestOptions
{
    private const int NodesMax = 16;

    /// <summary>How many instances of the application are simulated, 1 to 16. They share its services. Default 1.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>IDs, delays and random faults come from it. Default 1.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>What the clock shows at the start; from 2020 to 2200. Default 2026-01-01 00:00 UTC.</summary>
    public DateTimeOffset Start { get; init; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// True: now and then a node is killed or cut off just after a handler has returned, and comes back by itself. So some handlers run
    /// twice, as they may in production. <see cref="SwimTestCluster.ExploreAsync(int, Func{SwimTestOptions, Task})"/> sets it.
    /// </summary>
    public bool RandomFaults { get; init; }

    /// <summary>
    /// True, the default: the clock moves by itself to retries due within ten minutes. False: they wait until the test advances it.
    /// </summary>
    public bool AutoAdvance { get; init; } = true;

    /// <summary>True: on its way to a retry, the clock also passes delays, timeouts and ticks. Default false.</summary>
    public bool RetriesPassTimers { get; init; }

    /// <summary>A handler that takes longer than this in real time fails the test, unless a debugger is attached. Default 30 s.</summary>
    public TimeSpan HandlerPatience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Is told of each random fault.</summary>
    internal Action<string>? OnFault { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Nodes, NodesMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(Start.Year, 2020, nameof(Start));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Start.Year, 2200, nameof(Start));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(HandlerPatience, TimeSpan.Zero);
    }
}
