using Microsoft.Extensions.Logging;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Workflows;

/// <summary>Provokes the messages about steps, and follows their advice.</summary>
public sealed class StepRemedyTests : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly StepOptions Cleanup = new() { Cleanup = true };

    private readonly KeptLines _log = new();
    private readonly SwimTestCluster _cluster;

    public StepRemedyTests() => _cluster = MethodCluster.Start(more: swim => AddLog(swim.AddTasks<Refunds>().Services));

    private string Done => string.Join(',', _cluster.Effects().Done);

    public void Dispose()
    {
        _cluster.Dispose();
        _log.Dispose();
    }

    [Theory]
    [InlineData("call", false), InlineData("delay", false), InlineData("wait", false)]
    [InlineData("call", true), InlineData("delay", true), InlineData("wait", true)]
    public async Task A_step_after_a_cancellation_runs_as_cleanup_or_logs_a_warning(string step, bool isCleanup)
    {
        var waiter = Scripted.Child(wf => wf.TryWaitForAsync(Scripted.Number, Hour));
        var run = await _cluster.RunAsync(async wf =>
        {
            await Task.WhenAny(wf.DelayAsync(TimeSpan.MaxValue));
            await (step switch
            {
                "call" => wf.CallAsync((Tools t) => t.Echo(1), new() { Cleanup = isCleanup }),
                "delay" => isCleanup ? wf.CleanupDelayAsync(Hour) : wf.DelayAsync(Hour),
                _ when isCleanup => wf.CallAsync((Scripted s) => s.RunAsync(waiter), Cleanup),
                _ => wf.TryWaitForAsync(Scripted.Number, Hour),
            });
            await wf.CallAsync((Tools t) => t.Note("delete"), Cleanup);
        });

        await run.CancelAsync();
        await _cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(isCleanup ? ("delete", 0) : ("", 1), (Done, CountOf(2120)));
    }

    [Fact]
    public async Task A_cancellation_does_not_shorten_a_cleanup_delay()
    {
        var run = await _cluster.RunAsync(async wf =>
        {
            await wf.CleanupDelayAsync(2 * Hour);
            await wf.CallAsync((Tools t) => t.Note("delete"), Cleanup);
        });

        await run.CancelAsync();
        await _cluster.AdvanceAsync(Hour);
        Assert.Equal("", Done);
        await _cluster.AdvanceAsync(2 * Hour);
        Assert.Equal("delete", Done);
    }

    [Fact]
    public async Task A_call_that_loses_a_race_is_logged_without_a_warning()
    {
        await _cluster.RunAsync(wf => Task.WhenAny(wf.CallAsync((Depot d) => d.PackAsync(1, "rare")), wf.DelayAsync(Hour)));
        await _cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(1, CountOf(2122));
    }

    [Theory]
    [InlineData(null, false, 15), InlineData(null, true, 10), InlineData(1, false, 1), InlineData(3, true, 3)]
    public async Task UndoAttempts_overrides_the_defaults(int? undoAttempts, bool handlerHasAttempts, int expected)
    {
        var child = Scripted.Child(_ => Task.CompletedTask);
        await _cluster.RunAsync(async wf =>
        {
            var options = new StepOptions { UndoAttempts = undoAttempts };
            if (handlerHasAttempts) await wf.CallAsync((Scripted s) => s.RunAsync(child), (Refunds r, string? _) => r.Fail(), options);
            else await wf.CallAsync((Tools t) => t.Echo(1), options with { Attempts = 2 }, undo: (t, _) => t.Fail());
            throw new TaskFailedException("NO", "No.");
        });

        await _cluster.AdvanceAsync(6 * Hour);

        Assert.Equal(expected, _cluster.Effects().Attempts);
    }

    [Fact]
    public async Task UndoAttempts_must_be_in_range()
    {
        var run = new PlayedRun(wf => wf.CallAsync((Tools t) => t.Note("a"), new() { UndoAttempts = 0 }, undo: t => t.Fail()));

        Assert.Matches(@"INVALID_STEP: .*UndoAttempts \(0\) must be 1 to 1000", await run.FinishAsync());
    }

    [Fact]
    public async Task An_undo_computes_its_argument_in_the_handler()
    {
        var computed = new PlayedRun(wf => wf.CallAsync((Tools t) => t.Echo(1), undo: (t, n) => t.Note("refund " + n)));
        Assert.Matches("INVALID_STEP: .*result 'n'.*inside the undo's handler", await computed.FinishAsync());

        await _cluster.RunAsync(async wf =>
        {
            await wf.CallAsync((IBank b) => b.ChargeAsync(1, 5), new() { UndoAttempts = 3 }, undo: (b, paid) => b.RefundAsync(paid.Id));
            throw new TaskFailedException("NO", "No.");
        });

        Assert.Equal("charge 5,refund p1", Done);
    }

    [Fact]
    public async Task A_child_is_retried_with_a_loop()
    {
        var child = Scripted.Child(wf => wf.CallAsync((Tools t) => t.Flaky(1)));
        var withAttempts = new PlayedRun(wf => wf.CallAsync((Scripted s) => s.RunAsync(child), new() { Attempts = 3 }));
        Assert.Matches("INVALID_STEP: .*loop that catches StepFailedException", await withAttempts.FinishAsync());

        var run = await _cluster.RunAsync(async wf =>
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    await wf.CallAsync((Scripted s) => s.RunAsync(child));
                    break;
                }
                catch (StepFailedException) when (attempt < 3)
                {
                    await wf.DelayAsync(Hour);
                }
            }
        });
        await _cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(("flaky 1,flaky 1", WorkflowState.Succeeded), (Done, await run.StateAsync()));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_sleeping_method_is_replaced_and_compensated(bool cancels)
    {
        foreach (var text in new[] { "old", "new" })
        {
            var reminder = Scripted.Child(async wf =>
            {
                await wf.CallAsync((Tools t) => t.Note("book"), undo: t => t.Note("release"));
                await wf.DelayAsync(Hour);
                await wf.CallAsync((Tools t) => t.Note(text));
            });
            if (cancels) await _cluster.Client.CancelByKeyAsync("remind");
            var options = new JobOptions { Key = "remind", IfKeyExists = KeyRule.Replace };
            await _cluster.Client.EnqueueAsync<Scripted>(s => s.RunAsync(reminder), options);
            await _cluster.SettleAsync();
        }

        await _cluster.AdvanceAsync(3 * Hour);

        Assert.Equal("book,release,book,new", Done);
    }

    [Fact]
    public async Task A_signal_wakes_a_method_that_RunNow_cannot()
    {
        var run = await _cluster.RunAsync(wf => wf.TryWaitForAsync(Scripted.Number, Hour));

        Assert.False(await run.RunNowAsync());
        await run.SignalAsync(Scripted.Number, 0);
        await _cluster.SettleAsync();

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
    }

    [Fact]
    public async Task Cleanup_follows_the_undos_of_a_flow_and_must_be_in_the_method()
    {
        var flow = Flow.Step((Tools t, int n) => t.Note("seat")).Undo(Flow.Step((Tools t, int n) => t.Note("undo seat")))
            .Then(Flow.Step((Tools t, int n) => t.Flaky(n)));
        var withFinally = flow.Finally(Flow.Step((Tools t, int n) => t.Note("close")));

        await _cluster.RunAsync(async wf =>
        {
            try
            {
                await wf.CallAsync("book", flow, 1);
            }
            finally
            {
                await wf.CallAsync((Tools t) => t.Note("close"), Cleanup);
            }
        });
        var blocked =
            await Assert.ThrowsAsync<InvalidOperationException>(() => _cluster.RunAsync(wf => wf.CallAsync("book", withFinally, 1)));

        Assert.Equal("seat,flaky 1,undo seat,close", Done);
        Assert.Contains("Finally would run before its undos", blocked.Message);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Removing_a_delay_without_Since_logs_a_warning(bool isGuarded)
    {
        await using var program = PlayedRun.NewProgram(AddLog);
        var run = new PlayedRun(wf => TrialAsync(wf, hasShortDelay: true));
        await run.DecideAsync();

        run.Deploy(wf => TrialAsync(wf, hasShortDelay: isGuarded && !wf.Since(2)));
        run.Worker = PlayedRun.NewWorker(program: program);

        Assert.Equal("", await run.FinishAsync());
        Assert.Equal(isGuarded ? (3, 0) : (2, 1), (run.Journal.Count, CountOf(2123)));

        static async Task TrialAsync(WorkflowContext wf, bool hasShortDelay)
        {
            if (hasShortDelay) await wf.DelayAsync(Hour);
            await wf.DelayAsync(TimeSpan.FromDays(30));
        }
    }

    [Fact]
    public async Task An_infinite_delay_is_written_as_MaxValue()
    {
        var run = new PlayedRun(wf => wf.DelayAsync(Timeout.InfiniteTimeSpan));
        Assert.Contains("Pass TimeSpan.MaxValue", await run.FinishAsync());

        run.Deploy(wf => wf.DelayAsync(TimeSpan.MaxValue));

        Assert.NotNull((await run.DecideAsync()).Decided);
    }

    [Fact]
    public async Task A_missing_argument_blocks_a_run_unless_its_parameter_is_optional()
    {
        await using var cluster = MethodCluster.Start(more: static swim => swim.AddWorkflows<Greetings>());

        await cluster.RunAsync(wf => wf.CallAsync("workflows:greet"));
        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(wf => wf.CallAsync("workflows:scripted")));

        Assert.Equal(["hello"], cluster.Effects().Done);
        Assert.Contains("the argument 'name' is missing", blocked.Message);
    }

    private void AddLog(IServiceCollection services) => services.AddSingleton<ILoggerProvider>(_log);

    private int CountOf(int eventId) => _log.All.Count(line => line.Event == eventId);

    public sealed class Greetings(WorkflowContext wf)
    {
        [SwimWorkflow("greet")]
        public Task GreetAsync(string? name, string text = "hello") => wf.CallAsync((Tools t) => t.Note(text + name));
    }

    public sealed class Refunds(Effects effects)
    {
        [SwimTask("refunds:fail", Attempts = 2)]
        public void Fail(TaskContext? task = null) => new Tools(effects).Fail(task);
    }
}
