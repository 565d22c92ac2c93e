using Swim.Client.Workflows;
using static Swim.Application.Tests.Workflows.ChildTests;

namespace Swim.Application.Tests.Workflows;

public sealed class RunRetryTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Each_retry_repeats_only_the_failed_step_under_its_key_also_in_a_child_and_a_flow(int nodes)
    {
        await using var cluster = MethodCluster.Start(new() { Nodes = nodes });
        var flaky = Flow.Step((Tools t, int n) => t.Flaky(n));
        var child = Scripted.Child(async wf =>
        {
            await wf.CallAsync((Tools t) => t.Note("once"));
            await wf.CallAsync((Tools t) => t.Flaky(2));
            await wf.CallAsync("flow", flaky, 3);
        });
        var run = await cluster.RunAsync(async wf =>
        {
            await wf.CallAsync((Tools t) => t.Flaky(1));
            await CallAsync(wf, child);
        });

        for (var retries = 0; retries < 3; retries++)
        {
            Assert.Equal(WorkflowState.Failed, await run.StateAsync());
            await cluster.Client.RetryAsync(new() { WorkflowId = run.Id });
            await cluster.SettleAsync();
        }

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        Assert.Equal(["flaky 1", "once", "flaky 2", "flaky 3"], cluster.Effects().Done);
        Assert.Equal(7, cluster.Effects().Attempts);
    }

    [Fact]
    public async Task An_expired_wait_begins_anew_and_signals_since_the_last_call_come_again()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(async wf =>
            await BookAsync(wf, $"{await wf.WaitForAsync(Scripted.Number)}{await wf.WaitForAsync(Scripted.Number, TimeSpan.FromDays(1))}"));
        await run.SignalAsync(Scripted.Number, 4);
        await cluster.AdvanceAsync(TimeSpan.FromDays(1.5));

        await cluster.Client.RetryAsync(new() { WorkflowId = run.Id });
        await run.SignalAsync(Scripted.Number, 2);
        await cluster.SettleAsync();

        Assert.Equal(["42"], cluster.Effects().Done);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_retry_of_a_cancel_that_has_kept_the_effects_undoes_nothing_of_a_grandchild(bool isForced)
    {
        await using var cluster = MethodCluster.Start(new() { Nodes = 3 });
        var grandchild = Scripted.Child(async wf =>
        {
            await BookAsync(wf, "seat");
            await wf.DelayAsync(TimeSpan.FromDays(1));
        });
        var child = Scripted.Child(wf => CallAsync(wf, grandchild));
        var run = await cluster.RunAsync(wf => CallAsync(wf, child));
        await (isForced ? run.ForceCancelAsync(keepEffects: true) : run.CancelKeepingEffectsAsync());
        await cluster.SettleAsync();

        await cluster.Client.RetryAsync(new() { WorkflowId = run.Id });
        await cluster.AdvanceAsync(TimeSpan.FromDays(2));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        Assert.Equal(["seat"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_run_that_was_cancelled_during_its_delay_is_retried()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(wf => BookAsync(wf, "seat"), new() { Delay = TimeSpan.FromHours(1) });
        await run.CancelAsync();
        await cluster.SettleAsync();

        await cluster.Client.RetryAsync(new() { WorkflowId = run.Id });
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Equal(["seat"], cluster.Effects().Done);
    }

    [Theory]
    [InlineData(true, "rolled back")]
    [InlineData(false, "has made a call after step-1")]
    public async Task A_retry_is_refused_after_an_undo_or_a_later_call_of_a_child(bool hasUndo, string why)
    {
        await using var cluster = MethodCluster.Start();
        var child = Scripted.Child(async wf =>
        {
            if (hasUndo) await BookAsync(wf, "seat");
            var failed = await Task.WhenAny(wf.CallAsync((Tools t) => t.Flaky(1)));
            if (!hasUndo) await wf.CallAsync((Tools t) => t.Note("sorry"));
            await failed;
        });
        var run = await cluster.RunAsync(wf => CallAsync(wf, child));

        var refusal = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.RetryAsync(new() { WorkflowId = run.Id }));

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }
}
