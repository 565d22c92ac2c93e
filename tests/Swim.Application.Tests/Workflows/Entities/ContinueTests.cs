using Swim.Client.Workflows;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.Entities.Ledger;

namespace Swim.Application.Tests.Workflows.Entities;

public sealed class ContinueTests
{
    [Theory, InlineData(1), InlineData(3)]
    public async Task A_backlog_of_signals_keeps_its_order_through_many_runs(int nodes)
    {
        await using var cluster = StartCluster(new() { Nodes = nodes });
        var ledger = Of(cluster.Client);
        await ledger.SignalAsync(AddSlowly, 0);
        foreach (var entry in Enumerable.Range(1, 10)) await ledger.SignalAsync(Add, entry);

        await cluster.AdvanceAsync(FromHours(2));

        Assert.Equal(Enumerable.Range(0, 11), await ledger.AskAsync(Read));
        Assert.Equal(6, (await (await ledger.StartAsync()).StatusAsync()).Chain.RunNumber);
    }

    [Fact]
    public async Task The_runs_of_a_chain_name_each_other_and_keep_the_settings_of_the_first()
    {
        await using var cluster = StartCluster();
        var options = new JobOptions
        {
            Labels = new Dictionary<string, string> { ["team"] = "blue" },
            Headers = new Dictionary<string, string> { ["tenant"] = "7" },
        };
        var first = await Of(cluster.Client, signalsPerRun: 1, options).StartAsync();
        Assert.Null((await first.StatusAsync()).Chain);

        await first.SignalAsync(Add, 1);
        await first.SignalAsync(Add, 2);
        await cluster.SettleAsync();

        var newest = await (await cluster.Client.FindAsync("ledger"))!.StatusAsync();
        var oldest = await cluster.Client.GetAsync(first.Id);
        Assert.Equal((WorkflowState.Succeeded, 1L, newest.WorkflowId), (oldest.State, oldest.Chain.RunNumber, oldest.Chain.NewestId));
        Assert.Equal((3L, first.Id, oldest.Chain.NextId), (newest.Chain.RunNumber, newest.Chain.FirstId, newest.Chain.PreviousId));
        Assert.Equal(("ledger", "blue"), (newest.Key, newest.Labels["team"]));
        Assert.Equal("7", (await cluster.Client.GetInputAsync(new() { WorkflowId = newest.WorkflowId })).Headers["tenant"]);
    }

    [Fact]
    public async Task A_repeated_signal_to_the_same_run_counts_once_after_continuations()
    {
        await using var cluster = StartCluster();
        var first = await Of(cluster.Client, signalsPerRun: 1).StartAsync();
        foreach (var entry in Enumerable.Range(1, 4)) await first.SignalAsync(Add, entry, $"e{entry}");
        await cluster.SettleAsync();

        foreach (var entry in Enumerable.Range(1, 4)) Assert.True((await first.SignalAsync(Add, entry, $"e{entry}")).Existing);

        Assert.Equal([1, 2, 3, 4], await first.AskAsync(Read));
    }

    [Theory, InlineData("id"), InlineData("key"), InlineData("keep effects")]
    public async Task A_cancellation_reaches_the_newest_run(string way)
    {
        await using var cluster = StartCluster();
        var first = await Of(cluster.Client).StartAsync();
        foreach (var entry in Enumerable.Range(1, 5)) await first.SignalAsync(Add, entry);
        await cluster.SettleAsync();

        if (way == "id") await first.CancelAsync();
        else if (way == "key") await cluster.Client.CancelByKeyAsync("ledger");
        else await first.CancelKeepingEffectsAsync();
        await cluster.SettleAsync();

        Assert.Equal(["cancelled with 1,2,3,4,5"], cluster.Effects().Done);
        var ended = await Assert.ThrowsAsync<SwimException>(() => Of(cluster.Client).SignalAsync(Add, 6));
        Assert.Equal(SwimErrorCodes.WorkflowEnded, ended.Code);
    }

    [Fact]
    public async Task A_cancellation_overtakes_the_signal_that_would_make_the_method_continue()
    {
        await using var cluster = StartCluster();
        var first = await Of(cluster.Client, signalsPerRun: 1).StartAsync();
        await cluster.SettleAsync();
        await cluster.Client.PauseAsync(new() { WorkflowId = first.Id });
        await first.SignalAsync(Add, 1);

        await first.CancelAsync();
        await cluster.SettleAsync();

        var run = await (await cluster.Client.FindAsync("ledger"))!.StatusAsync();
        Assert.Equal((first.Id, WorkflowState.Cancelled), (run.WorkflowId, run.State));
        Assert.Equal(["cancelled with "], cluster.Effects().Done);
        Assert.Equal(1, (await cluster.Client.GetStatusAsync(new() { WorkflowId = first.Id })).UnreceivedEventCount);
    }

