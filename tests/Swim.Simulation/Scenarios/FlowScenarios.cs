using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Flows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Workflows with all of control flow, whose results depend on who runs them, with events and cancels.</summary>
internal static class FlowScenarios
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("flow", "conditions, loops, children and waits on two or three sides of a partition", Split),
        new("flow-mixed", "the same through every fault", Mixed),
        new("flow-forget", "the same with short retention, and nodes cut off or down for longer", Forget),
        new("retry", "retries, pauses and deletions by hand during a partition", static (prng, nodes) => ByHand(Split(prng, nodes))),
        new("retry-mixed", "the same through every fault", static (prng, nodes) => ByHand(Mixed(prng, nodes))),
        new("returned", "flow, with workers whose handlers return workflows", static (prng, nodes) => WithWorkers(Split(prng, nodes))),
        new("returned-retry", "the same with retries by hand", static (prng, nodes) => WithWorkers(ByHand(Split(prng, nodes)))),
    ];

    private static ScenarioPlan Split(Prng prng, int nodes)
    {
        var (order, faults, length) = (prng.Order(nodes), new FaultPlan(), prng.Between(6 * Second, 22 * Second));
        if (nodes > 1) faults.Split(10 * Second, length, order[..(nodes / 2)], order[(nodes / 2)..]);
        if (nodes > 2 && prng.Chance(400)) faults.Split(10 * Second, prng.Between(6 * Second, 22 * Second), order[..^1], order[^1..]);
        return new ScenarioPlan
        {
            Faults = faults,
            Work = WorkOf(20, 7 * Second, 11 * Second) with { AgainAfter = 5 * Second },
            Clients = FlowClients.Start,
            HealAt = 33 * Second,
            Within = 90 * Second,
            Checkers = static work => Promises.OfFlow(work!, Promises.OfFlips(work!)),
        };
    }

    private static ScenarioPlan Mixed(Prng prng, int nodes) => new()
    {
        Faults = FaultMix.Draw(prng, nodes, 4 * Second, 34 * Second),
        Work = WorkOf(20, 3 * Second, 25 * Second),
        Clients = FlowClients.Start,
        HealAt = 34 * Second,
        Within = 120 * Second,
        Checkers = static work => Promises.OfFlow(work!, Promises.All(work)),
    };

    private static ScenarioPlan Forget(Prng prng, int nodes) => ForgetScenario.Scenario.Plan(prng, nodes) with
    {
        Work = WorkOf(40, 5 * Second, 300 * Second) with { Buckets = 4 },
        Clients = FlowClients.Start,
        Checkers = static work => Promises.OfFlow(work!, Promises.WhileForgetting(work!)),
    };

    private static ScenarioPlan ByHand(ScenarioPlan plan) => plan with
    {
        Work = plan.Work! with
        {
            Rewrite = static (other, prng) => prng.Chance(400) ? FlowGenerator.DrawPlain(other, prng) : FlowGenerator.Draw(other, prng),
        },
        Clients = FlowClients.StartWithOperators,

        // Longer than the run, and so short that the collector comes round to the children of what was deleted.
        Forgetting = new() { Retention = 500 * Second, Grace = 200 * Second, HintTtl = 180 * Second },
        Checkers = static work =>
            Promises.OfFlow(work!, [.. Promises.All(work), new NoResurrectionChecker(), new TrafficEndsChecker(work!.Cluster)]),
    };

    // Clients read often, so that they see the ends of each side. A lost attempt with 'at_most_once' is awaited for a minute.
    private static ScenarioPlan WithWorkers(ScenarioPlan plan) => plan with
    {
        Workers = 5,
        Work = plan.Work! with { Rewrite = FlowGenerator.DrawForWorkers, ReadsEvery = Second },
        Within = 240 * Second,
    };

    private static WorkloadPlan WorkOf(int workflows, TimeSpan from, TimeSpan until) =>
        new(workflows, from, until, 1) { MajorityPerMille = 150, Rewrite = FlowGenerator.Draw };
}
