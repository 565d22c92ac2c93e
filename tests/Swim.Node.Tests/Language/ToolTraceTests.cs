using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Swim.Node.Tests.Workers.Http;
using Xunit;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
public sealed class ToolTraceTests(TwoNodes nodes)
{
    private const string Parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    [Theory]
    [InlineData("", Parent + " shop=1")]
    [InlineData(", headers: { TraceParent: mine }", "mine ")]
    public async Task A_request_has_the_trace_of_the_submission_unless_it_names_its_own(string more, string seen)
    {
        await using var server = await HttpServer.StartAsync(static context =>
        {
            context.Response.ContentType = "text/plain";
            return context.Response.WriteAsync($"{context.Request.Headers.TraceParent} {context.Request.Headers.TraceState}");
        });
        Assert.Equal(seen, (string?)(await RunAsync($"tool: 'http:get', arguments: {{ url: '{server.Url()}'{more} }}"))["body"]);
    }

    [Fact]
    [Trait("Needs", "Linux")]
    public async Task A_program_has_it_in_its_environment()
    {
        var output = await RunAsync("tool: 'shell:exec', arguments: { argv: [printenv, TRACEPARENT, TRACESTATE, A], env: { A: b } }");
        Assert.Equal($"{Parent}\nshop=1\nb\n", (string?)output["stdout"]);
    }

    private async Task<JsonNode> RunAsync(string task)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Add("traceparent", Parent);
        http.DefaultRequestHeaders.Add("tracestate", "shop=1");
        using var document = new StringContent($"tasks: [{{ id: t, {task} }}]", null, "application/yaml");
        using var answer = await http.PostAsync($"http://127.0.0.1:{nodes.HttpPort}/v1/workflows", document);
        var id = (string)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["workflow_id"]!;
        return JsonNode.Parse((await nodes.Client.Workflow(id).EndAsync().WaitAsync(TwoNodes.Patience)).Tasks[0].OutputJson)!;
    }
}
