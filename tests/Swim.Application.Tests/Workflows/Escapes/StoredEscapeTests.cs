using Microsoft.Extensions.Logging;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Serving;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Workflows.Escapes;

/// <summary>Covers escapes whose decisions are already stored. Code without the escape stands in for a worker that outran it.</summary>
public sealed class StoredEscapeTests : IDisposable
{
    private readonly KeptLines _log = new();
    private readonly ServiceProvider _program;
    private bool _escapes;

    public StoredEscapeTests() => _program = PlayedRun.NewProgram(services => services.AddSingleton<ILoggerProvider>(_log));

    public void Dispose()
    {
        _program.Dispose();
        _log.Dispose();
    }

    [Theory, InlineData(1, 3, "^timed out$"), InlineData(30, 61, "^timed out$")]
    [InlineData(1, 2, "^NOT_DETERMINISTIC"), InlineData(3, 6, "^NOT_DETERMINISTIC")]
    public async Task A_semaphore_race_replays_only_if_the_journal_has_decided_it(int races, int decisions, string expected)
    {
        var run = await StoreAsync(decisions, async wf =>
        {
            var result = "";
            for (var race = 0; race < races; race++)
                result = await Primitives.RaceAsync(wf, _escapes ? Primitives.Escaping["semaphore, WhenAny"] : static _ => Never());
            await TickAsync(wf, 3);
            return result;
        });

        Assert.Matches(expected, await run.FinishAsync());
    }

    [Theory, InlineData(false, "^done$"), InlineData(true, "^NOT_DETERMINISTIC")]
    public async Task A_stored_background_task_replays_unless_the_method_waits_for_it(bool isRaced, string expected)
    {
        var run = await StoreAsync(1, async wf =>
        {
            var background = _escapes ? Task.Run(static () => { }) : Never();
            await Task.WhenAny(isRaced ? background : Never(), TickAsync(wf, 3));
            return "done";
        });

        Assert.Matches(expected, await run.FinishAsync());
        Assert.Equal(!isRaced, Count(2115) > 0);
    }

    [Fact]
    public async Task Input_that_arrives_after_the_run_has_finished_is_logged()
    {
        var response = new TaskCompletionSource();
        var run = await StoreAsync(0, async wf => await Task.WhenAny(ReadAsync(), TickAsync(wf, 1)) is Task<int> ? "read" : "timed out");
        Assert.Equal(("timed out", 0), (await run.FinishAsync(), Count(2114)));

        response.SetResult();

        await TestCluster.UntilAsync("both instances have logged the escape", () => Task.FromResult(Count(2114) == 2));

        async Task<int> ReadAsync()
        {
            await response.Task.ConfigureAwait(false);
            return 1;
        }
    }

    [Theory, InlineData(0, "NOT_DETERMINISTIC", 0), InlineData(1, "False", 1)]
    public async Task A_polled_timer_blocks_the_run_if_it_is_new_and_is_logged_if_it_is_stored(int decisions, string outcome, int warnings)
    {
        var run = await StoreAsync(decisions, async wf =>
        {
            using var timeout = new CancellationTokenSource(_escapes ? 60_000 : Timeout.Infinite);
            await TickAsync(wf, 65);
            return $"{timeout.IsCancellationRequested}";
        });

        Assert.StartsWith(outcome, await run.FinishAsync());
        Assert.Equal(warnings, Count(2111));
    }

    private static Task Never() => new TaskCompletionSource().Task;

    private static async Task TickAsync(WorkflowContext wf, int count)
    {
        for (var tick = 0; tick < count; tick++) await wf.DelayAsync(TimeSpan.FromSeconds(1));
    }

    private int Count(int logEvent) => _log.All.Count(line => line.Event == logEvent);

    private async Task<PlayedRun> StoreAsync(int decisions, Func<WorkflowContext, Task<string>> body)
    {
        var run = new PlayedRun(body);
        for (var count = 0; count < decisions; count++) await run.DecideAsync(run.Open.Keys.Take(1).Select(run.EndOf));
        _escapes = true;
        run.Worker = PlayedRun.NewWorker(new InstanceCache(0), program: _program);
        return run;
    }
}
