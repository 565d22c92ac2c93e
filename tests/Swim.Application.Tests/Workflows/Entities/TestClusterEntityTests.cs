using Swim.Client.Workflows;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.Entities.Ledger;

namespace Swim.Application.Tests.Workflows.Entities;

public sealed class TestClusterEntityTests
{
    [Fact]
    public async Task A_job_can_ask_an_entity()
    {
        await using var cluster = Start(new());

        var job = await cluster.Client.EnqueueAsync((Clerk clerk) => clerk.AppendAsync(5, null!));
        await cluster.SettleAsync();

        Assert.Equal(WorkflowState.Succeeded, await job.Workflow.StateAsync());
        Assert.Equal([1, 2, 3, 4, 5], await job.ResultAsync());
    }

    [Fact]
    public async Task A_job_that_asks_a_busy_entity_continues_when_the_test_advances_the_clock()
    {
        await using var cluster = Start(new());
        await Of(cluster.Client).SignalAsync(AddSlowly, 7);
        await cluster.AdvanceAsync(FromMinutes(57));
        var job = await cluster.Client.EnqueueAsync((Clerk clerk) => clerk.AppendAsync(1, null!));
        await cluster.SettleAsync();
        Assert.Equal(WorkflowState.Running, await job.Workflow.StateAsync());

        await cluster.AdvanceAsync(FromMinutes(5));

        Assert.Equal([2], await job.ResultAsync());
    }

    [Theory, InlineData(1, 4), InlineData(3, 2), Trait("Speed", "Long")]
    public Task Under_random_faults_each_request_counts_once(int nodes, int seeds) =>
        SwimTestCluster.ExploreAsync(seeds, new() { Nodes = nodes }, static async options =>
        {
            await using var cluster = Start(options);
            var ledger = Of(cluster.Client);

            foreach (var entry in Enumerable.Range(1, 5)) Assert.Equal(entry, await ledger.AskAsync(Append, entry));

            Assert.Equal([1, 2, 3, 4, 5], await ledger.AskAsync(Read));
        });

    // With three nodes, seed 9 sends a request while a partition keeps the entity from deciding.
    [Theory, InlineData(1, 4), InlineData(3, 2), Trait("Speed", "Long")]
    public Task Under_random_faults_each_request_of_a_job_counts_once(int nodes, int seeds) =>
        SwimTestCluster.ExploreAsync(seeds, new() { Nodes = nodes, Seed = 8 }, static async options =>
        {
            await using var cluster = Start(options);

            var job = await cluster.Client.EnqueueAsync((Clerk clerk) => clerk.AppendAsync(2, null!));

            Assert.Equal([1, 2], await job.ResultAsync());
            Assert.Equal([1, 2], await Of(cluster.Client).AskAsync(Read));
        });

    [Theory, InlineData(1, "tools:echo"), InlineData(1, "workflows:ledger"), InlineData(3, "tools:echo"), Trait("Speed", "Slow")]
    public async Task A_request_outlasts_a_crash_while_it_is_handled(int nodes, string tool)
    {
        await using var cluster = Start(new() { Nodes = nodes });
        var ledger = Of(cluster.Client);
        Assert.Equal(1, await ledger.AskAsync(Append, 7));
        cluster.KillAfter(tool);

        Assert.Equal(2, await ledger.AskAsync(Append, 8));

        Assert.Equal([7, 8], await ledger.AskAsync(Read));
    }

    [Fact, Trait("Speed", "Long")]
    public async Task A_request_that_waits_for_a_timer_fails_until_the_test_advances_the_clock()
    {
        await using var cluster = Start(new() { HandlerPatience = FromSeconds(2) });
        var run = await cluster.RunAsync(static wf =>
        {
            wf.On(Append, async days =>
            {
                await wf.DelayAsync(FromDays(days));
                return days;
            });
            return wf.WaitUntilAsync(() => false);
        });

        Assert.Equal("TEST_CLUSTER_RESTS", (await Assert.ThrowsAsync<SwimException>(() => run.AskAsync(Append, 1, "once"))).Code);

        await cluster.AdvanceAsync(FromDays(2));
        Assert.Equal(1, await run.AskAsync(Append, 1, "once"));
    }

    [Theory, InlineData(null), InlineData(0), Trait("Speed", "Long")]
    public async Task A_workflow_that_continues_endlessly_without_waiting_fails_the_test(int? waitMs)
    {
        await using var cluster = Start(new());
        await cluster.Client.EnqueueAsync((Countdown countdown) => countdown.RunAsync(int.MaxValue, waitMs));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(cluster.SettleAsync);

        Assert.Matches(@"workflows:countdown has continued .* 250 times in a row at TestClusterEntityTests.cs:\d+", error.Message);
    }

    [Fact, Trait("Speed", "Long")]
    public async Task A_workflow_that_waits_in_each_run_may_continue_often()
    {
        await using var cluster = Start(new());
        await cluster.Client.EnqueueAsync((Countdown countdown) => countdown.RunAsync(260, 1), new() { Key = "countdown" });

        await cluster.AdvanceAsync(FromMinutes(5));

        var last = await (await cluster.Client.FindAsync("countdown"))!.StatusAsync();
        Assert.Equal((WorkflowState.Succeeded, 260L), (last.State, last.Chain.RunNumber));
    }

    private static SwimTestCluster Start(SwimTestOptions options) =>
        MethodCluster.Start(options, static swim => swim.AddWorkflows<Ledger>().AddWorkflows<Countdown>().AddTasks<Clerk>());

    public sealed class Clerk(SwimClient client)
    {
        // The event IDs make a retry safe as long as the ledger has not continued, which it does after three entries.
        [SwimTask("clerk:append")]
        public async Task<List<int>> AppendAsync(int count, TaskContext task)
        {
            var ledger = Of(client, signalsPerRun: 3);
            var replies = new List<int>();
            foreach (var entry in Enumerable.Range(1, count))
                replies.Add(await ledger.AskAsync(Append, entry, $"{task.IdempotencyKey}/{entry}", task.CancellationToken));
            return replies;
        }
    }

    public sealed class Countdown(WorkflowContext wf)
    {
        [SwimWorkflow("countdown")]
        public async Task RunAsync(int runs, int? waitMs)
        {
            if (waitMs is { } ms) await wf.WaitUntilAsync(() => false, FromMilliseconds(ms));
            if (runs > 1) wf.ContinueAs((Countdown countdown) => countdown.RunAsync(runs - 1, waitMs));
        }
    }
}
