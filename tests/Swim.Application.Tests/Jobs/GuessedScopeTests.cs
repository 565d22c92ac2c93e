using Microsoft.AspNetCore.Http;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Jobs;

/// <summary>The calls go through <see cref="SwimClient"/>, which doesn't know the caller's scope.</summary>
public sealed class GuessedScopeTests
{
    [Fact]
    public async Task A_web_request_gives_its_tenant_except_while_a_nested_scope_has_another()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTenants()
            .OnEnqueue(static (job, _) => job.Headers["call"] = Guid.NewGuid().ToString()));
        await using var otherRequest = BeginRequest(cluster, "west");
        await using var unrelated = cluster.Services.ScopeOf("east");
        await using var request = BeginRequest(cluster, "acme");

        await using (cluster.Services.ScopeOf("acme")) await SendAsync(cluster);
        await using (cluster.Services.ScopeOf("zenith"))
        {
            var error = await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(cluster));
            Assert.Contains("'tenant'", error.Message);
            Assert.Contains("ISwimJobs", error.Message);
        }

        await SendAsync(cluster);
        await cluster.SettleAsync();
        Assert.Equal(["mail:once for acme", "mail:once for acme"], journal.Attempts());
    }

    [Fact]
    public async Task Work_that_outlives_its_web_request_does_not_lose_the_tenant_silently()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTenants());
        var accessor = cluster.Services.GetRequiredService<IHttpContextAccessor>();
        await using (var request = cluster.Services.CreateAsyncScope())
        {
            accessor.HttpContext = new DefaultHttpContext { RequestServices = request.ServiceProvider };
            request.ServiceProvider.GetRequiredService<Tenant>().Id = "acme";
            accessor.HttpContext = null;
        }

        Assert.Contains("already finished", (await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(cluster))).Message);
    }

    [Fact]
    public async Task A_background_scope_with_a_tenant_is_not_mistaken_for_an_empty_one()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTenants());
        await using var scope = await Task.Run(() => cluster.Services.ScopeOf("acme"));

        await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(cluster));
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.Client.SetScheduleAsync<Mailer>("s", "@daily", m => m.Once()));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => cluster.Client.Workflow(new string('1', 32)).AskAsync(new SwimRequest<int>("count")));
    }

    [Fact]
    public async Task A_tenant_is_noticed_behind_other_services_and_a_helper_method()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.Services
            .AddScoped<Tenant>().AddTransient<TenantReader>().AddScoped<ITenantReader>(static all => all.GetRequiredService<TenantReader>())
            .OnEnqueue(static (job, services) => job.Headers["tenant"] = TenantOf(services)));
        await using var request = BeginRequest(cluster, "acme");
        await SendAsync(cluster);

        await using var nested = cluster.Services.ScopeOf("zenith");

        Assert.Contains("'tenant'", (await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(cluster))).Message);

        static string? TenantOf(IServiceProvider services) => services.GetRequiredService<ITenantReader>().Id;
    }

    [Fact]
    public void Tracking_leaves_transient_services_alone_and_handles_several_constructors()
    {
        var services = new ServiceCollection().AddTransient<Uri>(static _ => new("urn:a")).AddScoped<System.Text.StringBuilder>();
        services.OnEnqueue(static (job, all) =>
            job.Headers["a"] = $"{all.GetRequiredService<Uri>()}{all.GetRequiredService<System.Text.StringBuilder>()}");
        using var provider = services.BuildServiceProvider(validateScopes: true);
        using var scope = provider.CreateScope();

        Assert.Equal("urn:a", $"{provider.GetRequiredService<Uri>()}");
        Assert.Equal(0, scope.ServiceProvider.GetRequiredService<System.Text.StringBuilder>().Length);
        Assert.True(Client.Enqueueing.CallbackServices.IsTracked(services, typeof(System.Text.StringBuilder)));
    }

    [Fact]
    public async Task A_service_whose_scopes_are_unknown_needs_an_explicit_scope_or_header()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim
            .OnEnqueue(static (job, services) => job.Headers["tenant"] = services.GetRequiredService<Tenant>().Id)
            .Services.AddScoped<Tenant>());
        await using var request = BeginRequest(cluster, "acme");

        Assert.Contains("before OnEnqueue", (await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(cluster))).Message);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), new() { Headers = new Dictionary<string, string> { ["tenant"] = "a" } });
        using (EnqueueScope.Begin(request.ServiceProvider)) await SendAsync(cluster);
    }

    [Fact]
    public async Task A_replacement_and_a_continuation_keep_their_own_arguments_and_headers_together()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTenants());
        await using AsyncServiceScope acme = cluster.Services.ScopeOf("acme"), zenith = cluster.Services.ScopeOf("zenith");
        var options = new JobOptions { Key = "k", IfKeyExists = KeyRule.Replace, Delay = TimeSpan.FromMinutes(1) };

        await acme.Jobs().EnqueueAsync<Mailer>(m => m.Send(1), options);
        var replacement = await zenith.Jobs().EnqueueAsync<Mailer>(m => m.Send(2), options);
        await acme.Jobs().EnqueueAsync<Mailer>(m => m.Once(), new() { After = replacement.Id });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(["mail:send for zenith", "mail:once for acme"], journal.Attempts());
    }

    private static Task<WorkflowHandle> SendAsync(SwimTestCluster cluster) => cluster.Client.EnqueueAsync<Mailer>(m => m.Once());

    private static AsyncServiceScope BeginRequest(SwimTestCluster cluster, string tenant)
    {
        var scope = cluster.Services.CreateAsyncScope();
        var accessor = cluster.Services.GetRequiredService<IHttpContextAccessor>();
        accessor.HttpContext = new DefaultHttpContext { RequestServices = scope.ServiceProvider };
        scope.ServiceProvider.GetRequiredService<Tenant>().Id = tenant;
        return scope;
    }

    public interface ITenantReader
    {
        string? Id { get; }
    }

    public sealed class TenantReader(Tenant tenant) : ITenantReader
    {
        public string? Id => tenant.Id;
    }
}
