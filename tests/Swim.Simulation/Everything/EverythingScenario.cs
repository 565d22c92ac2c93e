using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Entities;
using Swim.Simulation.Faults;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;
using Swim.Simulation.Nodes;
using Swim.Simulation.Outside;
using Swim.Simulation.Pods;
using Swim.Simulation.Sagas;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Everything;

/// <summary>Each seed draws its own work, acts, settings and faults. The outside model judges it, beside the other checkers.</summary>
internal static class EverythingScenario
{
    private const int Keys = 3;
    private const int MethodKeys = 4;
    private const int EntityKeys = 2;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WorkFrom = 3 * Second;

    public static Scenario Scenario { get; } =
        new("everything", "each seed its own subset of all work, acts, settings and faults", static (prng, nodes) => Plan(prng, nodes, []));

    public static ScenarioPlan Plan(Prng prng, int nodes, IEnumerable<Feature> without)
    {
        var recipe = new Recipe(prng.NextUInt64(), nodes, without);
        var faults = new RecipeFaults(recipe).Draw();
        return new ScenarioPlan
        {
            Features = recipe.Features,
            Spares = recipe.Spares,
            Replicas = recipe.Replicas,
            Workers = recipe.Workers,
            HasInProcessWorkers = recipe.Has(Feature.InProcessWorkers),
            Forgetting = recipe.Forgetting,
            Sealing = recipe.Sealing,
            MemoryBytes = recipe.MemoryBytes,
            LateFrames = recipe.Has(Feature.LateFrames),
            Faults = faults,
            Work = new WorkloadPlan(10 + prng.Next(16), WorkFrom, recipe.HealAt - (4 * Second), TasksMax: 5)
            {
                Buckets = prng.Chance(500) ? 1 + prng.Next(4) : 0,
                DelayMsMax = 3_000,
                MajorityPerMille = recipe.Has(Feature.Majority) ? 400 : 0,
                RepeatsPerMille = 300,
                Rewrite = new Documents(recipe).Draw,
            },
            Clients = work =>
            {
                // This release can't restore a backup of the next level, and a machine that isn't upgraded could never join.
                if (faults.CountOf<UpgradeFault>() > 0 && !recipe.Has(Feature.Backup))
                    LevelOperator.Start(work.Cluster, WorkFrom, () => work.Cluster.Nodes.All(IsUpgraded));
            },
            HealAt = recipe.HealAt,
            LookEvery = Second,
            Within = (recipe.Has(Feature.Killer) ? 900 : 240) * Second,
            Checkers = work => [.. StartClients(recipe, work!), .. InsideCheckers.Of(recipe, work!)],
        };
    }

    private static bool IsUpgraded(SimNode node) => node.Level == ClusterVersion.Trial;

    private static List<IChecker> StartClients(Recipe recipe, Workload work)
    {
        work.HasOtherClients = true;
        var transcript = new Transcript(work.Cluster);
        work.Cluster.World.Observers.Add(transcript);
        var operators = new Operators(recipe, work, transcript);
        operators.Start();
        if (recipe.Has(Feature.Isolation)) Orders.Approve(work);
        for (var key = 0; recipe.Has(Feature.Keys) && key < Keys; key++)
            new KeyClient(work.Cluster, transcript, $"again-{key}", recipe.Has(Feature.Delete)).Start(WorkFrom);

        var application = new Application(work, transcript);
        List<IChecker> model =
        [
            application.Probe(), application.FollowJobs(),
            new EffectKeysChecker(transcript.Calls), new GoneStaysGoneChecker(transcript, work.Cluster.Evidence),
        ];
        model.AddRange(StartJobClients(recipe, work.Cluster, transcript));
        if (recipe.Has(Feature.Methods) || recipe.Has(Feature.Entities) || recipe.Has(Feature.Messages))
            model.AddRange(StartMethods(recipe, work.Cluster, transcript));
        if (recipe.Has(Feature.PoolPauses)) model.Add(new PoolPauseClient(work.Cluster).Start(WorkFrom, recipe.HealAt - (4 * Second)));
        if (recipe.Has(Feature.DeclaredLimits))
            model.Add(new LimitedJobClient(work.Cluster, transcript).Start(WorkFrom, recipe.HealAt - (4 * Second)));
        if (recipe.Has(Feature.Searches))
            model.Add(new SearchClient(work.Cluster, transcript).Start(WorkFrom, recipe.HealAt - (4 * Second)));
        if (recipe.Has(Feature.Discovery)) model.Add(DatabaseDiscovery.Start(work.Cluster));
        if (recipe.Has(Feature.RetryStorm)) work.Cluster.OnFault += new RetryStorm(work.Cluster, transcript).OnFault;
        if (recipe.Has(Feature.Schedules)) model.Add(application.KeepSchedule(WorkFrom));
        if (recipe.Has(Feature.SmallMemory)) application.Fill(recipe.Draw("fill").Between(WorkFrom, recipe.HealAt - (15 * Second)));
        if (recipe.Has(Feature.InProcessWorkers)) application.SendBursts(recipe.Draw("bursts"), WorkFrom, recipe.HealAt - (4 * Second));
        if (recipe.Has(Feature.ClockStep)) application.SetAlarm(WorkFrom);
        if (recipe.Has(Feature.Killer)) application.SendKiller(recipe.Draw("killer").Between(WorkFrom, recipe.HealAt / 3));
        else model.Add(new StopsAreNoLossesChecker(transcript));

        // Delays that began in the future are late, and can keep a small node full until it is restamped.
        var canWait = recipe.Has(Feature.ClockCorrection) ? !recipe.Has(Feature.SmallMemory) : recipe.Has(Feature.UnreadableHistory);
        if (recipe.IsLone && canWait)
        {
            operators.BeforeMending = application.ProbeUnaided(WorkFrom);
            model.Add(operators.BeforeMending);
        }

        return model;
    }

