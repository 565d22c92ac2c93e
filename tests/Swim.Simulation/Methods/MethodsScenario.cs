using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Flow;
using Swim.Simulation.Checkers.Lies;
using Swim.Simulation.Checkers.Replay;
using Swim.Simulation.Checkers.Sagas;
using Swim.Simulation.Everything;
using Swim.Simulation.Faults;
using Swim.Simulation.Lies;
using Swim.Simulation.Nodes;
using Swim.Simulation.Outside;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Methods;

/// <summary>Workflow methods run while their planners fail just after writes, and while the ring changes in one of several ways.</summary>
internal static class MethodsScenario
{
    private const int Keys = 6;
    private const int LongRuns = 4;
    private const int BurstRuns = 6;
    private const int InProcessPerMille = 350;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan From = 4 * Second;
    private static readonly TimeSpan HealAt = 45 * Second;
    private static readonly CellKind[] Aims =
    [
        CellKind.JournalEntry, CellKind.JournalEntry, CellKind.CommitMarker, CellKind.Term, CellKind.Event, CellKind.Effect, CellKind.Definition,
        CellKind.PhaseEntered, CellKind.ForcedCancel, CellKind.SagaVerdict,
    ];

    private static readonly FaultKind[] Kinds =
    [
        new("shifts", 350, static _ => 1, WorkInShifts) { NodesMin = 2 },
        new("stops", 400, static _ => 2, StopInTurn),
        new("workers", 300, static _ => 2, UpsetWorker),
        CrashFault.Kind with { PerMille = 250, TimesMax = static _ => 3 },
        CutFault.Split with { PerMille = 200, TimesMax = static _ => 2 },
        CutFault.OneWay with { PerMille = 150 },
        CutFault.Packets with { PerMille = 100 },
        PauseFault.Kind with { PerMille = 200 },
        WeatherFault.Kind with { PerMille = 300 },
        ClockFault.Kind with { PerMille = 100 },
        CrashFault.OfAll,
        SlowDiskFault.Kind,
    ];

    public static Scenario Scenario { get; } =
        new("methods", "workflow methods, while planners fail just after writes, and members join, leave or are replaced", Plan);

    /// <summary>Plans a run without checkers. Some faults strike just after a write of a kind in <paramref name="aims"/>.</summary>
    public static ScenarioPlan PlanFaults(Prng prng, int nodes, CellKind[] aims)
    {
        FaultKind[] kinds = [new("after-write", 650, static _ => 3, one => AimAtWrite(one, aims)), .. Kinds];
        var draw = new FaultDraw(prng, nodes, From, HealAt - Second, new FaultPlan());
        var spares = prng.Chance(250) ? nodes + 2 : 0;
        if (spares > 0) RingChanges.OfPods(draw);
        else RingChanges.OfMachines(draw);
        foreach (var kind in kinds) kind.Draw(draw with { Prng = new Prng(prng.NextUInt64()), Nodes = nodes + spares });
        return new ScenarioPlan
        {
            Faults = draw.Plan,
            Spares = spares,
            Replicas = prng.Chance(150) ? prng.Pick([2, ReplicaSettings.AllMembers]) : 3,
            Work = new WorkloadPlan(3, From, HealAt / 2, TasksMax: 2),
            HealAt = HealAt,
            LookEvery = Second,

            // Runs may have to wait until a lost pod is removed.
            Within = 400 * Second,
            Checkers = static _ => [],
        };
    }

    public static MethodLedger StartWorkers(Simulator cluster)
    {
        var ledger = new MethodLedger(cluster, workers: 1);

        // Each side of a partition needs a worker, or it could not show that it decides.
        foreach (var node in cluster.Nodes) ledger.StartWorker(node);
        return ledger;
    }

