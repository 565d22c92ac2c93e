using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows;

public sealed class ChildTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_child_that_fails_is_undone_before_its_parent_calls_again(int nodes)
    {
        await using var cluster = MethodCluster.Start(new() { Nodes = nodes });
        var child = Scripted.Child(async wf =>
        {
            await BookAsync(wf, "seat");
            throw new TaskFailedException("FULL", "No room.");
        });

        var run = await cluster.RunAsync(async wf =>
        {
            for (var round = 0; round < 2; round++)
                Assert.Equal("FULL", (await Assert.ThrowsAsync<StepFailedException>(() => CallAsync(wf, child))).Code);
        });

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        Assert.Equal(["seat", "undo seat", "seat", "undo seat"], cluster.Effects().Done);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_child_that_has_succeeded_is_undone_only_by_the_undo_of_its_call(bool byHand)
    {
        await using var cluster = MethodCluster.Start();
        var child = Scripted.Child(BookSeatAsync);

        var run = await cluster.RunAsync(async wf =>
        {
            await BookAsync(wf, "first");
            await wf.CallAsync((Scripted s) => s.RunAsync(child), undo: (Tools t, string? ticket) => t.Note(ticket!));
            await BookAsync(wf, "last");
            if (!byHand) throw new TaskFailedException("NO", "No.");
        });
        if (byHand) await run.RollbackAsync();
        await cluster.SettleAsync();

        Assert.Equal(["first", "seat", "last", "undo last", "ticket", "undo first"], cluster.Effects().Done);

        static async Task<string> BookSeatAsync(WorkflowContext wf)
        {
            await BookAsync(wf, "seat");
            return "ticket";
        }
    }

    [Theory]
    [InlineData("cancel", "outer,inner,finally,undo inner,undo outer")]
    [InlineData("timeout", "outer,inner,finally,undo inner,undo outer")]
    [InlineData("force", "outer,inner,undo inner,undo outer")]
    [InlineData("keep", "outer,inner")]
    public async Task A_stop_reaches_a_grandchild(string stop, string done)
    {
        await using var cluster = MethodCluster.Start(new() { Nodes = 3 });
        var grandchild = Scripted.Child(async wf =>
        {
            try
            {
                await BookAsync(wf, "inner");
                await wf.WaitForAsync(Scripted.Number);
            }
            finally
            {
                await wf.CallAsync((Tools t) => t.Note("finally"), new() { Cleanup = true });
            }
        });
        var child = Scripted.Child(wf => CallAsync(wf, grandchild));
        var run = await cluster.RunAsync(async wf =>
        {
            await BookAsync(wf, "outer");
            await wf.CallAsync((Scripted s) => s.RunAsync(child), new() { Timeout = TimeSpan.FromDays(30) });
        });

        if (stop == "timeout") await cluster.AdvanceAsync(TimeSpan.FromDays(31));
        else if (stop == "cancel") await run.CancelAsync();
        else await run.ForceCancelAsync(keepEffects: stop == "keep");
        await cluster.SettleAsync();

        Assert.Equal(done.Split(','), cluster.Effects().Done);
        Assert.Equal(stop == "timeout" ? WorkflowState.Failed : WorkflowState.Cancelled, await run.StateAsync());
    }

    [Fact]
    public async Task A_child_takes_the_signals_that_are_sent_to_its_own_id()
    {
        await using var cluster = MethodCluster.Start();
        var child = Scripted.Child(async wf =>
        {
            await wf.CallAsync((Tools t) => t.Note(wf.WorkflowId));
            await BookAsync(wf, $"{await wf.WaitForAsync(Scripted.Number)}");
        });
        var run = await cluster.RunAsync(wf => CallAsync(wf, child));

        await run.SignalAsync(Scripted.Number, 1);
        await cluster.Client.Workflow(cluster.Effects().Done[0]).SignalAsync(Scripted.Number, 2);
        await cluster.SettleAsync();

        Assert.Equal("2", cluster.Effects().Done[1]);
        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
    }

    [Fact]
    public async Task A_flow_is_one_step_with_its_result_its_undo_and_the_error_of_its_task()
    {
        await using var cluster = MethodCluster.Start();
        var echo = Flow.Step((Tools t, int n) => t.Echo(n));

        var run = await cluster.RunAsync(async wf =>
        {
            var (left, _) = await wf.CallAsync("both", echo.Zip(echo), 7);
            await wf.CallAsync("twice", echo.Then(echo), left, undo: (IBank b, int total) => b.ChargeAsync(1, total));
            await wf.CallAsync("failing", echo.Then(Flow.Step((Tools t, int n) => t.Flaky(n))), 1);
        });

        Assert.Equal(["flaky 1", "charge 7"], cluster.Effects().Done);
        Assert.Equal("DOWN", (await run.StatusAsync()).Tasks[0].Error.Code);
    }

    [Fact]
    public async Task Each_call_of_a_flow_needs_its_own_signal()
    {
        await using var cluster = MethodCluster.Start();
        var flow = Flow.Identity<int>().WaitFor(Scripted.Number);
        var run = await cluster.RunAsync(async wf =>
            await BookAsync(wf, $"{await wf.CallAsync("ask", flow, 1)}{await wf.CallAsync("ask", flow, 2)}"));

        foreach (var number in new[] { 4, 2 })
        {
            var open = Assert.Single((await cluster.Client.GetStatusAsync(new() { WorkflowId = run.Id })).OpenSteps);
            await cluster.Client.Workflow(open.ChildId).SignalAsync(Scripted.Number, number);
            await cluster.SettleAsync();
        }

        Assert.Equal(["42"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_child_whose_undo_has_failed_says_so_to_its_parent()
    {
        await using var cluster = MethodCluster.Start();
        var child = Scripted.Child(async wf =>
        {
            await wf.CallAsync((Depot d) => d.SendAsync(1), undo: (d, _) => d.SayLateAsync(1));
            throw new TaskFailedException("FULL", "No room.");
        });

        var run = await cluster.RunAsync(wf => CallAsync(wf, child));
        await cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal("ROLLBACK_FAILED", (await run.StatusAsync()).Tasks[0].Error.Code);
    }

    [Fact]
    public async Task An_endless_recursion_of_children_blocks_the_deepest()
    {
        await using var cluster = MethodCluster.Start();

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(wf => CallAsync(wf, "deep"), name: "deep"));

        Assert.Contains("100 children deep", blocked.Message, StringComparison.Ordinal);
    }

    internal static Task CallAsync(WorkflowContext wf, string child) => wf.CallAsync((Scripted s) => s.RunAsync(child));

    internal static Task BookAsync(WorkflowContext wf, string what) => wf.CallAsync((Tools t) => t.Note(what), undo: t => t.Note("undo " + what));
}
