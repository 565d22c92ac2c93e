using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Node;
using Swim.Testing.Engine;

namespace Swim.Testing;

/// <summary>Runs your handlers and workflows on an in-memory cluster that uses the real engine and a virtual clock.</summary>
/// <remarks>
/// <para>
/// The cluster runs automatically until it is idle. By default, it is idle when no task is ready or running, and no retry is due both
/// within ten minutes and before the next timer.
/// </para>
/// <para>
/// <see cref="AdvanceAsync"/> and the asynchronous methods that inject or repair failures wait for the cluster to become idle, both before
/// and after they act. See docs/guide/testing.md.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// await using var cluster = new SwimTestCluster(s => s.AddTasks&lt;Calculator&gt;());
/// var job = await cluster.Client.EnqueueAsync((Calculator c) => c.Add(2, 3), new JobOptions { Delay = TimeSpan.FromDays(1) });
///
/// await cluster.AdvanceAsync(TimeSpan.FromDays(2));
///
/// Assert.Equal(5, await job.ResultAsync());
/// </code>
/// </example>
public sealed class SwimTestCluster : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan AdvanceMax = TimeSpan.FromDays(3_650 * 2);

    private readonly TestNodes _nodes;

    // The service provider that this instance created and must dispose, or null inside an application.
    private readonly ServiceProvider? _ownedServices;

    /// <summary>Initializes a new instance of the <see cref="SwimTestCluster"/> class, and starts one simulated node.</summary>
    /// <param name="configure">A callback that registers the handlers, workflows and services to test.</param>
    /// <exception cref="InvalidOperationException">A handler or recurring job is invalid. The message lists all errors.</exception>
    /// <remarks>To test a whole application, use <see cref="SwimTestRegistration.AddSwimTestCluster"/> instead.</remarks>
    public SwimTestCluster(Action<SwimBuilder> configure)
        : this(new SwimTestOptions(), configure)
    {
    }

    /// <summary>
    /// Initializes a new instance of the <see cref="SwimTestCluster"/> class with the specified options, and starts its nodes.
    /// </summary>
    /// <param name="options">The cluster's options.</param>
    /// <param name="configure">A callback that registers the handlers, workflows and services to test.</param>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    /// <exception cref="InvalidOperationException">A handler or recurring job is invalid. The message lists all errors.</exception>
    public SwimTestCluster(SwimTestOptions options, Action<SwimBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var services = new ServiceCollection().AddLogging().AddMetrics();
        configure(services.AddSwimNode());
        Services = _ownedServices = services.AddSingleton(this).AddSwimTestCluster(options).BuildServiceProvider();
        _nodes = Services.GetRequiredService<TestNodes>();
        Task.Run(() => _nodes.StartAsync(CancellationToken.None)).GetAwaiter().GetResult();
    }

    internal SwimTestCluster(IServiceProvider services) => (Services, _nodes) = (services, services.GetRequiredService<TestNodes>());

    /// <summary>Gets the application's service provider, which all simulated nodes share.</summary>
    public IServiceProvider Services { get; }

    /// <summary>Gets the application's client, which sends its requests to the first node that is running.</summary>
    public SwimClient Client => Services.GetRequiredService<SwimClient>();

    /// <summary>Gets the virtual clock. Register it as a service if your code depends on <see cref="TimeProvider"/>.</summary>
    /// <remarks>Timers that you create with this provider run in real time.</remarks>
    public TimeProvider Time => _nodes.Time;

    /// <summary>Runs a test repeatedly with random node crashes, using a different seed each time.</summary>
    /// <param name="seeds">The number of seeds to try.</param>
    /// <param name="test">The test. It must create its cluster with the options that it receives.</param>
    /// <returns>A task that completes when the test has passed with every seed.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="seeds"/> is less than 1.</exception>
    /// <exception cref="SwimExplorationException">The test failed with a seed. The remaining seeds aren't tried.</exception>
    /// <remarks>
    /// Use this method to check that your handlers are idempotent. It turns on <see cref="SwimTestOptions.RandomFaults"/>.
    /// </remarks>
    /// <example>
    /// <code>
    /// await SwimTestCluster.ExploreAsync(20, async options =>
    /// {
    ///     await using var cluster = new SwimTestCluster(options, s => s.AddTasks&lt;Calculator&gt;());
    ///     var job = await cluster.Client.EnqueueAsync((Calculator c) => c.Add(2, 3));
    ///     Assert.Equal(5, await job.ResultAsync());
    /// });
    /// </code>
    /// </example>
    public static Task ExploreAsync(int seeds, Func<SwimTestOptions, Task> test) => ExploreAsync(seeds, new SwimTestOptions(), test);

    /// <summary>Runs a test repeatedly with the specified options and random failures, using a different seed each time.</summary>
    /// <param name="seeds">The number of seeds to try.</param>
    /// <param name="first">The options for the first run. Each later run increases the seed by 1.</param>
    /// <param name="test">The test. It must create its cluster with the options that it receives.</param>
    /// <returns>A task that completes when the test has passed with every seed.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="seeds"/> is less than 1.</exception>
    /// <exception cref="SwimExplorationException">The test failed with a seed. The remaining seeds aren't tried.</exception>
    /// <remarks>With more than one node, the failures include network partitions as well as crashes.</remarks>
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

    /// <summary>Creates a client that calls only one node, for example to test one side of a network partition.</summary>
    /// <param name="node">The zero-based index of the node.</param>
    /// <returns>The new client.</returns>
    /// <exception cref="ArgumentOutOfRangeException">There is no node with this index.</exception>
    public SwimClient ClientOf(int node) => _nodes.ClientOf(ValidateNode(node));

    /// <summary>Waits until the cluster is idle.</summary>
    /// <returns>A task that completes when the cluster is idle.</returns>
    /// <exception cref="TimeoutException">A handler didn't return within <see cref="SwimTestOptions.HandlerPatience"/>.</exception>
    /// <exception cref="InvalidOperationException">A workflow method is blocked, or keeps continuing without waiting.</exception>
    /// <remarks>
    /// The clock moves to retries that are due within ten minutes, and runs any recurring jobs on the way. It stops before delays and
    /// timeouts. Use <see cref="AdvanceAsync"/> to reach those.
    /// </remarks>
    public Task SettleAsync() => _nodes.Driver.WaitUntilIdleAsync(static driver => driver.Clock.Settle());

    /// <summary>
    /// Advances the virtual clock, and processes each delay, timeout, retry and recurring job that becomes due, in order.
    /// </summary>
    /// <param name="time">The amount of virtual time, from zero to 7,300 days.</param>
    /// <returns>A task that completes when the cluster is idle.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    /// <exception cref="TimeoutException">A handler didn't return within <see cref="SwimTestOptions.HandlerPatience"/>.</exception>
    public Task AdvanceAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, AdvanceMax);
        return SettleAndAdvanceAsync(time);
    }

    /// <summary>
    /// Advances the virtual clock by an exact amount, without waiting for the cluster to become idle before or afterward.
    /// </summary>
    /// <param name="time">The amount of virtual time, from zero to 7,300 days.</param>
    /// <returns>A task that completes when <see cref="Time"/> has advanced.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    /// <exception cref="TimeoutException">A handler didn't return within <see cref="SwimTestOptions.HandlerPatience"/>.</exception>
    /// <remarks>
    /// Work that becomes due at the very end may not have run yet. The clock then stays stopped until the test changes something, or waits
    /// for a workflow or the cluster.
    /// </remarks>
    public Task AdvanceExactlyAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, AdvanceMax);
        return _nodes.Driver.WaitUntilIdleAsync(driver => driver.Clock.AdvanceExactly(time));
    }

    /// <summary>Simulates a crash of a node, like <c>kill -9</c>. The data on the node's simulated disk is kept.</summary>
    /// <param name="node">The zero-based index of the node.</param>
    /// <returns>A task that completes when the cluster is idle.</returns>
    /// <exception cref="ArgumentOutOfRangeException">There is no node with this index.</exception>
    public Task KillAsync(int node = 0) => ActOnAsync(node, static (machines, index) => machines.Kill(index));

    /// <summary>Restarts a node. If the node is running, this method simulates a crash first.</summary>
    /// <param name="node">The zero-based index of the node.</param>
    /// <returns>A task that completes when the cluster is idle.</returns>
    /// <exception cref="ArgumentOutOfRangeException">There is no node with this index.</exception>
    public Task RestartAsync(int node = 0) => ActOnAsync(node, static (machines, index) => machines.Restart(index));

    /// <summary>Simulates a crash the next time that a handler succeeds, before its result is stored.</summary>
    /// <param name="tool">The handler's name, such as <c>billing:charge</c>.</param>
    /// <exception cref="ArgumentException">The application has no handler with this name.</exception>
    /// <remarks>
    /// The node restarts one virtual second later, and the handler runs again with the same idempotency key. Use this method to check that
    /// a handler is idempotent.
    /// </remarks>
    public void KillAfter(string tool)
    {
        ArgumentException.ThrowIfNullOrEmpty(tool);
        if (!_nodes.Tools.Contains(tool))
            throw new ArgumentException($"No handler has the name '{tool}'. There are: {string.Join(", ", _nodes.Tools)}.", nameof(tool));
        _nodes.Driver.Post(driver => driver.Faults.KillAfter(tool));
    }

    /// <summary>Simulates a network partition, which lasts until you call <see cref="HealAsync"/>.</summary>
    /// <param name="side">The zero-based indexes of the nodes to disconnect from all other nodes.</param>
    /// <returns>A task that completes when the cluster is idle.</returns>
    /// <exception cref="ArgumentException"><paramref name="side"/> is empty, contains every node or contains an invalid index.</exception>
    public Task PartitionAsync(params int[] side)
    {
        ArgumentNullException.ThrowIfNull(side);
        var cutOff = side.Select(ValidateNode).Distinct().ToList();
        return cutOff.Count > 0 && cutOff.Count < _nodes.Count
            ? ActAsync(driver => driver.Cluster.Partition(cutOff))
            : throw new ArgumentException(
                $"Name some of the {_nodes.Count} nodes, but not all. SwimTestOptions.Nodes sets how many there are.", nameof(side));
    }

    /// <summary>Removes all network partitions, and starts every node that has crashed.</summary>
    /// <returns>A task that completes when the cluster is idle.</returns>
    public Task HealAsync() => ActAsync(static driver => driver.Cluster.Heal());

    /// <summary>Replaces a built-in HTTP or shell task with a stub. Without a stub, these tasks fail in a test cluster.</summary>
    /// <param name="tool">The task to replace: <c>http:get</c>, <c>http:post</c> or <c>shell:exec</c>.</param>
    /// <param name="answer">
    /// A callback that receives the task's arguments and returns its output. If it throws, the attempt fails. The callback must return
    /// quickly, and must not use the client.
    /// </param>
    /// <exception cref="ArgumentException"><paramref name="tool"/> isn't one of the three supported tasks.</exception>
    /// <example>
    /// <code>
    /// cluster.Stub("http:get", arguments => new { status = 200, body = "OK" });
    /// </code>
    /// </example>
    public void Stub(string tool, Func<JsonObject, object?> answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        _nodes.Stubs.Set(tool, answer);
    }

    /// <summary>
    /// Stops a cluster that you created with a constructor. A cluster in an application stops with the application instead.
    /// </summary>
    /// <returns>A task that completes when the cluster has been disposed.</returns>
    public ValueTask DisposeAsync() => _ownedServices?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>
    /// Stops a cluster that you created with a constructor. A cluster in an application stops with the application instead.
    /// </summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private int ValidateNode(int node) => node >= 0 && node < _nodes.Count
        ? node
        : throw new ArgumentOutOfRangeException(nameof(node), node, $"The nodes are 0 to {_nodes.Count - 1}.");

    private Task ActOnAsync(int node, Action<ClusterController, int> act)
    {
        ValidateNode(node);
        return ActAsync(driver => act(driver.Cluster, node));
    }

    // Settling first lets work that was just submitted set its timers, so that the advance covers them.
    private async Task SettleAndAdvanceAsync(TimeSpan time)
    {
        await _nodes.Driver.WaitUntilIdleAsync(static driver => driver.Clock.HoldRetries()).ConfigureAwait(false);
        await _nodes.Driver.WaitUntilIdleAsync(driver => driver.Clock.PlanAdvance(time)).ConfigureAwait(false);
        await _nodes.Driver.WaitUntilIdleAsync(driver => driver.Clock.Advance(time)).ConfigureAwait(false);
    }

    private async Task ActAsync(Action<Driver> act)
    {
        await SettleAsync().ConfigureAwait(false);
        await _nodes.Driver.WaitUntilIdleAsync(driver =>
        {
            driver.Clock.Settle();
            act(driver);
        }).ConfigureAwait(false);
    }
}
