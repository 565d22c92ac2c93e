using System.Diagnostics;
using Swim.Client.Jobs;

namespace Swim.Benchmarks.Survivor;

/// <summary>Compares the calls of a lone application with those of one whose second instance has stopped.</summary>
internal static class SurvivorBenchmark
{
    private const int WarmUpCalls = 200;
    private const int Calls = 500;
    private const double RatioMax = 1.5;

    // Each call finds the work of the one before finished.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private static readonly (string Name, Func<Instance, int, Task> CallAsync)[] Kinds =
    [
        ("enqueue", static (app, _) => app.Client.EnqueueAsync<Instance.Jobs>(jobs => jobs.Count())),
        ("result", static async (app, _) => await (await app.Client.EnqueueAsync<Instance.Jobs>(jobs => jobs.Count())).EndAsync()),
        ("lookup", static (app, call) => app.Client.FindAsync($"unused-{call}")),
        ("list", static (app, _) => app.Client.ListAsync(new() { PageSize = 50 })),
        ("schedule", static (app, call) => app.Client.CreateScheduleAsync(ScheduleAt(call % 60))),
        ("outbox", static (app, _) => app.RunFromOutboxAsync()),
    ];

    public static async Task<IReadOnlyList<Measure>> RunAsync(string directory)
    {
        await using var lone = await Instance.StartAsync(Path.Combine(directory, "lone"));
        await using var survivor = await Instance.StartAsync(Path.Combine(directory, "survivor"));
        await JoinAndStopAsync(survivor, Path.Combine(directory, "other"));
        var measures = new List<Measure>();
        foreach (var (name, call) in Kinds)
        {
            var times = new List<(TimeSpan Lone, TimeSpan Survivor)>();
            while (times.Count < WarmUpCalls + Calls)
                times.Add((await TimeAsync(() => call(lone, times.Count)), await TimeAsync(() => call(survivor, times.Count))));
            var loneMs = new Distribution(times.Skip(WarmUpCalls).Select(static pair => pair.Lone)).At(0.5);
            var survivorMs = new Distribution(times.Skip(WarmUpCalls).Select(static pair => pair.Survivor)).At(0.5);
            measures.Add(new Measure($"{name}/lone", loneMs, "ms", Better.Lower));
            measures.Add(new Measure($"{name}/survivor", survivorMs / loneMs, "times", Better.Lower, RatioMax));
        }

        return measures;
    }

    private static async Task JoinAndStopAsync(Instance survivor, string directory)
    {
        var seed = (await survivor.Client.MembersAsync()).Members.Single();
        await using (await Instance.StartAsync(directory, $"127.0.0.1:{seed.GrpcPort}")) await Task.Delay(TimeSpan.FromSeconds(8));
        if ((await survivor.Client.EnqueueAsync<Instance.Jobs>(jobs => jobs.Count())).Acked != V1.AckLevel.Local)
            throw new InvalidOperationException("The second instance has not become a member.");
    }

    private static V1.CreateScheduleRequest ScheduleAt(int minute) => new()
    {
        Name = "yearly",
        Cron = $"{minute} 0 1 1 *",
        Document = "tasks: [{ id: a, tool: 'survivor:count' }]",
        Replace = true,
    };

    private static async Task<TimeSpan> TimeAsync(Func<Task> call)
    {
        await Task.Delay(Pause);
        var begun = Stopwatch.GetTimestamp();
        await call().WaitAsync(TimeSpan.FromMinutes(1));
        return Stopwatch.GetElapsedTime(begun);
    }
}
