using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Swim.Cluster.Tests.OwnCode;
using Xunit;
using static Swim.Cluster.Tests.Pools.McpMock;

namespace Swim.Cluster.Tests.Pools;

/// <summary>A server refuses some requests, while others run.</summary>
public sealed class McpRefusalTests
{
    private const string Once = "arguments: {}, at_most_once: true, timeout_ms: 5m";

    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(429)]
    [InlineData(503)]
    [Trait("Speed", "Long")]
    public async Task Running_calls_outlast_a_refused_list_and_the_pauses_are_kept(int status)
    {
        await using var mock = await StartAsync();
        var (lists, calls) = (new ConcurrentQueue<long>(), new ConcurrentQueue<long>());
        mock.Tools = $"{Tool("t")},{Tool("slow")}";
        mock.OnCall = (http, call) => (string?)call["name"] == "slow" ? HeldAsync() : Task.FromResult(RefuseFirst(http, calls, status));
        await using var cluster = await mock.ConnectAsync();
        var slow = await BeginSlowAsync(cluster, mock);
        mock.OnList = http => Task.FromResult(RefuseFirst(http, lists, status));

        var retried = await cluster.RunAsync("mcp/s:t", "arguments: {}, retry: { max_attempts: 2, backoff_ms: 1 }");
        await TestCluster.UntilAsync("the list is asked for again", () => Task.FromResult(lists.Count > 1));
        _release.SetResult();

        Assert.Null(retried.Error);
        Assert.Null((await TestApp.EndOfAsync(slow)).Error);
        Assert.Null((await cluster.RunAsync("mcp/s:t")).Error);
        Assert.All([lists, calls], static times => Assert.True(times.ElementAt(1) - times.First() > 1_900, "the pause is kept"));
        Assert.Equal((1, 0), (cluster.Logged(1313, $"{status}"), cluster.Logged(1311)));
    }

    [Fact]
    public async Task A_server_cannot_ask_for_more_than_the_longest_backoff()
    {
        await using var mock = await StartAsync();
        var calls = new ConcurrentQueue<long>();
        mock.Tools = Tool("t");
        mock.OnCall = (http, _) =>
        {
            var answer = RefuseFirst(http, calls, 429);
            http.Response.Headers.RetryAfter = "86400";
            return Task.FromResult(answer);
        };
        await using var cluster = await mock.ConnectAsync();

        var retried = await cluster.RunAsync("mcp/s:t", "arguments: {}, retry: { max_attempts: 2, backoff_ms: 1, max_backoff_ms: 50 }");

        Assert.Null(retried.Error);
        Assert.Equal(2, calls.Count);
    }

    [Theory]
    [InlineData(404)]
    [InlineData(400)]
    [Trait("Speed", "Long")]
    public async Task Calls_are_sent_again_in_a_new_session_and_each_tool_runs_once(int status)
    {
        await using var mock = await StartAsync();
        (mock.Tools, mock.UnknownStatus) = ($"{Tool("t")},{Tool("slow")}", status);
        mock.OnCall = (_, call) => (string?)call["name"] == "slow" ? HeldAsync() : Task.FromResult(Text("done"));
        await using var cluster = await mock.ConnectAsync();
        var slow = await BeginSlowAsync(cluster, mock);

        mock.ForgetSessions();
        var ended = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => cluster.RunAsync("mcp/s:t", Once)));
        _release.SetResult();

        Assert.All([.. ended, await TestApp.EndOfAsync(slow)], static task => Assert.Contains("done", task.OutputJson));
        Assert.Equal((6, 0), (mock.Called.Count, cluster.Logged(1311)));
    }

    [Theory]
    [InlineData(-32602, "INVALID_ARGUMENT", 1)]
    [InlineData(-32000, "MCP_ERROR", 2)]
    public async Task A_400_for_another_reason_fails_its_call(int error, string code, int sent)
    {
        await using var mock = await StartAsync();
        mock.OnCall = (http, _) => Task.FromResult(Refuse(http, 400, error));
        await using var cluster = await mock.ConnectAsync();

        var failure = (await cluster.RunAsync("mcp/s:t")).Error;

        Assert.Equal((code, sent), (failure.Code, mock.Called.Count));
        Assert.Contains("Not now.", failure.Message);
    }

    [Fact]
    public async Task Arguments_go_into_headers_when_the_server_begins_to_want_that_and_while_the_list_is_read()
    {
        await using var mock = await StartAsync();
        mock.OnCall = (http, _) => Task.FromResult(http.Request.Headers["Mcp-Param-Zone"] == "eu" ? Text("eu") : Refuse(http, 409, -32020));
        await using var cluster = await mock.ConnectAsync();
        var lists = 0;
        mock.Tools = Tool("t", """{"type":"object","properties":{"zone":{"type":"string","x-mcp-header":"Zone"}}}""");
        mock.OnList = _ => Interlocked.Increment(ref lists) == 1 ? Task.CompletedTask : _release.Task;

        Assert.Null((await cluster.RunAsync("mcp/s:t", "arguments: { zone: eu }")).Error);
        Assert.Equal(2, mock.Called.Count);

        // A call that fails has the list read.
        var other = await cluster.BeginAsync("mcp/s:t", "arguments: { zone: us }");
        await TestCluster.UntilAsync("the list is being read", () => Task.FromResult(Volatile.Read(ref lists) > 1));
        Assert.Null((await cluster.RunAsync("mcp/s:t", "arguments: { zone: eu }")).Error);
        _release.SetResult();
        Assert.Equal(("MCP_ERROR", 5), ((await TestApp.EndOfAsync(other)).Error.Code, mock.Called.Count));
    }

    private static string Refuse(HttpContext http, int status, int error)
    {
        http.Response.StatusCode = status;
        return $"\"error\":{new JsonObject { ["code"] = error, ["message"] = "Not now." }.ToJsonString()}";
    }

    private static string RefuseFirst(HttpContext http, ConcurrentQueue<long> times, int status)
    {
        times.Enqueue(Environment.TickCount64);
        if (times.Count > 1) return Text("done");
        http.Response.Headers.RetryAfter = "2";
        return Refuse(http, status, -32000);
    }

    private static async Task<Client.WorkflowHandle> BeginSlowAsync(PoolCluster cluster, McpMock mock)
    {
        var slow = await cluster.BeginAsync("mcp/s:slow", Once);
        await TestCluster.UntilAsync("the slow call runs", () => Task.FromResult(!mock.Called.IsEmpty));
        return slow;
    }

    private async Task<string> HeldAsync()
    {
        await _release.Task;
        return Text("done");
    }
}
