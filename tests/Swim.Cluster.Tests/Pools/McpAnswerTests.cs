using System.Text.Json.Nodes;
using Swim.Cluster.Tests.OwnCode;
using Xunit;
using static Swim.Cluster.Tests.Pools.McpMock;

namespace Swim.Cluster.Tests.Pools;

/// <summary>What is made of answers that are unusual, malformed or too large.</summary>
public sealed class McpAnswerTests
{
    [Fact]
    public async Task A_malformed_tool_is_named_and_the_others_are_served()
    {
        await using var mock = await StartAsync();
        var badHeader = """{"type":"object","properties":{"a":{"type":"string","x-mcp-header":"a b"}}}""";
        var onlyAsTask = """{"name":"slow","inputSchema":{"type":"object"},"execution":{"taskSupport":"required"}}""";
        mock.Tools = $"{Tool("typeless", "{}")},{Tool("t")},{Tool("spaced", badHeader)},{onlyAsTask},null";
        await using var cluster = await mock.ConnectAsync();

        Assert.Equal(["t"], (await cluster.Client.WorkersAsync()).Groups.SelectMany(static group => group.Tasks));
        await cluster.UntilLoggedAsync(1312, "'typeless' is left out");
        await cluster.UntilLoggedAsync(1312, "'spaced' is left out");
        await cluster.UntilLoggedAsync(1312, "'slow' is left out");
    }

    [Fact]
    public async Task Only_a_complete_result_succeeds_and_an_error_keeps_its_structured_content()
    {
        await using var mock = await StartAsync();
        mock.OnCall = static (_, call) => Task.FromResult($"\"result\":{call["arguments"]!.ToJsonString()}");
        await using var cluster = await mock.ConnectAsync();
        async Task<V1.Error> ErrorAsync(string result) => (await cluster.RunAsync("mcp/s:t", $"arguments: {{ {result} }}")).Error;

        Assert.Null(await ErrorAsync("resultType: complete, content: []"));
        Assert.Equal("MCP_ERROR", (await ErrorAsync("resultType: task")).Code);
        const string Failed = "isError: true, structuredContent: { left: 0 }";
        Assert.Equal("""{"left":0}""", (await ErrorAsync(Failed)).Message);
        Assert.Equal("Sold out.\n{\"left\":0}", (await ErrorAsync(Failed + ", content: [{ type: text, text: Sold out. }]")).Message);
        Assert.Equal("""{"left": 0}""", (await ErrorAsync(Failed + """, content: [{ type: text, text: '{"left": 0}' }]""")).Message);
    }

    [Fact]
    public async Task A_call_has_both_parts_of_the_trace_context()
    {
        await using var mock = await StartAsync();
        var meta = new TaskCompletionSource<JsonNode?>();
        mock.OnCall = (_, call) => Task.FromResult(Text($"{meta.TrySetResult(call["_meta"])}"));
        await using var cluster = await mock.ConnectAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Add("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
        http.DefaultRequestHeaders.Add("tracestate", "shop=1");

        using var document = new StringContent(TestApp.One("mcp/s:t"), null, "application/yaml");
        using var answer = await http.PostAsync($"http://127.0.0.1:{cluster.Nodes[0].HttpPort}/v1/workflows", document);

        var seen = (await meta.Task.WaitAsync(TimeSpan.FromMinutes(2)))!;
        Assert.StartsWith("00-0af7651916cd43dd8448eb211c80319c-", (string?)seen["traceparent"]);
        Assert.Equal("shop=1", (string?)seen["tracestate"]);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_answer_that_never_ends_fails_only_its_call()
    {
        await using var mock = await StartAsync();
        mock.OnCall = static async (http, call) =>
        {
            if ((string?)call["arguments"]!["type"] is not { } type) return Text("small");
            http.Response.ContentType = type;
            var piece = System.Text.Encoding.ASCII.GetBytes(new string('x', 1 << 20));
            for (var pieces = 0; pieces < 1_000; pieces++) await http.Response.Body.WriteAsync(piece, http.RequestAborted);
            return Text("never read");
        };
        await using var cluster = await mock.ConnectAsync();

        foreach (var type in new[] { "application/json", "text/event-stream" })
        {
            var task = await cluster.RunAsync("mcp/s:t", $"arguments: {{ type: {type} }}, timeout_ms: 2m");
            Assert.Equal("RESULT_TOO_LARGE", task.Error.Code);
        }

        Assert.Contains("small", (await cluster.RunAsync("mcp/s:t")).OutputJson);
        Assert.Equal(0, cluster.Logged(1311));
    }
}
