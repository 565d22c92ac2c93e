namespace Swim.Simulation.Checkers;

// These are the excuses of the checkers that look inside the nodes.
internal sealed partial record Excuse
{
    public static Excuse AllCopiesLost { get; } = new(nameof(AllCopiesLost), "docs/guide/concepts.md",
        "A workflow that has reached `k` on two nodes survives any number of crashes and the loss of one disk.");

    public static Excuse CopyLostBeforeAnswer { get; } = new(nameof(CopyLostBeforeAnswer), "docs/guide/concepts.md",
        "A submission is answered when it has reached the level that it asks for with `--ack`.");

    public static Excuse RanAgainAtTakeover { get; } = new(nameof(RanAgainAtTakeover), "docs/guide/concepts.md",
        "So when a node stops responding, its tasks start again elsewhere, and may run twice.");

    public static Excuse TwoSetsOfVoters { get; } = new(nameof(TwoSetsOfVoters), "docs/guide/concepts.md",
        "So two attempts do not overlap while clocks differ by less than 500 ms, with [few "
        + "exceptions](../internals/execution.md#majority-tasks-run-under-a-lease).");

    public static Excuse SuspendedAttempt { get; } = new(nameof(SuspendedAttempt), "docs/guide/concepts.md",
        "A program that was suspended may still write late.");

    public static Excuse MergeChangedAnswer { get; } = new(nameof(MergeChangedAnswer), "docs/guide/concepts.md",
        "When the sides meet again, a success beats a failure. Of two successes, the one stored earlier wins.");

    public static Excuse SuccessOutlivesMerge { get; } = new(nameof(SuccessOutlivesMerge), "docs/guide/concepts.md",
        "When the sides meet again, a success beats a failure. Of two successes, the one stored earlier wins.");

    public static Excuse StaleInputAccepted { get; } = new(nameof(StaleInputAccepted), "docs/guide/concepts.md",
        "keeps its own result, and is marked (`stale_inputs`)");

    public static Excuse StaleInputAfterStop { get; } = new(nameof(StaleInputAfterStop), "docs/guide/concepts.md",
        "A workflow that is being cancelled stays as it is.");

    public static Excuse RoundReopened { get; } = new(nameof(RoundReopened), "docs/guide/concepts.md",
        "If the two results differ, the workflow's `on_winner_change` decides");

    public static Excuse KeyLostToRival { get; } = new(nameof(KeyLostToRival), "docs/guide/concepts.md",
        "Afterwards the workflow with the lower ID keeps it. The open tasks of the other are cancelled with the code SUPERSEDED");

    public static Excuse RetryChangedAnswer { get; } = new(nameof(RetryChangedAnswer), "docs/guide/concepts.md",
        "Apart from `rerun` and a [retry by hand](managing-runs.md#retrying), a finished task never runs again.");

    public static Excuse SuccessBeforeRetry { get; } = new(nameof(SuccessBeforeRetry), "docs/guide/managing-runs.md",
        "If that old attempt still reports a success, it ends the task.");

    public static Excuse CleanUpDuringPause { get; } = new(nameof(CleanUpDuringPause), "docs/guide/managing-runs.md",
        "[undoes](failures.md) those that have `compensate`. It works on a paused workflow too");

    public static Excuse CheckpointNotYetStored { get; } = new(nameof(CheckpointNotYetStored), "docs/guide/dotnet.md",
        "The latest is stored every 5 s and when the attempt ends, so a crash can repeat about 5 s of work");

    public static Excuse EffectsKept { get; } = new(nameof(EffectsKept), "docs/guide/failures.md",
        "stops the workflow, and starts no rollback");

    public static Excuse ElementStays { get; } = new(nameof(ElementStays), "docs/guide/failures.md",
        "An element that succeeds stays, even if the workflow fails");

    public static Excuse UndoFailed { get; } = new(nameof(UndoFailed), "docs/guide/failures.md",
        "The workflow is FAILED, and cannot be deleted or expire, until the undo is retried with success or waived.");

    public static Excuse UndoWaived { get; } = new(nameof(UndoWaived), "docs/guide/failures.md",
        "records that you have settled the task's effects yourself. They count as undone");

    public static Excuse UndoHeldBack { get; } = new(nameof(UndoHeldBack), "docs/guide/failures.md",
        "It holds back the undos of earlier steps, which stay *owed*.");

    public static Excuse EffectUnknown { get; } = new(nameof(EffectUnknown), "docs/guide/failures.md",
        "Such an effect is *unknown*: its task began and has no success. By default it is only reported");

