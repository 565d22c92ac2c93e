using Swim.Simulation.Everything;
using Swim.Simulation.Methods;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Sabotage;

/// <summary>A way to break a guarantee from the simulator's side.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Create">Creates the saboteur of one simulation.</param>
/// <param name="Checkers">The checkers of that guarantee. A failure of any other doesn't count as catching the sabotage.</param>
internal sealed record SabotageKind(string Name, Func<Simulator, Saboteur> Create, params string[] Checkers)
{
    public static IReadOnlyList<SabotageKind> All { get; } =
    [
        new("lose-run", static cluster => new LoseRun(cluster), "NoLiveLoss", "AcknowledgedWorkEnds", "RunsEnd"),
        new("lose-signal", static cluster => new LoseSignal(cluster), "AcknowledgedChangesHold", "EventsCountOnce", "EarlierWins")
        {
            NeedsAnyOf = [Feature.Methods, Feature.Flows],
        },
        new("double-effect", static cluster => new DoubleEffect(cluster), "EffectHasOneKey", "OneKeyForAnEffect", "StepHasOneKey"),
        new("skip-tick", static cluster => new SkipTick(cluster), "EachTickRuns") { NeedsAnyOf = [Feature.Schedules] },
        new("ignore-cancel", static cluster => new IgnoreCancel(cluster), "AcknowledgedChangesHold", "EventsCountOnce"),
        new("skip-undo", static cluster => new SkipUndo(cluster), "BalancedOrReported", "RefundsAreRight", "RunsBalancedOrReported")
        {
            NeedsAnyOf = [Feature.Methods, Feature.Sagas, Feature.StubbornHandlers],
        },
    ];

    public static string Names => string.Join(", ", All.Select(static kind => kind.Name));

    /// <summary>The features that provide a victim; null if any work does.</summary>
    public IReadOnlyList<Feature>? NeedsAnyOf { get; init; }

    public IReadOnlyList<Scenario> Scenarios => NeedsAnyOf?.Contains(Feature.Methods) == false
        ? [EverythingScenario.Scenario]
        : [EverythingScenario.Scenario, MethodsScenario.Scenario];

    public static SabotageKind? Find(string name) => All.FirstOrDefault(kind => kind.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
