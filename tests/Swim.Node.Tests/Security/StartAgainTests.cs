using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Client;
using Swim.Node.Tests.Workers.Http;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary>Who starts the work of somebody else needs the grants that it runs with.</summary>
[Trait("Speed", "Slow")]
public sealed class StartAgainTests
{
    [Fact]
    public async Task A_retry_needs_http_private_if_the_submitter_had_it_and_there_are_requests()
    {
        await using var cluster = await StartAsync(2, static options => options with { HttpAllow = [IPNetwork.Parse("127.0.0.1/32")] });
        await using var inner = await HttpServer.StartAsync(static context => context.Response.WriteAsync("inside"));
        var (granted, plain) = (cluster.Client(Token("submit http:private")), cluster.Client(Token("submit")));

        // Several, so that each node plans some.
        for (var round = 0; round < 6; round++) await AssertDeniedAsync(cluster, RetryAsync(granted, plain, Fetch(inner)), "http:private");
        Assert.Equal((6, 6), (inner.Requests, cluster[0].Parts.Counters["denied_permission_denied"]));
        await RetryAsync(granted, granted, Fetch(inner));
        await RetryAsync(plain, plain, Fetch(inner));
        await RetryAsync(granted, plain, Echo);
    }

    [Fact]
    public async Task A_trigger_without_the_grant_of_a_tool_is_a_denial_by_gRPC_and_by_HTTP()
    {
        await using var cluster = await StartAsync(1);
        await SaveAsync(cluster.Client(Token()), "s", "tasks: [{ id: a, tool: 'shop:one' }]");
        await AssertDeniedAsync(cluster, cluster.Client(Token("submit")).TriggerScheduleAsync(new() { Name = "s" }), "shop:one");
        using var answer = await cluster.Http(Token("submit")).PostAsync("/v1/schedules/s/trigger", null);
        Assert.Equal((HttpStatusCode.Forbidden, "PERMISSION_DENIED"), (answer.StatusCode, $"{cluster.Audit()[^1]["result"]}"));
    }

    [Fact]
    public async Task Starting_a_schedule_needs_http_private_if_its_saver_had_it_and_there_are_requests()
    {
        await using var cluster = await StartAsync(1);
        await using var inner = await HttpServer.StartAsync(static context => context.Response.WriteAsync("inside"));
        var (granted, plain) = (cluster.Client(Token("submit http:private")), cluster.Client(Token("submit")));
        await SaveAsync(granted, "inner", Fetch(inner));
        await SaveAsync(granted, "echo", Echo);
        await SaveAsync(plain, "own", Fetch(inner));

        await plain.PauseScheduleAsync(new() { Name = "inner" });
        await AssertDeniedAsync(cluster, plain.ResumeScheduleAsync(new() { Name = "inner" }), "http:private");
        await AssertDeniedAsync(cluster, plain.TriggerScheduleAsync(new() { Name = "inner" }), "http:private");
        var from = $"{DateTime.UtcNow.AddDays(-2):yyyy-MM-dd}";
        await AssertDeniedAsync(cluster, plain.BackfillScheduleAsync(new() { Name = "inner", From = from }), "http:private");
        await granted.TriggerScheduleAsync(new() { Name = "inner" });
        await plain.TriggerScheduleAsync(new() { Name = "echo" });
        await plain.TriggerScheduleAsync(new() { Name = "own" });
    }

    [Fact]
    public async Task Changing_a_cron_expression_needs_the_grants_of_the_tools_and_keeps_those_of_the_saver()
    {
        await using var cluster = await StartAsync(1);
        await SaveAsync(cluster.Client(Token()), "s", "tasks: [{ id: a, tool: 'shop:one' }]");
        var change = new V1.SetScheduleCronRequest { Name = "s", Cron = "@never" };
        await AssertDeniedAsync(cluster, cluster.Client(Token("submit")).SetScheduleCronAsync(change, default), "shop:one");

        var other = cluster.Client(First.Sign(Unsigned("submit shop:one") with { Name = "bob" }));
        Assert.Equal("ada", (await other.SetScheduleCronAsync(change, default)).SavedBy);
        Assert.Contains(cluster.Audit(), static line => $"{line["method"]} {line["subject"]} {line["result"]}" == "SetScheduleCron s OK");
    }

    private static string Fetch(HttpServer server) => $"tasks: [{{ id: a, tool: 'http:get', arguments: {{ url: '{server.Url()}' }} }}]";

    private static Task<V1.Schedule> SaveAsync(SwimClient client, string name, string document) =>
        client.CreateScheduleAsync(new() { Name = name, Cron = "@daily", Document = document });

    private static async Task RetryAsync(SwimClient submitter, SwimClient retrier, string document) =>
        await retrier.RetryAsync(new() { WorkflowId = (await submitter.RunAsync(new() { Document = document })).WorkflowId, TaskId = "a" });

    private static async Task AssertDeniedAsync(ClosedCluster cluster, Task call, string grant)
    {
        var refusal = await Assert.ThrowsAsync<SwimException>(() => call);
        Assert.Equal((StatusCode.PermissionDenied, "PERMISSION_DENIED"), (refusal.Status, $"{cluster.Audit()[^1]["result"]}"));
        Assert.Contains(grant, refusal.Message);
    }
}
