using Swim.Client.Workflows;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.Entities.Wallet;

namespace Swim.Application.Tests.Workflows.Entities;

/// <summary>Signals, requests and jobs that one workflow method sends to another.</summary>
public sealed class MessageTests
{
    [Fact]
    public async Task A_run_that_continues_while_it_is_paused_delivers_its_messages_and_can_be_resumed()
    {
        await using var cluster = StartCluster(more: static swim => swim.AddWorkflows<Forwarder>());
        var run = await cluster.Client.EnqueueAsync<Forwarder>(f => f.RunAsync(1));
        await cluster.SettleAsync();

        var signal = run.SignalAsync(Deposit, 7);
        var pause = cluster.Client.PauseAsync(new() { WorkflowId = run.Id });
        await Task.WhenAll(signal, pause);
        await cluster.SettleAsync();
        await cluster.Client.ResumeAsync(new() { WorkflowId = run.Id });
        await run.SignalAsync(Deposit, 8);
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal([7, 8], await Of(cluster.Client).AskAsync(Read));
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task Messages_start_the_entity_and_arrive_once_and_in_order_across_its_runs(int nodes)
    {
        await using var cluster = StartCluster(new() { Nodes = nodes });

        var run = await cluster.RunForTextAsync(async wf =>
        {
            var sent = Enumerable.Range(1, 20)
                .Select(amount => amount % 2 == 0 ? Of(wf).SignalAsync(Deposit, amount) : Of(wf).AskAsync(Add, amount));
            await Task.WhenAll(sent);
            return $"{await Of(wf).AskAsync(Add, 21)}";
        });

        Assert.Equal("21", await run.ResultAsync<string>());
        Assert.Equal(Enumerable.Range(1, 21), await Of(cluster.Client).AskAsync(Read));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public Task Equal_messages_each_count_once_under_random_faults() =>
        SwimTestCluster.ExploreAsync(3, new() { Nodes = 3, RandomFaults = true }, async options =>
        {
            await using var cluster = StartCluster(options);
            var name = Scripted.Child(async wf =>
            {
                for (var count = 0; count < 5; count++)
                {
                    await Of(wf).AskAsync(Add, 1);
                    await wf.CallAsync((Tools t) => t.Echo(count));
                    await Of(wf).SignalAsync(Deposit, 1);
                }
            });

            var runs = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => cluster.Client.EnqueueAsync<Scripted>(s => s.RunAsync(name))));
            foreach (var run in runs) await run.ResultAsync<string>();

            Assert.Equal(30, (await Of(cluster.Client).AskAsync(Read)).Count);
        });

    [Fact]
    public async Task A_request_that_waits_through_a_restart_and_many_runs_of_its_recipient_is_handled_once()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await cluster.RunForTextAsync(async wf =>
        {
            _ = Of(wf).AskAsync(Sleep, FromHours(1));
            for (var amount = 0; amount < 10; amount++) _ = Of(wf).SignalAsync(Deposit, amount);
            return $"{await Of(wf).AskAsync(Add, 10)}";
        });
        await cluster.AdvanceAsync(FromMinutes(1));

        await cluster.KillAsync();
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(FromHours(1));

