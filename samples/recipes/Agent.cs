using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Swim.Node;

namespace Recipes;

/// <summary>Lets a model call MCP tools until it has an answer. A person must approve each refund.</summary>
internal sealed class Agent(WorkflowContext wf)
{
    public const int TurnsMax = 10;

    public static readonly SwimEvent<Verdict?> Approval = new("approval");

    [SwimWorkflow("agent")]
    public async Task<string> RunAsync(string request)
    {
        List<Turn> turns = [];
        while (turns.Count < TurnsMax)
        {
            var reply = await wf.CallAsync((IModel m) => m.ReplyAsync(request, turns));
            if (reply.Call is not { } call) return reply.Text;
            turns.Add(new Turn(call, await UseToolAsync(call, turns.Count)));
        }

        throw new TaskFailedException("TOO_MANY_TURNS", $"The model had no answer after {TurnsMax} turns.");
    }

    // The code decides what the model may do. Refusals and errors go back to the model as text.
    private async Task<string> UseToolAsync(ToolCall call, int turn)
    {
        // A call that lacks an argument of the tool's schema counts as a bug, and would block the run.
        if (call.Arguments.GetValueOrDefault("order") is not JsonValue given || !given.TryGetValue(out int order))
            return "The argument 'order' must be a whole number.";
        if (call.Tool == "find") return await CallAsync("find", order, new() { Attempts = 3, NonRetryable = ["MCP_TOOL_ERROR"] });
        if (call.Tool != "refund") return "There is no such tool.";
        if (!await IsApprovedAsync(order, turn)) return "That was not approved.";
        return await CallAsync("refund", order, new() { AtMostOnce = true });
    }

    // Each turn has its own event, so a late or repeated answer approves no other call.
    private async Task<bool> IsApprovedAsync(int order, int turn)
    {
        wf.SetStatus(new Proposal(turn, $"refund order {order}"));
        var answer = await wf.TryWaitForAsync(Approval.For(turn), TimeSpan.FromDays(1));
        wf.SetStatus<Proposal?>(null);
        return answer is (true, { Approved: true });
    }

    private async Task<string> CallAsync(string tool, int order, StepOptions options)
    {
        try
        {
            return (await wf.CallAsync<ToolOutput>($"mcp/orders:{tool}", new { order }, options)).Text;
        }
        catch (StepFailedException failed)
        {
            return $"{failed.Code}: {failed.Message}";
        }
    }
}

internal sealed record ToolCall(string Tool, Dictionary<string, JsonNode?> Arguments);

internal sealed record ToolOutput(string Text);

internal sealed record Turn(ToolCall Call, string Result);

internal sealed record Reply(string Text, ToolCall? Call = null);

internal sealed record Proposal(int Turn, string Action);

internal sealed record Verdict(bool Approved);

/// <summary>Implement this with the client of your model. Its replies are stored, so a replay does not ask it again.</summary>
internal interface IModel
{
    [SwimTask("model:reply")]
    Task<Reply> ReplyAsync(string request, IReadOnlyList<Turn> turns);
}

/// <summary>Stands for a model. It asks for these calls, and then answers with their results.</summary>
internal sealed class ScriptedModel(params ToolCall[] calls) : IModel
{
    public Task<Reply> ReplyAsync(string request, IReadOnlyList<Turn> turns) => Task.FromResult(
        turns.Count < calls.Length ? new Reply("", calls[turns.Count]) : new Reply(string.Join(' ', turns.Select(turn => turn.Result))));
}

internal sealed class AgentRecipe : IRecipe
{
    public IModel Model { get; init; } = new ScriptedModel(new("find", new() { ["order"] = 7 }), new("refund", new() { ["order"] = 7 }));

    public void AddTo(SwimBuilder swim)
    {
        var servers = Path.Combine(AppContext.BaseDirectory, "mcp.json");
        swim.AddWorkflows<Agent>().AddTasks<IModel>();
        swim.Services.AddSingleton(Model).AddSwimNode(o => o.Node = node => node with { McpServersFile = servers });
    }

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var run = await swim.EnqueueAsync((Agent a) => a.RunAsync("My order 7 has not arrived."));
        Proposal? proposal;
        while ((proposal = await run.Workflow.StatusAsync<Proposal>()) is null) await Task.Delay(50);

        outside.Say($"Approving: {proposal.Action}");
        await run.Workflow.SignalAsync(Agent.Approval.For(proposal.Turn), new Verdict(true));
        outside.Say(await run.ResultAsync());
    }
}
