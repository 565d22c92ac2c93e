using System.IO.Pipelines;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Swim.Cli;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Node.Tests.Pools;

public sealed class McpCommandTests : IAsyncLifetime
{
    private const string Echo = "tasks: [{ id: t, tool: 'builtin:echo', arguments: { value: $INPUT.word } }]";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-mcp-");
    private readonly Pipe _input = new();
    private NodeHost _node = null!;
    private McpClient _client = null!;
    private Task<int> _command = null!;

    public async Task InitializeAsync() =>
        _node = await NodeHost.StartAsync(new NodeOptions { DataDirectory = _data.FullName, GrpcPort = 0, HttpPort = 0, UdpPort = 0 });

    public async Task DisposeAsync()
    {
        await _input.Writer.CompleteAsync();
        Assert.Equal(ExitCode.Ok, await _command.WaitAsync(TimeSpan.FromSeconds(60)));
        await _client.DisposeAsync();
        await _node.StopAsync();
        _data.Delete(recursive: true);
    }

    [Fact]
    public async Task It_is_read_only_by_default()
    {
        await StartAsync();

        Assert.Equal(["explain_workflow", "get_logs", "get_workflow", "list_workers", "list_workflows", "validate_workflow"],
            (await _client.ListToolsAsync()).Select(static tool => tool.Name).Order());
        await Assert.ThrowsAsync<McpProtocolException>(() => CallAsync("submit_workflow", new() { ["document"] = Echo }));
        Assert.Contains("builtin:echo", await CallAsync("validate_workflow", new() { ["document"] = "tasks: [{ id: t, tool: echo }]" }));
    }

    [Fact]
    public async Task It_submits_shows_explains_and_cancels_when_allowed()
    {
        await StartAsync("--allow-submit", "--namespace", "agents");
        var (echo, waiting) = (await SubmitAsync(Echo), await SubmitAsync("tasks: [{ id: t, tool: 'nobody:home' }]"));

        Assert.Contains("grün", await CallAsync("get_workflow", new() { ["id"] = echo, ["wait"] = true }));
        Assert.Contains("attempt", await CallAsync("get_logs", new() { ["id"] = echo, ["task"] = "t" }));
        Assert.Contains("No worker serves", await CallAsync("explain_workflow", new() { ["id"] = waiting }));
        var list = await CallAsync("list_workflows", new() { ["state"] = "succeeded" });
        Assert.Equal((true, false), (list.Contains(echo), list.Contains(waiting)));
        Assert.Contains("CANCEL", await CallAsync("cancel_workflow", new() { ["id"] = waiting }));
    }

    [Fact]
    public async Task A_wrong_call_is_told_what_is_wrong()
    {
        await StartAsync();

        Assert.Contains("NOT_FOUND", await CallAsync("get_workflow", new() { ["id"] = new string('1', 32) }, isError: true));
        Assert.Contains("required parameter", await CallAsync("get_workflow", [], isError: true));
        Assert.Contains("RUNNING", await CallAsync("list_workflows", new() { ["state"] = "runing" }, isError: true));
    }

    private async Task StartAsync(params string[] options)
    {
        var output = new Pipe();
        var terminal = new Terminal(() => _input.Reader.AsStream(), TextWriter.Null, TextWriter.Null, static _ => null)
        {
            OutBytes = () => output.Writer.AsStream(),
        };
        _command = CommandLine.RunAsync(["mcp", "--server", $"127.0.0.1:{_node.GrpcPort}", .. options], terminal, default);
        _client = await McpClient.CreateAsync(new StreamClientTransport(_input.Writer.AsStream(), output.Reader.AsStream()));
    }

    private async Task<string> SubmitAsync(string document) => V1.SubmitWorkflowResponse.Parser
        .ParseJson(await CallAsync("submit_workflow", new() { ["document"] = document, ["input"] = new { word = "grün" } })).WorkflowId;

    private async Task<string> CallAsync(string tool, Dictionary<string, object?> arguments, bool isError = false)
    {
        var result = await _client.CallToolAsync(tool, arguments);
        var text = Assert.IsType<TextContentBlock>(Assert.Single(result.Content)).Text;
        Assert.True(isError == (result.IsError ?? false), text);
        return text;
    }
}
