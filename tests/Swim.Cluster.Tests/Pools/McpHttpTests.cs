using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Swim.Cluster.Tests.Pools;

public sealed class McpHttpTests
{
    private const string Sum = "arguments: { a: 1, b: 2 }";

    // What the next call of a tool is answered with; 0 to let it through.
    private int _nextStatus;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Counter", "swim_mcp_calls_total")]
    [Trait("Speed", "Long")]
    public async Task A_server_is_called_with_its_headers_and_connected_again_when_it_forgets_its_client(bool isStateless)
    {
        await using var server = await StartAsync(isStateless);
        await using var cluster = await PoolCluster.WithServerAsync($"url: '{server.Urls.Single()}', headers: {{ X-Key: open }}");
        await AssertProgressAndCancelAsync(cluster);

        _nextStatus = 503;
        Assert.Equal("MCP_ERROR", (await cluster.RunAsync("mcp/s:add", Sum)).Error.Code);
        _nextStatus = 404;
        Assert.Contains("\"json\":{\"sum\":3}", (await cluster.RunAsync("mcp/s:add", Sum)).OutputJson);

        // A server with sessions is given a new one, and its pool stays as it is.
        Assert.Equal(isStateless ? 2 : 1, cluster.Logged(1310));
        Assert.Contains("swim_mcp_calls_total{server=\"s\",outcome=\"Failed\"} 1", await cluster.MetricsAsync());
    }

    [Fact]
    public async Task A_refusal_is_logged_without_the_key()
    {
        await using var server = await StartAsync(isStateless: true);
        await using var cluster = await PoolCluster.WithServerAsync($"url: '{server.Urls.First()}?sesame', headers: {{ X-Key: sesame }}");

        await cluster.UntilLoggedAsync(1311, "401");

        Assert.Equal(0, cluster.Logged(1311, "sesame"));
    }

    internal static async Task AssertProgressAndCancelAsync(PoolCluster cluster)
    {
        var run = await cluster.BeginAsync("mcp/s:wait", "timeout_ms: 5m");
        await TestCluster.UntilAsync("progress is shown", async () =>
            (await run.StatusAsync()).Tasks[0].Progress is { Fraction: 0.25, Message: "waiting" });
        await run.CancelAsync();
        Assert.Null((await cluster.RunAsync("mcp/s:until_cancelled")).Error);
    }

    private async Task<WebApplication> StartAsync(bool isStateless)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore().AddMcpServer()
            .WithHttpTransport(http => http.Stateless = isStateless).WithTools(new TestTools());
        var server = builder.Build();
        server.Use(GuardAsync);
        server.MapMcp();
        await server.StartAsync();
        return server;
    }

    private async Task GuardAsync(HttpContext context, RequestDelegate next)
    {
        context.Request.EnableBuffering();
        var isCall = (await new StreamReader(context.Request.Body).ReadToEndAsync()).Contains("tools/call");
        context.Request.Body.Position = 0;
        var status = context.Request.Headers["X-Key"] != "open" ? 401 : isCall ? Interlocked.Exchange(ref _nextStatus, 0) : 0;
        if (status == 0) await next(context);
        else context.Response.StatusCode = status;
    }
}
