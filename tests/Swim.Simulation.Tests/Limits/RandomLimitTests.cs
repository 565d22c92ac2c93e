using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;
using Swim.Simulation.Limits;
using Xunit;

namespace Swim.Simulation.Tests.Limits;

/// <summary>
/// Random combinations of limits, fairness keys, pauses, circuit breakers and deployments, judged by <see cref="LimitModel"/>.
/// </summary>
public sealed class RandomLimitTests
{
    // Jobs, deployments and pauses arrive for this long.
    private const int BusySeconds = 30;

    [Theory]
    [InlineData(1, 6)]
    [InlineData(3, 3)]
    [Trait("Speed", "Long")]
    public void Jobs_start_when_their_limits_allow_it_and_not_before(int nodes, int seeds) => RunSeeds(nodes, 1, seeds);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void Many_more_combinations_follow_the_model(int nodes) => RunSeeds(nodes, 101, 100);

    // With this seed, a rate limit and a concurrency key become free at the same moment, and go to two jobs that each need both.
    [Fact]
    public void Two_jobs_that_give_way_to_each_other_do_not_swap_their_permits_forever() => RunSeeds(nodes: 1, first: 149, count: 1);

    private static void RunSeeds(int nodes, int first, int count)
    {
        var violations = Enumerable.Range(first, count)
            .Select(seed => FindViolation(nodes, (ulong)seed) is { } violation ? $"seed {seed}: {violation}" : null)
            .OfType<string>().ToList();
        Assert.True(violations.Count == 0, string.Join('\n', violations));
    }

    private static string? FindViolation(int nodes, ulong seed)
    {
        var cluster = new LimitCluster(nodes, seed);
        var (model, prng) = (new LimitModel(cluster), cluster.Simulator.Draw("combination"));
        Deploy(cluster, prng);
        cluster.Run(2);
        for (var left = prng.Next(3); left > 0; left--) cluster.After(DrawTime(prng), () => Deploy(cluster, prng));
        foreach (var name in LimitedPool.Tools.Append(LimitedPool.Name).Where(_ => prng.Chance(300))) PlanPause(cluster, model, prng, name);
        if (prng.Chance(300)) PlanOutage(cluster, prng);
        PlanJobs(cluster, model, prng);

        var busyUntil = cluster.Now + TimeSpan.FromSeconds(BusySeconds);
        var hasFinished = cluster.RunUntil(
            () =>
            {
                model.CheckWaitingJobs();
                return model.Violation is not null || (cluster.Now > busyUntil && model.WaitingCount == 0);
            },
            seconds: 600);
        return hasFinished ? model.Violation : $"{model.WaitingCount} jobs never start";
    }

    private static double DrawTime(Prng prng) => prng.Next(BusySeconds * 1_000) / 1_000.0;

    // The old workers leave after the new ones have connected, so the pool is never without a declaration.
    private static void Deploy(LimitCluster cluster, Prng prng)
    {
        foreach (var old in cluster.Pool.Workers) cluster.After(2 + prng.Next(6), old.ShutDown);
        var limitsOf = LimitedPool.DrawLimits(prng);
        for (var left = 1 + prng.Next(2); left > 0; left--)
        {
            cluster.Pool.AddWorker(
                tool => limitsOf(tool)! with { Breaker = HandlerLimits.BreakerOf(tool.Split(':')[1], 2, TimeSpan.FromSeconds(1)) },
                slots: 2 + prng.Next(7));
        }
    }

    private static void PlanPause(LimitCluster cluster, LimitModel model, Prng prng, string name)
    {
        var resumed = new PoolPause(Caller.Namespace, name, IsPaused: false);
        var at = DrawTime(prng);
        if (prng.Chance(700)) SetFor(resumed with { IsPaused = true });
        if (prng.Chance(700)) SetFor(resumed with { Rate = $"{1 + prng.Next(3)}/{1 + prng.Next(2)}s" });
        SetFor(resumed);

        void SetFor(PoolPause pause)
        {
            cluster.After(at, () =>
            {
                model.OnSet(pause);
                cluster.Set(pause);
            });
            at += 3 + prng.Next(10);
        }
    }

    private static void PlanOutage(LimitCluster cluster, Prng prng)
    {
        var at = DrawTime(prng);
        cluster.After(at, () => cluster.Pool.FailingTool = LimitedPool.Sync);
        cluster.After(at + 2 + prng.Next(6), () => cluster.Pool.FailingTool = null);
    }

    // One tenant has a backlog, and the others send single jobs.
    private static void PlanJobs(LimitCluster cluster, LimitModel model, Prng prng)
    {
        var (keysPerMille, ratesPerMille) = (prng.Next(3) * 200, prng.Next(3) * 200);
        var backlogAt = DrawTime(prng) / 3;
        for (var left = prng.Next(70); left > 0; left--) Plan("big", backlogAt, prng.Chance(850) ? LimitedPool.Send : LimitedPool.Sync);
        for (var left = 10 + prng.Next(30); left > 0; left--)
            Plan($"small-{prng.Next(3)}", DrawTime(prng), LimitedPool.Tools[prng.Next(2)]);

        void Plan(string tenant, double at, string tool)
        {
            // One key sorts before the handler's key, and one after it.
            List<Limit> own = [];
            if (prng.Chance(keysPerMille)) own.Add(prng.Chance(500) ? LimitCluster.Key("account") : LimitCluster.Key("warehouse", 2));
            if (prng.Chance(ratesPerMille)) own.Add(prng.Chance(500) ? LimitCluster.Rate("api", 3, 2) : LimitCluster.Rate(tenant, 2, 4));
            var job = cluster.Job(prng.Next(prng.Chance(100) ? 4_000 : 600), tenant, tool);
            job = job with { OwnLimits = own, HasOutdatedCopy = prng.Chance(300) };
            cluster.After(at, () => model.OnSubmitted(cluster.Submit(job)));
        }
    }
}
