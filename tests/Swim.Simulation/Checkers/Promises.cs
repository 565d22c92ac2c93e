using Swim.Simulation.Checkers.Entities;
using Swim.Simulation.Checkers.Flow;
using Swim.Simulation.Checkers.Messages;
using Swim.Simulation.Checkers.Methods;
using Swim.Simulation.Checkers.Replay;
using Swim.Simulation.Checkers.Sagas;
using Swim.Simulation.Checkers.Schedules;
using Swim.Simulation.Entities;
using Swim.Simulation.Flows;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;
using Swim.Simulation.Sagas;
using Swim.Simulation.Schedules;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>The lists of checkers that scenarios use.</summary>
internal static class Promises
{
    /// <summary>Every promise about membership, state and tasks; for scenarios in which clients ask something.</summary>
    public static IReadOnlyList<IChecker> All(Workload? asked) => asked is { } work ?
    [
        new FullViewChecker(),
        new EqualViewsChecker(),
        new AllPlanChecker(),
        new NoLiveLossChecker(work),
        new AcknowledgedChangesHoldChecker(work.Cluster),
        new RetryLimitsHoldChecker(work.Cluster),
        new EventuallyTerminalChecker(work),
        new OneVisibleResultChecker(work),
        new OutputsAreRightChecker(work),
        new OneWorkflowPerKeyChecker(work),
        new KeyAnswersStandChecker(work),
        new OwnersConvergeChecker(),
        new NoStateOnExOwnersChecker(),
        new DropsOnlyWhatOwnersHoldChecker(work),
        new NewOwnersAskFirstChecker(work),
        new OutcomeMovesUpOnlyChecker(work),
        new FinalAnswersStayChecker(work),
        new MajoritySuccessStandsChecker(work.Cluster),
        new MinorityHoldsBackChecker(work.Cluster),
        new InputsAreWinnersOrFlaggedChecker(work),
        new DepsSatisfiedChecker(work),
        new NoDotReuseChecker(work.Cluster),
        new SeenOnlyAfterDurableChecker(),
        new ReplayMatchesMemoryChecker(work.Cluster),
        new NoWriteBeforeExchangeChecker(work),
        new ContextNeverAheadOfDataChecker(work.Cluster),
        new AckMeansOwnersDurableChecker(work),
        new CreditsWithinSlotsChecker(),
        new NoFullStateForSmallDiffChecker(),
        new SyncBytesLinearInDiffChecker(),
        new BackpressureBoundedChecker(),
        new OneMajorityAttemptChecker(work),
        new MajorityClaimOnMostChecker(work),
        new HlcMonotoneChecker(work),
        new AnyNodeAnswersChecker(work),
    ] : [];

    /// <summary>Those that hold where results depend on who ran a task, so that no output is the right one; no executor may crash.</summary>
    public static IReadOnlyList<IChecker> OfFlips(Workload work) =>
        [.. All(work).Where(static checker => checker is not OutputsAreRightChecker), new MergesAreToldChecker(work)];

    /// <summary>Those of control flow. They take the place of those among <paramref name="others"/> that know only fixed graphs.</summary>
    public static IReadOnlyList<IChecker> OfFlow(Workload work, IEnumerable<IChecker> others)
    {
        var ledger = new FlowLedger(work);
        work.Cluster.World.Observers.Add(ledger);
        return
        [
            new WritingEndsChecker(work.Cluster),
            new NothingStaysQueuedChecker(),
            new StartRulesHoldChecker(ledger),
            new ValuesAreRightChecker(ledger),
            new OneKeyForAnEffectChecker(ledger),
            new ChildResultsAreRightChecker(ledger),
            new ChildrenFollowParentsChecker(ledger),
            new RoundsAreRightChecker(ledger),
            new WaitsAreRightChecker(ledger),
            new StopsAreJustChecker(ledger),
            new FlowLimitsHoldChecker(ledger),
            new RetriesAreRightChecker(ledger),
            new PausesHoldChecker(ledger),
            new AttemptSettingsHoldChecker(ledger),
            new AtMostOnceChecker(work.Cluster),
            .. others.Where(static one => one is not (OutputsAreRightChecker or DepsSatisfiedChecker or InputsAreWinnersOrFlaggedChecker)),
        ];
    }

    /// <summary>All, and those that hold while nodes stand still and nothing else happens.</summary>
    public static IReadOnlyList<IChecker> WhileSilent(Workload? asked) =>
        asked is { } work ? [.. All(work), new AtMostOnceChecker(work.Cluster) { IsStrict = true }] : [];

    /// <summary>All, and those that hold while nodes understand different levels of the workflow language.</summary>
    public static IReadOnlyList<IChecker> OfLevels(Workload? asked) =>
        asked is { } work ? [.. All(work), new LevelNeverFallsChecker(), new RunsWhatItUnderstandsChecker(work.Cluster)] : [];

