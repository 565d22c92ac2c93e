using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Limits;
using Xunit;
using static Swim.Simulation.Tests.Limits.LimitCluster;

namespace Swim.Simulation.Tests.Limits;

/// <summary>
/// A job's own concurrency key looks like the copy of a handler's limit that the .NET client stores, and the worker enforces its limits.
/// </summary>
public sealed class OwnConcurrencyKeyTests
{
    [Theory]
    [InlineData(LimitedPool.Send)]
    [InlineData(LimitedPool.Send + "/null")]
    [InlineData(LimitedPool.Send + "/$5")]
    [InlineData(HandlerLimits.GroupPrefix + "catalog")]
    public void It_applies_if_the_handler_has_no_concurrency_limit(string key) => Assert.Equal(1, RunningUnder(Enforced, Key(key)));

    [Fact]
    public void It_applies_if_the_handler_has_a_limit_for_each_tenant() =>
        Assert.Equal(1, RunningUnder(Enforced with { Concurrency = 4, ConcurrencyBy = LimitedJob.ByTenant }, Key(LimitedPool.Send)));

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void It_applies_beside_the_copy_of_a_limit_with_the_same_key(int copy) =>
        Assert.Equal(1, RunningUnder(Enforced with { Concurrency = 4 }, Key(LimitedPool.Send, copy), Key(LimitedPool.Send)));

    [Fact]
    public void A_copy_that_allows_one_job_is_still_raised() =>
        Assert.Equal(4, RunningUnder(Enforced with { Concurrency = 4 }, Key(LimitedPool.Send)));

    [Fact]
    public void A_copy_that_cannot_be_a_concurrency_key_is_still_removed()
    {
        Assert.Equal(6, RunningUnder(Enforced, Key(LimitedPool.Send, 2)));
        Assert.Equal(6, RunningUnder(Enforced, Key(LimitedPool.Send + "/$INPUT.tenant")));
        Assert.Equal(6, RunningUnder(Enforced, Key(LimitedPool.Send), Key("account", 8)));
    }

    // Returns how many of six jobs with these stored limits run at once.
    private static int RunningUnder(HandlerLimits declared, params Limit[] stored)
    {
        var cluster = new LimitCluster(1);
        cluster.Connect(declared, slots: 8);
        cluster.SubmitMany(6, () => cluster.Job(20_000) with { OwnLimits = stored, TaskId = JobConventions.TaskId });
        cluster.Run(2);
        return cluster.Pool.Running.Count();
    }
}
