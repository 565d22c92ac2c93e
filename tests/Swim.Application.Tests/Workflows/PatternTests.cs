using System.Runtime.CompilerServices;
using Swim.Client.Workflows;
using static Swim.Application.Tests.Workflows.MethodCluster;

namespace Swim.Application.Tests.Workflows;

/// <summary>Covers waits that may expire, and loops with a limit.</summary>
public sealed class PatternTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_wait_tells_a_default_payload_from_a_timeout()
    {
        await using var cluster = Start();
        var run = await RunForTextAsync(cluster, static async wf =>
            $"{await wf.TryWaitForAsync(Scripted.Number, Hour)} {await wf.TryWaitForAsync(Scripted.Number, Hour)}");

        await run.SignalAsync(Scripted.Number, 0);
        await cluster.AdvanceAsync(Hour);

        Assert.Equal("(True, 0) (False, 0)", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_deadline_that_has_passed_takes_a_stored_signal_and_then_expires()
    {
        await using var cluster = Start();
        var run = await RunForTextAsync(cluster, static async wf =>
        {
            await wf.DelayAsync(Hour);
            var stored = await wf.TryWaitForAsync(Scripted.Number, DateTimeOffset.MinValue);

            // As a TimeSpan, one millisecond ago would mean no timeout.
            return $"{stored} {await wf.TryWaitForAsync(Scripted.Number, wf.Now.AddMilliseconds(-1))}";
        });

        await run.SignalAsync(Scripted.Number, 5);
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal("(True, 5) (False, 0)", await run.ResultAsync<string>());
    }

    [Theory, InlineData("sign-off", true), InlineData("approval", false)]
    public async Task The_mark_of_an_event_says_whether_it_is_an_approval(string name, bool isApproval)
    {
        await using var cluster = Start();

        await cluster.RunAsync(wf => wf.WaitForAsync(new SwimEvent<int>(name) { IsApproval = isApproval }));

        Assert.Equal(isApproval, (await cluster.Client.ListAsync(new() { Details = true })).Workflows[0].Details.Waits[0].Approval);
    }

    [Fact]
    public async Task A_cancel_is_no_timeout_of_a_wait()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(static async wf =>
        {
            await wf.TryWaitForAsync(Scripted.Number, DateTimeOffset.MaxValue);
            wf.SetStatus("went on");
        });

        Assert.StartsWith("PatternTests.cs:", (await cluster.Client.GetStatusAsync(new() { WorkflowId = run.Id })).OpenSteps[0].Source);
        await run.CancelAsync();

        Assert.Equal(WorkflowState.Cancelled, (await run.EndAsync()).State);
        Assert.Null(await run.StatusAsync<string>());
    }

    [Fact]
    public async Task A_slow_item_holds_up_no_other_and_results_keep_their_order()
    {
        await using var cluster = Start();
        var run = await RunForTextAsync(cluster, static async wf =>
            string.Join(' ', await wf.MapAsync([1, 2, 3], 2, item => WaitAsync(wf, item))));

        Assert.Equal(["number/1", "number/2"], await OpenStepsAsync(cluster, run));
        await run.SignalAsync(Scripted.Number.For(2), 20);
        await cluster.RestartAsync();
        Assert.Equal(["number/1", "number/3"], await OpenStepsAsync(cluster, run));
        await run.SignalAsync(Scripted.Number.For(3), 30);
        await run.SignalAsync(Scripted.Number.For(1), 10);

        Assert.Equal("10 20 30", await run.ResultAsync<string>());
    }

    [Theory, InlineData(0, 1), InlineData(3, int.MaxValue), InlineData(50_000, 1)]
    public async Task Items_need_not_make_steps(int count, int limit)
    {
        await using var cluster = Start();

        var run = await RunForTextAsync(cluster, async wf =>
            $"{(await wf.MapAsync(Enumerable.Repeat(1, count), limit, Task.FromResult)).Sum()}");

        Assert.Equal($"{count}", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task After_a_failure_the_begun_items_end_and_no_other_begins()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(static wf => wf.ForEachAsync([1, 2, 3, 4], 3, async item =>
        {
            if (await WaitAsync(wf, item) < 0) throw new TaskFailedException($"ITEM_{item}", "It is negative.");
        }));

        await run.SignalAsync(Scripted.Number.For(2), -1);
        await cluster.SettleAsync();
        await run.SignalAsync(Scripted.Number.For(3), 1);
        Assert.Equal(["number/1"], await OpenStepsAsync(cluster, run));
        await run.SignalAsync(Scripted.Number.For(1), -1);

        Assert.Contains("ITEM_2", (await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync())).Message);
    }

    [Fact]
    public async Task After_a_cancel_the_begun_items_clean_up()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(static wf => wf.ForEachAsync([1, 2, 3], 2, async item =>
        {
            try
            {
                await WaitAsync(wf, item);
            }
            finally
            {
                for (var round = 0; round < item; round++) await wf.CallAsync((Tools t) => t.Note($"{item}"), new() { Cleanup = true });
            }
        }));

        await run.CancelAsync();

        Assert.Equal(WorkflowState.Cancelled, (await run.EndAsync()).State);
        Assert.Equal(["1", "2", "2"], cluster.Effects().Done.Order());
    }

    [Fact]
    public async Task A_bug_in_one_item_blocks_the_run_while_another_is_open()
    {
        await using var cluster = Start();

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(static wf =>
            wf.MapAsync([1, 0], 2, async item => item > 0 ? await WaitAsync(wf, item) : 1 / await wf.CallAsync((Tools t) => t.Echo(0)))));

        Assert.Contains("DivideByZeroException at PatternTests.cs:", blocked.Message);
    }

    [Fact]
    public async Task A_limit_below_one_blocks_the_run()
    {
        await using var cluster = Start();

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(static async wf =>
        {
            await wf.CallAsync((Tools t) => t.Echo(0));
            await wf.ForEachAsync([1], 0, item => WaitAsync(wf, item));
        }));

        Assert.Matches("ArgumentOutOfRangeException at PatternTests.cs:.*limit", blocked.Message);
    }

    private static Task<WorkflowHandle> RunForTextAsync(
        SwimTestCluster cluster, Func<WorkflowContext, Task<string>> body, [CallerMemberName] string name = "") =>
        cluster.RunAsync(body, name: name);

    private static Task<int> WaitAsync(WorkflowContext wf, int item) => wf.WaitForAsync(Scripted.Number.For(item));

    private static async Task<IEnumerable<string>> OpenStepsAsync(SwimTestCluster cluster, WorkflowHandle run)
    {
        await cluster.SettleAsync();
        return (await cluster.Client.GetStatusAsync(new() { WorkflowId = run.Id })).OpenSteps.Select(static step => step.Name);
    }
}