    /// <summary>All, and those that hold while nodes come and nothing else happens.</summary>
    public static IReadOnlyList<IChecker> WhileGrowing(Workload? asked) => asked is { } work ? [.. All(work), new NeverNotFoundChecker(work)] : [];

    /// <summary>Those that hold while workflows are forgotten: every run may be gone.</summary>
    public static IReadOnlyList<IChecker> WhileForgetting(Workload work) =>
    [
        new FullViewChecker(),
        new EqualViewsChecker(),
        new NoResurrectionChecker(),
        new NoLiveLossChecker(work),
        new FloorMonotoneChecker(work.Cluster),
        new MetadataBoundedChecker(work),
        new DropsOnlyWhatOwnersHoldChecker(work),
        new OutcomeMovesUpOnlyChecker(work),
        new DepsSatisfiedChecker(work),
        new OwnersConvergeChecker(),
        new NoDotReuseChecker(work.Cluster),
        new SeenOnlyAfterDurableChecker(),
        new ReplayMatchesMemoryChecker(work.Cluster),
        new ContextNeverAheadOfDataChecker(work.Cluster),
        new CreditsWithinSlotsChecker(),
    ];

    /// <summary>Those that hold while workflows are forgotten, and of the writers that contexts name.</summary>
    public static IReadOnlyList<IChecker> OfWriters(Workload work) => [.. WhileForgetting(work), new WritersBoundedChecker(), new WritersOnlyGoOnChecker(work.Cluster), new NoStateOnExOwnersChecker()];

    /// <summary>All of them, as the cluster is after members were removed.</summary>
    public static IReadOnlyList<IChecker> AfterRemovals(Workload? work) => [.. All(work), new OneRingChecker(), new BeginsAnewChecker()];

    /// <summary>Those that hold also while a node is away for good.</summary>
    public static IReadOnlyList<IChecker> WithoutTheLost(Workload work) =>
    [
        new FullViewChecker(),
        new EqualViewsChecker(),
        new CrashedFoundByAllChecker(),
        new EventuallyTerminalChecker(work),
        new FinalAnswersStayChecker(work),
        new DepsSatisfiedChecker(work),
        new NoDotReuseChecker(work.Cluster),
    ];

    /// <summary>Those of charges and refunds.</summary>
    public static IReadOnlyList<IChecker> OfSagas(Workload work)
    {
        var bank = new Bank(work);
        work.Cluster.World.Observers.Add(bank);
        var balance = new BalancedOrReportedChecker(work, bank);
        work.Cluster.Evidence.Deletions.Deleting += balance.OnDeleting;
        return [new RefundsAreRightChecker(work.Cluster, bank), new RollbacksAreJustChecker(work.Cluster), balance];
    }

    /// <summary>Those of workflow methods.</summary>
    public static IReadOnlyList<IChecker> OfMethods(MethodLedger ledger) =>
    [
        new RunsEndChecker(ledger), new OneHistoryChecker(ledger), new OneHeadChecker(ledger), new JournalsReplayChecker(ledger),
        new EventsCountOnceChecker(ledger), new StepHasOneKeyChecker(ledger), new RunsBalancedOrReportedChecker(ledger),
        new RetriesContinueChecker(ledger), new DrainMissesNothingChecker(ledger), new EarlierWinsChecker(ledger),
        new CleanupComesFirstChecker(ledger),
    ];

    /// <summary>The checkers of entities. Their single runs also need <see cref="OfMethods"/>.</summary>
    public static IReadOnlyList<IChecker> OfEntities(MethodLedger ledger, IReadOnlyList<Entity> entities) =>
    [
        new ChainReceivesOnceChecker(ledger), new ChainKeepsOrderChecker(ledger), new RepliesStandChecker(ledger, entities),
        new OneChainPerKeyChecker(ledger, entities), new CancelEndsChainChecker(ledger, entities), new EntityMemoryBoundedChecker(entities),
    ];

    /// <summary>The checkers of messages. Senders and recipients also need <see cref="OfEntities"/> and <see cref="OfMethods"/>.</summary>
    public static IReadOnlyList<IChecker> OfMessages(MessageLog log) =>
    [
        new MessageArrivesOnceChecker(log), new MessagesKeepOrderChecker(log), new MessageOutcomesAreTrueChecker(log),
        new EnqueueMakesOneChecker(log), new DeadlinesHoldChecker(log), new RequestsAreAtomicChecker(log),
    ];

    /// <summary>Those of the schedules in a ledger.</summary>
    public static IReadOnlyList<IChecker> OfSchedules(ScheduleLedger ledger)
    {
        ledger.Cluster.World.Observers.Add(ledger);
        ledger.Cluster.Watchers.Add(ledger);
        return
        [
            new OneRunForATickChecker(ledger), new OnlyDueTicksRunChecker(ledger), new NoTickIsLostChecker(ledger),
            new ScheduledRunsEndChecker(ledger), new TicksAreOnTimeChecker(ledger), new OverlapPolicyHoldsChecker(ledger),
            new SchedulesSurviveChecker(ledger),
        ];
    }
}
