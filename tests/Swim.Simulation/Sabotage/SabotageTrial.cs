using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Sabotage;

/// <summary>What became of a sabotage. <paramref name="CaughtBy"/> names the responsible checkers that noticed.</summary>
internal sealed record SabotageResult(string? Victim, bool HasTakenEffect, IReadOnlyList<string> CaughtBy)
{
    public bool IsCaught => HasTakenEffect && CaughtBy.Count > 0;

    public string Label => IsCaught ? "caught" : HasTakenEffect ? "missed" : Victim is null ? "no victim" : "no effect";
}

/// <summary>Arms a saboteur at a random time during the faults, and ends the simulation once the outcome is certain.</summary>
internal sealed class SabotageTrial
{
    private static readonly TimeSpan Earliest = TimeSpan.FromSeconds(4);

    // An eventual guarantee counts as broken once nothing else has been outstanding for this long.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly SabotageKind _kind;
    private readonly Simulator _cluster;
    private readonly Saboteur _saboteur;
    private readonly IReadOnlyList<IChecker> _checkers;
    private readonly bool _lacksFeature;
    private TimeSpan _lastUnsettled;

    public SabotageTrial(SabotageKind kind, Simulator cluster, ScenarioPlan plan, IReadOnlyList<IChecker> checkers)
    {
        (_kind, _cluster, _checkers) = (kind, cluster, checkers);
        _lacksFeature = plan.Features is { } features && kind.NeedsAnyOf?.Any(features.Contains) == false;
        _saboteur = kind.Create(cluster);
        if (_saboteur is IObserver observer) cluster.World.Observers.Add(observer);
        var caller = new Caller(cluster, "saboteur");
        caller.After(caller.Prng.Between(Earliest, plan.HealAt * 0.75), () => _saboteur.Arm(caller));
    }

    public bool HasNoVictim => _saboteur.Victim is null && (_lacksFeature || _cluster.IsHealed);

    public bool IsOver() => HasNoVictim || (_saboteur.Victim is not null && (IsCaughtForGood() || HasSettled()));

    public SabotageResult Evaluate(RunResult run)
    {
        var noticing = run.Broken.Where(broken => _saboteur.IsNamedIn(broken.Value)).Select(static broken => broken.Key);
        return new SabotageResult(_saboteur.Victim, _saboteur.HasTakenEffect, [.. noticing.Intersect(_kind.Checkers)]);
    }

    private bool Notices(IChecker checker) =>
        _kind.Checkers.Contains(checker.Name) && checker.FindViolation(_cluster) is { } violation && _saboteur.IsNamedIn(violation);

    private bool Fails(IChecker checker) => checker.FindViolation(_cluster) is not null;

    private bool IsCaughtForGood() => _checkers.Any(checker => !checker.IsEventual && Notices(checker));

    private bool HasSettled()
    {
        if (!_cluster.IsHealed || _checkers.Any(checker => Fails(checker) && !Notices(checker))) _lastUnsettled = _cluster.Elapsed;
        return _cluster.Elapsed - _lastUnsettled > Patience;
    }
}
