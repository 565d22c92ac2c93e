using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

public sealed class LiarScenarioTests
{
    [Fact]
    public void An_owner_with_a_mark_fetches_a_definition_that_it_has_seen_and_lacks() =>
        Assert.Empty(ScenarioRunner.Run(Scenario.Find("liar")!, 4, 6).Broken);

    [Fact]
    [Trait("Speed", "Long")]
    public void Nodes_hold_impossible_lineages_and_statuses_and_go_on()
    {
        var held = new List<WorkflowCells>();
        for (var seed = 1UL; seed <= 3; seed++)
        {
            Simulator? cluster = null;
            Assert.Empty(ScenarioRunner.Run(Scenario.Find("liar")!, 3, seed, one => cluster = one).Broken);
            held.AddRange(cluster!.Nodes[0].Replica!.Held.SelectMany(static bucket => bucket.Workflows));
        }

        Assert.Contains(held, static cells => cells is { Lineage: not null, Parent: null });
        Assert.Contains(held, static cells => cells.Run?.Definition.Tasks.Any(task => cells.HasImpossibleStatus(task)) == true);
    }
}
