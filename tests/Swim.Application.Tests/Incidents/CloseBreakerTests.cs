using System.Net;
using Swim.Application.Tests.Deployment;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Incidents;

/// <summary>Closing the circuit breakers of real nodes.</summary>
[Trait("Speed", "Slow")]
public sealed class CloseBreakerTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly Mail _mail = new(null!) { IsDown = true };
    private readonly Instances _all;

    public CloseBreakerTests() => _all = new((swim, _) => swim.AddTasks<Provider>().Services.AddSingleton(_mail));

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _all.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    [Trait("Speed", "Long")]
    public async Task One_call_releases_the_jobs_of_all_nodes_and_names_a_node_that_is_down()
    {
        var first = await _all.StartAsync("a");
        var second = await _all.StartAsync("b", $"SWIM_SEEDS=127.0.0.1:{first.Node.GrpcPort}", "SWIM_NAME=second");
        await Instance.UntilTogetherAsync(first, second);
        var jobs = await OpenAsync(first, nodes: 2);

        var elsewhere = await first.Client.CloseBreakerAsync("smtp", "other");
        var response = await first.Client.CloseBreakerAsync("smtp");

        Assert.Contains("No node that responded has a circuit breaker 'smtp' in namespace other", Assert.Single(elsewhere.Warnings));
        Assert.Equal((true, 2, 0), (response.Complete, response.Members.Count(static member => member.Closed), response.Warnings.Count));
        Assert.All(response.Members, static member => Assert.True(member.Released > 0));
        await AssertSucceedAsync(jobs);

        await second.StopAsync();
        var partial = await first.Client.CloseBreakerAsync("smtp");
        Assert.Equal((false, true, false), (partial.Complete, partial.Members[0].Found, partial.Members[0].Closed));
        Assert.Contains("may still be open on second", Assert.Single(partial.Warnings));
    }

    [Fact]
    public async Task The_dashboard_closes_an_open_breaker()
    {
        var app = await _all.StartAsync("a");
        var jobs = await OpenAsync(app, nodes: 1);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{app.Node.HttpPort}") };
        using var form = new FormUrlEncodedContent([new("action", "close-breaker"), new("target", "smtp")]);

        Assert.Contains("do=close-breaker&amp;on=smtp", await http.GetStringAsync("/?view=workers"));
        Assert.Contains("1 circuit breaker", await http.GetStringAsync("/?view=workers&do=close-breaker&on=smtp"));
        using var posted = await http.PostAsync("/?view=workers", form);

        Assert.Equal(HttpStatusCode.OK, posted.StatusCode);
        Assert.DoesNotContain("do=close-breaker", await posted.Content.ReadAsStringAsync());
        await AssertSucceedAsync(jobs);
    }

    private static async Task AssertSucceedAsync(List<WorkflowHandle> jobs)
    {
        foreach (var job in jobs) Assert.Equal(WorkflowState.Succeeded, (await job.EndAsync().WaitAsync(TimeSpan.FromMinutes(1))).State);
    }

    // Opens each node's breaker, lets the provider recover, and returns new jobs that the breakers block.
    private async Task<List<WorkflowHandle>> OpenAsync(Instance app, int nodes)
    {
        await TestCluster.UntilAsync("the breakers open", async () =>
        {
            await EnqueueAsync(app);
            return (await app.Client.GetReportsAsync(new(), default)).Reports.SelectMany(static report => report.Breakers)
                .Count(static breaker => breaker is { State: "OPEN", Waiting: > 0 }) == nodes;
        });
        _mail.IsDown = false;
        return [await EnqueueAsync(app), await EnqueueAsync(app), await EnqueueAsync(app)];
    }

    // A key spreads the jobs over the nodes.
    private static Task<WorkflowHandle> EnqueueAsync(Instance app) =>
        app.Client.EnqueueAsync<Provider>(p => p.Call(), new() { Key = $"job:{Guid.NewGuid()}" });

    public sealed class Provider(Mail mail)
    {
        [SwimTask("provider:call", CircuitBreaker = "smtp", BreakAfter = 2, BreakFor = "10m")]
        public void Call() => mail.Send("call");
    }
}
