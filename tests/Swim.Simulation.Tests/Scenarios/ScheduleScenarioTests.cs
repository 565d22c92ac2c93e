using Swim.Core.State;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

public sealed class ScheduleScenarioTests
{
    [Theory]
    [InlineData("schedules", 15)]
    [InlineData("schedules-mixed", 1)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void Each_tick_runs_as_the_oracle_says(string name, ulong seed) =>
        Assert.Empty(ScenarioRunner.Run(Scenario.Find(name)!, 3, seed).Broken);

    [Fact]
    [Trait("Speed", "Long")]
    public void Schedules_go_on_in_buckets_that_have_dropped_tombstones()
    {
        Simulator? cluster = null;
        Assert.Empty(ScenarioRunner.Run(Scenario.Find("schedules-forget")!, 4, 13, one => cluster = one).Broken);
        Assert.Contains(cluster!.Nodes[0].Replica!.Held, static bucket => bucket.Tombstones.LowWaterMark.Value > 0
            && bucket.Workflows.Any(static cells => cells.Find(CellKind.Schedule, default) is not null));
    }
}
