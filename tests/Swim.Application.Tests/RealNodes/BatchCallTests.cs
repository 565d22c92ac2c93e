using System.Text.Json;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Options;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Calls;
using Swim.Node.Embedding;
using Swim.Node.Grpc;

namespace Swim.Application.Tests.RealNodes;

/// <summary>The call <c>SubmitWorkflows</c>, and a submission that waits for its end, on a real node.</summary>
[Trait("Speed", "Slow")]
public sealed class BatchCallTests
{
    private const string Echo = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":"$INPUT"}}],"output":"$OUTPUT[a]"}""";

    [Fact]
    public async Task An_interrupted_batch_answers_each_entry_and_stores_no_more()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        var service = new WorkflowsService(await app.Web.Services.GetRequiredService<EmbeddedNode>().Parts);
        string[] inputs = ["1", $"\"{new string('x', 10_000)}\""];
        var entries = inputs.Select(
            static json => new V1.BatchEntry { Request = new() { Document = TestApp.One("p:t"), InputJson = json } });

        var response = await service.SubmitWorkflows(new() { Entries = { entries } }, new DirectContext(("", ""), new(canceled: true)));

        Assert.Equal([true, true], response.Answers.Select(static answer => answer.Error.Retryable));
        Assert.Empty((await app.Client.ListAsync(new())).Workflows);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task More_than_one_call_takes_are_stored_in_their_order()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        var batch = app.Client.NewBatch();
        for (var number = 0; number < 1_200; number++) batch.Enqueue(new() { Document = Echo, InputJson = $"{number}" });

        var results = await batch.SubmitAsync();

        var outputs = await Task.WhenAll(results.Select(static result => result.Workflow!.ResultAsync<int>())).WaitAsync(TestApp.Patience);
        Assert.Equal(Enumerable.Range(0, 1_200), outputs);
    }

    [Fact]
    public async Task A_stock_client_gets_an_answer_for_each_entry_or_is_told_the_limit()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        using var channel = ChannelTo(app);
        var client = new V1.Workflows.WorkflowsClient(channel);
        V1.BatchEntry[] entries =
        [
            new() { Request = new() { Document = Echo, InputJson = "1", IdempotencyKey = "k" }, Traceparent = "nonsense\n" },
            new() { Request = new() { Document = Echo, InputJson = "2", IdempotencyKey = "k" } },
            new() { Request = new() { Document = Echo, InputJson = "3", WaitMs = 1 } },
            new(),
        ];

        var answers = (await client.SubmitWorkflowsAsync(new() { Entries = { entries } })).Answers;
        var refusal = await Assert.ThrowsAsync<RpcException>(
            async () => await client.SubmitWorkflowsAsync(new() { Entries = { Enumerable.Repeat(entries[0], 1_001) } }));

        Assert.Equal(
            [StatusCode.OK, StatusCode.AlreadyExists, StatusCode.InvalidArgument, StatusCode.InvalidArgument],
            answers.Select(static answer => (StatusCode)answer.Status));
        Assert.Equal(answers[0].Submitted.WorkflowId, answers[1].Error.Holder);
        Assert.Contains("the limit is 1000", refusal.Status.Detail);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_thousand_long_refusals_fit_the_answer_that_a_stock_client_takes()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        using var channel = ChannelTo(app);
        var tasks = Enumerable.Range(0, 20)
            .Select(static at => $"{{ id: {new string('t', 100)}{at}, tool: 'builtin:{new string('x', 200)}' }}");
        var entry = new V1.BatchEntry { Request = new() { Document = $"tasks: [{string.Join(", ", tasks)}]" } };

        var response = await new V1.Workflows.WorkflowsClient(channel)
            .SubmitWorkflowsAsync(new() { Entries = { Enumerable.Repeat(entry, 1_000) } });

        Assert.InRange(response.Answers[0].Error.Message.Length, 2_000, 100_000);
        Assert.Equal(200, response.Answers[^1].Error.Message.Length);
    }

    [Fact]
    public async Task With_TLS_each_entry_has_its_lines_in_the_audit_trail()
    {
        var audit = Path.GetTempFileName();
        IReadOnlyList<BatchResult> results;
        await using (var app = await TestApp.NodeAsync(static _ => { }, null, "Swim:Node:Tls=on", $"Swim:Node:Audit={audit}"))
        {
            using var byPort = new SwimClient(app.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value);
            var batch = byPort.NewBatch();
            batch.Enqueue(new() { Document = Echo, InputJson = "1" });
            batch.Enqueue(new() { Document = "tasks: []" });
            results = (await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync())).Results;
        }

        var ends = File.ReadLines(audit).Select(static line => JsonElement.Parse(line))
            .Where(static line => $"{line.GetProperty("method")}" == "SubmitWorkflow" && $"{line.GetProperty("result")}" != "BEGUN")
            .ToDictionary(static line => $"{line.GetProperty("result")}");
        Assert.Equal(["INVALID_ARGUMENT", "OK"], ends.Keys.Order());
        Assert.Equal(results[0].Workflow!.Id, $"{ends["OK"].GetProperty("subject")}");
        File.Delete(audit);
    }

    [Fact]
    public async Task A_submission_that_waits_brings_the_end_if_there_is_one_by_then()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });

        var brief = await app.Client.SubmitAsync(new() { Document = Echo, InputJson = "7", WaitMs = 30_000 });
        var waiting = await app.Client.SubmitAsync(new() { Document = "tasks: [{ id: a, wait_for: { event: never } }]", WaitMs = 50 });
        var refusal = await Assert.ThrowsAsync<SwimException>(
            () => app.Client.SubmitAsync(new() { Document = Echo, InputJson = "7", WaitMs = 30_001 }));

        Assert.Equal((brief.WorkflowId, WorkflowState.Succeeded, "7"), (brief.Ended.WorkflowId, brief.Ended.State, brief.Ended.OutputJson));
        Assert.Null(waiting.Ended);
        Assert.Equal(WorkflowState.Running, (await app.Client.GetAsync(waiting.WorkflowId)).State);
        Assert.Contains("wait_ms 30001 is out of range", refusal.Message);
    }

    private static GrpcChannel ChannelTo(TestApp app) => GrpcChannel.ForAddress(
        $"http://{app.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0]}",
        new() { HttpHandler = new SocketsHttpHandler { UseProxy = false }, DisposeHttpClient = true });
}