    [Fact]
    public async Task A_successor_that_is_cancelled_before_it_starts_still_cleans_up()
    {
        await using var cluster = StartCluster();
        var slowToStop = Scripted.Child(static async wf =>
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wf.DelayAsync(MaxValue));
            await wf.CleanupDelayAsync(FromHours(1));
        });
        var first = await cluster.RunAsync(async wf =>
        {
            await Task.WhenAny(wf.CallAsync((Scripted scripted) => scripted.RunAsync(slowToStop)), wf.DelayAsync(FromMinutes(1)));
            wf.ContinueAs((Ledger ledger) => ledger.RunAsync(new() { 7 }, 5));
        });
        await cluster.AdvanceAsync(FromMinutes(2));
        Assert.Equal(WorkflowState.Running, await first.StateAsync());

        await first.CancelAsync();
        await cluster.AdvanceAsync(FromHours(2));

        Assert.Equal(WorkflowState.Cancelled, await first.StateAsync());
        Assert.Equal(["cancelled with 7"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_failed_run_is_found_by_its_key_and_keeps_its_state_when_it_is_retried()
    {
        await using var cluster = StartCluster();
        var ledger = Of(cluster.Client);
        foreach (var entry in Enumerable.Range(1, 3)) await ledger.SignalAsync(Add, entry);
        await ledger.SignalAsync(Finish, "flaky");
        await cluster.SettleAsync();
        var failed = (await cluster.Client.FindAsync("ledger"))!;
        Assert.Equal(WorkflowState.Failed, await failed.StateAsync());

        var firstId = (await failed.StatusAsync()).Chain.FirstId;
        var wrongRun = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.RetryAsync(new() { WorkflowId = firstId }));
        var ended = await Assert.ThrowsAsync<SwimException>(() => ledger.SignalAsync(Add, 4));
        Assert.EndsWith($"swim retry {failed.Id}", wrongRun.Message, StringComparison.Ordinal);
        Assert.EndsWith($"{failed.Id} is FAILED.", ended.Message, StringComparison.Ordinal);

        await cluster.Client.RetryAsync(new() { WorkflowId = failed.Id });
        await cluster.SettleAsync();

        Assert.Equal([1, 2, 3], await ledger.AskAsync(Read));
    }

    [Fact]
    public async Task A_run_that_has_continued_cannot_be_rolled_back()
    {
        await using var cluster = StartCluster();
        var first = await Of(cluster.Client, signalsPerRun: 1).StartAsync();
        await first.AskAsync(Append, 1);
        await cluster.SettleAsync();

        var error = await Assert.ThrowsAsync<SwimException>(() => first.RollbackAsync());

        Assert.Equal(("WORKFLOW_CONTINUED", WorkflowState.Succeeded), (error.Code, (await cluster.Client.GetAsync(first.Id)).State));
    }

    [Fact]
    public async Task The_first_run_is_deleted_only_after_the_newest()
    {
        await using var cluster = StartCluster();
        var ledger = Of(cluster.Client, signalsPerRun: 1);
        var first = await ledger.StartAsync();
        await ledger.SignalAsync(Add, 1);
        await ledger.SignalAsync(Finish, "done");
        await cluster.SettleAsync();
        var newest = await ledger.StartAsync();

        var kept = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.DeleteAsync(new() { WorkflowId = first.Id }));
        await cluster.Client.DeleteAsync(new() { WorkflowId = newest.Id });
        await cluster.Client.DeleteAsync(new() { WorkflowId = first.Id });

        Assert.Equal("WORKFLOW_CONTINUED", kept.Code);
        Assert.Contains(newest.Id, kept.Message, StringComparison.Ordinal);
        Assert.Equal(SwimErrorCodes.WorkflowEnded, (await Assert.ThrowsAsync<SwimException>(() => ledger.SignalAsync(Add, 2))).Code);
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task An_idle_entity_outlives_the_retention_of_its_finished_runs()
    {
        await using var cluster = StartCluster();
        var first = await Of(cluster.Client, signalsPerRun: 1).StartAsync();
        foreach (var entry in Enumerable.Range(1, 3)) await first.SignalAsync(Add, entry);
        await cluster.SettleAsync();
        var second = (await cluster.Client.GetAsync(first.Id)).Chain.NextId;

        await cluster.AdvanceAsync(FromDays(40));

        await Assert.ThrowsAsync<SwimException>(() => cluster.Client.GetAsync(second));
        await cluster.Client.Workflow(first.Id).SignalAsync(Add, 4);
        await cluster.Client.Workflow(first.Id).SignalAsync(Add, 5, "own");
        Assert.Equal([1, 2, 3, 4, 5], await Of(cluster.Client).AskAsync(Read));
    }

    [Fact]
    public async Task A_caller_that_follows_is_told_when_the_node_would_skip_runs()
    {
        await using var cluster = StartCluster();
        var first = await Of(cluster.Client, signalsPerRun: 1).StartAsync();
        foreach (var entry in Enumerable.Range(1, 3)) await first.SignalAsync(Add, entry);
        await cluster.SettleAsync();
        var chain = (await cluster.Client.GetAsync(first.Id)).Chain;
        await cluster.Client.DeleteAsync(new() { WorkflowId = chain.NextId });
        var request = new V1.SignalWorkflowRequest { WorkflowId = first.Id, Name = Add.Name, PayloadJson = "4", EventId = "own" };

        var told = await Assert.ThrowsAsync<SwimException>(() => SendOnceAsync(new(request) { CallerFollows = true }));
        var followed = await SendOnceAsync(request);

        Assert.Equal((chain.NewestId, chain.NewestId, false), (told.Successor, followed.WorkflowId, followed.Existing));

        Task<V1.SignalWorkflowResponse> SendOnceAsync(V1.SignalWorkflowRequest message) => cluster.Client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).SignalWorkflowAsync(message, call), Zero, CancellationToken.None);
    }

    [Fact]
    public async Task A_later_run_with_a_reusable_key_waits_for_the_whole_chain()
    {
        await using var cluster = StartCluster();
        var options = new JobOptions { Key = "turns", IfKeyExists = KeyRule.SkipUntilStarted };
        var first = (await cluster.Client.EnqueueAsync((Ledger ledger) => ledger.RunAsync(new(), 1), options)).Workflow;
        await first.SignalAsync(Add, 1);
        await cluster.SettleAsync();
        var next = (await cluster.Client.EnqueueAsync((Ledger ledger) => ledger.RunAsync(new(), 9), options)).Workflow;

        await first.SignalAsync(Add, 2);
        await cluster.SettleAsync();
        Assert.Equal(0, (await cluster.Client.GetStatusAsync(new() { WorkflowId = next.Id })).StepCount);

        await first.SignalAsync(Finish, "done");
        Assert.Empty(await next.AskAsync(Read));
    }

    [Fact]
    public async Task The_arguments_are_read_when_the_method_returns()
    {
        await using var cluster = StartCluster();
        var first = await cluster.RunAsync(static async wf =>
        {
            List<int> entries = [1];
            try
            {
                wf.ContinueAs((Ledger ledger) => ledger.RunAsync(entries, 5));
            }
            finally
            {
                entries = [.. entries, await wf.CallAsync((Tools tools) => tools.Echo(2))];
            }
        });

        Assert.Equal([1, 2], await first.AskAsync(Read));
    }

    [Fact]
    public async Task The_error_for_an_oversized_argument_names_ContinueAs()
    {
        await using var cluster = StartCluster();
        var oversized = new string('x', 3 << 20);

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(wf =>
        {
            wf.ContinueAs((Scripted scripted) => scripted.RunAsync(oversized));
            return Task.CompletedTask;
        }));

        Assert.Matches(@"ContinueAs at ContinueTests\.cs:\d+ .* more than 2 MiB", blocked.Message);
    }

    [Fact]
    public async Task A_child_workflow_cannot_continue()
    {
        await using var cluster = StartCluster();
        var child = Scripted.Child(static wf =>
        {
            wf.ContinueAs((Ledger ledger) => ledger.RunAsync(new(), 1));
            return Task.CompletedTask;
        });

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(
            () => cluster.RunAsync(wf => wf.CallAsync((Scripted scripted) => scripted.RunAsync(child))));

        Assert.Matches("INVALID_STEP: .*child workflow", blocked.Message);
    }

    [Fact]
    public async Task An_entity_checks_that_its_key_belongs_to_a_chain_that_its_method_started()
    {
        await using var cluster = StartCluster();
        await Of(cluster.Client).StartAsync();
        var becomesLedger = Scripted.Child(static wf =>
        {
            wf.ContinueAs((Ledger ledger) => ledger.RunAsync(new() { 7 }, 5));
            return Task.CompletedTask;
        });

        var taken = await Assert.ThrowsAsync<SwimException>(() => EntityOf("ledger").SignalAsync(Add, 1));
        await EntityOf("other").StartAsync();
        await cluster.SettleAsync();

        Assert.Equal("KEY_TAKEN", taken.Code);
        Assert.Equal([7], await EntityOf("other").AskAsync(Read));

        SwimEntity EntityOf(string key) => cluster.Client.Entity(key, (Scripted scripted) => scripted.RunAsync(becomesLedger));
    }

    [Fact]
    public async Task An_entity_rejects_options_and_lambdas_that_cannot_work()
    {
        await using var cluster = StartCluster();
        var handler = cluster.Client.Entity("release", (Tools tools) => tools.ReleaseAsync(new(1, "", Array.Empty<string>())));

        Assert.Throws<ArgumentException>("options", () => Of(cluster.Client, options: new() { IfKeyExists = KeyRule.Replace }));
        Assert.Throws<ArgumentException>("key", () => cluster.Client.Entity("", (Ledger ledger) => ledger.RunAsync(new(), 1)));
        await Assert.ThrowsAsync<ArgumentException>(() => handler.SignalAsync(Add, 1));
    }
}
