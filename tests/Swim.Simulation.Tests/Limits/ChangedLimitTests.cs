using Swim.Simulation.Faults;
using Swim.Simulation.Limits;
using Xunit;
using static Swim.Simulation.Tests.Limits.LimitCluster;

namespace Swim.Simulation.Tests.Limits;

/// <summary>A deployment changes the limits of a handler that has running and waiting jobs.</summary>
public sealed class ChangedLimitTests
{
    [Theory]
    [InlineData(1, 0, 0, 0)]
    [InlineData(3, 0, 1, 1)]
    [InlineData(3, 1, 2, 2)]
    [InlineData(3, 2, 0, 0)]
    [InlineData(3, 0, 1, 2)]
    public void A_new_concurrency_limit_counts_the_running_attempts(int nodes, int runningPlanner, int waitingPlanner, int workerNode)
    {
        var cluster = new LimitCluster(nodes);
        cluster.Connect(limits: null, slots: 3);
        cluster.SubmitMany(3, () => cluster.Job(20_000), runningPlanner);
        cluster.Run(2);
        cluster.SubmitMany(5, () => cluster.Job(20_000), waitingPlanner);
        cluster.Run(1);

        cluster.Connect(Enforced with { Concurrency = 2 }, slots: 8, workerNode);
        cluster.Run(12);
        Assert.Equal(3, cluster.Pool.Starts.Count);

        cluster.Run(10);
        Assert.Equal((5, 2), (cluster.Pool.Starts.Count, cluster.Pool.Running.Count()));
    }

    [Theory]
    [InlineData(1, 0, 2)]
    [InlineData(3, 0, 2)]
    [InlineData(3, 1, 2)]
    [InlineData(3, 2, 2)]
    [InlineData(3, 0, null)]
    [InlineData(3, 1, null)]
    [InlineData(3, 2, null)]
    [Trait("Speed", "Long")]
    public void A_new_concurrency_limit_still_counts_them_after_their_planner_is_killed(int nodes, int planner, int? restartSeconds)
    {
        var cluster = new LimitCluster(nodes);
        var survivor = (planner + 1) % nodes;
        cluster.Connect(limits: null, slots: 3, survivor);
        cluster.SubmitMany(3, () => cluster.Job(60_000), planner);
        cluster.Run(2);
        cluster.Connect(Enforced with { Concurrency = 2 }, slots: 8, survivor);
        cluster.Run(1);
        cluster.SubmitMany(6, () => cluster.Job(60_000));
        cluster.Run(1);

        cluster.Simulator.Inflict(new CrashFault(planner, LosesPower: false));
        if (restartSeconds is { } seconds) cluster.Simulator.StartNode(planner, TimeSpan.FromSeconds(seconds));
        cluster.Run(50);
        Assert.Equal(3, cluster.Pool.Starts.Count);

        cluster.Run(15);
        Assert.Equal((5, 2), (cluster.Pool.Starts.Count, cluster.Pool.Running.Count()));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_lower_concurrency_limit_applies_at_once_and_a_higher_one_when_the_last_old_worker_has_left(int nodes)
    {
        var cluster = new LimitCluster(nodes);
        var first = cluster.Connect(Enforced with { Concurrency = 4 }, slots: 8);
        cluster.SubmitMany(100, () => cluster.Job(2_000));
        Assert.Equal(4, PeakConcurrency(cluster));

        var (low, lastLow) = (Connect(1, node: 1), Connect(1, node: 2));
        Assert.Equal(1, PeakConcurrency(cluster));

        Connect(6, node: 0);
        first.ShutDown();
        low.ShutDown();
        Assert.Equal(1, PeakConcurrency(cluster));

        lastLow.ShutDown();
        Assert.Equal(6, PeakConcurrency(cluster));

        LimitedWorker Connect(int max, int node) => cluster.Connect(Enforced with { Concurrency = max }, slots: 8, node % nodes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_lower_rate_limit_applies_at_once_and_a_higher_one_when_the_last_old_worker_has_left(int nodes)
    {
        var cluster = new LimitCluster(nodes);
        var first = cluster.Connect(Enforced with { Rate = "6/2s" }, slots: 8);
        cluster.SubmitMany(100, () => cluster.Job(10));
        Assert.InRange(StartsInFourPeriods(), 18, 24);

        var low = cluster.Connect(Enforced with { Rate = "1/2s" }, slots: 8, 1 % nodes);
        Assert.InRange(StartsInFourPeriods(), 3, 4);

        cluster.Connect(Enforced with { Rate = "8/2s" }, slots: 8, 2 % nodes);
        first.ShutDown();
        Assert.InRange(StartsInFourPeriods(), 3, 4);

        low.ShutDown();
        Assert.InRange(StartsInFourPeriods(), 24, 32);

        int StartsInFourPeriods()
        {
            var from = cluster.Now;
            cluster.Run(8);
            return cluster.StartsSince(from);
        }
    }

    // Returns the most attempts that were running right after any start in the next few seconds.
    private static int PeakConcurrency(LimitCluster cluster)
    {
        var peak = 0;
        cluster.Pool.Started += _ => peak = Math.Max(peak, cluster.Pool.Running.Count());
        cluster.Run(8);
        return peak;
    }
}
