using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Planning.Poison;

/// <summary>Healthy jobs that share their process with one that ends it.</summary>
[Trait("Speed", "Slow")]
public sealed class BystanderTests
{
    [Theory]
    [InlineData(1, Host.Node, 10)]
    [InlineData(2, Host.Node, 10)]
    [InlineData(3, Host.Node, 10)]
    [InlineData(1, Host.Application, 10)]
    [InlineData(2, Host.Application, 10)]
    [InlineData(3, Host.Application, 10)]
    [InlineData(1, Host.Worker, 3)]
    [InlineData(3, Host.Worker, 3)]
    [Trait("Speed", "Long")]
    public void Only_the_killer_is_poisoned(int nodes, Host host, int attemptsMax)
    {
        var cluster = new CrashingCluster(nodes, host);
        var healthy = Submit(cluster, 6);

        var killer = cluster.Submit(killsAfterMs: 500);
        Assert.Equal("POISONED", cluster.FailureOf(killer));

        AssertAllRun(cluster, healthy);
        Assert.InRange(cluster.Show(killer).Attempt, 3, attemptsMax);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30_000)]
    [InlineData(300_000)]
    [Trait("Speed", "Long")]
    public void A_killer_is_found_however_long_it_takes_to_strike(int afterMs)
    {
        var cluster = new CrashingCluster(1, Host.Worker);
        var healthy = Submit(cluster, 2);
        var killer = cluster.Submit(afterMs);
        healthy.AddRange(Submit(cluster, 2));

        Assert.Equal("POISONED", cluster.FailureOf(killer));

        AssertAllRun(cluster, healthy);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_job_survives_several_killers_at_once_and_one_after_the_other()
    {
        var cluster = new CrashingCluster(3, Host.Worker);
        var healthy = Submit(cluster, 3);
        for (var round = 0; round < 3; round++)
        {
            WorkflowId[] killers = [cluster.Submit(killsAfterMs: 500), cluster.Submit(killsAfterMs: 700)];
            Assert.All(killers, killer => Assert.Equal("POISONED", cluster.FailureOf(killer)));
            AssertAllRun(cluster, healthy);
            cluster.Pass(600_000);
        }
    }

    [Fact]
    public void A_killer_is_found_among_more_jobs_than_can_have_a_trial_in_time()
    {
        var cluster = new CrashingCluster(1, Host.Worker);
        var healthy = Submit(cluster, 40);

        Assert.Equal("POISONED", cluster.FailureOf(cluster.Submit(killsAfterMs: 500)));

        AssertAllRun(cluster, healthy);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void No_job_waits_longer_than_ten_minutes_for_its_first_trial()
    {
        var cluster = new CrashingCluster(1, Host.Worker);
        var jobs = Submit(cluster, 40);
        cluster.CrashUnder(jobs[0]);
        cluster.CrashUnder(jobs[0]);

        cluster.Pass(20_000);
        Assert.Single(jobs, cluster.Runs);
        cluster.Pass(35_000);
        Assert.Equal(2, jobs.Count(cluster.Runs));
        var explained = cluster.Cluster.Ask(1, new ExplainCommand("default", jobs.First(job => !cluster.Runs(job)), ""));
        Assert.Contains("waits for its trial", Assert.IsType<Explained>(explained).Tasks[0].Text, StringComparison.Ordinal);
        cluster.Pass(560_000);
        Assert.All(jobs, job => Assert.True(cluster.Runs(job)));
    }

    [Fact]
    public void Jobs_that_had_run_for_long_when_they_were_lost_do_not_wait_for_each_other()
    {
        var cluster = new CrashingCluster(1, Host.Worker);
        var jobs = Submit(cluster, 3);
        for (var crashes = 0; crashes < 3; crashes++)
        {
            cluster.Pass(360_000);
            cluster.CrashUnder(jobs[0]);
            cluster.Pass(12_000);
            Assert.All(jobs, job => Assert.True(cluster.Runs(job)));
        }
    }

    [Fact]
    public void A_new_planner_continues_a_trial()
    {
        var cluster = new CrashingCluster(3, Host.Worker, decidesAlone: true);
        var jobs = Submit(cluster, 12);
        cluster.CrashUnder(jobs[0]);
        cluster.Pass(60_000);
        cluster.CrashUnder(jobs[0]);
        cluster.Pass(15_000);
        var first = Assert.Single(jobs, cluster.Runs);

        cluster.Cluster.Kill(2);
        cluster.Cluster.Kill(3);

        cluster.Pass(60_000);
        Assert.Equal(first, Assert.Single(jobs, cluster.Runs));
        cluster.Until(() => jobs.Count(cluster.Runs) == 2);
    }

    [Fact]
    public void Jobs_with_limits_get_their_trials_too()
    {
        const string Limited = ""","concurrency":{"key":"k","max":2}""";
        var cluster = new CrashingCluster(1, Host.Worker);
        var healthy = cluster.Submit(fields: Limited);

        Assert.Equal("POISONED", cluster.FailureOf(cluster.Submit(killsAfterMs: 500, Limited)));

        AssertAllRun(cluster, [healthy]);
    }

    private static List<WorkflowId> Submit(CrashingCluster cluster, int count) => [.. Enumerable.Range(0, count).Select(_ => cluster.Submit())];

    private static void AssertAllRun(CrashingCluster cluster, List<WorkflowId> jobs)
    {
        cluster.Until(() => jobs.TrueForAll(cluster.Runs));
        cluster.Pass(5_000);
        Assert.All(jobs, job => Assert.Equal(TaskState.Running, cluster.Show(job).State));
    }
}
