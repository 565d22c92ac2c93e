using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Node;
using Swim.Testing;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>Test hosts that turn the adapter off after the application has registered it.</summary>
public sealed class RemovalTests
{
    public static void Work()
    {
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task A_test_host_runs_jobs_on_its_own_storage_and_server_without_a_node(bool removesFirst)
    {
        using var storage = MemoryStorage.Create();
        await using var host = await TestHost.Build(services =>
        {
            AddApplication(services).ImportFromHangfire();
            if (removesFirst) services.RemoveHangfireJobs();
            services.AddHangfire(config => config.UseStorage(storage)).AddHangfireServer(static o => o.WorkerCount = 1);
            services.RemoveHangfireJobs();
        }).StartAsync();

        await host.WaitForStateAsync(host.Jobs.Enqueue(() => Work()), "Succeeded");
        Assert.Same(storage, host.Storage);
        Assert.Same(storage, JobStorage.Current);
        Assert.Equal(HealthStatus.Healthy, (await host.Get<HealthCheckService>().CheckHealthAsync()).Status);
        Assert.Contains("AddSwimTestCluster", (await Assert.ThrowsAsync<SwimException>(() => host.Swim.StatusAsync())).Message);
        Assert.Empty(Directory.EnumerateFileSystemEntries(host.DataDirectory));
    }

    [Fact]
    public async Task The_storage_that_the_application_has_configured_is_used_again()
    {
        using var storage = MemoryStorage.Create();
        await using var host = await TestHost.Build(services => services.AddHangfire(config => config.UseStorage(storage))
            .AddHangfireJobs(static o => o.Allow<TestHost>()).RemoveHangfireJobs()).StartAsync();

        host.Jobs.Enqueue(() => Work());

        Assert.Equal(1, storage.GetMonitoringApi().EnqueuedCount("default"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_application_keeps_its_own_handlers(bool hasTestCluster)
    {
        await using var host = await TestHost.Build(services =>
        {
            AddApplication(services).AddTask("mail:send", static () => "sent");
            if (hasTestCluster) services.AddSwimTestCluster();
            services.RemoveHangfireJobs();
        }).StartAsync();

        var run = await host.Swim.RunAsync(new V1.SubmitWorkflowRequest { Document = "tasks: [{ id: mail, tool: 'mail:send' }]" })
            .WaitAsync(Wait.Timeout);

        Assert.Equal(V1.WorkflowState.Succeeded, run.State);
        Assert.DoesNotContain("swim-hangfire", (await host.Get<HealthCheckService>().CheckHealthAsync()).Entries.Keys);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_test_cluster_replaces_the_node_that_was_turned_off(bool removesFirst)
    {
        await using var host = await TestHost.Build(services =>
        {
            AddApplication(services);
            if (removesFirst) services.RemoveHangfireJobs();
            services.AddSwimTestCluster().RemoveHangfireJobs();
        }).StartAsync();

        Assert.Empty((await host.Swim.ListAsync(new())).Workflows);
        Assert.Equal(HealthStatus.Healthy, (await host.Get<HealthCheckService>().CheckHealthAsync()).Entries["swim"].Status);
    }

    [Fact]
    public void The_remaining_services_can_all_be_constructed()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateOnBuild = true, ValidateScopes = true }));
        AddApplication(builder.Services).Services.RemoveHangfireJobs();

        using var host = builder.Build();

        Assert.DoesNotContain(builder.Services, static service => service.ServiceType.Assembly == typeof(HangfireJobsOptions).Assembly);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_test_host_that_leaves_the_adapter_on_is_told_how_to_turn_it_off(bool addsStorage)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() => TestHost.NodeAsync(swim =>
            (addsStorage ? swim.Services.AddHangfire(static config => config.UseInMemoryStorage()) : swim.Services).AddHangfireServer()));

        Assert.Matches("In a test host.*RemoveHangfireJobs", error.Message);
    }

    private static SwimBuilder AddApplication(IServiceCollection services) =>
        services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static o => o.Allow<TestHost>().Serve());
}