    /// <summary>Returns the checkers, and starts the operator that they rely on.</summary>
    public static IReadOnlyList<IChecker> CheckersOf(Workload work, MethodLedger ledger)
    {
        var cluster = work.Cluster;
        RingChanges.RemoveUnheardLeavers(cluster);
        return
        [
            .. Promises.OfMethods(ledger),
            new AllChildrenEndChecker(), new WritingEndsChecker(cluster), new NothingStaysQueuedChecker(), new TrafficEndsChecker(cluster),
            new OwnersConvergeChecker(), new NoNodeSpinsChecker(cluster),
            new NoLiveLossChecker(work), new AcknowledgedChangesHoldChecker(cluster), new EventuallyTerminalChecker(work),
            new EffectKeysChecker(calls: []), new ReplayMatchesMemoryChecker(cluster), new DropsOnlyWhatOwnersHoldChecker(work),
            new FinishedTasksStayFinishedChecker(cluster),
        ];
    }

    /// <summary>Starts the workers and the clients, and returns the checkers.</summary>
    public static IReadOnlyList<IChecker> Start(Workload work)
    {
        var prng = work.Cluster.Draw("embedded workers");
        var ledger = prng.Chance(InProcessPerMille) ? StartInProcess(work.Cluster, prng) : StartWorkers(work.Cluster);
        var workload = new MethodWorkload(ledger, "order", From - Second, HealAt - (8 * Second));
        workload.Start(Keys);
        workload.StartLongRuns(LongRuns);
        workload.StartRaces();
        return CheckersOf(work, ledger);
    }

    private static ScenarioPlan Plan(Prng prng, int nodes) => PlanFaults(prng, nodes, Aims) with { Checkers = static work => Start(work!) };

    private static MethodLedger StartInProcess(Simulator cluster, Prng prng)
    {
        var ledger = new MethodLedger(cluster, workers: prng.Next(2)) { HasShortHandlers = prng.Chance(600) };
        ledger.StartInProcessWorkers();
        var caller = new Caller(cluster, "burst");
        if (prng.Chance(600)) caller.After(prng.Between(From, HealAt - (8 * Second)), () => caller.WithAnyNode(SubmitBurst));
        return ledger;

        void SubmitBurst(SimNode planner)
        {
            for (var run = 0; run < BurstRuns; run++)
            {
                var submit = MethodDocuments.Submission(
                    LocalKeys.Draw(planner, prng), $"burst-{run}", [Statement.FanOut, Statement.Charge], MethodDocuments.OfRun());
                new MethodClient(ledger, new SubmittedRun(submit)).Submit();
            }
        }
    }

    private static void AimAtWrite(FaultDraw draw, CellKind[] aims)
    {
        var (at, length) = draw.Prng.Chance(400) ? draw.Window(0.1, 2) : draw.Window(10, 20);
        draw.Plan.Add(at, new AfterWriteFault(draw.Prng.Pick(aims), length, draw.Prng.NextUInt64()));
    }

    // Some machines return just as others fail, so they meet none that has the last decisions.
    private static void WorkInShifts(FaultDraw draw)
    {
        for (var at = draw.From + draw.Prng.Between(TimeSpan.Zero, 5 * Second); at < draw.Until - (10 * Second);)
        {
            var until = at + draw.Prng.Between(8 * Second, 16 * Second);
            foreach (var node in draw.Shuffled().Take(1 + draw.Prng.Next(draw.Nodes / 2)))
                draw.Plan.Add((at, new CrashFault(node, LosesPower: false)), (until, new RestartFault(node)));
            at = until;
        }
    }

    // The stops of a rollout may overlap.
    private static void StopInTurn(FaultDraw draw)
    {
        var (at, _) = draw.Window(5, 5);
        foreach (var node in draw.Shuffled().TakeWhile(_ => at + Second < draw.Until))
        {
            var down = draw.Prng.Between(Second / 4, 5 * Second);
            draw.Plan.Add(at, new DeployFault(node, draw.Prng.Between(TimeSpan.Zero, Second)) { Down = down });
            at += down + draw.Prng.Between(TimeSpan.Zero, 3 * Second);
        }
    }

    private static void UpsetWorker(FaultDraw draw)
    {
        var (at, length) = draw.Window(0.1, 6);
        draw.Plan.Add(at, new MethodWorkerFault(draw.Prng.Next(draw.Nodes + 1), draw.Prng.Chance(500), length));
    }
}
