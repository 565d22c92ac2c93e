using System.Text.Json.Nodes;
using Recipes;
using Xunit.Abstractions;

namespace Swim.Application.Tests.Samples;

/// <summary>Runs the agent of samples/recipes on the test cluster, with the OpenAI client and a mock server.</summary>
[Trait("Speed", "Slow")]
public sealed class AgentTests(ITestOutputHelper output)
{
    private const string Policy = "Orders that are lost in the mail are refunded.";

    private static readonly (string, string) SearchPolicy = ("search", """{"query":"lost order"}""");
    private static readonly (string, string) SearchManual = ("search", """{"query":"manual"}""");
    private static readonly (string, string) Refund = ("refund", """{"order":7}""");

    [Fact]
    public async Task Each_model_call_and_tool_call_is_a_step_and_the_model_sees_the_whole_conversation()
    {
        await using var model = await MockOpenAI.StartAsync(static turn => turn < 2 ? [SearchPolicy, SearchManual] : []);
        await using var cluster = Start(model);

        var run = await StartAsync(cluster.Client);

        Assert.Equal($"{Policy} No article matches. {Policy} No article matches.", await run.ResultAsync<string>());
        Assert.Equal(
            ["agent:reply", "help:search", "help:search", "agent:reply", "help:search", "help:search", "agent:reply"],
            (await StepsAsync(cluster, run.Id)).Select(static step => step.Name));
        Assert.Equal(
            "system user assistant tool tool assistant tool tool", string.Join(' ', model.LastMessages.Select(static one => one["role"])));
        var firstCall = model.LastMessages.ElementAt(2)["tool_calls"]![0]!["function"]!;
        Assert.Equal("""{"query":"lost order"}""", JsonNode.Parse($"{firstCall["arguments"]}")!.ToJsonString());
        Assert.Equal(["search", "find", "refund"], model.LastRequest["tools"]!.AsArray().Select(static t => $"{t!["function"]!["name"]}"));
    }

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Long")]
    public async Task Crashes_neither_lose_the_conversation_nor_repeat_a_model_call(int nodes)
    {
        await using var model = await MockOpenAI.StartAsync(SearchPolicy, Refund);
        await using var cluster = Start(model, nodes: nodes);
        cluster.KillAfter("agent:reply");
        cluster.KillAfter("help:search");
        var run = await StartAsync(cluster.Client);

        await cluster.RestartAsync();
        await run.SignalAsync(Agent.Approval.For("1-0"), new Verdict(false));

        Assert.Equal($"{Policy} That was not approved.", await run.ResultAsync<string>());
        Assert.Equal([2, 2], (await StepsAsync(cluster, run.Id)).Take(2).Select(static step => step.Attempt));
        Assert.Equal(3, model.RequestCount);
    }

