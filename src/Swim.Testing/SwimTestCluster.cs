using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Node;
using Swim.Testing.Engine;

namespace Swim.Testing;

/// <summary>
/// The real engine on a virtual clock, with the application's handlers. It runs by itself until it rests: until no task is ready, runs,
/// or is retried within ten minutes and before the next timer. The methods here wait for that, before and after they act.
/// Manual: docs/guide/testing.md.
/// </summary>
public sealed class SwimTestCluster : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan AdvanceMax = TimeSpan.FromDays(3_650 * 2);

    private readonly TestNodes _nodes;
    private readonly ServiceProvider? _own;

    /// <summary>A cluster without an application: <paramref name="configure"/> adds the handlers and their services.</summary>
    /// <exception cref="InvalidOperationException">A handler or a schedule is wrong; the message names all faults.</exception>
    public SwimTestCluster(Action<SwimBuilder> configure)
        : this(new SwimTestOptions(), configure)
    {
    }

    /// <inheritdoc cref="SwimTestCluster(Action{SwimBuilder})"/>
    public SwimTestCluster(SwimTestOptions options, Action<SwimBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var services = new ServiceCollection().AddLogging().AddMetrics();
        configure(services.AddSwimNode());
        Services = _own = services.AddSingleton(this).AddSwimTestCluster(options).BuildServiceProvider();
        _nodes = Services.GetRequiredService<TestNodes>();
        Task.Run(() => _nodes.StartAsync(CancellationToken.None)).GetAwaiter().GetResult();
    }

    internal SwimTestCluster(IServiceProvider services) => (Services, _nodes) = (services, services.GetRequiredService<TestNodes>());

    /// <summary>Those of the application.</summary>
    public IServiceProvider Services { get; }

    /// <summary>The application's client. It asks the first node that is up.</summary>
    public SwimClient Client => Services.GetRequiredService<SwimClient>();

    /// <summary>
    /// Reads the virtual clock; register it for code that takes a <see cref="TimeProvider"/>. Its timers run in real time.
    /// </summary>
    public TimeProvider Time => _nodes.Time;

    /// <summary>
    /// Runs a test once for each of so many seeds, with <see cref="SwimTestOptions.RandomFaults"/>. The test makes its cluster with the
    /// options that it is given.
    /// </summary>
    /// <exception cref="SwimExplorationException">For the first seed that fails.</exception>
    public static Task ExploreAsync(int seeds, Func<SwimTestOptions, Task> test) => ExploreAsync(seeds, new SwimTestOptions(), test);

    /// <summary>The same with other options, from their seed on. With several nodes, the faults include partitions.</summary>
    /// <exception cref="SwimExplorationException">For the first seed that fails.</exception>
    public static async Task ExploreAsync(int seeds, SwimTestOptions first, Func<SwimTestOptions, Task> test)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        ArgumentNullException.ThrowIfNull(first);
        ArgumentNullException.ThrowIfNull(test);
        for (var run = 0; run < seeds; run++)
        {
            var (options, faults) = (first with { Seed = first.Seed + run, RandomFaults = true }, new ConcurrentQueue<string>());
            try
            {
                await test(options with { OnFault = faults.Enqueue }).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                throw new SwimExplorationException(options, faults, failure);
            }
        }
    }

    /// <summary>A new client that asks only this node, from 0: for one side of a partition.</summary>
    public SwimClient ClientOf(int node) => _nodes.ClientOf(Checked(node));

    /// <summary>Waits until the cluster rests. Delays, timeouts and ticks do not pass.</summary>
    /// <exception cref="TimeoutException">A handler has not returned in time.</exception>
    public Task SettleAsync() => _nodes.Driver.RestAsync(null);

    /// <summary>Lets that much time pass. Every delay, timeout, retry and tick on the way happens, in order.</summary>
    /// <exception cref="TimeoutException">A handler has not returned in time.</exception>
    public Task AdvanceAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, AdvanceMax);
        return SettleAndAdvanceAsync(time);
    }

    /// <summary>
    /// Moves <see cref="Time"/> by exactly that much, and does not settle before or after. What falls due at the very end may not have run
    /// yet. The clock then stands until the test changes something, or waits for a workflow or the cluster.
    /// </summary>
    /// <exception cref="TimeoutException">A handler has not returned in time.</exception>
    public Task AdvanceExactlyAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, AdvanceMax);
        return _nodes.Driver.RestAsync(driver => driver.Pace.AdvanceExactly(time));
    }

    /// <summary>Ends a node as <c>kill -9</c> does. It keeps its disk.</summary>
    public Task KillAsync(int node = 0) => ActOnAsync(node, static (machines, index) => machines.Kill(index));

    /// <summary>Starts a node again; one that runs is killed first.</summary>
    public Task RestartAsync(int node = 0) => ActOnAsync(node, static (machines, index) => machines.Restart(index));

    /// <summary>
    /// The next time that the handler of <paramref name="tool"/> succeeds, its node is killed before the result is stored, and starts
    /// again a second later. So the handler runs twice, with one idempotency key.
    /// </summary>
    /// <exception cref="ArgumentException">The application has no such handler.</exception>
    public void KillAfter(string tool)
    {
        ArgumentException.ThrowIfNullOrEmpty(tool);
        if (!_nodes.Tools.Contains(tool))
            throw new ArgumentException($"No handler has the name '{tool}'. There are: {string.Join(", ", _nodes.Tools)}.", nameof(tool));
        _nodes.Driver.Post(driver => driver.Faults.KillAfter(tool));
    }

    /// <summary>Cuts the network between these nodes and all others, until <see cref="HealAsync"/>.</summary>
    /// <exception cref="ArgumentException">One of the sides would be empty.</exception>
    public Task PartitionAsync(params int[] side)
    {
        ArgumentNullException.ThrowIfNull(side);
        var cutOff = side.Select(Checked).Distinct().ToList();
        return cutOff.Count > 0 && cutOff.Count < _nodes.Count
            ? ActAsync(driver => driver.Machines.Cut(cutOff))
            : throw new ArgumentException(
                $"Name some of the {_nodes.Count} nodes, but not all. SwimTestOptions.Nodes sets how many there are.", nameof(side));
    }

    /// <summary>Ends all partitions, and starts all nodes that were killed.</summary>
    public Task HealAsync() => ActAsync(static driver => driver.Machines.Heal());

    /// <summary>
    /// Answers for <c>http:get</c>, <c>http:post</c> or <c>shell:exec</c>, which otherwise fail. The function gets the arguments of the
    /// task and gives its output; an exception fails the attempt. It must be quick, and cannot use the client.
    /// </summary>
    /// <exception cref="ArgumentException">It is none of those tools.</exception>
    public void Stub(string tool, Func<JsonObject, object?> answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        _nodes.Stubs.Set(tool, answer);
    }

    /// <summary>Stops a cluster without an application. That of an application stops with it.</summary>
    public ValueTask DisposeAsync() => _own?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private int Checked(int node) => node >= 0 && node < _nodes.Count
        ? node
        : throw new ArgumentOutOfRangeException(nameof(node), node, $"The nodes are 0 to {_nodes.Count - 1}.");

    private Task ActOnAsync(int node, Action<Machines, int> act)
    {
        Checked(node);
        return ActAsync(driver => act(driver.Machines, node));
    }

    // What was just submitted sets its timers first.
    private async Task SettleAndAdvanceAsync(TimeSpan time)
    {
        await _nodes.Driver.RestAsync(static driver => driver.Pace.HoldRetries()).ConfigureAwait(false);
        await _nodes.Driver.RestAsync(driver => driver.Pace.PlanAdvance(time)).ConfigureAwait(false);
        await _nodes.Driver.RestAsync(driver => driver.Pace.Advance(time)).ConfigureAwait(false);
    }

    private async Task ActAsync(Action<Driver> act)
    {
        await _nodes.Driver.RestAsync(null).ConfigureAwait(false);
        await _nodes.Driver.RestAsync(act).ConfigureAwait(false);
    }
}
