using Swim.Core.Contract;
using Swim.Simulation.Everything;
using Swim.Simulation.Limits;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Workers;
using Xunit;
using static Swim.Simulation.Tests.Limits.LimitCluster;

namespace Swim.Simulation.Tests.Limits;

/// <summary>A waiting job neither starves nor holds up other jobs.</summary>
public sealed class WaitingJobTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void A_job_starts_although_two_other_streams_saturate_its_key_and_its_rate_limit(int nodes, bool hasFairness)
    {
        var cluster = new LimitCluster(nodes);
        cluster.Connect(Enforced with { FairnessBy = hasFairness ? LimitedJob.ByTenant : "" }, slots: 8);
        var (key, rate) = (Key("account"), Rate("api", 1, 2));
        cluster.SubmitMany(4, () => cluster.Job(1_300, "keyed") with { OwnLimits = [key] });
        cluster.SubmitMany(4, () => cluster.Job(10, "rated") with { OwnLimits = [rate] });
        cluster.Pool.Started += start =>
            cluster.After(0, () => cluster.Submit(cluster.Job(start.Job.Ms, start.Job.Tenant) with { OwnLimits = start.Job.OwnLimits }));
        cluster.Run(3);

        var job = cluster.Submit(cluster.Job(10, "both") with { OwnLimits = [key, rate] });

        Assert.True(cluster.RunUntil(() => cluster.HasStarted(job), 30));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    [Trait("Speed", "Long")]
    public void A_new_job_takes_its_turn_beside_another_tenants_old_backlog_that_waits_for_slots(int backlogPlanner, int jobPlanner)
    {
        var cluster = new LimitCluster(nodes: 3);
        cluster.Connect(Enforced with { FairnessBy = LimitedJob.ByTenant }, slots: 2);
        cluster.SubmitMany(150, () => cluster.Job(3_000, "big"), backlogPlanner);
        cluster.Run(130);

        for (var round = 0; round < 3; round++)
        {
            var submittedAt = cluster.Now;
            var job = cluster.Submit(cluster.Job(3_000, "small"), jobPlanner);

            Assert.True(cluster.RunUntil(() => cluster.HasStarted(job), 7), $"Round {round}");
            Assert.InRange(cluster.StartsSince(submittedAt), 1, 4);
            cluster.Run(5);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_job_that_waits_for_a_slot_releases_its_concurrency_key_when_its_pool_is_paused(int nodes)
    {
        var cluster = new LimitCluster(nodes);
        cluster.Connect(Enforced, slots: 1);
        cluster.Simulator.Workers.Add(new SimWorker(cluster.Simulator, 0));
        cluster.Submit(cluster.Job(60_000));
        cluster.Run(2);
        cluster.Submit(cluster.Job(10) with { OwnLimits = [Key("account")] });
        cluster.Run(1);
        var other = SealingCluster.Submission(
            "other", """{"tasks":[{"id":"a","tool":"sim:delay","arguments":{"ms":30000},"concurrency":"account"}]}""");
        cluster.Simulator.Nodes[0].Ask(other, static reply => Assert.IsType<Submitted>(reply));
        cluster.Run(3);
        Assert.Empty(cluster.Simulator.Workers[0].Running);

        cluster.Set(new PoolPause(Caller.Namespace, LimitedPool.Name, IsPaused: true));
        cluster.Run(2);

        Assert.Single(cluster.Simulator.Workers[0].Running);
    }
}
