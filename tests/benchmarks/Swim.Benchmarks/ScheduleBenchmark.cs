using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Benchmarks;

/// <summary>
/// How late the runs of 10,000 schedules are on three nodes: with their ticks spread over a minute, and in one second. Each schedule has
/// run before, so a tick looks at its last run first.
/// </summary>
internal sealed class ScheduleBenchmark(SwimClient client)
{
    private const int Schedules = 10_000;
    private const int PromisedMs = 1_000;
    private const string Document = """
        { "tasks": [{ "id": "tick", "tool": "builtin:echo", "arguments": { "value": "${{ $RUN.scheduled_time }}" } }] }
        """;

    private static readonly ParallelOptions Calls = new() { MaxDegreeOfParallelism = 64 };

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public async Task<IReadOnlyList<Measure>> RunAsync()
    {
        await RoundAsync(Schedules, seconds: 20).ConfigureAwait(false);
        var measures = new List<Measure>();
        foreach (var (count, seconds) in new[] { (Schedules, 60), (1_000, 1), (Schedules, 1) })
        {
            var runs = await RoundAsync(count, seconds).ConfigureAwait(false);
            var (name, target) = ($"{count}_in_{seconds}s", seconds > 1 ? PromisedMs : (int?)null);
            measures.AddRange(Lateness($"{name}/submitted", runs, static run => run.CreatedUnixMs, target));
            measures.AddRange(Lateness($"{name}/task_started", runs, static run => run.Tasks[0].StartedUnixMs, target));
        }

        return measures;
    }

    private static Measure[] Lateness(string name, Run[] runs, Func<Workflow, long> unixMs, int? target)
    {
        var late = new Distribution(runs.Select(run => DateTimeOffset.FromUnixTimeMilliseconds(unixMs(run.Workflow)) - run.Tick));
        return [new($"{name}/p50", late.At(0.5), "ms", Better.Lower), new($"{name}/max", late.At(1), "ms", Better.Lower, target)];
    }

    private async Task<Run[]> RoundAsync(int count, int seconds)
    {
        // Saving and reading stay out of the time that is measured.
        var margin = TimeSpan.FromSeconds(3 + (count / 500));
        var first = DateTimeOffset.FromUnixTimeSeconds(Now.ToUnixTimeSeconds()) + margin;
        await Parallel.ForAsync(0, count, Calls, (at, cancel) => new(SaveAsync(at, TickOf(at), cancel))).ConfigureAwait(false);
        if (Now >= first) throw new TimeoutException($"Saving {count} schedules took more than {margin}.");
        await Task.Delay(first.AddSeconds(seconds) + (margin / seconds) - Now).ConfigureAwait(false);
        var runs = new Run[count];
        await Parallel.ForAsync(0, count, Calls, async (at, cancel) => runs[at] = await RunOfAsync(at, TickOf(at), cancel).ConfigureAwait(false))
            .WaitAsync(TimeSpan.FromMinutes(5)).ConfigureAwait(false);
        return runs;

        DateTimeOffset TickOf(int at) => first.AddSeconds(at % seconds);
    }

    private Task<Schedule> SaveAsync(int at, DateTimeOffset tick, CancellationToken cancel) => client.CreateScheduleAsync(
        new() { Name = $"s{at}", Cron = $"{tick.Second} {tick.Minute} {tick.Hour} * * *", Document = Document, Replace = true }, cancel);

    private async Task<Run> RunOfAsync(int at, DateTimeOffset tick, CancellationToken cancel)
    {
        var (request, tickMs) = (new ScheduleRequest { Name = $"s{at}" }, tick.ToUnixTimeMilliseconds());
        Schedule schedule;
        while ((schedule = await client.GetScheduleAsync(request, cancel).ConfigureAwait(false)).LastTickUnixMs < tickMs)
            await Task.Delay(TimeSpan.FromSeconds(1), cancel).ConfigureAwait(false);
        var end = await client.WaitAsync(schedule.LastWorkflowId, cancel: cancel).ConfigureAwait(false);
        return end.Tasks[0].OutputJson == $"\"{tick:s}Z\""
            ? new Run(tick, end)
            : throw new InvalidOperationException($"The last run of s{at} is for {end.Tasks[0].OutputJson}, and must be for {tick:s}Z.");
    }

    private sealed record Run(DateTimeOffset Tick, Workflow Workflow);
}