    [Fact]
    public async Task Silence_is_a_refusal_and_a_late_answer_approves_no_later_call()
    {
        await using var model = await MockOpenAI.StartAsync(Refund, Refund);
        await using var cluster = Start(model);
        var run = await StartAsync(cluster.Client);

        await cluster.AdvanceAsync(TimeSpan.FromHours(25));
        await run.SignalAsync(Agent.Approval.For("0-0"), new Verdict(true));
        await cluster.AdvanceAsync(TimeSpan.FromHours(25));

        Assert.Equal("That was not approved. That was not approved.", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task An_agent_that_finds_no_answer_fails()
    {
        await using var model = await MockOpenAI.StartAsync(static _ => [SearchPolicy]);
        await using var cluster = Start(model);

        var run = await StartAsync(cluster.Client, turnsMax: 3);

        Assert.Equal("TOO_MANY_TURNS", (await run.EndAsync()).Tasks[0].Error.Code);
        Assert.Equal(3, model.RequestCount);
    }

    [Fact]
    public async Task Swim_and_not_the_client_retries_a_transient_failure_and_honors_Retry_After()
    {
        await using var model = await MockOpenAI.StartAsync();
        model.Failures.Enqueue(static response => response.StatusCode = 503);
        model.Failures.Enqueue(static response => response.HttpContext.Abort());
        model.Failures.Enqueue(static response => (response.StatusCode, response.Headers.RetryAfter) = (429, "1200"));
        await using var cluster = Start(model);
        var run = await StartAsync(cluster.Client);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(3, model.RequestCount);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(16));

        Assert.Equal(WorkflowState.Succeeded, (await run.StatusAsync()).State);
        Assert.Equal((4, 4), (model.RequestCount, Assert.Single(await StepsAsync(cluster, run.Id)).Attempt));
    }

    [Theory]
    [InlineData(401, "Hello.", null, "stop", "MODEL_REJECTED")]
    [InlineData(200, null, "I won't do that.", "stop", "REPLY_REFUSED")]
    [InlineData(200, "Your order", null, "content_filter", "REPLY_REFUSED")]
    [InlineData(200, "Your order", null, "length", "REPLY_INCOMPLETE")]
    [InlineData(200, "Let me look.", null, "tool_calls", "REPLY_INCOMPLETE")]
    [InlineData(200, null, null, "stop", "REPLY_EMPTY")]
    [InlineData(200, " \n", null, "stop", "REPLY_EMPTY")]
    [Trait("Speed", "Long")]
    public async Task A_permanent_failure_is_not_retried_until_the_run_is_retried_manually(
        int status, string? content, string? refusal, string finishReason, string code)
    {
        await using var model = await MockOpenAI.StartAsync();
        model.Failures.Enqueue(response => response.StatusCode = status);
        model.Answer = (new { role = "assistant", content, refusal }, finishReason);
        await using var cluster = Start(model);
        var run = await StartAsync(cluster.Client);

        var error = (await run.EndAsync()).Tasks[0].Error;
        Assert.Equal((code, 1), (error.Code, model.RequestCount));
        if (refusal is not null) Assert.Contains(refusal, error.Message);
        model.Answer = null;
        await cluster.Client.RetryAsync(new() { WorkflowId = run.Id });

        Assert.Equal((WorkflowState.Succeeded, 2), ((await run.EndAsync()).State, model.RequestCount));
    }

    [Fact]
    public async Task A_conversation_that_the_database_lacks_is_not_sent_to_the_model()
    {
        await using var model = await MockOpenAI.StartAsync();
        await using var cluster = Start(model);
        var turn = new Turn(Guid.NewGuid(), 1, [new Input(Policy, "call_0_0")]);

        var run = await cluster.Client.EnqueueAsync<Agent>(a => a.RunAsync(turn, 10));
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Contains("CONVERSATION_MISSING", (await run.StatusAsync()).Tasks[0].Error.Message);
        Assert.Equal(0, model.RequestCount);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Many_large_results_in_one_turn_still_fit_into_the_next_run()
    {
        await using var model = await MockOpenAI.StartAsync(static turn => turn == 0 ? [.. Enumerable.Repeat(SearchManual, 12)] : []);

        // The limit falls between the two halves of a surrogate pair.
        await using var cluster = Start(model, "M\n!" + string.Concat(Enumerable.Repeat("😀", 60_000)));

        var runs = await ChainAsync(cluster, await StartAsync(cluster.Client));

        Assert.Equal(2, runs.Count);
        var results = model.LastMessages.Skip(3).Select(static message => $"{message["content"]}").ToList();
        Assert.All(results[..Agent.CallsPerTurnMax], static result => Assert.EndsWith("😀 [truncated]", result));
        Assert.Equal(Enumerable.Repeat("Call at most 10 tools at a time.", 2), results[Agent.CallsPerTurnMax..]);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Stored_data_grows_linearly_with_the_number_of_turns()
    {
        const int ResultBytes = 8_000;

        var small = await MeasureAsync(100, ResultBytes);
        var large = await MeasureAsync(400, ResultBytes);

        output.WriteLine($"100 turns: {small}. 400 turns: {large}.");
        Assert.Equal((1, 2), (small.Runs, large.Runs));
        Assert.InRange((double)large.StepBytes / small.StepBytes, 3.9, 4.1);
        Assert.InRange((double)large.DatabaseBytes / small.DatabaseBytes, 3.5, 4.1);

        // Swim stores a result once as the tool's output, and once as the model's input.
        Assert.InRange(large.StepBytes / 400, 2 * ResultBytes, 2.1 * ResultBytes);
    }

    internal static Task<WorkflowHandle> StartAsync(SwimClient client, int turnsMax = 10)
    {
        var first = Turn.First("Help");
        return client.EnqueueAsync<Agent>(a => a.RunAsync(first, turnsMax));
    }

    private static SwimTestCluster Start(MockOpenAI model, string? manual = null, int nodes = 1) => new(new() { Nodes = nodes }, swim =>
    {
        model.AddAgent(swim);
        if (manual is not null) swim.Services.AddSingleton(new Article("manual", manual));
    });

    private static async Task<(int Runs, long StepBytes, long DatabaseBytes)> MeasureAsync(int turns, int resultBytes)
    {
        await using var model = await MockOpenAI.StartAsync(turn => turn < turns ? [SearchManual] : []);
        await using var cluster = Start(model, "Manual\n".PadRight(resultBytes, 'x'));

        var runs = await ChainAsync(cluster, await StartAsync(cluster.Client, turns + 1));

        Assert.Equal(turns + 1, model.RequestCount);
        Assert.Equal("Help", $"{model.LastMessages.ElementAt(1)["content"]}");
        Assert.Equal(string.Join(' ', Enumerable.Repeat("Manual", Model.TurnsInContext)), await runs[^1].ResultAsync<string>());
        var stepBytes = 0L;
        foreach (var run in runs) stepBytes += (await StepsAsync(cluster, run.Id)).Sum(static s => s.Arguments.Bytes + s.Result.Bytes);
        return (runs.Count, stepBytes, new FileInfo(model.DatabaseFile).Length);
    }

    // Waits for the chain to finish, and returns its runs.
    private static async Task<List<WorkflowHandle>> ChainAsync(SwimTestCluster cluster, WorkflowHandle first)
    {
        await cluster.SettleAsync();
        List<WorkflowHandle> runs = [first];

        // StatusAsync would skip to the newest run.
        while ((await cluster.Client.GetAsync(runs[^1].Id)).Chain is { NextId: [_, ..] next })
            runs.Add(cluster.Client.Workflow(next));
        Assert.Equal(WorkflowState.Succeeded, (await runs[^1].StatusAsync()).State);
        return runs;
    }

    private static async Task<List<V1.StepDetails>> StepsAsync(SwimTestCluster cluster, string run)
    {
        List<V1.StepDetails> steps = [];
        var from = 0;
        do
        {
            var page = await cluster.Client.ListStepsAsync(new() { WorkflowId = run, From = from });
            steps.AddRange(page.Steps);
            from = page.Next;
        }
        while (from > 0);
        return steps;
    }
}
