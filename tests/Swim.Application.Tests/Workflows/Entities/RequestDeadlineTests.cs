using Swim.Client.Workflows;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.Entities.Wallet;

namespace Swim.Application.Tests.Workflows.Entities;

/// <summary>The deadlines of requests, and of conditions.</summary>
public sealed class RequestDeadlineTests
{
    [Theory, InlineData(1), InlineData(3)]
    public async Task A_request_that_cannot_start_by_its_deadline_is_never_handled(int nodes)
    {
        await using var cluster = StartCluster(new() { Nodes = nodes });
        var wallet = Of(cluster.Client);
        await wallet.SignalAsync(new SwimEvent<TimeSpan>(Sleep.Name), FromMinutes(10));
        await cluster.SettleAsync();

        var reply = wallet.AskAsync(Add, 1, new AskOptions { Deadline = cluster.Time.GetUtcNow().AddMinutes(1) });
        await cluster.AdvanceAsync(FromSeconds(55));
        Assert.False(reply.IsCompleted);
        await cluster.AdvanceAsync(FromSeconds(10));

        Assert.Equal(SwimErrorCodes.RequestExpired, (await Assert.ThrowsAsync<SwimException>(() => reply)).Code);
        await cluster.AdvanceAsync(FromMinutes(10));
        Assert.Empty(await wallet.AskAsync(Read));
    }

    [Fact]
    public async Task An_expired_request_is_still_expired_when_it_is_repeated_without_a_deadline()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await Of(cluster.Client).StartAsync();
        await run.SignalAsync(new SwimEvent<TimeSpan>(Sleep.Name), FromMinutes(10));
        var first = run.AskAsync(Add, 1, new AskOptions { EventId = "once", Deadline = cluster.Time.GetUtcNow().AddMinutes(1) });
        await cluster.AdvanceAsync(FromMinutes(2));
        await Assert.ThrowsAsync<SwimException>(() => first);

        var repeated = await Assert.ThrowsAsync<SwimException>(() => run.AskAsync(Add, 1, "once"));

        Assert.Equal(SwimErrorCodes.RequestExpired, repeated.Code);
    }

    [Fact]
    public async Task A_request_that_has_started_by_its_deadline_gets_its_reply()
    {
        await using var cluster = StartCluster();
        var run = await Of(cluster.Client).StartAsync();

        var reply = run.AskAsync(Sleep, FromMinutes(5), new AskOptions { Deadline = cluster.Time.GetUtcNow().AddMinutes(1) });
        await cluster.AdvanceAsync(FromMinutes(6));

        Assert.True(await reply);
    }

    [Fact]
    public async Task A_request_expires_without_its_sender_and_across_a_restart()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await Of(cluster.Client).StartAsync();
        await run.SignalAsync(new SwimEvent<TimeSpan>(Sleep.Name), FromMinutes(10));
        using var giveUp = new CancellationTokenSource();
        var reply = run.AskAsync(Add, 1, new AskOptions { Deadline = cluster.Time.GetUtcNow().AddMinutes(1) }, giveUp.Token);
        await cluster.AdvanceAsync(FromSeconds(1));
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reply);
        Assert.Equal(1, (await cluster.Client.GetStatusAsync(new() { WorkflowId = run.Id })).UnreceivedEventCount);
        await run.SignalAsync(Deposit, 2);

        await cluster.KillAsync();
        await cluster.AdvanceAsync(FromMinutes(20));
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal([2], await run.AskAsync(Read));
    }

    [Fact]
    public async Task Deadlines_resolve_a_deadlock_of_two_workflows_without_a_late_effect()
    {
        await using var cluster = StartCluster();
        var (transfer, credit) = (new SwimRequest<string, string>("transfer"), new SwimRequest<int, bool>("credit"));
        foreach (var key in new[] { "a", "b" }) await cluster.RunAsync(ServeAsync, new() { Key = key });
        var (a, b) = ((await cluster.Client.FindAsync("a"))!, (await cluster.Client.FindAsync("b"))!);

        var replies = Task.WhenAll(a.AskAsync(transfer, "b"), b.AskAsync(transfer, "a"));
        await cluster.AdvanceAsync(FromHours(1));
        var outcomes = await replies;

        Assert.Contains(SwimErrorCodes.RequestExpired, outcomes);
        Assert.Equal(outcomes.Count(static outcome => outcome == "sent"), cluster.Effects().Done.Count);

        async Task ServeAsync(WorkflowContext wf)
        {
            wf.On(credit, async amount =>
            {
                await wf.CallAsync((Tools t) => t.Note("credit", null));
                return true;
            });
            wf.On(transfer, async other =>
            {
                await wf.DelayAsync(FromSeconds(1));
                try
                {
                    await wf.WorkflowWithKey(other).AskAsync(credit, 1, new SendStepOptions { Deadline = wf.Now.AddMinutes(1) });
                    return "sent";
                }
                catch (StepFailedException failed)
                {
                    return failed.Code;
                }
            });
            await wf.WaitUntilAsync(static () => false);
        }
    }

    [Theory, InlineData(true, "True"), InlineData(false, "False")]
    public async Task A_late_step_does_not_hide_a_signal_that_came_in_time(bool isApproved, string expected)
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var approved = false;
            var step = wf.DelayAsync(FromMinutes(90));
            wf.On(Deposit, minutes => wf.DelayAsync(FromMinutes(minutes)));
            wf.On(new SwimEvent<bool>("verdict"), verdict => approved = verdict);
            var isInTime = await wf.WaitUntilAsync(() => approved || step.IsCompleted, FromHours(1));
            await step;
            return $"{isInTime}";
        });

        await run.SignalAsync(Deposit, 120);
        await run.SignalAsync(new SwimEvent<bool>("verdict"), isApproved);
        await cluster.AdvanceAsync(FromHours(3));

        Assert.Equal(expected, await run.ResultAsync<string>());
    }

    [Theory, InlineData(30, "True"), InlineData(90, "False"), InlineData(150, "False")]
    public async Task A_step_counts_for_a_condition_only_if_it_finished_by_the_deadline(int minutes, string expected)
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await cluster.RunForTextAsync(
            async wf =>
            {
                var handled = 0;
                wf.On(Scripted.Number, async _ =>
                {
                    await wf.DelayAsync(FromHours(1));
                    handled++;
                });
                var step = wf.DelayAsync(FromMinutes(minutes));
                var isInTime = await wf.WaitUntilAsync(() => step.IsCompleted, FromMinutes(45));
                await wf.DelayAsync(FromDays(1));
                return $"{isInTime} {handled}";
            },
            name: $"step of {minutes}");
        await run.SignalAsync(Scripted.Number, 1);
        await run.SignalAsync(Scripted.Number, 2);

        await cluster.AdvanceAsync(FromHours(3));
        await cluster.KillAsync();
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(FromDays(2));

        Assert.Equal($"{expected} {(minutes == 30 ? 1 : 2)}", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_signal_that_came_in_time_counts_although_its_handler_finishes_after_the_deadline()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var isPaid = false;
            wf.On(Scripted.Number, async _ =>
            {
                await wf.DelayAsync(FromHours(2));
                isPaid = true;
            });
            return $"{await wf.WaitUntilAsync(() => isPaid, FromHours(1))}";
        });

        await run.SignalAsync(Scripted.Number, 1);
        await cluster.AdvanceAsync(FromHours(3));

        Assert.Equal("True", await run.ResultAsync<string>());
    }
}
