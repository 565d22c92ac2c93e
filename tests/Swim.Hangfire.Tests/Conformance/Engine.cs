using Hangfire.InMemory;
using Swim.Client;
using Swim.Node;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>The same application on either engine. The tests of a class share one, and tell their jobs apart by a tag.</summary>
public abstract class Engine : IAsyncLifetime
{
    protected static readonly (int Workers, string[] Queues)[] Servers = [(6, ["default"]), (2, ["alpha", "beta"]), (1, ["solo"])];

    public TestHost Host { get; private set; } = null!;

    /// <summary>Builds the application without starting it.</summary>
    public TestHost Build()
    {
        Host = TestHost.Build(services =>
        {
            services.AddScoped<ScopedResource>().AddScoped<IGreeter, Greeter>();
            services.AddSingleton<JobActivator>(static provider => new TestActivator(provider.GetRequiredService<IServiceScopeFactory>()));
            Add(services);
        });
        Host.Web.MapHangfireDashboard(new DashboardOptions { Authorization = [], IgnoreAntiforgeryToken = true });
        return Host;
    }

    public virtual Task InitializeAsync() => Build().StartAsync();

    public virtual Task DisposeAsync() => Host.DisposeAsync().AsTask();

    protected abstract void Add(IServiceCollection services);
}

public sealed class HangfireEngine : Engine
{
    protected override void Add(IServiceCollection services)
    {
        services.AddHangfire(static hangfire => hangfire.UseInMemoryStorage(new InMemoryStorageOptions()));
        foreach (var (workers, queues) in Servers)
        {
            services.AddHangfireServer(options =>
            {
                (options.WorkerCount, options.Queues) = (workers, queues);
                options.SchedulePollingInterval = options.CancellationCheckInterval = TimeSpan.FromMilliseconds(50);
            });
        }
    }
}

public class SwimEngine : Engine
{
    protected override void Add(IServiceCollection services) =>
        AddSwim(services.AddHangfire(Configure)).AddHangfireJobs(options =>
        {
            options.Allow<Engine>();
            foreach (var (workers, queues) in Servers) options.Serve(workers, queues);
        });

    protected virtual SwimBuilder AddSwim(IServiceCollection services) => services.AddSwimNode();

    protected virtual void Configure(IGlobalConfiguration hangfire)
    {
    }
}

/// <summary>The adapter in an application that has kept a Hangfire storage for the data of its filters.</summary>
public sealed class SwimWithStorageEngine : SwimEngine
{
    protected override void Configure(IGlobalConfiguration hangfire) => hangfire.UseInMemoryStorage(new InMemoryStorageOptions());
}

/// <summary>The adapter in an application without a node, which is a worker of a separate node with TLS.</summary>
public sealed class SwimWorkerEngine : SwimEngine
{
    private TestHost _node = null!;

    public override async Task InitializeAsync()
    {
        _node = await SeparateNode.StartAsync();
        await base.InitializeAsync();
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _node.DisposeAsync();
    }

    protected override SwimBuilder AddSwim(IServiceCollection services) => services.AddWorkerOf(_node.Address(), SeparateNode.Grants);
}
