using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// Scenarios in which nodes seal what has ended within a moment, into tiny files, while jobs on those files are slow or fail. Any scenario
/// can be run so, as <c>sealed-NAME</c>, and must keep all its promises.
/// </summary>
internal static class SealedScenarios
{
    public const string Prefix = "sealed-";

    /// <summary>With this prefix instead, runs also move to history files during waits of a fraction of a second.</summary>
    public const string DormantPrefix = "dormant-";

    /// <summary>Those that the sweeps run.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        Of(new("rot", "history files decay on one node after another, while clients read and repeat", PlanRot)),
    ];

    public static Scenario Of(Scenario plain) => new(Prefix + plain.Name, $"{plain.Summary}; with history files", (prng, nodes) =>
    {
        var plan = plain.Plan(prng, nodes);
        return plan with
        {
            Sealing = DrawOptions(prng),
            Checkers = work => [.. plan.Checkers(work), new SumsMatchPacksChecker(), new NoPackIsLostChecker()],
        };
    });

    public static Scenario WithDormancy(Scenario plain) =>
        new(DormantPrefix + plain.Name, $"{plain.Summary}; with dormant runs", (prng, nodes) =>
        {
            var plan = Of(plain).Plan(prng, nodes);
            return plan with { Sealing = plan.Sealing! with { Dormancy = DrawDormancy(prng) } };
        });

    public static SealingOptions DrawOptions(Prng prng) => new()
    {
        BeginBytes = 1 + prng.Next(10_000),
        BatchBytes = prng.Chance(500) ? 1_000 + prng.Next(5_000) : 5_000 + prng.Next(40_000),
        Quiet = prng.Chance(500) ? TimeSpan.Zero : prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)),
        ScrubPeriod = TimeSpan.FromSeconds(5 + prng.Next(20)),
        RewriteAfter = TimeSpan.FromSeconds(5 + prng.Next(100)),
        LoadedLifetime = prng.Between(TimeSpan.FromMilliseconds(150), TimeSpan.FromSeconds(2)),
        StepBytes = prng.Chance(500) ? 200 + prng.Next(2_000) : 128 << 10,
        WaitingMax = prng.Chance(200) ? 3 : 1_024,
        Index = new IndexLimits(Bytes: prng.Next(400), PageEntries: 2 + prng.Next(4)),
    };

    private static DormancyOptions DrawDormancy(Prng prng) => new()
    {
        WakeLead = prng.Between(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(prng.Chance(700) ? 60 : 400)),
        QuietAfterUse = prng.Chance(700) ? TimeSpan.Zero : prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)),
    };

    // One after the other, and with time to mend: what decays everywhere at once is gone.
    private static ScenarioPlan PlanRot(Prng prng, int nodes)
    {
        var (faults, at) = (new FaultPlan(), TimeSpan.FromSeconds(18));
        foreach (var node in prng.Order(nodes).Take(Math.Min(nodes - 1, 2)))
        {
            var crashAt = at + prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(4));
            faults.Add(at, new RotFault(node));
            if (prng.Chance(500))
                faults.Add((crashAt, new CrashFault(node, prng.Chance(500))), (crashAt + TimeSpan.FromSeconds(1), new RestartFault(node)));
            at += TimeSpan.FromSeconds(15);
        }

        var work = new WorkloadPlan(40, TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(24), 6)
        {
            Buckets = 8,
            AgainAfter = TimeSpan.FromSeconds(15),
            ReadsEvery = TimeSpan.FromSeconds(1),
        };
        return new ScenarioPlan { Faults = faults, Work = work, HealAt = at, Checkers = Promises.All };
    }
}
