using Swim.Client.Workflows;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using static Swim.Application.Tests.Workflows.Entities.Ledger;

namespace Swim.Application.Tests.Workflows.Entities;

[Trait("Speed", "Slow")]
public sealed class EntityNodeTests
{
    [Fact]
    public async Task A_wait_that_expires_leaves_the_request_stored_and_a_later_run_answers_it()
    {
        await using var app = await StartAsync();
        Scripted.Set(nameof(WaitForNumberAsync), WaitForNumberAsync);
        var run = (await app.Client.EnqueueAsync((Scripted scripted) => scripted.RunAsync(nameof(WaitForNumberAsync)))).Workflow;
        var request = new V1.SignalWorkflowRequest { WorkflowId = run.Id, Name = Read.Name, EventId = "read", WaitMs = 100 };

        var early = await app.Client.SignalAsync(request);
        var late = app.Client.SignalAsync(new(request) { WaitMs = 30_000 });
        await run.SignalAsync(Scripted.Number, 7);

        Assert.Equal((null, run.Id), (early.Reply, early.WorkflowId));
        Assert.Equal(("[7]", true), ((await late).Reply.Json, (await late).Existing));
        Assert.Equal((await run.StatusAsync()).WorkflowId, (await late).WorkflowId);

        static async Task WaitForNumberAsync(WorkflowContext wf)
        {
            List<int> entries = [await wf.WaitForAsync(Scripted.Number)];
            wf.ContinueAs((Ledger ledger) => ledger.RunAsync(entries, 5));
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_chain_continues_and_answers_from_history_files()
    {
        await using var app = await StartAsync("Swim:Node:HistoryAfterMib=0");
        var first = await Of(app.Client, signalsPerRun: 1).StartAsync();
        foreach (var entry in Enumerable.Range(1, 20)) await first.AskAsync(Append, entry, $"r{entry}");
        await TestCluster.UntilAsync("the first runs are in a file", async () => (await app.Client.StatusAsync()).History?.Workflows > 0);

        await Of(app.Client).SignalAsync(Add, 21);
        await app.Client.Workflow(first.Id).SignalAsync(Add, 22);
        Assert.Equal(3, await first.AskAsync(Append, -1, "r3"));
        await Of(app.Client).AskAsync(Read);
        var last = app.Client.Workflow((await first.SignalAsync(Finish, "done")).WorkflowId);

        Assert.Equal(Enumerable.Range(1, 22), await last.ResultAsync<List<int>>());
        Assert.Equal(last.Id, (await app.Client.FindAsync("ledger"))!.Id);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_backlog_is_rejected_while_the_run_still_has_room_to_receive_it()
    {
        var text = new SwimEvent<string>("text");
        await using var app = await StartAsync("Swim:Node:MemoryMib=64");
        var payload = $"\"{new string('x', 32_000)}\"";
        Scripted.Set(nameof(ReceiveLateAsync), ReceiveLateAsync);
        var run = (await app.Client.EnqueueAsync((Scripted scripted) => scripted.RunAsync(nameof(ReceiveLateAsync)))).Workflow;
        var request = new V1.SignalWorkflowRequest { WorkflowId = run.Id, Name = text.Name, PayloadJson = payload };

        var full = await Assert.ThrowsAsync<SwimException>(async () =>
        {
            for (var sent = 0; sent < 1_000; sent++)
            {
                await app.Client.Caller.CallOneAsync(
                    (to, call) => new V1.Workflows.WorkflowsClient(to).SignalWorkflowAsync(request, call), TimeSpan.Zero, default);
            }
        });
        await run.SignalAsync(Scripted.Number, 1);

        Assert.Equal(("QUEUE_FULL", true), (full.Code, full.Retryable));
        Assert.Equal("100", await run.ResultAsync<string>().WaitAsync(TestApp.Patience));

        async Task<string> ReceiveLateAsync(WorkflowContext wf)
        {
            var count = 0;
            await wf.WaitForAsync(Scripted.Number);
            wf.On(text, _ => count++);
            await wf.WaitUntilAsync(() => count == 100);
            return $"{count}";
        }
    }

    private static Task<TestApp> StartAsync(params string[] settings) => TestApp.NodeAsync(
        static swim =>
        {
            Scripted.AddTo(swim, new Effects());
            swim.AddWorkflows<Ledger>();
        },
        null,
        settings);
}
