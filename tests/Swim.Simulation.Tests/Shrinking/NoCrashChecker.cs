using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Tests.Shrinking;

/// <summary>Fails every run in which a node crashes, for tests of the tools that handle failing runs.</summary>
internal sealed class NoCrashChecker : IChecker
{
    public string Name => "NoCrash";

    public bool IsEventual => false;

    public static Scenario AddTo(Scenario scenario) => scenario with
    {
        Plan = (prng, nodes) =>
        {
            var plan = scenario.Plan(prng, nodes);
            return plan with { Checkers = work => [.. plan.Checkers(work), new NoCrashChecker()] };
        },
    };

    public string? FindViolation(Simulator cluster) => cluster.Faults.OfType<CrashFault>().Any() ? "A node has crashed." : null;
}
