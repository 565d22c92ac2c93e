namespace Swim.Simulation.Checkers;

// These are the excuses that only the scenario 'everything' needs.
internal sealed partial record Excuse
{
    public static Excuse RetryDelayBeganInFuture { get; } = new(nameof(RetryDelayBeganInFuture), "docs/operations/recovery.md",
        "If a recurring job is waiting for such a retry, and skips overlapping occurrences, its schedule is held up too.");

    public static Excuse TaskLackedMemory { get; } = new(nameof(TaskLackedMemory), "docs/operations/node.md",
        "A task that would take its workflow over that share fails with `NOT_ENOUGH_MEMORY` and is not retried.");

    public static Excuse EffectLostWithDisk { get; } = new(nameof(EffectLostWithDisk), "docs/reference/workflow-guarantees.md",
        "If a disk is lost, so are the records of effects that hadn't been replicated yet.");

    public static Excuse Restamped { get; } = new(nameof(Restamped), "docs/operations/recovery.md",
        "After restamping, data that had a future timestamp is treated as if it had been written now.");

    public static Excuse ClocksTooFarApart { get; } = new(nameof(ClocksTooFarApart), "docs/reference/guarantees.md",
        "With a few exceptions, two attempts of a task don't overlap as long as clocks differ by less than 500 ms.");

    public static Excuse DeletedBeforeMerge { get; } = new(nameof(DeletedBeforeMerge), "docs/operations/recovery.md",
        "If one cluster deleted a recurring job before the merge, the other cluster's recurring job with that name may continue.");

    public static Excuse DeletionWins { get; } = new(nameof(DeletionWins), "docs/operations/managing-runs.md",
        "A deletion overrides anything that the other side of a network partition did to the run, and the run's job key stays in use "
        + "for the grace period.");

    public static Excuse StampsInFuture { get; } = new(nameof(StampsInFuture), "docs/operations/recovery.md",
        "In addition, new work doesn't expire, and delays, retries and schedules that started at a future time run late.");

    public static Excuse RolledBackByHand { get; } = new(nameof(RolledBackByHand), "docs/guide/sagas.md",
        "A manual rollback runs all compensations, even if the workflow has succeeded.");

    public static Excuse RollbackWins { get; } = new(nameof(RollbackWins), "docs/reference/workflow-guarantees.md",
        "After the sides reconnect, the other side's effects are compensated late and therefore out of order, and `SUCCEEDED` changes "
        + "to `FAILED`.");

    public static Excuse UndoSettledByHand { get; } = new(nameof(UndoSettledByHand), "docs/guide/sagas.md",
        "The workflow is `FAILED`, and can't be deleted or expire until you successfully retry or waive the compensation.");

    public static Excuse CancelWins { get; } = new(nameof(CancelWins), "docs/internals/execution.md",
        "Each phase of each generation of a workflow is a cell, and the greatest of these cells counts.");

    public static Excuse MergeOnlyLogged { get; } = new(nameof(MergeOnlyLogged), "docs/operations/recovery.md",
        "If a merge changed a task's result while all of its owners had future timestamps, the change may appear only as log event 1104,");

    public static Excuse EachSideRunsKey { get; } = new(nameof(EachSideRunsKey), "docs/reference/job-guarantees.md",
        "Each side may run a job with the key, including a job that the other side has replaced or cancelled.");

    public static Excuse SkippedForCancelledJob { get; } = new(nameof(SkippedForCancelledJob), "docs/reference/job-guarantees.md",
        "A new job may be skipped because of an existing job that the other side has already run or cancelled.");

    public static Excuse KeyExpiredInClockJump { get; } = new(nameof(KeyExpiredInClockJump), "docs/reference/job-guarantees.md",
        "If the clock jumps forward by more than a job's retention and the grace period, a repeated call may store the job again.");

    public static Excuse CancellationExpired { get; } = new(nameof(CancellationExpired), "docs/reference/job-guarantees.md",
        "for the nodes' grace period (24 hours by default), or longer while a node is down.");

    public static Excuse TickDueAfterClockJump { get; } = new(nameof(TickDueAfterClockJump), "docs/reference/cluster-guarantees.md",
        "Overdue work then starts immediately.");

    public static Excuse EachSideGetsLimit { get; } = new(nameof(EachSideGetsLimit), "docs/reference/guarantees.md",
        "If a node is cut off or wrongly considered dead, the attempts that it has started keep running but aren't counted.");

    public static Excuse RateCountLost { get; } = new(nameof(RateCountLost), "docs/reference/guarantees.md",
        "If a rate limit's period is shorter than a minute, and both the node that keeps the count and the node that schedules a "
        + "workflow restart, that workflow's earlier attempts no longer count.");

    public static Excuse LostDuringTrial { get; } = new(nameof(LostDuringTrial), "docs/reference/guarantees.md",
        "A healthy task can therefore fail with `POISONED` if another task, or anything else, ends its process during its trial.");
}
