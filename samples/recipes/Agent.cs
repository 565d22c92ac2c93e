namespace Recipes;

/// <summary>Lets a language model call tools until it has an answer. A person must approve each refund.</summary>
internal sealed class Agent(WorkflowContext wf)
{
    // Together, these limits keep a turn's results below 1 MiB even if JSON escapes every character, so they fit into the arguments of a
    // step and of ContinueAs.
    public const int CallsPerTurnMax = 10;
    public const int ResultLengthMax = 16_000;

    public static readonly SwimEvent<Verdict?> Approval = new("approval");

    private static readonly StepOptions ModelOptions = new() { Timeout = TimeSpan.FromMinutes(5), TotalTimeout = TimeSpan.FromHours(1) };

    private static readonly StepOptions ReadOptions =
        new() { Attempts = 3, TotalTimeout = TimeSpan.FromMinutes(5), NonRetryable = ["MCP_TOOL_ERROR"] };

    // The order server doesn't detect a repeated refund. If an attempt is lost, the model is told so, and can look the order up.
    private static readonly StepOptions RefundOptions = new() { AtMostOnce = true, TotalTimeout = TimeSpan.FromMinutes(5) };

    [SwimWorkflow("agent")]
    public async Task<string> RunAsync(Turn turn, int turnsMax)
    {
        do
        {
            var reply = await wf.CallAsync((Model m) => m.ReplyAsync(turn), ModelOptions);
            if (reply.Calls.Count == 0) return reply.Text;
            if (turn.Number + 1 >= turnsMax) throw new TaskFailedException("TOO_MANY_TURNS", $"No answer after {turnsMax} turns.");

            List<Input> results = [];
            foreach (var call in reply.Calls)
                results.Add(new Input(await UseToolAsync(call, turn.Number, results.Count), call.Id));
            turn = new Turn(turn.Conversation, turn.Number + 1, results);
        }
        while (!wf.IsLong);

        wf.ContinueAs((Agent a) => a.RunAsync(turn, turnsMax));
        return "";
    }

    // The code decides what the model may do. Refusals and errors go back to the model as text, so that it can correct itself.
    private async Task<string> UseToolAsync(ToolCall call, int turn, int index)
    {
        if (index >= CallsPerTurnMax) return $"Call at most {CallsPerTurnMax} tools at a time.";
        try
        {
            // Arguments are checked first, because a call that violates an MCP tool's schema counts as a bug, and would block the run.
            return Truncate(call.Name switch
            {
                AgentTools.Search when call.TextOf("query") is { } query =>
                    await wf.CallAsync((HelpCenter h) => h.Search(query), ReadOptions),
                AgentTools.Find when call.NumberOf("order") is { } order => await CallOrdersAsync(AgentTools.Find, order, ReadOptions),
                AgentTools.Refund when call.NumberOf("order") is { } order => await RefundAsync(order, $"{turn}-{index}"),
                AgentTools.Search => "The argument 'query' must be a string.",
                AgentTools.Find or AgentTools.Refund => "The argument 'order' must be a whole number.",
                _ => "There is no such tool.",
            });
        }
        catch (StepFailedException failed)
        {
            return $"{failed.Code}: {failed.Message}";
        }
    }

    private async Task<string> RefundAsync(int order, string proposalId)
    {
        wf.SetStatus(new Proposal(proposalId, $"refund order {order}"));
        var answer = await wf.TryWaitForAsync(Approval.For(proposalId), TimeSpan.FromDays(1));
        wf.SetStatus<Proposal?>(null);
        if (answer is not (true, { Approved: true })) return "That was not approved.";
        return await CallOrdersAsync(AgentTools.Refund, order, RefundOptions);
    }

    private async Task<string> CallOrdersAsync(string tool, int order, StepOptions options) =>
        (await wf.CallAsync<ToolOutput>($"mcp/orders:{tool}", new { order }, options)).Text;

    private static string Truncate(string result)
    {
        if (result.Length <= ResultLengthMax) return result;
        var length = char.IsLowSurrogate(result[ResultLengthMax]) ? ResultLengthMax - 1 : ResultLengthMax;
        return $"{result[..length]} [truncated]";
    }
}

/// <summary>An action that waits for approval. Each has its own ID, so a late or repeated verdict approves no other action.</summary>
internal sealed record Proposal(string Id, string Action);

internal sealed record Verdict(bool Approved);

internal sealed record ToolOutput(string Text);
