namespace Swim.Simulation.Everything;

/// <summary>What a run of <c>everything</c> may have or lack.</summary>
internal enum Feature
{
    // These are kinds of work.
    Graphs,
    Delays,
    Keys,
    Batches,
    Flows,
    Sagas,
    Schedules,
    ScheduleEdits,
    Limits,
    Breakers,
    LargeValues,
    StubbornHandlers,
    Workers,
    Majority,
    Killer,
    ReusableKeys,
    FollowUps,
    Moves,
    Methods,

    // These are things that people do.
    Cancel,
    Retry,
    Delete,
    Pause,
    Rollout,
    Leave,
    Remove,
    Backup,
    Centre,
    Weights,

    // These are settings.
    OtherReplicas,
    Ephemeral,
    SmallMemory,
    ShortRetention,
    History,

    // These are faults. The mix draws its own subset, which includes late joins.
    FaultMix,
    LongOutage,
    DiskLoss,
    SlowLoop,
    LateFrames,
    ClockStep,
    ClockCorrection,
    ShortDisk,
    SeparateStart,
    CutLog,
    UnreadableHistory,

    // This setting makes a few workflows take as many turns as a large backlog does.
    SmallSteps,

    // These exercise the host's decisions: admission, and discovery's veto on acknowledgments.
    RetryStorm,
    Discovery,

    // This is a gray failure: the node answers probes, but makes no progress.
    HungDisk,

    // These are for incidents: an operator pauses and throttles pools, and failed work is kept longer.
    PoolPauses,
    FailedRetention,

    // This setting makes the pools of a worker share its slots.
    TotalSlots,

    // These are workflow methods that take requests and continue as new runs.
    Entities,

    // This fault cuts a minority off from its peers and from a service, and comes with orders that need both.
    Isolation,

    // These jobs must not run twice.
    AtMostOnce,

    // These faults affect single links, while every member still answers probes.
    BrokenLinks,
    SlowLinks,

    // Each node also runs handlers in its own process, and single nodes get bursts of jobs for them.
    InProcessWorkers,

    // Workflow methods signal, ask and start other workflows.
    Messages,

    // Workers declare the limits of their handlers, and deployments change those limits.
    DeclaredLimits,

    // A client searches for the text in the arguments, headers and keys of its jobs.
    Searches,
}
