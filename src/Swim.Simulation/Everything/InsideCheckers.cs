using Swim.Simulation.Backups;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Flow;
using Swim.Simulation.Checkers.Sagas;
using Swim.Simulation.Faults;
using Swim.Simulation.Schedules;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Everything;

/// <summary>Chooses the checkers that look into the nodes of a recipe, and starts the clients that only they judge.</summary>
internal static class InsideCheckers
{
    public static IEnumerable<IChecker> Of(Recipe recipe, Workload work)
    {
        List<IChecker> all =
            [.. Promises.All(work), new OneRingChecker(), new AllChildrenEndChecker(), new TrafficEndsChecker(work.Cluster)];
        all.AddRange(recipe.Has(Feature.Flows)
            ? Promises.OfFlow(work, [])
            : [new WritingEndsChecker(work.Cluster), new NothingStaysQueuedChecker()]);
        if (recipe.Has(Feature.Sagas)) all.AddRange(Promises.OfSagas(work));
        if (recipe.Has(Feature.ShortRetention))
            all.AddRange([new NoResurrectionChecker(), new NoLiveLossChecker(work), new FloorMonotoneChecker()]);
        if (recipe.Sealing is not null) all.AddRange([new SumsMatchPacksChecker(), new NoPackIsLostChecker()]);
        if (recipe.Has(Feature.Ephemeral)) all.AddRange([new ListedPodsStayChecker(), new OnlyPodsRemainChecker(work)]);
        if (recipe.Has(Feature.Workers)) all.Add(new OneMajorityWorkerChecker(work));
        if (recipe.Has(Feature.ScheduleEdits))
        {
            var prng = recipe.Draw("schedules");
            var ledger = new ScheduleLedger(work.Cluster, new Troubles(prng, recipe.Nodes).Until(recipe.HealAt));
            ScheduleClient.StartTwo(ledger, prng);
            all.AddRange(Promises.OfSchedules(ledger));
        }

        if (recipe.Has(Feature.Backup))
        {
            var at = recipe.Draw("backup").Between(recipe.HealAt / 4, recipe.HealAt);
            all.Add(new BackupRestoresChecker(work, new BackupClient(work.Cluster, at)));
        }

        // A clock of the ordinary faults can also be so far ahead that its node asks for restamping.
        return all.Select(checker =>
            recipe.Has(Feature.ClockCorrection) || checker is HlcMonotoneChecker ? WithWrongClocks(work.Cluster, checker) : checker);
    }

    private static IChecker WithWrongClocks(Simulator cluster, IChecker checker) => checker switch
    {
        HlcMonotoneChecker or NoDotReuseChecker or ContextNeverAheadOfDataChecker or FloorMonotoneChecker or NoLiveLossChecker
            or SeenOnlyAfterDurableChecker or NoResurrectionChecker or DropsOnlyWhatOwnersHoldChecker =>
            new ExcusedChecker(cluster, checker, Excuse.Restamped, static fault => fault is RestampFault),
        OneMajorityAttemptChecker or OneMajorityWorkerChecker =>
            new ExcusedChecker(cluster, checker, Excuse.ClocksTooFarApart, static fault => fault is WrongClocksFault),
        _ => checker,
    };
}
