using Swim.Client.Workflows.Replay;

namespace Swim.Testing;

/// <summary>Specifies the options for a <see cref="SwimTestCluster"/>.</summary>
public sealed record SwimTestOptions
{
    private const int NodesMax = 16;

    /// <summary>Gets the number of instances to simulate, from 1 to 16. They share the application's services. The default is 1.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>Gets the random seed for IDs, simulated delays and injected failures. The default is 1.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>Gets the initial time of the virtual clock, in a year from 2020 to 2200. The default is 2026-01-01 00:00 UTC.</summary>
    public DateTimeOffset Start { get; init; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// Gets a value indicating whether nodes randomly crash or disconnect just after a handler succeeds. The default is
    /// <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// The nodes recover automatically, and some handlers run twice, as they can in production.
    /// <see cref="SwimTestCluster.ExploreAsync(int, Func{SwimTestOptions, Task})"/> turns this option on.
    /// </remarks>
    public bool RandomFaults { get; init; }

    /// <summary>
    /// Gets a value indicating whether the clock automatically advances to retries that are due within ten minutes. The default is
    /// <see langword="true"/>.
    /// </summary>
    /// <remarks>If you turn this option off, retries wait until the test advances the clock.</remarks>
    public bool AutoAdvance { get; init; } = true;

    /// <summary>Gets the real time that a handler can take before the test fails. It must be positive. The default is 30 seconds.</summary>
    /// <remarks>The timeout doesn't apply while a debugger is attached.</remarks>
    public TimeSpan HandlerPatience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Gets the number of steps after which <see cref="Client.Workflows.WorkflowContext.IsLong"/> is <see langword="true"/>, from 1 to
    /// 2,000. The default is 2,000, as in production.
    /// </summary>
    /// <remarks>
    /// Lower it to test that a workflow keeps its state when it continues as a new run. To replay this cluster's runs, set
    /// <see cref="SwimReplay.LongRunSteps"/> to the same value.
    /// </remarks>
    public int LongRunSteps { get; init; } = RunLimits.StepsOfLongRun;

    /// <summary>A callback that receives a description of each random fault.</summary>
    internal Action<string>? OnFault { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Nodes, NodesMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(Start.Year, 2020, nameof(Start));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Start.Year, 2200, nameof(Start));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(HandlerPatience, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(LongRunSteps, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(LongRunSteps, RunLimits.StepsOfLongRun);
    }
}
