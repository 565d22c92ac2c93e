using Swim.Client.Workflows;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.MethodCluster;
using static Swim.Application.Tests.Workflows.Scripted;

namespace Swim.Application.Tests.Workflows;

public sealed class SignalOrderTests
{
    private static readonly int[] BidMinutes = [55, 58, 70, 85];

    [Theory, InlineData("deadline"), InlineData("remaining time"), InlineData("race"), InlineData("race with remaining time")]
    public async Task A_busy_method_receives_only_the_signals_from_before_its_deadline(string form)
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(AuctionAsync);

        await BidAsync(cluster, run);

        Assert.Equal("55 58", await run.ResultAsync<string>());

        async Task<string> AuctionAsync(WorkflowContext wf)
        {
            var (closes, bids) = (wf.Now.AddHours(1), new List<int>());
            while (await NextAsync(wf, closes, form) is (true, var bid))
            {
                bids.Add(bid);
                await wf.DelayAsync(FromMinutes(20));
            }

            return string.Join(' ', bids);
        }
    }

    [Fact]
    public async Task A_timer_does_not_overtake_signals_that_piled_up_before_it()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(AuctionAsync);
        await cluster.Client.PauseAsync(new() { WorkflowId = run.Id });
        await BidAsync(cluster, run);

        await cluster.Client.ResumeAsync(new() { WorkflowId = run.Id });

        Assert.Equal("55 58", await run.ResultAsync<string>());

        static async Task<string> AuctionAsync(WorkflowContext wf)
        {
            var (closed, bids) = (wf.DelayAsync(FromHours(1)), new List<int>());
            while (await Task.WhenAny(closed, wf.WaitForAsync(Number)) is Task<int> bid) bids.Add(await bid);
            return string.Join(' ', bids);
        }
    }

    [Fact]
    public async Task Delays_that_have_passed_finish_in_the_order_of_their_deadlines()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(RaceAsync);

        Assert.Equal("2", await run.ResultAsync<string>());

        static async Task<string> RaceAsync(WorkflowContext wf)
        {
            Task[] delays = [wf.DelayAsync(Zero), wf.DelayUntilAsync(wf.Now.AddDays(-1)), wf.DelayAsync(MinValue)];
            return $"{Array.IndexOf(delays, await Task.WhenAny(delays))}";
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_cancelled_wait_that_wins_a_race_is_not_taken_for_its_signal(bool passesToken)
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(ApproveAsync);

        await run.CancelAsync();
        await cluster.SettleAsync();

        Assert.Equal(WorkflowState.Cancelled, await run.StateAsync());

        async Task<string> ApproveAsync(WorkflowContext wf)
        {
            var approval = wf.WaitForAsync(Number, cancel: passesToken ? wf.CancellationToken : default);
            var first = await Task.WhenAny(approval, wf.DelayAsync(FromHours(1)));
            return first == approval ? "approved" : "expired";
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_cancelled_method_that_checks_its_step_or_its_token_keeps_its_result(bool checksToken)
    {
        await using var cluster = Start(more: static swim => swim.AddWorkflows<StatusChecking>().AddWorkflows<TokenChecking>());
        var run = checksToken
            ? await cluster.Client.EnqueueAsync((TokenChecking t) => t.RunAsync())
            : await cluster.Client.EnqueueAsync((StatusChecking s) => s.RunAsync());
        await cluster.SettleAsync();

        await run.Workflow.CancelAsync();

        Assert.Equal("withdrawn", await run.ResultAsync());
    }

    private static async Task BidAsync(SwimTestCluster cluster, WorkflowHandle run)
    {
        foreach (var (minute, previous) in BidMinutes.Zip(BidMinutes.Prepend(0)))
        {
            await cluster.AdvanceAsync(FromMinutes(minute - previous));
            await run.SignalAsync(Number, minute);
        }

        await cluster.AdvanceAsync(FromHours(2));
    }

    private static async Task<(bool Received, int Bid)> NextAsync(WorkflowContext wf, DateTimeOffset closes, string form)
    {
        if (form == "deadline") return await wf.TryWaitForAsync(Number, closes);
        if (form == "remaining time") return await wf.TryWaitForAsync(Number, closes - wf.Now);
        using var race = new CancellationTokenSource();
        var closed = form == "race" ? wf.DelayUntilAsync(closes, race.Token) : wf.DelayAsync(closes - wf.Now, race.Token);
        var bid = wf.WaitForAsync(Number, cancel: race.Token);
        var first = await Task.WhenAny(bid, closed);
        race.Cancel();
        return first == bid ? (true, await bid) : (false, 0);
    }

    public sealed class StatusChecking(WorkflowContext wf)
    {
        [SwimWorkflow("status-checking")]
        public async Task<string> RunAsync()
        {
            var first = await Task.WhenAny(wf.WaitForAsync(Number), wf.DelayAsync(FromHours(1)));
            return first.IsCanceled ? "withdrawn" : "decided";
        }
    }

    public sealed class TokenChecking(WorkflowContext wf)
    {
        [SwimWorkflow("token-checking")]
        public async Task<string> RunAsync()
        {
            await Task.WhenAny(wf.WaitForAsync(Number), wf.DelayAsync(FromHours(1)));
            return wf.CancellationToken.IsCancellationRequested ? "withdrawn" : "decided";
        }
    }
}
