using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Swim.Cluster.Tests.Pools;

/// <summary>An MCP server over HTTP that is written by hand, so that it can do what a server of the SDK never would.</summary>
internal sealed class McpMock : IAsyncDisposable
{
    private readonly WebApplication _web;
    private readonly ConcurrentDictionary<string, bool> _sessions = new();

    private McpMock()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _web = builder.Build();
        _web.Run(ServeAsync);
    }

    /// <summary>The entries of its list.</summary>
    public string Tools { get; set; } = Tool("t");

    /// <summary>What it answers to a session that it does not know.</summary>
    public int UnknownStatus { get; set; } = 404;

    /// <summary>Runs before each list. The list is given unless this has set another status.</summary>
    public Func<HttpContext, Task> OnList { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Gets the parameters of a call, and gives the member <c>result</c> or <c>error</c> of its answer.</summary>
    public Func<HttpContext, JsonNode, Task<string>> OnCall { get; set; } = static (_, _) => Task.FromResult(Text("done"));

    /// <summary>The tools that were called in a known session.</summary>
    public ConcurrentQueue<string> Called { get; } = new();

    public static string Tool(string name, string schema = """{"type":"object"}""") => $$"""{"name":"{{name}}","inputSchema":{{schema}}}""";

    public static string Text(string text) => $$""" "result":{"content":[{"type":"text","text":"{{text}}"}]}""";

    public static async Task<McpMock> StartAsync()
    {
        var mock = new McpMock();
        await mock._web.StartAsync();
        return mock;
    }

    /// <summary>A cluster that serves the tool <c>t</c> of this server.</summary>
    public async Task<PoolCluster> ConnectAsync()
    {
        var cluster = await PoolCluster.WithServerAsync($"url: '{_web.Urls.Single()}'");
        await cluster.UntilServedAsync("t");
        return cluster;
    }

    public void ForgetSessions() => _sessions.Clear();

    public ValueTask DisposeAsync() => _web.DisposeAsync();

    private async Task ServeAsync(HttpContext http)
    {
        if (!HttpMethods.IsPost(http.Request.Method))
        {
            http.Response.StatusCode = 405;
            return;
        }

        var request = (await JsonNode.ParseAsync(http.Request.Body))!;
        var answer = await AnswerAsync(http, (string?)request["method"], request["params"]);
        if (request["id"] is not { } id) return;
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync($$"""{"jsonrpc":"2.0","id":{{id.ToJsonString()}},{{answer}}}""");
    }

    private async Task<string> AnswerAsync(HttpContext http, string? method, JsonNode? parameters)
    {
        switch (method)
        {
            case "initialize":
                _sessions[(http.Response.Headers["Mcp-Session-Id"] = $"{Guid.NewGuid()}")!] = true;
                return """ "result":{"protocolVersion":"2025-11-25","capabilities":{"tools":{}},"serverInfo":{"name":"m","version":"1"}}""";
            case "tools/list" or "tools/call" when !_sessions.ContainsKey($"{http.Request.Headers["Mcp-Session-Id"]}"):
                http.Response.StatusCode = UnknownStatus;
                return """ "error":{"code":-32000,"message":"Unknown session."}""";
            case "tools/list":
                await OnList(http);
                return $$""" "result":{"tools":[{{Tools}}]}""";
            case "tools/call":
                Called.Enqueue((string)parameters!["name"]!);
                return await OnCall(http, parameters);
            default:
                return """ "error":{"code":-32601,"message":"Unknown method."}""";
        }
    }
}
