namespace Swim.Simulation.Checkers;

// These are the excuses that only the scenario 'everything' needs.
internal sealed partial record Excuse
{
    public static Excuse TaskLackedMemory { get; } = new(nameof(TaskLackedMemory), "docs/operations/node.md",
        "the task that would exceed it fails with NOT_ENOUGH_MEMORY, and is not retried");

    public static Excuse EffectLostWithDisk { get; } = new(nameof(EffectLostWithDisk), "docs/guide/failures.md",
        "A lost disk loses the effects that were not replicated yet.");

    public static Excuse Restamped { get; } = new(nameof(Restamped), "docs/operations/node.md",
        "What was written in the future then counts as written now");

    public static Excuse ClocksTooFarApart { get; } = new(nameof(ClocksTooFarApart), "docs/guide/concepts.md",
        "So two attempts do not overlap while clocks differ by less than 500 ms");

    public static Excuse DeletionWins { get; } = new(nameof(DeletionWins), "docs/guide/managing-runs.md",
        "it wins over whatever the other side of a network partition did meanwhile. Its idempotency key stays taken for `--grace`");

    public static Excuse StampsInFuture { get; } = new(nameof(StampsInFuture), "docs/operations/node.md",
        "new work does not expire, and delays and schedules that began in the future are late");

    public static Excuse RolledBackByHand { get; } = new(nameof(RolledBackByHand), "docs/guide/failures.md",
        "undoes everything, even after a success");

    public static Excuse RollbackWins { get; } = new(nameof(RollbackWins), "docs/guide/failures.md",
        "late and so out of order, and SUCCEEDED becomes FAILED");

    public static Excuse UndoSettledByHand { get; } = new(nameof(UndoSettledByHand), "docs/guide/failures.md",
        "The workflow is FAILED, and cannot be deleted or expire, until the undo is retried with success or waived.");

    public static Excuse CancelWins { get; } = new(nameof(CancelWins), "docs/internals/execution.md",
        "Each phase of each generation of a workflow is a cell, and the greatest of these cells counts.");

    public static Excuse EachSideRunsKey { get; } = new(nameof(EachSideRunsKey), "docs/guide/job-keys.md",
        "each side may run a job of the key, even one that the other side has replaced or cancelled");

    public static Excuse SkippedForCancelledJob { get; } = new(nameof(SkippedForCancelledJob), "docs/guide/job-keys.md",
        "a call may be skipped in favour of a job that the other side has already run or cancelled");

    public static Excuse LostDuringTrial { get; } = new(nameof(LostDuringTrial), "docs/guide/concepts.md",
        "a healthy task can still be POISONED if a second bad task, or any other cause, ends its process during its trial");
}
