using Swim.Core.Primitives;
using Swim.Simulation.Backlogs;
using Swim.Simulation.Entities;
using Swim.Simulation.Everything;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Scenarios;

/// <summary>A named kind of run: from a seed and a number of nodes to a plan. Each has a file of its own and a line in <see cref="All"/>.</summary>
/// <param name="Name">As on the command line.</param>
/// <param name="Summary">What it shows, in one line.</param>
/// <param name="Plan">Draws the plan from a random source of its own.</param>
internal sealed record Scenario(string Name, string Summary, Func<Prng, int, ScenarioPlan> Plan)
{
    /// <summary>The one that runs where none is named.</summary>
    public const string Default = "mixed";

    /// <summary>All scenarios.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        EverythingScenario.Scenario,
        JoinScenario.Scenario,
        ColdScenario.Scenario,
        CrashScenario.Scenario,
        LostScenario.Scenario,
        SilentScenario.Scenario,
        OnceScenario.Scenario,
        OnceMixedScenario.Scenario,
        OnceRivalsScenario.Scenario,
        SlowScenario.Scenario,
        SplitScenario.Scenario,
        AloneScenario.Scenario,
        IsolationScenario.Scenario,
        LinksScenario.Scenario,
        LongSplitScenario.Hour,
        LongSplitScenario.TwoDays,
        RestartScenario.Scenario,
        DecayScenario.Scenario,
        FullScenario.Scenario,
        RoomScenario.Scenario,
        MemoryScenario.Scenario,
        BackupScenario.Scenario,
        CancelScenario.Scenario,
        ForgetScenario.Scenario,
        StandInScenario.Scenario,
        WritersScenario.Scenario,
        CrowdScenario.Scenario,
        GrowScenario.Scenario,
        KeysScenario.Scenario,
        LeaveScenario.Scenario,
        RemoveScenario.Scenario,
        .. PodScenarios.All,
        WeightsScenario.Scenario,
        .. CentreScenarios.All,
        UpgradeScenario.Rolling,
        UpgradeScenario.Split,
        AutomaticLevelScenario.Scenario,
        OldLevelScenario.Scenario,
        MajorityScenario.Scenario,
        MajorityScenario.Clock,
        MajorityScenario.Skew,
        FlipsScenario.Scenario,
        FlipsScenario.Mixed,
        FlipsScenario.Silent,
        ClockScenario.Scenario,
        NoUdpScenario.Scenario,
        QueueScenario.Scenario,
        .. SchedulingScenarios.All,
        .. FlowScenarios.All,
        .. SagaScenarios.All,
        .. ScheduleScenarios.All,
        MethodsScenario.Scenario,
        PairScenario.Scenario,
        EntitiesScenario.Scenario,
        EntitiesScenario.Followed,
        MessagesScenario.Scenario,
        LiarScenario.Scenario,
        WorkersScenario.Moves,
        MixedScenario.Scenario,
        MixedScenario.WithDiskLoss,
        .. SealedScenarios.All,
    ];

    /// <summary>The scenario of that name; null when there is none.</summary>
    public static Scenario? Find(string name) => All.FirstOrDefault(scenario => scenario.Name == name)
        ?? (All.FirstOrDefault(scenario => SealedScenarios.Prefix + scenario.Name == name) is { } plain ? SealedScenarios.Of(plain) : null)
        ?? All.Where(scenario => SealedScenarios.DormantPrefix + scenario.Name == name).Select(SealedScenarios.WithDormancy)
            .FirstOrDefault();
}