    public static Excuse UndoneOutOfOrder { get; } = new(nameof(UndoneOutOfOrder), "docs/guide/failures.md",
        "The other side's effects are undone after the merge, late and so out of order");

    public static Excuse TickInPause { get; } = new(nameof(TickInPause), "docs/guide/schedules.md",
        "Ticks during a pause never run, nor do those that were still waiting when the pause began.");

    public static Excuse TickSkipped { get; } = new(nameof(TickSkipped), "docs/guide/schedules.md",
        "| `skip` (default) | has no run |");

    public static Excuse TickMissed { get; } = new(nameof(TickMissed), "docs/guide/schedules.md",
        "A tick is missed if nobody could submit it for 30 s plus `--jitter`.");

    public static Excuse TickBeyondWindow { get; } = new(nameof(TickBeyondWindow), "docs/guide/schedules.md",
        "`--catch-up-window` says how late a tick may be and still run.");

    public static Excuse TickWaitsForNodes { get; } = new(nameof(TickWaitsForNodes), "docs/guide/schedules.md",
        "If the last run's owners cannot be reached, or the submission is refused, the tick waits.");

    public static Excuse TickWaitsForRun { get; } = new(nameof(TickWaitsForRun), "docs/guide/schedules.md",
        "waits; each tick runs, in order, as long as it is within the catch-up window");

    public static Excuse TickBackfilledAgain { get; } = new(nameof(TickBackfilledAgain), "docs/guide/schedules.md",
        "runs up to 10,000 past ticks. They run one after another, unless the overlap is `allow`. A tick whose run is still stored "
        + "does not run again.");

    public static Excuse OverlapInPartition { get; } = new(nameof(OverlapInPartition), "docs/guide/schedules.md",
        "The overlap policy holds on each side. After the merge, it considers the last run of only one side.");

    public static Excuse OverlapWithTrigger { get; } = new(nameof(OverlapWithTrigger), "docs/guide/schedules.md",
        "With `--count-for-overlap`, the run still starts at once");

    public static Excuse TriggerOutOfReach { get; } = new(nameof(TriggerOutOfReach), "docs/guide/schedules.md",
        "The newest 16 such runs count, except those whose owners cannot be reached.");

    public static Excuse PriorityRose { get; } = new(nameof(PriorityRose), "docs/reference/priorities-and-limits.md",
        "A waiting task rises by one priority each minute (`--aging` of the nodes), up to `high`.");

    public static Excuse ClockIsOff { get; } = new(nameof(ClockIsOff), "docs/operations/node.md",
        "It still answers reads, runs tasks, and passes submissions on to other owners; other nodes plan its workflows");

    public static Excuse BackupLacksWeakAck { get; } = new(nameof(BackupLacksWeakAck), "docs/operations/backup.md",
        "a backup succeeds while one member is down. It may then lack what was acknowledged below the default");

    public static Excuse DiskDamaged { get; } = new(nameof(DiskDamaged), "docs/operations/troubleshooting.md",
        "a part of the node's data cannot be read, or its log is cut or missing.");

    public static Excuse DeletedRunOnOldDisk { get; } = new(nameof(DeletedRunOnOldDisk), "docs/operations/troubleshooting.md",
        "a node offers a workflow that all others have deleted. It was cut off while they deleted it, or it runs with an old backup");

    public static Excuse CrowdedContext { get; } = new(nameof(CrowdedContext), "docs/internals/state.md",
        "From 48 writers on, outdated entries that no cell names are dropped at once, even while a member is down.");

    public static Excuse CreditsAfterTrouble { get; } = new(nameof(CreditsAfterTrouble), "docs/internals/invariants.md",
        "until the first suspicion, crash or trouble of the network");

    public static Excuse ContextNamesSingleWrites { get; } = new(nameof(ContextNamesSingleWrites), "docs/internals/protocol.md",
        "The first list means all writes of that writer up to number n, the second single writes beyond a gap.");

    public static Excuse OtherUseWasPassedOver { get; } = new(nameof(OtherUseWasPassedOver), "docs/internals/state.md",
        "It passes over them, and counts them as seen once it has completed an exchange with their sender.");

    public static Excuse DeletedRunIsUnreadable { get; } = new(nameof(DeletedRunIsUnreadable), "docs/operations/troubleshooting.md",
        "those workflows give `HISTORY_UNREADABLE` and keep their keys");

    public static Excuse SlotWasPromised { get; } = new(nameof(SlotWasPromised), "docs/internals/invariants.md",
        "at most 2 % of tasks, or five if that is more, start far from their home while a nearer slot stays idle");
}