        Assert.Equal("11", await run.ResultAsync<string>());
        Assert.Equal(Enumerable.Range(0, 11), await Of(cluster.Client).AskAsync(Read));
    }

    [Fact]
    public async Task A_message_is_delivered_although_its_run_returns_at_once()
    {
        await using var cluster = StartCluster();

        var run = await cluster.RunAsync(wf =>
        {
            _ = Of(wf).SignalAsync(Deposit, 1);
            _ = Of(wf).AskAsync(Add, 2);
            _ = wf.EnqueueAsync<Tools>(t => t.Note("job", null));
            return Task.CompletedTask;
        });

        await run.ResultAsync<string>();
        Assert.Equal([1, 2], await Of(cluster.Client).AskAsync(Read));
        Assert.Equal(["job"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_cancelled_run_stops_waiting_for_its_reply_and_can_send_a_cleanup_message()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await cluster.RunAsync(async wf =>
        {
            try
            {
                await Of(wf).AskAsync(Sleep, FromDays(1));
            }
            finally
            {
                await Of(wf, "other").SignalAsync(Deposit, 7, new SendStepOptions { Cleanup = true });
            }
        });

        await run.CancelAsync();
        await cluster.AdvanceAsync(FromSeconds(1));

        Assert.Equal(WorkflowState.Cancelled, await run.StateAsync());
        Assert.Equal([7], await Of(cluster.Client, "other").AskAsync(Read));
    }

    [Theory]
    [InlineData("rejected", "NEGATIVE"), InlineData("no key", "KEY_NOT_FOUND"), InlineData("no id", "NOT_FOUND")]
    [InlineData("finished", "WORKFLOW_ENDED"), InlineData("other kind", "KEY_TAKEN"), InlineData("job", "NOT_A_METHOD")]
    [InlineData("enqueue", "KEY_TAKEN"), InlineData("signal a job", "UNKNOWN_EVENT"), InlineData("approval", "UNCLEAR_ANSWER")]
    public async Task A_message_that_cannot_be_handled_fails_its_step(string problem, string code)
    {
        await using var cluster = StartCluster();
        var job = await cluster.Client.EnqueueAsync<Tools>(t => t.Echo(1), new() { Key = "job", Delay = FromDays(30) });
        var finished = await cluster.RunAsync(static _ => Task.CompletedTask, name: "nothing");
        var asking = await cluster.Client.StartAsync("tasks: [{ id: ask, wait_for: { event: approval } }]");

        var run = await cluster.RunAsync(
            wf => problem switch
            {
                "rejected" => Of(wf).AskAsync(Add, -1),
                "no key" => wf.WorkflowWithKey("nobody").SignalAsync(Deposit, 1),
                "no id" => wf.Workflow(new string('a', 32)).SignalAsync(Deposit, 1),
                "finished" => wf.Workflow(finished.Id).SignalAsync(Deposit, 1),
                "other kind" => Of(wf, "job").SignalAsync(Deposit, 1),
                "signal a job" => wf.Workflow(job.Id).SignalAsync(Deposit, 1),
                "job" => wf.Workflow(job.Id).AskAsync(Add, 1),
                "approval" => wf.Workflow(asking.Id).SignalAsync(new SwimEvent<string>("approval"), "maybe"),
                _ => wf.EnqueueAsync<Tools>(t => t.Note("x", null), new() { Key = "job" }),
            },
            name: problem);

        var status = await run.StatusAsync();
        Assert.Equal((WorkflowState.Failed, code), (status.State, status.Tasks[0].Error.Code));
    }

    [Fact]
    public async Task A_manual_retry_sends_a_failed_message_again_and_no_other()
    {
        await using var cluster = StartCluster();
        var run = await cluster.RunAsync(async wf =>
        {
            await Of(wf).SignalAsync(Deposit, 1);
            await wf.WorkflowWithKey("late").SignalAsync(Deposit, 2);
        });
        Assert.Equal(WorkflowState.Failed, await run.StateAsync());

        await Of(cluster.Client, "late").StartAsync();
        await cluster.Client.RetryAsync(new() { WorkflowId = run.Id });

        await run.ResultAsync<string>();
        Assert.Equal([1], await Of(cluster.Client).AskAsync(Read));
        Assert.Equal([2], await Of(cluster.Client, "late").AskAsync(Read));
    }

    [Fact]
    public async Task The_first_ID_of_a_long_chain_reaches_its_newest_run()
    {
        await using var cluster = StartCluster();
        var first = await Of(cluster.Client).StartAsync();
        for (var amount = 0; amount < 9; amount++) await first.AskAsync(Add, amount);

        var run = await cluster.RunForTextAsync(async wf => $"{await wf.Workflow(first.Id).AskAsync(Add, 9)}");

        Assert.Equal("10", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task An_enqueued_workflow_outlives_its_cancelled_sender_and_has_its_headers()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var later = Scripted.Child(async wf =>
        {
            await wf.DelayAsync(FromHours(1));
            var text = $"{wf.Headers["tenant"]} {wf.Headers["origin"]}";
            await wf.CallAsync((Tools t) => t.Note(text, null));
        });
        var run = await cluster.RunAsync(
            async wf =>
            {
                var options = new JobOptions { Headers = new Dictionary<string, string> { ["origin"] = "step" } };
                wf.SetStatus(await wf.EnqueueAsync<Scripted>(s => s.RunAsync(later), options));
                await wf.DelayAsync(FromDays(1));
            },
            new() { Headers = new Dictionary<string, string> { ["tenant"] = "a", ["origin"] = "client" } });

        await run.CancelAsync();
        await cluster.AdvanceAsync(FromHours(2));

        Assert.Equal(["a step"], cluster.Effects().Done);
        Assert.Equal(WorkflowState.Succeeded, await cluster.Client.Workflow((await run.StatusAsync<string>())!).StateAsync());
    }

    [Fact]
    public async Task Enqueued_jobs_obey_their_key_rules_in_the_order_of_their_steps()
    {
        await using var cluster = StartCluster();
        var debounce = new JobOptions { Key = "debounced", IfKeyExists = KeyRule.Replace, Delay = FromMinutes(1) };

        var run = await cluster.RunForTextAsync(async wf =>
        {
            foreach (var text in "abcde".Select(static letter => $"{letter}"))
                await wf.EnqueueAsync<Tools>(t => t.Note(text, null), debounce);
            var first = await wf.EnqueueAsync<Tools>(t => t.Note("first", null), new() { Key = "once" });
            return $"{first == await wf.EnqueueAsync<Tools>(t => t.Note("second", null), new() { Key = "once" })}";
        });
        await cluster.AdvanceAsync(FromMinutes(2));

        Assert.Equal("True", await run.ResultAsync<string>());
        Assert.Equal(["first", "e"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_paused_run_sends_nothing_until_it_is_resumed()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await cluster.RunAsync(async wf =>
        {
            await wf.DelayAsync(FromMinutes(1));
            await Of(wf).SignalAsync(Deposit, 1);
        });

        await cluster.Client.PauseAsync(new() { WorkflowId = run.Id });
        await cluster.AdvanceAsync(FromMinutes(2));
        Assert.Null(await cluster.Client.FindAsync("wallet"));
        await cluster.Client.ResumeAsync(new() { WorkflowId = run.Id });
        await cluster.AdvanceAsync(FromSeconds(1));

        Assert.Equal([1], await Of(cluster.Client).AskAsync(Read));
    }

    [Fact]
    public async Task Steps_and_explain_name_the_message_and_its_recipient()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await cluster.RunAsync(async wf =>
        {
            await Of(wf).AskAsync(Add, 5);
            await Of(wf).AskAsync(Sleep, FromHours(1));
        });
        await cluster.AdvanceAsync(FromSeconds(1));

        var recipient = (await cluster.Client.FindAsync("wallet"))!.Id;
        var steps = (await cluster.Client.ListStepsAsync(new() { WorkflowId = run.Id })).Steps;
        Assert.Equal(
            [("request add to wallet", V1.WorkflowStepState.Succeeded, "1"),
                ("request sleep to wallet", V1.WorkflowStepState.Waiting, null)],
            steps.Select(static step => (step.Name, step.State, step.Result?.Json)));
        Assert.All(steps, step => Assert.Equal((V1.WorkflowStepKind.Message, recipient), (step.Kind, step.ChildId)));
        var replay = new SwimReplay(static swim => swim.AddWorkflows<Scripted>().AddWorkflows<Wallet>()) { MinRuns = 2 };
        Assert.Empty(await replay.CheckOpenRunsAsync(cluster.Client));
        Assert.Contains($"swim explain {recipient}", $"{await cluster.Client.ExplainAsync(run.Id)}", StringComparison.Ordinal);
    }

    [Theory, InlineData("deadline", "Only a request"), InlineData("namespace", "own namespace")]
    public async Task A_mistake_in_the_code_of_a_message_blocks_the_run(string problem, string text)
    {
        await using var cluster = StartCluster();

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(
            wf => problem switch
            {
                "deadline" => Of(wf).SignalAsync(Deposit, 1, new SendStepOptions { Deadline = wf.Now }),
                _ => wf.EnqueueAsync<Tools>(t => t.Echo(1), new() { Namespace = "other" }),
            },
            name: $"invalid {problem}"));

        Assert.Contains(text, blocked.Message, StringComparison.Ordinal);
    }

    public sealed class Forwarder(WorkflowContext wf)
    {
        [SwimWorkflow("forwarder")]
        public async Task RunAsync(int number)
        {
            _ = Of(wf).SignalAsync(Deposit, await wf.WaitForAsync(Deposit));
            wf.ContinueAs((Forwarder f) => f.RunAsync(number + 1));
        }
    }
}
