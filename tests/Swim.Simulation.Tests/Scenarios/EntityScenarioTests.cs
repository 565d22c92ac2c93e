using Swim.Simulation.Entities;
using Swim.Simulation.Methods;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

[Trait("Speed", "Long")]
public sealed class EntityScenarioTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Entities_keep_their_invariants_under_faults(int nodes)
    {
        var ledgers = Enumerable.Range(1, 3).Select(seed => Run(nodes, (ulong)seed)).ToList();

        // The checkers would accept entities that do nothing.
        var runs = ledgers.SelectMany(static ledger => ledger.Runs).OfType<EntityRun>().ToList();
        Assert.Contains(runs, static run => run.Previous?.Run.Previous is not null);
        Assert.Contains(runs.SelectMany(static run => run.Entity.Messages), static message => message.Replies.Count > 1);
        Assert.Contains(ledgers, static ledger => ledger.Runs.Exists(run => ledger.WasDeleted(run.Id)));
    }

    private static MethodLedger Run(int nodes, ulong seed)
    {
        Simulator? simulator = null;
        var result = ScenarioRunner.Run(EntitiesScenario.Scenario, nodes, seed, prepared => simulator = prepared);
        Assert.True(result.IsOk, $"{result.Spec.Command}\n{string.Join('\n', result.Broken)}");
        return simulator!.Methods!;
    }
}
