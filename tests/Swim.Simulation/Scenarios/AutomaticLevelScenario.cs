using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// The language level of a new or upgraded cluster rises automatically during faults, while clients compete for keys and run at-most-once
/// tasks. In some runs, one member stays on the older release or opts out, either for a while or for good.
/// </summary>
internal static class AutomaticLevelScenario
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan From = 6 * Second;
    private static readonly TimeSpan UpgradedBy = 16 * Second;
    private static readonly TimeSpan HealAt = 50 * Second;

    // Nobody joins or leaves, so every machine is a member throughout.
    private static readonly FaultKind[] Kinds =
    [
        WeatherFault.Kind, CutFault.Split, CutFault.OneWay, CutFault.Flap, CrashFault.Kind, CrashFault.OfAll, PauseFault.Kind,
        ClockFault.Kind, SlowDiskFault.Kind, FullDiskFault.Kind,
    ];

    public static Scenario Scenario { get; } =
        new("upgrade-auto", "the language level rises automatically during faults, unless a member is older or opts out", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var faults = FaultMix.Draw(prng, nodes, From, HealAt, Kinds);
        AddReleases(faults, prng, nodes);
        return new ScenarioPlan
        {
            Faults = faults,
            Work = new WorkloadPlan(40, 4 * Second, HealAt - (4 * Second), 3) { RepeatsPerMille = 400, AtMostOncePerMille = 300 },
            HealAt = HealAt,

            // A task that is lost fails, so no output is the one right one.
            Checkers = static work =>
            [
                new LevelWaitsForMembersChecker(work!.Cluster), new LevelRisesChecker(), new AtMostOnceChecker(work.Cluster),
                .. Promises.All(work).Where(static checker => checker is not OutputsAreRightChecker),
            ],
        };
    }

    // The faults of one node are a single entry, so that shrinking can't keep a restart without the release that it replaces.
    private static void AddReleases(FaultPlan faults, Prng prng, int nodes)
    {
        var isNewCluster = prng.Chance(250);
        var straggler = !isNewCluster && prng.Chance(200) ? prng.Next(nodes) : -1;
        var optingOut = prng.Chance(400) ? prng.Next(nodes) : -1;
        for (var node = 0; node < nodes; node++)
        {
            var release = new ReleaseFault(node, OptsOut: node == optingOut);
            List<(TimeSpan, Fault)> entry = [(TimeSpan.Zero, isNewCluster ? release : new UpgradeFault(node, ClusterVersion.Latest))];
            if (!isNewCluster && node != straggler) entry.AddRange(RestartWith(release, prng.Between(From, UpgradedBy), prng));
            if (release.OptsOut && node != straggler && prng.Chance(500))
                entry.AddRange(RestartWith(release with { OptsOut = false }, prng.Between(20 * Second, 40 * Second), prng));
            faults.Add([.. entry]);
        }
    }

    private static (TimeSpan, Fault)[] RestartWith(ReleaseFault release, TimeSpan at, Prng prng) =>
    [
        (at, new CrashFault(release.Node, LosesPower: false)), (at, release),
        (at + prng.Between(Second / 10, 2 * Second), new RestartFault(release.Node)),
    ];
}
