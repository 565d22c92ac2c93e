using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Entities;
using Swim.Simulation.Methods;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Entities;

/// <summary>Entities continue from run to run under the faults of <c>methods</c>, while their old runs are sealed and deleted.</summary>
internal static class EntitiesScenario
{
    private const int Entities = 2;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly ForgettingOptions ShortRetention = new() { Retention = 21 * Second, Grace = 10 * Second, HintTtl = 5 * Second };

    // These are the writes of a handover, and those that race it.
    private static readonly CellKind[] Aims =
    [
        CellKind.JournalEntry, CellKind.CommitMarker, CellKind.Definition, CellKind.Definition, CellKind.Event, CellKind.Event,
        CellKind.Successor, CellKind.Successor, CellKind.Released, CellKind.PhaseEntered, CellKind.Tombstone,
    ];

    public static Scenario Scenario { get; } = new(
        "entities", "entities take signals and requests and continue as new runs, with the faults of methods",
        static (prng, nodes) => Plan(prng, nodes, Aims, StartPlain));

    public static Scenario Followed { get; } = new(
        "followed-chains", "entities whose chains count as one piece of work, with readers and continuations",
        static (prng, nodes) => Plan(prng, nodes, Aims, StartFollowed));

    /// <summary>Plans the faults and the storage. <paramref name="start"/> starts a workload that must be over by the given time.</summary>
    public static ScenarioPlan Plan(Prng prng, int nodes, CellKind[] aims, Func<MethodLedger, TimeSpan, EntityWork> start)
    {
        var expires = prng.Chance(650);
        var plan = MethodsScenario.PlanFaults(prng, nodes, aims);
        return plan with
        {
            Forgetting = expires ? ShortRetention : new ForgettingOptions(),
            Sealing = !expires || prng.Chance(700) ? SealedScenarios.DrawOptions(prng) : null,
            Checkers = work => Start(work!, expires, ledger => start(ledger, plan.HealAt - Second)),
        };
    }

    private static EntityWork StartPlain(MethodLedger ledger, TimeSpan until) =>
        new(new EntityWorkload(ledger, 3 * Second, until).Start(Entities), []);

    private static EntityWork StartFollowed(MethodLedger ledger, TimeSpan until)
    {
        var entities = new EntityWorkload(ledger, 3 * Second, until) { AreFollowed = true }.Start(Entities);
        return new(entities, [new ChainIsFollowedChecker(ledger, [.. entities.Select(one => ChainFollower.Start(ledger, one))])]);
    }

    private static List<IChecker> Start(Workload work, bool expires, Func<MethodLedger, EntityWork> start)
    {
        var ledger = MethodsScenario.StartWorkers(work.Cluster);
        work.Cluster.World.Observers.Add(new SuccessorLog(ledger));
        var (entities, own) = start(ledger);
        List<IChecker> checkers = [.. own, .. Promises.OfEntities(ledger, entities), .. MethodsScenario.CheckersOf(work, ledger)];
        if (expires) checkers.AddRange([new NoResurrectionChecker(), new EntitiesExpireChecker(entities)]);
        if (work.Cluster.World.Archiving is not null) checkers.AddRange([new SumsMatchPacksChecker(), new NoPackIsLostChecker()]);
        return checkers;
    }
}

/// <summary>The entities that a workload has started, and the checkers that only this workload needs.</summary>
internal sealed record EntityWork(IReadOnlyList<Entity> Entities, IReadOnlyList<IChecker> Checkers);
