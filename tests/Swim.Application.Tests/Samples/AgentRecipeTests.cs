using System.Text.Json.Nodes;
using Recipes;
using Swim.Application.Tests.Workflows;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Samples;

/// <summary>Runs the agent of samples/recipes on a real node, which starts the MCP server as a process.</summary>
[Trait("Speed", "Slow")]
public sealed class AgentRecipeTests
{
    [Fact]
    public async Task Only_an_approved_refund_reaches_the_server()
    {
        ToolCall[] calls = [Call("refund", 7), Call("find", 7), Call("refund", 7)];

        var answer = await RunAsync(calls, (0, false), (2, true));

        Assert.Equal("That was not approved. Order 7 is lost in the mail. Order 7 is refunded.", answer);
    }

    [Fact]
    public async Task The_model_is_told_of_its_mistakes_and_goes_on()
    {
        ToolCall[] calls = [Call("delete", 7), Call("find", 8), Call("find", "seven"), new("find", []), Call("find", 7)];

        var answer = await RunAsync(calls);

        Assert.Matches(@"^There is no such tool\. MCP_TOOL_ERROR: .*no such order\.( The argument .+){2} Order 7 is lost", answer);
    }

    [Fact]
    public async Task A_call_without_a_required_argument_blocks_the_run()
    {
        await using var app = await TestApp.NodeAsync(static swim => new AgentRecipe().AddTo(swim.AddWorkflows<Scripted>()));
        Scripted.Set(nameof(AgentRecipeTests), static async wf =>
        {
            // After the first call, the server has started and its schemas are known.
            await wf.CallAsync("mcp/orders:find", new { order = 7 });
            await wf.CallAsync("mcp/orders:find");
        });

        var run = await app.Client.EnqueueAsync<Scripted>(s => s.RunAsync(nameof(AgentRecipeTests)));

        await TestCluster.UntilAsync("the run is blocked", async () =>
            (await app.Client.GetStatusAsync(new() { WorkflowId = run.Id })).BlockedCode == "INVALID_DECISION");
    }

    private static ToolCall Call(string tool, JsonNode order) => new(tool, new() { ["order"] = order });

    private static async Task<string> RunAsync(ToolCall[] calls, params (int Turn, bool IsApproved)[] verdicts)
    {
        await using var app = await TestApp.NodeAsync(new AgentRecipe { Model = new ScriptedModel(calls) }.AddTo);
        var run = await app.Client.EnqueueAsync((Agent a) => a.RunAsync("Help"));
        foreach (var (turn, isApproved) in verdicts) await run.Workflow.SignalAsync(Agent.Approval.For(turn), new Verdict(isApproved));
        return await run.ResultAsync().WaitAsync(TestApp.Patience);
    }
}
