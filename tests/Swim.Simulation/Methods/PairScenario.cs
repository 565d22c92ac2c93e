using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Faults;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Methods;

/// <summary>
/// Workflow methods run while the nodes stop, crash and return in every order. It is meant for two nodes, of which at most one may ever
/// act alone. Cuts lose their shutdown announcements, and keep them from finding each other after a restart.
/// </summary>
internal static class PairScenario
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // By this time, a new cluster has risen to its level.
    private static readonly TimeSpan From = 8 * Second;

    public static Scenario Scenario { get; } =
        new("pair", "workflow methods, while two nodes stop, crash and return in every order, and miss each other's announcements", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var plan = MethodsScenario.PlanFaults(prng, nodes, [CellKind.JournalEntry]);
        var draw = new FaultDraw(prng, nodes, From, plan.HealAt - Second, new FaultPlan());
        for (var at = From; at < draw.Until - (8 * Second);) at = PlanRound(draw, at);
        for (var cuts = nodes > 1 ? prng.Next(3) : 0; cuts > 0; cuts--)
        {
            var (at, length) = draw.Window(1, 20);
            var (one, other) = draw.Sides();
            if (prng.Chance(500)) draw.Plan.Split(at, length, one, other);
            else draw.Plan.OneWay(at, length, one, other);
        }

        return plan with { Faults = draw.Plan, Spares = 0, Replicas = 3, Checkers = static work => MethodsScenario.Start(work!) };
    }

    // The nodes end within milliseconds or seconds of each other, and return in any order. Returns the time of the last return.
    private static TimeSpan PlanRound(FaultDraw draw, TimeSpan at)
    {
        var (prng, end) = (draw.Prng, at);
        foreach (var node in draw.Shuffled().Take(2))
        {
            at += prng.Between(TimeSpan.Zero, prng.Chance(300) ? Second / 50 : 3 * Second);
            var drain = prng.Chance(300) ? TimeSpan.Zero : prng.Between(TimeSpan.Zero, Second);
            var down = prng.Between(Second / 4, prng.Chance(500) ? 2 * Second : 10 * Second);
            if (prng.Chance(750)) draw.Plan.Add(at, new DeployFault(node, drain) { Down = down });
            else draw.Plan.Add((at, new CrashFault(node, LosesPower: true)), (at + down, new RestartFault(node)));
            if (at + drain + down > end) end = at + drain + down;
        }

        // The next round may begin before the last node has returned.
        return prng.Between(at + Second, end + (3 * Second));
    }
}
