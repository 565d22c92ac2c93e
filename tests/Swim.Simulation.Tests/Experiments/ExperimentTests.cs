using Swim.Simulation.Experiments;
using Xunit;

namespace Swim.Simulation.Tests.Experiments;

/// <summary>One seed of each experiment of <c>bench.sh adapt</c>, without the runs whose result is known.</summary>
public sealed class ExperimentTests
{
    // In CI, RetryAndBreakerTests and WorkerBreakerTests check that a breaker opens after timeouts and doubles its pause.
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Release")]
    public void A_breaker_saves_nine_calls_of_ten_and_slows_nobody()
    {
        const int AttemptsWithout = 1_000;
        var (healthy, guarded) = (FailingPool.Run(1, hangs: false, hasBreaker: false), FailingPool.Run(1, hangs: true, hasBreaker: true));

        Assert.InRange(guarded.Attempts, 25, AttemptsWithout / 10);
        Assert.InRange(guarded.OthersP95 / healthy.OthersP95, 0.9, 1.1);
        Assert.Equal(0, guarded.AgentsFailed);
    }

    // In CI, AdaptiveLimitTests check how the limit shrinks and grows.
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Release")]
    public void An_adaptive_limit_follows_a_service()
    {
        var run = ChangingService.Run(1, 40, isAdaptive: true);

        Assert.InRange(run.Served, ChangingService.Capacity * 3 / 4, ChangingService.Capacity);
        Assert.InRange(run.Refused, 1, run.Served / 20);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Learned_routing_avoids_slow_nodes_within_a_minute()
    {
        static TimeSpan Mean(string strategy) => UnequalNodes.MeanLatencies(1, strategy, areEqual: false, minutes: 1)[0];

        Assert.InRange(Mean("learned") / Mean("least_busy"), 0.7, 0.85);
    }
}
