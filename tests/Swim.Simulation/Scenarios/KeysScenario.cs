using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Network;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Clients compete for idempotency keys while nodes join over slow links. In some runs, nodes also restart or stall.</summary>
internal static class KeysScenario
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan From = 6 * Second;

    // Nodes disagree about a new ring only briefly, so all the calls come within a few seconds.
    private static readonly TimeSpan Until = 10 * Second;

    public static Scenario Scenario { get; } =
        new("keys", "nodes join, restart and stall: a call that got KEY_TAKEN never runs, and the acknowledged one keeps its key", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes) => new()
    {
        Faults = Faults(new FaultDraw(prng, nodes, From, Until, new FaultPlan())),
        Work = new WorkloadPlan(160, From, Until, 1) { RepeatsPerMille = 600, RivalsPerMille = 900, RivalWithin = Second / 5 },
        HealAt = Until + (8 * Second),
        Within = 60 * Second,
        Checkers = static work => [new KeysAreConfirmedChecker(work!.Cluster), .. Promises.All(work)],
    };

    private static FaultPlan Faults(FaultDraw draw)
    {
        var (prng, faults) = (draw.Prng, draw.Plan);
        var delay = prng.Between(Second / 10, Second / 3);
        faults.Add(From, new WeatherFault(LinkConditions.Calm with { DelayMin = delay / 4, DelayMax = delay }, StreamManner.Breaks));
        for (var node = Math.Max(NodeSetup.SeedNodes, draw.Nodes / 2); node < draw.Nodes; node++)
            faults.Add((TimeSpan.Zero, new AbsentFault(node)), (prng.Between(From, Until - (2 * Second)), new JoinFault(node)));
        for (var left = prng.Chance(500) ? 1 + prng.Next(2) : 0; left > 0; left--)
        {
            var (node, (at, length)) = (draw.AnyNode(), draw.Window(0.2, 3));
            if (prng.Chance(500)) faults.Add(at, new DeployFault(node, length));
            else faults.Add((at, new CrashFault(node, prng.Chance(500))), (at + length, new RestartFault(node)));
        }

        for (var left = prng.Chance(500) ? 1 + prng.Next(3) : 0; left > 0; left--)
        {
            var (at, length) = draw.Window(0.5, 4);
            faults.Add(at, new PauseFault(draw.AnyNode(), length));
        }

        return faults;
    }
}
