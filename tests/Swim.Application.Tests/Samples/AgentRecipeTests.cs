using Recipes;
using Swim.Application.Tests.Workflows;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Samples;

/// <summary>Runs the agent of samples/recipes on a real node, which starts the MCP server as a process.</summary>
[Trait("Speed", "Slow")]
public sealed class AgentRecipeTests
{
    private const string Seven = """{"order":7}""";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Only_an_approved_refund_reaches_the_server()
    {
        await using var model = await MockOpenAI.StartAsync(static turn =>
            turn == 0 ? [("refund", Seven), ("find", Seven), ("refund", Seven)] : []);
        await using var app = await StartAsync(model);
        var run = await AgentTests.StartAsync(app.Client);

        await AnswerAsync(run, "0-0", isApproved: false);
        await AnswerAsync(run, "0-2", isApproved: true);

        Assert.Equal("That was not approved. Order 7 is lost in the mail. Order 7 is refunded.", await ResultAsync(run));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_model_is_told_of_its_mistakes_and_continues()
    {
        await using var model = await MockOpenAI.StartAsync(
            ("delete", Seven), ("find", """{"order":8}"""), ("find", """{"order":"seven"}"""), ("find", "{}"), ("refund", """{"order":"""),
            ("search", """{"query":7}"""), ("find", Seven));
        await using var app = await StartAsync(model);

        var answer = await ResultAsync(await AgentTests.StartAsync(app.Client));

        Assert.Matches(
            @"^There is no such tool\. MCP_TOOL_ERROR: .*no such order\.( The argument 'order' [^.]+\.){3} The argument 'query' .+ is lost",
            answer);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Another_worker_continues_the_conversation_after_the_approval()
    {
        await using var model = await MockOpenAI.StartAsync(("find", Seven), ("refund", Seven));
        await using var node = await TestApp.NodeAsync(AgentRecipe.AddOrderServer);
        var address = new ServerAddress("127.0.0.1", node.Web.Services.GetRequiredService<Node.Embedding.EmbeddedNode>().Started!.GrpcPort);
        WorkflowHandle run;
        await using (await TestApp.WorkerAsync(model.AddAgent, address))
        {
            run = await AgentTests.StartAsync(node.Client);
            await UntilProposedAsync(run, "1-0");
        }

        await using var successor = await TestApp.WorkerAsync(model.AddAgent, address);
        await AnswerAsync(run, "1-0", isApproved: true);

        Assert.Equal("Order 7 is lost in the mail. Order 7 is refunded.", await ResultAsync(run));
        Assert.Equal(3, model.RequestCount);
    }

    [Fact]
    public async Task A_call_without_a_required_argument_blocks_the_run()
    {
        await using var app = await TestApp.NodeAsync(static swim => AgentRecipe.AddOrderServer(swim.AddWorkflows<Scripted>()));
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

    private static Task<TestApp> StartAsync(MockOpenAI model) => TestApp.NodeAsync(swim =>
    {
        model.AddAgent(swim);
        AgentRecipe.AddOrderServer(swim);
    });

    private static Task<string?> ResultAsync(WorkflowHandle run) => run.ResultAsync<string>().WaitAsync(TestApp.Patience);

    private static Task UntilProposedAsync(WorkflowHandle run, string id) => TestCluster.UntilAsync(
        $"refund {id} is proposed", async () => await run.StatusAsync<Proposal>() == new Proposal(id, "refund order 7"));

    private static async Task AnswerAsync(WorkflowHandle run, string id, bool isApproved)
    {
        await UntilProposedAsync(run, id);
        await run.SignalAsync(Agent.Approval.For(id), new Verdict(isApproved));
    }
}
