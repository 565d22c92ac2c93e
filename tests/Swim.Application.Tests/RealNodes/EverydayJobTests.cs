using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Options;
using Swim.Application.Tests.Jobs;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.RealNodes;

/// <summary>Key rules, moves, continuations, headers and the failure handler, on a real node and over its socket.</summary>
[Trait("Speed", "Slow")]
public sealed class EverydayJobTests
{
    private static readonly JobOptions Reminder = new() { Key = "remind-7", IfKeyExists = KeyRule.Replace, Delay = TimeSpan.FromDays(1) };

    [Fact]
    public async Task A_program_that_only_enqueues_gives_its_jobs_headers_and_a_failure_handler()
    {
        var reports = new Reports();
        await using var app = await TestApp.NodeAsync(
            swim => swim.AddTasks<Mailer>().AddTasks<Alerts>().Services.AddSingleton<Journal>().AddSingleton(reports));
        await using var program = ClientOf(app, static services => services.AddScoped<Tenant>()
            .OnEnqueue(static (job, scope) => job.Headers["tenant"] = scope.GetRequiredService<Tenant>().Id)
            .OnFailedForGood<Alerts>((alerts, failure) => alerts.Send(failure, default!)));
        await using var scope = program.ScopeOf("acme");

        var job = await scope.Jobs().EnqueueAsync<Mailer>(m => m.Once());
        await TestCluster.UntilAsync("the failure is reported", () => Task.FromResult(!reports.IsEmpty));

        var (failure, tenant) = Assert.Single(reports);
        Assert.Equal((job.Id, "IOException", "acme"), (failure.Id, failure.Code, tenant));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Concurrent_callers_store_one_job_and_a_batch_keeps_its_order()
    {
        var journal = new Journal();
        await using var app = await TestApp.NodeAsync(swim => swim.AddTasks<Mailer>().Services.AddSingleton(journal));
        await using var program = ClientOf(app, static _ => { });
        var client = program.GetRequiredService<SwimClient>();
        var skipping = Reminder with { Key = "scan", IfKeyExists = KeyRule.SkipWhileOpen };
        var batch = client.NewBatch();
        for (var order = 1; order <= 10; order++) batch.Enqueue<Mailer>(m => m.Send(order), Reminder);

        var scans = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => client.EnqueueAsync<Mailer>(m => m.Send(0), skipping)));
        var last = (await batch.SubmitAsync())[^1].Workflow!;
        var next = await client.EnqueueAsync<Mailer>(m => m.Send(11), new() { After = last.Id });
        Assert.True(await last.RunNowAsync());
        await next.ResultAsync().WaitAsync(TestApp.Patience);

        Assert.Equal([Assert.Single(scans, static scan => !scan.IsExisting).Id], await client.CancelByKeyAsync("scan"));
        Assert.Equal(["send 10 en", "send 11 en"], journal.Lines);
    }

    [Fact]
    public async Task A_callback_gets_the_scope_of_the_request_and_a_snooze_uses_no_attempt()
    {
        var journal = new Journal();
        await using var app = await TestApp.NodeAsync(
            swim => swim.AddTenants().AddTasks<MoveAndSnoozeTests.Poller>().Services.AddSingleton(journal),
            static web => web.MapGet("/", static async (Tenant tenant, SwimClient swim) =>
            {
                tenant.Id = "acme";
                var job = await swim.EnqueueAsync<MoveAndSnoozeTests.Poller>(p => p.Poll(TimeSpan.Zero, default!), new() { Attempts = 1 });
                return job.Id;
            }));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        var id = await http.GetStringAsync(new Uri(app.Web.Urls.Single()));
        await app.Client.Workflow(id).ResultAsync().WaitAsync(TestApp.Patience);

        Assert.Equal(Enumerable.Repeat("export:poll for acme", 3), journal.Attempts());
    }

    private static ServiceProvider ClientOf(TestApp app, Action<IServiceCollection> add)
    {
        var servers = app.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers;
        var services = new ServiceCollection().AddSwimClient(options => options.Servers = servers);
        add(services);
        return services.BuildServiceProvider(validateScopes: true);
    }
}