    private static IReadOnlyList<IChecker> StartMethods(Recipe recipe, Simulator cluster, Transcript transcript)
    {
        var (isInProcess, prng) = (recipe.Has(Feature.InProcessWorkers), recipe.Draw("in-process methods"));
        var ledger = new MethodLedger(cluster, workers: isInProcess ? prng.Next(2) : 2)
        {
            TotalSlots = recipe.Has(Feature.TotalSlots) ? 3 : 0,
            HasShortHandlers = isInProcess && prng.Chance(600),
        };
        if (isInProcess) ledger.StartInProcessWorkers();
        var workload = new MethodWorkload(ledger, "order", WorkFrom, recipe.HealAt - (4 * Second))
        {
            BucketCount = recipe.Draw("buckets of methods").Next(3),
            Transcript = transcript,
            Features = recipe.Features,
        };
        if (recipe.Has(Feature.Methods)) workload.Start(MethodKeys);
        if (!recipe.Has(Feature.Entities) && !recipe.Has(Feature.Messages)) return Promises.OfMethods(ledger);
        cluster.World.Observers.Add(new SuccessorLog(ledger));
        var until = recipe.HealAt - (4 * Second);
        var plain = new EntityWorkload(ledger, WorkFrom, until)
        {
            BucketCount = workload.BucketCount,
            Deletes = recipe.Has(Feature.Delete),
        };
        var entities = recipe.Has(Feature.Entities) ? plain.Start(EntityKeys) : [];
        var messages = recipe.Has(Feature.Messages) ? new MessageWorkload(ledger, WorkFrom, until).Start() : new EntityWork([], []);
        return [.. Promises.OfMethods(ledger), .. Promises.OfEntities(ledger, [.. entities, .. messages.Entities]), .. messages.Checkers];
    }

    private static List<IChecker> StartJobClients(Recipe recipe, Simulator cluster, Transcript transcript)
    {
        var until = recipe.HealAt - (4 * Second);
        var hasWorkers = recipe.Workers > 0 && !recipe.Has(Feature.Killer);
        var followUps = new FollowUpClient(cluster, transcript, WorkFrom, until);
        if (recipe.Has(Feature.Moves)) followUps.StartMoves(hasWorkers);
        List<IChecker> checkers = recipe.Has(Feature.FollowUps) ? [followUps.StartChains(hasWorkers)] : [];
        if (!recipe.Has(Feature.ReusableKeys)) return checkers;
        var keys = new ReusableKeysChecker(transcript, cluster.Evidence);
        new ReusableKeyClient(cluster, transcript, keys, "busy").Start(until / 2, (until / 2) + (8 * Second));
        new ReusableKeyClient(cluster, transcript, keys, "calm").Start(WorkFrom, until);
        var freed = new FreedKeysChecker(transcript, cluster.Evidence);
        new RebookingClient(cluster, freed, "booked directly", isDirect: true).Start(WorkFrom, until);
        new RebookingClient(cluster, freed, "booked by outbox", isDirect: false).Start(WorkFrom, until);
        return [.. checkers, keys, freed];
    }
}
