using Microsoft.AspNetCore.Http;
using Swim.Node.Tests.Workers.Http;
using Xunit;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
public sealed class JsonOutputTests(TwoNodes nodes)
{
    private const string Output = "\noutput: ${{ default($OUTPUT[t].json, 'none') }}";

    [Theory]
    [InlineData("application/json", """{"b": [1, "é"], "a": 12345678901234567890}""", """{"a":12345678901234567890,"b":[1,"é"]}""")]
    [InlineData("application/vnd.api+json; charset=utf-8", "\uFEFF[true]\r\n", "[true]")]
    [InlineData("text/plain", "[1]", "[1]")]
    [InlineData("application/json", """["$OUTPUT[t] ${{ 1 }}"]""", """["$OUTPUT[t] ${{ 1 }}"]""")]
    [InlineData("application/json", "{\"cut\": ", "\"none\"")]
    [InlineData("application/json", "", "\"none\"")]
    [InlineData("text/html", "<p>", "\"none\"")]
    public async Task A_response_has_json_if_its_body_is_json(string type, string body, string json)
    {
        await using var server = await HttpServer.StartAsync(context =>
        {
            context.Response.ContentType = type;
            return context.Response.WriteAsync(body);
        });
        var run = await nodes.RunAsync($"tasks: [{{ id: t, tool: 'http:get', arguments: {{ url: '{server.Url()}' }} }}]{Output}");
        Assert.Equal((V1.WorkflowState.Succeeded, json), (run.State, run.OutputJson));
    }

    [Theory]
    [InlineData("{ \"a\": [1.50] }\r\n", "{\"a\":[1.5]}")]
    [InlineData("\uFEFF7\n", "7")]
    [InlineData("", "SHELL_OUTPUT_NOT_JSON")]
    [InlineData("7\0", "SHELL_OUTPUT_NOT_JSON")]
    [InlineData("starting\n{}", "SHELL_OUTPUT_NOT_JSON")]
    [InlineData("{}\n{}\n", "SHELL_OUTPUT_NOT_JSON")]
    [Trait("Needs", "Linux")]
    public async Task A_program_with_output_json_must_print_one_value(string printed, string result)
    {
        var file = nodes.Save("printed", printed);
        var run = await nodes.RunAsync($"tasks: [{{ id: t, tool: 'shell:exec', output: json, arguments: {{ argv: [cat, {file}] }} }}]"
            + Output);
        Assert.Equal(result, run.Tasks[0].Error?.Code ?? run.OutputJson);
    }
}
