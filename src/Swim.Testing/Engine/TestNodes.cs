using System.Collections.Frozen;
using Grpc.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Client.Jobs;
using Swim.Client.Workflows.Serving;
using Swim.Core.Primitives;
using Swim.Node;
using Swim.Node.Api.Local;
using Swim.Node.Configuration;
using Swim.Node.Embedding;
using Swim.Node.Grpc;
using Swim.Node.Serving;

namespace Swim.Testing.Engine;

/// <summary>
/// Replaces an application's embedded node with simulated nodes, and points the application's client at them. <c>AddSwimTestCluster</c>
/// registers it. The nodes and their <c>Driver</c> start when they are first needed.
/// </summary>
internal sealed class TestNodes : IApplicationNode, ISimulatedNodes, IHostedService, IDisposable
{
    // The .invalid domain never resolves, so no real connection can be made by accident.
    private const string Host = "simulated.invalid";

    private readonly SwimTestOptions _test;
    private readonly IServiceProvider _services;
    private readonly VirtualTime _time;
    private readonly Lazy<Driver> _driver;
    private long _guidCount;

    public TestNodes(SwimTestOptions test, IServiceProvider services)
    {
        (_test, _services) = (test, services);
        _time = new VirtualTime(test.Start);
        _driver = new Lazy<Driver>(() => new Driver(new TestClusterContext(test, Options, services, _time, Stubs)));
    }

    public int Count => _test.Nodes;

    public Driver Driver => _driver.Value;

    public ToolStubs Stubs { get; } = new();

    public IReadOnlySet<string> Tools => Options.ApplicationTools;

    /// <summary>
    /// The application's own node options. Simulated nodes use the settings that apply to them, such as retention, priority aging, limits
    /// and secrets.
    /// </summary>
    public NodeOptions Options => field ??= ReadOptions();

    public DeclarationRegistry Declarations => field ??= ReadDeclarations();

    public string Cluster => Options.Cluster;

    public bool HasStarted => true;

    public TimeProvider Time => _time;

    // On the virtual clock, a wait lasts until something changes. Calls are sequential, so that a seed reproduces their order.
    public SubmitLimits SubmitLimits { get; } = new(WaitMs: 0, Concurrency: 1);

    public string? UnreachableAdvice => null;

    public Task<IApiNode> Api => field ??= Task.FromResult<IApiNode>(new SimulatedApi(this, null));

    public void Configure(SwimClientOptions client)
    {
        client.Servers = [.. Enumerable.Range(0, Count).Select(AddressOf)];
        (client.Token, client.TokenFile, client.TokenProvider) = ("", null, null);
        // Waiting in real time between retries doesn't help, because the virtual clock doesn't advance meanwhile.
        client.BackoffMin = client.BackoffMax = TimeSpan.FromMilliseconds(1);
        client.FailsFast = true;
    }

    public SwimClient ClientOf(int node) => new(
        _services.GetRequiredService<IOptions<SwimClientOptions>>().Value with { Servers = [AddressOf(node)] },
        _services.GetService<ILoggerFactory>(), ClientEnvironment.Of(_services));

    public CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions options, CancellationToken closed) =>
        // The port of a simulated address is the node's index plus 1.
        new LocalInvoker(new SimulatedApi(this, server.Port - 1), closed);

    public V1.GetMembersResponse? MembersAt(int node)
    {
        var snapshots = Driver.Snapshots;
        if (snapshots.Skip(node).Concat(snapshots).FirstOrDefault(static candidate => candidate.IsUp) is not { } snapshot) return null;
        var members = snapshot.Members.Members.Values.Select(member => ProtoMapping.ToProto(member, snapshot.Id, null, isFlapping: false));
        return new V1.GetMembersResponse { Cluster = Cluster, Members = { members } };
    }

    public Guid NewGuid()
    {
        var (seed, number) = ((ulong)_test.Seed, (ulong)Interlocked.Increment(ref _guidCount));
        return new Guid(
            [.. BitConverter.GetBytes(StableHash.Of(seed, number, 1)), .. BitConverter.GetBytes(StableHash.Of(seed, number, 2))]);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var (handlers, schedules) = (_services.GetRequiredService<HandlerTable>(), _services.GetRequiredService<DeclaredSchedules>());
        var runner = _services.GetRequiredService<WorkflowRunner>();
        (runner.ChecksReplay, runner.StepsOfLongRun) = (true, _test.LongRunSteps);
        await ApplicationCheck.RunAsync(handlers, schedules, () => Options, Time).ConfigureAwait(false);
        await Driver.StartPeriodicServicesAsync(_services).ConfigureAwait(false);
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Driver.Snapshots.Any(static snapshot => snapshot.IsUp)
            ? HealthCheckResult.Healthy()
            : HealthCheckResult.Unhealthy("No node is up."));

    public void Dispose()
    {
        if (_driver.IsValueCreated) Driver.Dispose();
    }

    private static ServerAddress AddressOf(int node) => new(Host, node + 1);

    private NodeOptions ReadOptions()
    {
        var code = _services.GetRequiredService<IOptions<SwimNodeOptions>>().Value;
        var configuration = _services.GetService<IConfiguration>() ?? new ConfigurationBuilder().Build();
        var tools = _services.GetRequiredService<HandlerTable>().Names.ToFrozenSet();
        // Simulated nodes open no files or ports, so only the retention settings need validation.
        var node = EmbeddedSettings.Read(code, configuration, static node => node.Forgetting.Validate());
        return node with { ApplicationTools = tools, AllowShell = true };
    }

    private DeclarationRegistry ReadDeclarations()
    {
        var declarations = new DeclarationRegistry();
        declarations.Add([.. _services.GetRequiredService<DeclaredSchedules>().All.Select(static schedule => schedule.Declaration)]);
        return declarations;
    }
}

/// <summary>The options and services from which a test cluster is built.</summary>
internal sealed record TestClusterContext(
    SwimTestOptions Test, NodeOptions Node, IServiceProvider Services, VirtualTime Time, ToolStubs Stubs);
