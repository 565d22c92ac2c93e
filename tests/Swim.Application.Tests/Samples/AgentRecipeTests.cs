using System.Text.Json.Nodes;
using Recipes;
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

        Assert.Matches(@"^There is no such tool\. MCP_TOOL_ERROR: .*no such order\.( [A-Z_]+: .+){2} Order 7 is lost", answer);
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
