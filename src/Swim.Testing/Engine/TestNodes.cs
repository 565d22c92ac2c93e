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

/// <summary>What an application has in place of its node: simulated ones, which start when they are first needed.</summary>
internal sealed class TestNodes : IOwnNode, ISimulatedNodes, IHostedService, IDisposable
{
    // No name in this domain ever resolves.
    private const string Host = "simulated.invalid";

    private readonly SwimTestOptions _test;
    private readonly IServiceProvider _services;
    private readonly VirtualTime _time;
    private readonly Lazy<Driver> _driver;
    private long _guids;

    public TestNodes(SwimTestOptions test, IServiceProvider services)
    {
        (_test, _services) = (test, services);
        _time = new VirtualTime(test.Start);
        _driver = new Lazy<Driver>(() => new Driver(new Setting(test, Options, services, _time, Stubs)));
    }

    public int Count => _test.Nodes;

    public Driver Driver => _driver.Value;

    public ToolStubs Stubs { get; } = new();

    public IReadOnlySet<string> Tools => Options.OwnTools;

    /// <summary>The application's own, for what a simulated node has too: retention, aging, limits and secrets.</summary>
    public NodeOptions Options => field ??= ReadOptions();

    public DeclarationBook Declarations => field ??= ReadDeclarations();

    public string Cluster => Options.Cluster;

    public bool HasStarted => true;

    public TimeProvider Time => _time;

    // On the virtual clock a wait lasts until there is news, and a seed has to repeat the order of calls.
    public SubmitLimits SubmitLimits { get; } = new(WaitMs: 0, Concurrency: 1);

    public string? WhyNoneAnswers => null;

    public Task<IApiNode> Api => field ??= Task.FromResult<IApiNode>(new SimulatedApi(this, null));

    public void Configure(SwimClientOptions client)
    {
        client.Servers = [.. Enumerable.Range(0, Count).Select(AddressOf)];
        (client.Token, client.TokenFile, client.TokenProvider) = ("", null, null);
        // A real pause changes nothing on a virtual clock.
        client.BackoffMin = client.BackoffMax = TimeSpan.FromMilliseconds(1);
    }

    public SwimClient ClientOf(int node) => new(
        _services.GetRequiredService<IOptions<SwimClientOptions>>().Value with { Servers = [AddressOf(node)] },
        _services.GetService<ILoggerFactory>(), Surroundings.Of(_services));

    public CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions options, CancellationToken closed) =>
        new LocalInvoker(new SimulatedApi(this, server.Port - 1), closed);

    public V1.GetMembersResponse? MembersAt(int node)
    {
        var sights = Driver.Sights;
        if (sights.Skip(node).Concat(sights).FirstOrDefault(static one => one.IsUp) is not { } sight) return null;
        var members = sight.Members.Members.Values.Select(member => ProtoMapping.ToProto(member, sight.Id, null, isFlapping: false));
        return new V1.GetMembersResponse { Cluster = Cluster, Members = { members } };
    }

    public Guid NewGuid()
    {
        var (seed, number) = ((ulong)_test.Seed, (ulong)Interlocked.Increment(ref _guids));
        return new Guid(
            [.. BitConverter.GetBytes(StableHash.Of(seed, number, 1)), .. BitConverter.GetBytes(StableHash.Of(seed, number, 2))]);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var (handlers, schedules) = (_services.GetRequiredService<HandlerTable>(), _services.GetRequiredService<DeclaredSchedules>());
        _services.GetRequiredService<WorkflowRunner>().ChecksReplay = true;
        await ApplicationCheck.RunAsync(handlers, schedules, () => Options, Time).ConfigureAwait(false);
        await Driver.BeginChoresAsync(_services).ConfigureAwait(false);
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Driver.Sights.Any(static sight => sight.IsUp)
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
        // These nodes open no files and ports, so most settings cannot be wrong.
        var node = EmbeddedSettings.Read(code, configuration, static node => node.Forgetting.Validate());
        return node with { OwnTools = tools, AllowShell = true };
    }

    private DeclarationBook ReadDeclarations()
    {
        var book = new DeclarationBook();
        book.Add([.. _services.GetRequiredService<DeclaredSchedules>().All.Select(static schedule => schedule.Declaration)]);
        return book;
    }
}

/// <summary>All that a simulated cluster is made of.</summary>
internal sealed record Setting(SwimTestOptions Test, NodeOptions Node, IServiceProvider Services, VirtualTime Time, ToolStubs Stubs);
