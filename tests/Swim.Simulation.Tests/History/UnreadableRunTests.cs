using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>What a lone node does about ended runs that it cannot read any more.</summary>
public sealed class UnreadableRunTests
{
    [Fact]
    public void A_schedule_goes_on_after_a_run_that_cannot_be_read() => Assert.True(FiresAfterDamage());

    [Fact]
    public void With_the_planted_bug_the_schedule_stands_still() =>
        Assert.False(InjectedBugs.Run(Mutant.UnreadableRunHoldsSchedule, FiresAfterDamage));

    private static bool FiresAfterDamage()
    {
        var cluster = new SealingCluster();
        var schedule = new ScheduleCommand("default", "often", ScheduleAction.Create) { Timing = new("@every 10s") };
        Assert.IsType<ScheduleShown>(cluster.Ask(schedule with { Definition = Submission("").Definition }));
        Assert.True(cluster.RunUntil(() => cluster[0].History.Workflows == 1));
        var last = LastRunOf(cluster);

        cluster.DamagePacks();

        Assert.Equal("HISTORY_UNREADABLE", Assert.IsType<Refused>(cluster.Ask(Get(last))).Code);
        cluster.Run(25);
        return LastRunOf(cluster) != last;
    }

    private static WorkflowId LastRunOf(SealingCluster cluster) =>
        Assert.IsType<ScheduleShown>(cluster.Ask(new ScheduleCommand("default", "often", ScheduleAction.Get))).View!.Progress.Run;
}
