namespace Swim.Benchmarks.Peers;

/// <summary>What an engine did in some rounds. Times are medians of the rounds' figures; pauses are the collector's.</summary>
internal sealed record Figures(double PerSecond, double ProcessorMs, double P50Ms, double P99Ms, double AllocatedKB, double PausedShare);

/// <summary>One side of a comparison: the processes that make its load, and those that only serve it.</summary>
internal sealed class Engine(IReadOnlyList<LoadProcess> loading, params IReadOnlyList<LoadProcess> serving)
{
    private const int RoundCount = 4;
    private const int WarmInFlight = 64;
    private const int WarmRoundsMin = 2;
    private const int WarmRoundsMax = 60;
    private const double CompilingShareMax = 0.04;

    private static readonly TimeSpan RoundLength = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan WarmRoundLength = TimeSpan.FromSeconds(1);

    private TimeSpan ProcessorTime => loading.Concat(serving).Aggregate(TimeSpan.Zero, static (sum, one) => sum + one.ProcessorTime);

    /// <summary>
    /// Lets each run rounds in turn, so that all meet the same moods of the machine. What an engine does between its rounds counts toward
    /// its processor time: it may have put off a checkpoint or a collection.
    /// </summary>
    public static Task<Figures[]> AlternateAsync(string work, params (Engine Engine, int InFlight)[] sides) =>
        AlternateAsync(Array.ConvertAll(sides, side => (side.Engine, side.InFlight, work)));

    /// <summary>The same, with a work for each side. The processor time of an engine counts for all its sides.</summary>
    public static async Task<Figures[]> AlternateAsync(params (Engine Engine, int InFlight, string Work)[] sides)
    {
        var before = Array.ConvertAll(sides, static side => side.Engine.ProcessorTime);
        var rounds = Array.ConvertAll(sides, static _ => new List<Round>());
        for (var turn = 0; turn < RoundCount * sides.Length; turn++)
        {
            var (engine, inFlight, work) = sides[turn % sides.Length];
            rounds[turn % sides.Length].Add(await engine.RunAsync(work, inFlight, RoundLength));
        }

        return [.. sides.Select((side, at) => FiguresOf(rounds[at], side.Engine.ProcessorTime - before[at]))];
    }

    /// <summary>Runs these kinds of work until its processes have nearly stopped compiling.</summary>
    public async Task WarmAsync(params string[] works)
    {
        if (loading.Count > 1)
        {
            await WarmLikeClusterAsync(works);
            return;
        }

        for (var count = 1; count <= WarmRoundsMax; count++)
        {
            var compiling = 0.0;
            foreach (var work in works) compiling += (await RunAsync(work, WarmInFlight, WarmRoundLength)).CompilingSeconds;
            if (count >= WarmRoundsMin && compiling < CompilingShareMax * works.Length) return;
        }
    }

    /// <summary>Runs the longer warm-up that several nodes need when they share the cores.</summary>
    public Task WarmLikeClusterAsync(params string[] works) => JitWarmUp.RunAsync([.. loading, .. serving], async () =>
    {
        foreach (var work in works) await RunAsync(work, WarmInFlight, JitWarmUp.RoundLength / works.Length);
    });

    /// <summary>One round. Its processes share the workflows in flight; times of workflows are those of the last.</summary>
    public async Task<Round> RunAsync(string work, int inFlight, TimeSpan length)
    {
        var all = await Task.WhenAll(loading.Select((one, at) => one.RunAsync(work, (inFlight + at) / loading.Count, length)));
        return all[^1] with
        {
            Count = all.Sum(static one => one.Count),
            Seconds = all.Max(static one => one.Seconds),
            CompilingSeconds = all.Sum(static one => one.CompilingSeconds),
            AllocatedBytes = all.Sum(static one => one.AllocatedBytes),
        };
    }

    private static Figures FiguresOf(List<Round> rounds, TimeSpan processorTime)
    {
        var count = rounds.Sum(static round => (double)round.Count);
        return new Figures(
            count / rounds.Sum(static round => round.Seconds), processorTime.TotalMilliseconds / count,
            MedianOf(rounds.Select(static round => round.P50Ms)), MedianOf(rounds.Select(static round => round.P99Ms)),
            rounds.Sum(static round => round.AllocatedBytes) / count / 1_000,
            rounds.Sum(static round => round.PausedSeconds) / rounds.Sum(static round => round.Seconds));
    }

    public static double MedianOf(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
    }
}
