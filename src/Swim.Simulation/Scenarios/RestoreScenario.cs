using Swim.Core.Primitives;
using Swim.Simulation.Backups;
using Swim.Simulation.Checkers;

namespace Swim.Simulation.Scenarios;

/// <summary>A backup is made under load and faults, and restored as a new cluster.</summary>
internal static class RestoreScenario
{
    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("restore", "a backup is made under load and faults; a new cluster restores it, and resumes", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var plan = MixedScenario.Scenario.Plan(prng, nodes);
        var at = prng.Between(TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(25));
        return plan with
        {
            // In few buckets there are several pages to each, and the first pass is past them while work still comes.
            Work = plan.Work! with { Buckets = prng.Chance(500) ? 4 : 0, MajorityPerMille = 200, DelayMsMax = 2_000 },
            Checkers = work => [.. plan.Checkers(work), new BackupRestoresChecker(work!, new BackupClient(work!.Cluster, at))],
        };
    }
}
