using Swim.Client.Workflows;
using static Swim.Application.Tests.Workflows.MethodCluster;

namespace Swim.Application.Tests.Workflows;

public sealed class MethodTests
{
    [Fact]
    public async Task An_approved_order_is_delivered_after_a_restart()
    {
        await using var cluster = Start();
        var run = await cluster.Client.EnqueueAsync((Shop s) => s.CheckoutAsync(Large));
        await cluster.RestartAsync();

        Assert.Equal("awaiting approval", await run.Workflow.StatusAsync<string>());
        var wait = Assert.Single((await cluster.Client.GetStatusAsync(new() { WorkflowId = run.Workflow.Id })).OpenSteps);
        Assert.Matches(@"^approval Shop.cs:\d+$", $"{wait.Name} {wait.Source}");
        await run.Workflow.SignalAsync(Shop.Approved, new Approval(true));

        Assert.Equal(new Receipt("p7", "parcel 7"), await run.ResultAsync());
        Assert.Equal(["charge 2000", "pack piano"], cluster.Effects().Done);
    }

    [Theory, InlineData("REJECTED"), InlineData("TIMEOUT")]
    public async Task An_order_without_approval_is_refunded(string code)
    {
        await using var cluster = Start();
        var run = await cluster.Client.EnqueueAsync((Shop s) => s.CheckoutAsync(Large));
        await cluster.AdvanceAsync(TimeSpan.FromHours(71));
        Assert.Equal(["charge 2000"], cluster.Effects().Done);

        if (code == "REJECTED") await run.Workflow.SignalAsync(Shop.Approved, new Approval(false));
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        var failed = await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync());
        Assert.Equal((WorkflowState.Failed, code), (failed.State, failed.Error?.Code));
        Assert.Equal(["charge 2000", "refund p7"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_delay_wins_a_race_and_a_failed_step_is_caught()
    {
        await using var cluster = Start();
        var order = Small with { Lines = ["rare", "book", "book"] };
        var run = await cluster.Client.EnqueueAsync((Shop s) => s.CheckoutAsync(order));
        await cluster.SettleAsync();
        Assert.Null(await run.Workflow.StatusAsync<string>());

        await cluster.AdvanceAsync(TimeSpan.FromDays(3));

        Assert.Equal(("parcel 7", "NO_ADDRESS"), ((await run.ResultAsync()).Parcel, await run.Workflow.StatusAsync<string>()));
        Assert.Equal(["charge 20", "pack book", "pack book", "pack rare"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_year_passes_on_the_clock_of_the_test()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(async wf =>
        {
            var start = wf.Now;
            for (var month = 1; month <= 12; month++)
            {
                await wf.DelayUntilAsync(start.AddMonths(month));
                await wf.CallAsync((Tools t) => t.Note($"{wf.Now:MM-dd HH:mm}"));
            }
        });

        await cluster.AdvanceAsync(TimeSpan.FromDays(366));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        Assert.Equal(Enumerable.Range(1, 12).Select(static month => $"{(month % 12) + 1:00}-01 00:00"), cluster.Effects().Done);
    }

    [Fact]
    public async Task Each_signal_is_received_once_and_in_order_and_a_cancelled_wait_takes_none()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(async wf =>
        {
            using var stop = new CancellationTokenSource();
            await Task.WhenAny(wf.WaitForAsync(Scripted.Number, cancel: stop.Token), wf.DelayAsync(TimeSpan.FromHours(1)));
            stop.Cancel();
            var seen = new List<int>();
            for (var count = await wf.WaitForAsync(Scripted.Number.For("count")); count > 0; count--)
                seen.Add(await wf.WaitForAsync(Scripted.Number));
            wf.SetStatus(seen);
        });
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));

        foreach (var (id, value) in new[] { ("z", "5"), ("z", "5"), ("y", "5"), ("x", "6"), ("w", "7") })
            await cluster.Client.SignalAsync(new() { WorkflowId = run.Id, Name = "number", EventId = id, PayloadJson = value });
        await run.SignalAsync(Scripted.Number.For("count"), 3);
        await run.ResultAsync();

        Assert.Equal([5, 5, 6], await run.StatusAsync<List<int>>());
        Assert.Equal("w", Assert.Single((await cluster.Client.GetStatusAsync(new() { WorkflowId = run.Id })).UnreceivedEvents).EventId);
    }

    [Theory, InlineData(WorkflowState.Cancelled), InlineData(WorkflowState.Failed)]
    public async Task A_cancel_or_timeout_runs_the_clean_up_and_then_the_undos_in_reverse(WorkflowState end)
    {
        await using var cluster = Start();
        string[] notes = ["$INPUT", "${{ 1 }}"];
        var run = await cluster.RunAsync(
            async wf =>
            {
                await wf.CallAsync((Tools t) => t.Note("hold"), undo: t => t.Note("let go"));
                await wf.CallAsync((Tools t) => t.Echo(12), undo: (t, seat) => t.ReleaseAsync(new Booking(seat, "Ada", notes)));
                try
                {
                    await wf.DelayAsync(TimeSpan.MaxValue);
                }
                finally
                {
                    await wf.CallAsync((Tools t) => t.Note($"{wf.CancellationToken.IsCancellationRequested}"), new() { Cleanup = true });
                    await wf.CallAsync((Tools t) => t.Note("refused"));
                }
            },
            new() { Timeout = TimeSpan.FromDays(30) });

        if (end == WorkflowState.Cancelled) await run.CancelAsync();
        else await cluster.AdvanceAsync(TimeSpan.FromDays(30));

        Assert.Equal(end, (await run.EndAsync()).State);
        Assert.Equal(["hold", "True", "release 12 of Ada: $INPUT,${{ 1 }}", "let go"], cluster.Effects().Done);
    }

    [Fact]
    public async Task Attempts_share_a_key_and_a_new_call_has_its_own()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(async wf =>
        {
            try
            {
                await wf.CallAsync((Tools t) => t.Fail(), new() { Attempts = 3, BackoffPolicy = FlowBackoff.Fixed, JitterPercent = 10 });
            }
            catch (StepFailedException failed) when (failed is { Name: "tools:fail", Code: "DOWN", Message: "It is down." })
            {
                await wf.CallAsync("tools:fail", options: new() { NonRetryable = ["DOWN"] });
            }
        });

        Assert.Equal("DOWN", (await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync())).Error?.Code);
        Assert.Equal((4, 2), (cluster.Effects().Attempts, cluster.Effects().Done.Count));
    }

    [Fact]
    public async Task A_rate_holds_for_each_subject_and_any_tool_can_be_called()
    {
        await using var cluster = Start();
        var limited = new StepOptions
        {
            Rate = (1, TimeSpan.FromHours(1)),
            Concurrency = 1,
            AtMostOnce = true,
            Priority = SwimPriority.High,
            CircuitBreaker = "notes",
        };
        await cluster.RunAsync(async wf =>
        {
            var names = await wf.CallAsync<string>("builtin:echo", new { value = "$a $a b" });
            await Task.WhenAll(names.Split().Select(name => wf.CallAsync((Tools t) => t.Note(name), limited with { LimitBy = name })));
        });

        Assert.Equal(["$a", "b"], cluster.Effects().Done.Order());
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.Equal(3, cluster.Effects().Done.Count);
    }

    [Fact]
    public async Task Steps_and_undos_have_the_headers_and_pass_the_middleware()
    {
        var seen = new List<string>();
        await using var cluster = Start(more: swim => swim.Use((task, next) =>
        {
            seen.Add($"{task.HandlerName} {task.Headers["tenant"]}");
            return next();
        }));

        var run = await cluster.RunAsync(
            async wf =>
            {
                await wf.CallAsync((Tools t) => t.Note($"{wf.Headers["tenant"]} {wf.Namespace} {wf.WorkflowId}"), undo: t => t.Echo(1));
                throw new TaskFailedException("NO", "No.");
            },
            new() { Headers = new Dictionary<string, string> { ["tenant"] = "acme" } });

        Assert.Equal(["tools:note acme", "tools:echo acme"], seen);
        Assert.Equal([$"acme default {run.Id}"], cluster.Effects().Done);
    }

    [Fact]
    public async Task Values_that_a_node_spells_differently_replay()
    {
        await using var cluster = Start();
        var value = new { z = 1.50m, big = 1e300, tiny = 1e-7, zero = -0.0, all = decimal.MaxValue, text = "é\u2028\"😀", a = (int?)null };

        var run = await cluster.RunAsync(wf => wf.CallAsync("builtin:echo", new { value }));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
    }
}
