using Swim.Simulation.Experiments;

namespace Swim.Benchmarks;

/// <summary>What breakers, adaptive limits and learned routing gain, in the simulator. Each figure is that of the worst seed.</summary>
internal static class AdaptBenchmark
{
    public static IReadOnlyList<(string Name, Func<ulong, Measure[]> Run)> Parts { get; } =
        [("breaker", Breaker), ("limit", Limit), ("routing", Routing)];

    public static IEnumerable<Measure> Worst(Func<ulong, Measure[]> run, int seeds) => Enumerable.Range(1, seeds)
        .AsParallel().AsOrdered().SelectMany(seed => run((ulong)seed)).AsSequential().GroupBy(static measure => measure.Id)
        .Select(static all => all.MaxBy(static one => one.Better == Better.Lower ? one.Value : -one.Value)!);

    private static Measure[] Breaker(ulong seed)
    {
        var healthy = FailingPool.Run(seed, hangs: false, hasBreaker: false);
        var (without, with) = (FailingPool.Run(seed, hangs: true, hasBreaker: false), FailingPool.Run(seed, hangs: true, hasBreaker: true));
        return
        [
            new("breaker/attempts_saved", 100 - (100.0 * with.Attempts / without.Attempts), "%", Better.Higher, 90),
            new("breaker/others_p95", with.OthersP95 / healthy.OthersP95, "x", Better.Lower, 1.1),
            new("breaker/failed", with.AgentsFailed, "", Better.Lower, 0),
            new("no_breaker/others_p95", without.OthersP95 / healthy.OthersP95, "x", Better.Lower),
            new("no_breaker/failed", without.AgentsFailed, "", Better.Lower),
        ];
    }

    private static Measure[] Limit(ulong seed)
    {
        var adaptive = ChangingService.Run(seed, 40, isAdaptive: true);
        var (low, high) = (ChangingService.Run(seed, 5, isAdaptive: false), ChangingService.Run(seed, 40, isAdaptive: false));
        return
        [
            new("limit/capacity_used", 100.0 * adaptive.Served / ChangingService.Capacity, "%", Better.Higher, 75, 100),
            new("limit/served_to_fixed_5", (double)adaptive.Served / low.Served, "x", Better.Higher, 1),
            new("limit/refused_to_fixed_40", (double)adaptive.Refused / high.Refused, "x", Better.Lower, 0.2),
        ];
    }

    private static Measure[] Routing(ulong seed)
    {
        double[] Ratios(bool areEqual, int minutes) =>
        [
            .. UnequalNodes.MeanLatencies(seed, "learned", areEqual, minutes)
                .Zip(UnequalNodes.MeanLatencies(seed, "least_busy", areEqual, minutes), static (learned, plain) => learned / plain),
        ];
        // In two minutes each planner tries again the nodes that it avoids.
        var unequal = Ratios(areEqual: false, minutes: 3);
        return
        [
            new("routing/unequal_first_minute", unequal[0], "x", Better.Lower),
            new("routing/unequal_afterwards", unequal[1..].Average(), "x", Better.Lower, 0.8),
            new("routing/equal", Ratios(areEqual: true, minutes: 1)[0], "x", Better.Lower, 1.05),
        ];
    }
}
