using System.Text.Json.Nodes;
using Swim.Client;
using Xunit;

namespace Swim.Cluster.Tests.Pools;

public sealed class McpStdioTests
{
    private static readonly string Server = PoolCluster.Command("mcp");

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Answers_become_outputs_and_failures()
    {
        Environment.SetEnvironmentVariable("SECRET_OF_THE_NODE", "1");
        await using var cluster = await PoolCluster.WithServerAsync($"{Server}, env: {{ COLOUR: grün }}");

        Assert.Equal("3", $"{OutputOf(await cluster.RunAsync("mcp/s:add", "arguments: { a: 1, b: 2 }"))["json"]!["sum"]}");
        Assert.Equal("YWJj", $"{OutputOf(await cluster.RunAsync("mcp/s:picture"))["content"]![0]!["data"]}");
        var named = await cluster.RunAsync("mcp/s:variable", "arguments: { name: COLOUR }");
        Assert.Equal("""{"text":"grün","json":null,"content":[]}""", named.OutputJson);
        Assert.Contains("not set", (await cluster.RunAsync("mcp/s:variable", "arguments: { name: SECRET_OF_THE_NODE }")).OutputJson);
        var refused = (await cluster.RunAsync("mcp/s:refuse")).Error;
        Assert.Equal(("MCP_TOOL_ERROR", true), (refused.Code, refused.Message.Contains("Out of paper.")));
        Assert.Equal("RESULT_TOO_LARGE", (await cluster.RunAsync("mcp/s:large")).Error.Code);
        var unread = (await cluster.RunAsync("mcp/s:large", "arguments: { mib: 33 }, at_most_once: true, timeout_ms: 2m")).Error;
        Assert.Equal(("RESULT_TOO_LARGE", true), (unread.Code, unread.Message.StartsWith("The server's answer has more than")));
        await McpHttpTests.AssertProgressAndCancelAsync(cluster);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Another_node_refuses_wrong_servers_tools_and_arguments_and_learns_of_new_tools()
    {
        await using var cluster = await PoolCluster.WithServerAsync($"{Server}, disabledTools: [crash]");
        await cluster.UntilServedAsync("add");

        Assert.Contains("No reachable node has the MCP server 'other'; they have s.", await RefusalAsync("mcp/other:add"));
        Assert.Contains("has the task 'crash'", await RefusalAsync("mcp/s:crash"));
        Assert.Contains("has the task 'learnt'", await RefusalAsync("mcp/s:learnt"));
        Assert.Contains("'b' is missing", await RefusalAsync("mcp/s:add", "a: 1"));
        Assert.Contains(
            "line 1, column 56 ($.tasks[0].arguments.b): Task 't', mcp/s:add: 'b' must be a whole number, and this is a string.",
            await RefusalAsync("mcp/s:add", "a: 1, b: two"));

        await cluster.RunAsync("mcp/s:learn");
        await cluster.UntilServedAsync("learnt");
        Assert.Equal("new", $"{OutputOf(await cluster.RunAsync("mcp/s:learnt"))["text"]}");

        async Task<string> RefusalAsync(string tool, string arguments = "") =>
            (await Assert.ThrowsAsync<SwimException>(() => cluster.BeginAsync(tool, $"arguments: {{ {arguments} }}"))).Message;
    }

    [Theory]
    [InlineData("crash", 60_000, "POISONED", "exit code 137")]
    [InlineData("freeze", 2_000, "TIMEOUT", "does not answer")]
    [Trait("Speed", "Long")]
    public async Task A_server_that_crashes_or_hangs_is_replaced(string tool, int timeoutMs, string end, string reason)
    {
        await using var cluster = await PoolCluster.WithServerAsync(Server);
        var first = $"{OutputOf(await cluster.RunAsync("mcp/s:id"))["json"]}";

        Assert.Equal(end, (await cluster.RunAsync($"mcp/s:{tool}", $"timeout_ms: {timeoutMs}")).Error.Code);

        await cluster.UntilLoggedAsync(1311, reason);
        Assert.NotEqual(first, $"{OutputOf(await cluster.RunAsync("mcp/s:id"))["json"]}");
        await PoolCluster.UntilGoneAsync(first);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_task_waits_for_a_server_that_comes_later_prints_a_banner_and_exits_on_discovery()
    {
        await using var cluster = await PoolCluster.WithServerAsync("command: sh, args: [server.sh]");
        var submitted = await cluster.Client.SubmitAsync(new() { Document = OwnCode.TestApp.One("mcp/s:id") });
        Assert.Contains("The MCP server 's' is not connected", Assert.Single(submitted.Warnings));

        cluster.Write("server.sh", $"""
            echo Welcome
            read -r first
            case "$first" in *discover*) exit 1 ;; esac
            (printf '%s\n' "$first"; cat) | dotnet '{ChildProgram.Location}' mcp
            """);

        Assert.Equal(V1.TaskState.Succeeded, (await OwnCode.TestApp.EndOfAsync(cluster.Client.Workflow(submitted.WorkflowId))).State);
    }

    private static JsonNode OutputOf(V1.Task task)
    {
        Assert.Null(task.Error);
        return JsonNode.Parse(task.OutputJson)!;
    }
}
