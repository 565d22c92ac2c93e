using Swim.Client.Workflows;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.MethodCluster;
using static Swim.Application.Tests.Workflows.Scripted;

namespace Swim.Application.Tests.Workflows.Entities;

public sealed class ConditionTests
{
    private static readonly SwimEvent<int> Other = new("other");

    [Fact]
    public async Task Handlers_run_one_at_a_time_in_the_order_of_their_signals()
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var log = new List<string>();
            wf.On(Number, async number =>
            {
                log.Add($"({number}");
                await wf.DelayAsync(FromMinutes(1));
                log.Add($"{number})");
            });
            wf.On(Other, number => log.Add($"{number}"));
            await wf.WaitUntilAsync(() => log.Contains("5"));
            return string.Join(' ', log);
        });

        foreach (var number in Enumerable.Range(1, 5)) await run.SignalAsync(number is 1 or 3 or 4 ? Number : Other, number);
        await cluster.AdvanceAsync(FromHours(1));

        Assert.Equal("(1 1) 2 (3 3) (4 4) 5", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_handler_that_does_not_await_costs_one_step_however_many_names_there_are()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(static wf =>
        {
            foreach (var name in Enumerable.Range(0, 4)) wf.On(Other.For(name), static _ => { });
            wf.On(Number, static _ => { });
            return wf.WaitUntilAsync(static () => false);
        });

        foreach (var number in Enumerable.Range(0, 10)) await run.SignalAsync(Number, number);
        await cluster.SettleAsync();

        Assert.Equal(5 + 10, (await cluster.Client.GetStatusAsync(new() { WorkflowId = run.Id })).StepCount);
    }

    [Fact]
    public async Task Signals_do_not_extend_the_timeout_and_those_from_before_it_are_all_handled()
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var seen = new List<int>();
            wf.On(Number, async number =>
            {
                await wf.DelayAsync(FromMinutes(40));
                seen.Add(number);
            });
            return $"{await wf.WaitUntilAsync(() => false, FromHours(1))} {string.Join(' ', seen)}";
        });

        foreach (var minute in new[] { 25, 50, 75 })
        {
            await cluster.AdvanceAsync(FromMinutes(25));
            await run.SignalAsync(Number, minute);
        }

        await cluster.AdvanceAsync(FromHours(2));

        Assert.Equal("False 25 50", await run.ResultAsync<string>());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_condition_notices_a_step_that_finishes(bool hasHandler)
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(
            async wf =>
            {
                if (hasHandler) wf.On(Number, static _ => { });
                var step = wf.CallAsync((Tools tools) => tools.Echo(7));
                return $"{await wf.WaitUntilAsync(() => step.IsCompleted, FromDays(1))} {await step}";
            },
            name: $"step {hasHandler}");

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        Assert.Equal("True 7", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task Parallel_conditions_share_the_handlers_and_keep_their_own_timeouts()
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var (sum, start) = (0, wf.Now);
            wf.On(Number, number => sum += number);
            return string.Join(' ', await Task.WhenAll(WaitAsync(5, 9), WaitAsync(100, 1), WaitAsync(100, 4)));

            async Task<string> WaitAsync(int least, int hours) =>
                $"{await wf.WaitUntilAsync(() => sum >= least, FromHours(hours))}@{Math.Round((wf.Now - start).TotalHours)}";
        });

        await cluster.AdvanceAsync(FromHours(2));
        await run.SignalAsync(Number, 5);
        await cluster.AdvanceAsync(FromHours(9));

        Assert.Equal("True@2 False@1 False@4", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_timeout_of_zero_drains_every_name()
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var seen = new List<int>();
            wf.On(Number, seen.Add);
            wf.On(Other, seen.Add);
            await wf.DelayAsync(FromHours(1));
            await wf.WaitUntilAsync(() => false, Zero);
            return string.Join(' ', seen);
        });

        foreach (var number in Enumerable.Range(1, 4)) await run.SignalAsync(number % 2 == 0 ? Number : Other, number);
        await cluster.AdvanceAsync(FromHours(2));

        Assert.Equal("1 2 3 4", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_name_can_be_awaited_directly_after_the_condition_is_met()
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var first = 0;
            wf.On(Other, number => first = number);
            wf.On(Number, static _ => { });
            await wf.WaitUntilAsync(() => first > 0);
            return $"{first} {await wf.WaitForAsync(Number)}";
        });

        await run.SignalAsync(Other, 1);
        await run.SignalAsync(Number, 2);

        Assert.Equal("1 2", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_token_cancels_the_wait_but_only_after_the_running_handler()
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(async wf =>
        {
            using var stop = new CancellationTokenSource();
            var log = "";
            wf.On(Number, async _ =>
            {
                stop.Cancel();
                await wf.DelayAsync(FromMinutes(1));
                log += "handled";
            });
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wf.WaitUntilAsync(() => false, stop.Token));
            return log;
        });

        await run.SignalAsync(Number, 1);
        await cluster.AdvanceAsync(FromHours(1));

        Assert.Equal("handled", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_failure_in_a_handler_affects_only_its_signal()
    {
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(static async wf =>
        {
            var sum = 0;
            wf.On(Number, async number => sum += number * await wf.CallAsync((Tools tools) => tools.Flaky(1)));
            await wf.WaitUntilAsync(() => sum > 0);
            return $"{sum}";
        });

        await run.SignalAsync(Number, 1);
        await run.SignalAsync(Number, 2);

        Assert.Equal("2", await run.ResultAsync<string>());
    }

    [Theory]
    [InlineData("second handler", "INVALID_STEP", "Call On once")]
    [InlineData("wait in handler", "INVALID_STEP", "one at a time")]
    [InlineData("return in handler", "INVALID_STEP", "returned while the handler for 'number'")]
    [InlineData("bug in handler", "WORKFLOW_EXCEPTION", "DivideByZeroException")]
    [InlineData("bug in condition", "WORKFLOW_EXCEPTION", "DivideByZeroException")]
    public async Task Misuse_blocks_the_run(string mistake, string code, string words)
    {
        await using var cluster = Start();

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
        {
            await (await cluster.RunAsync(BodyAsync, name: mistake)).SignalAsync(Number, 0);
            await cluster.AdvanceAsync(FromMinutes(2));
        });

        Assert.Matches($"blocked with {code}: .*{words}", blocked.Message);

        async Task BodyAsync(WorkflowContext wf)
        {
            var divisor = 1;
            if (mistake == "second handler") wf.On(Number, static _ => { });
            wf.On(Number, async number =>
            {
                divisor = mistake == "bug in handler" ? 1 / number : number;
                if (mistake == "wait in handler") await wf.WaitUntilAsync(() => false);
                if (mistake == "return in handler") await wf.DelayAsync(FromDays(1));
            });
            await await Task.WhenAny(wf.WaitUntilAsync(() => 1 / divisor > 1), wf.DelayAsync(FromMinutes(1)));
        }
    }

    [Fact]
    public async Task A_run_is_long_from_its_two_thousandth_step()
    {
        await using var cluster = Start();
        var run = await cluster.RunAsync(static wf =>
        {
            var steps = 0;
            for (; !wf.IsLong; steps++) _ = wf.DelayAsync(FromDays(1));
            return Task.FromResult($"{steps}");
        });

        Assert.Equal("2000", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task A_run_is_long_once_it_has_received_two_mebibytes()
    {
        var text = new SwimEvent<string>("text");
        await using var cluster = Start();
        var run = await cluster.RunForTextAsync(async wf =>
        {
            var count = 0;
            wf.On(text, _ => count++);
            await wf.WaitUntilAsync(() => wf.IsLong);
            return $"{count}";
        });

        for (var sent = 0; sent < 64; sent++) await run.SignalAsync(text, new string('x', (32 << 10) - 2));

        Assert.Equal("64", await run.ResultAsync<string>());
    }
}
