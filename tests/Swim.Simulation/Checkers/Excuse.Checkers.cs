namespace Swim.Simulation.Checkers;

// These are the excuses of the checkers that look inside the nodes.
internal sealed partial record Excuse
{
    public static Excuse AllCopiesLost { get; } = new(nameof(AllCopiesLost), "docs/reference/guarantees.md",
        "A workflow that has reached `k` on two nodes survives any number of crashes and the loss of one disk.");

    public static Excuse CopyLostBeforeAnswer { get; } = new(nameof(CopyLostBeforeAnswer), "docs/reference/guarantees.md",
        "Swim acknowledges a submission when it has reached the requested durability level.");

    public static Excuse RanAgainAtTakeover { get; } = new(nameof(RanAgainAtTakeover), "docs/reference/guarantees.md",
        "When a node stops responding, its tasks restart on other nodes and may run twice.");

    public static Excuse RepeatedWithoutQuorum { get; } = new(nameof(RepeatedWithoutQuorum), "docs/reference/guarantees.md",
        "With two owners, such a task can still run twice if both nodes schedule its workflow at once");

    public static Excuse RepeatedOutsideGuarantee { get; } = new(nameof(RepeatedOutsideGuarantee), "docs/reference/guarantees.md",
        "These guarantees don't cover a lost disk, a forced removal, or a decision that a node makes alone.");

    public static Excuse RepeatedByManualRetry { get; } = new(nameof(RepeatedByManualRetry), "docs/operations/managing-runs.md",
        "A manual retry can repeat work, even for a task with `at_most_once`.");

    public static Excuse RepeatedAfterKeyRelease { get; } = new(nameof(RepeatedAfterKeyRelease), "docs/reference/guarantees.md",
        "The idempotency key is released about 24 hours after its workflow is deleted");

    public static Excuse LostWithReplacedChild { get; } = new(nameof(LostWithReplacedChild), "docs/reference/guarantees.md",
        "It also fails with `LOST` if it has started in a group or loop that");

    public static Excuse LostBeforeStart { get; } = new(nameof(LostBeforeStart), "docs/reference/guarantees.md",
        "the task fails with `LOST` although it may never have run.");

    public static Excuse FailedWhileStopping { get; } = new(nameof(FailedWhileStopping), "docs/reference/guarantees.md",
        "Neither does a failure in a workflow that is already being stopped.");

    public static Excuse MajorityOfOwnersDecides { get; } = new(nameof(MajorityOfOwnersDecides), "docs/reference/guarantees.md",
        "The side with most of the owners can fail or time out a workflow that the remaining owner completes.");

    public static Excuse OtherSideContinues { get; } = new(nameof(OtherSideContinues), "docs/reference/guarantees.md",
        "A node that hasn't received a cancellation or deletion doesn't stop its attempts, and may report the workflow as running.");

    public static Excuse TwoSetsOfVoters { get; } = new(nameof(TwoSetsOfVoters), "docs/reference/guarantees.md",
        "With a few exceptions, two attempts of a task don't overlap as long as clocks differ by less than 500 ms.");

    public static Excuse SuspendedAttempt { get; } = new(nameof(SuspendedAttempt), "docs/reference/guarantees.md",
        "A program that was suspended can still write after its lease has expired.");

    public static Excuse MergeChangedAnswer { get; } = new(nameof(MergeChangedAnswer), "docs/reference/guarantees.md",
        "When the sides reconnect, a success takes precedence over a failure, and the success that was stored first takes precedence "
        + "over a later one.");

    public static Excuse SuccessOutlivesMerge { get; } = new(nameof(SuccessOutlivesMerge), "docs/reference/guarantees.md",
        "When the sides reconnect, a success takes precedence over a failure, and the success that was stored first takes precedence "
        + "over a later one.");

    public static Excuse StaleInputAccepted { get; } = new(nameof(StaleInputAccepted), "docs/reference/guarantees.md",
        "The task keeps its own result, and is marked with `stale_inputs`.");

    public static Excuse StaleInputAfterStop { get; } = new(nameof(StaleInputAfterStop), "docs/reference/guarantees.md",
        "A workflow that is being cancelled is left unchanged.");

    public static Excuse RoundReopened { get; } = new(nameof(RoundReopened), "docs/reference/guarantees.md",
        "If the two results differ, the workflow's `on_winner_change` setting determines what happens to that task.");

    public static Excuse KeyLostToRival { get; } = new(nameof(KeyLostToRival), "docs/reference/guarantees.md",
        "Afterward, one workflow keeps the key, and the other workflow's unfinished tasks are cancelled with `SUPERSEDED`.");

    public static Excuse RetryChangedAnswer { get; } = new(nameof(RetryChangedAnswer), "docs/reference/guarantees.md",
        "A finished task never runs again, except through `rerun` or a manual retry.");

    public static Excuse SuccessBeforeRetry { get; } = new(nameof(SuccessBeforeRetry), "docs/operations/managing-runs.md",
        "If the earlier attempt reports a success after the retry, that success completes the task.");

    public static Excuse CleanUpDuringPause { get; } = new(nameof(CleanUpDuringPause), "docs/operations/managing-runs.md",
        "Cancellation compensates the tasks that define `compensate`, even if the workflow is paused.");

    public static Excuse CheckpointNotYetStored { get; } = new(nameof(CheckpointNotYetStored), "docs/guide/long-running-jobs.md",
        "Swim stores the latest checkpoint every 5 seconds and when the attempt ends, so a crash can repeat about 5 seconds of work.");

    public static Excuse EffectsKept { get; } = new(nameof(EffectsKept), "docs/guide/sagas.md",
        "This stops the workflow without starting a rollback.");

    public static Excuse ElementStays { get; } = new(nameof(ElementStays), "docs/guide/flow-sagas.md",
        "With `rollback: each`, an element that succeeds isn't compensated, even if the workflow fails.");

    public static Excuse UndoFailed { get; } = new(nameof(UndoFailed), "docs/guide/sagas.md",
        "The workflow is `FAILED`, and can't be deleted or expire until you successfully retry or waive the compensation.");

    public static Excuse UndoWaived { get; } = new(nameof(UndoWaived), "docs/guide/sagas.md",
        "Waiving records that you have resolved the task's effects yourself, so they count as compensated.");

    public static Excuse UndoHeldBack { get; } = new(nameof(UndoHeldBack), "docs/guide/sagas.md",
        "When a compensation fails permanently, the compensations of earlier steps stay pending.");

    public static Excuse EffectUnknown { get; } = new(nameof(EffectUnknown), "docs/guide/sagas.md",
        "If a task started but has no recorded success, its effect is *unknown*, and by default Swim only reports it.");

    public static Excuse UndoneOutOfOrder { get; } = new(nameof(UndoneOutOfOrder), "docs/reference/workflow-guarantees.md",
        "After the sides reconnect, the other side's effects are compensated late and therefore out of order, and `SUCCEEDED` changes "
        + "to `FAILED`.");

    public static Excuse TickInPause { get; } = new(nameof(TickInPause), "docs/guide/schedules.md",
        "Occurrences that fall within a pause never run, and neither do occurrences that were still waiting when the pause began.");

    public static Excuse TickSkipped { get; } = new(nameof(TickSkipped), "docs/guide/schedules.md",
        "By default, an occurrence is skipped if the previous run hasn't finished, even if that run is only waiting for a retry.");

    public static Excuse TickMissed { get; } = new(nameof(TickMissed), "docs/guide/schedules.md",
        "An occurrence is missed if no node could enqueue it within 30 seconds plus the schedule's `Jitter`.");

    public static Excuse TickBeyondWindow { get; } = new(nameof(TickBeyondWindow), "docs/guide/schedules.md",
        "An occurrence that is overdue by more than `CatchUpWindow` doesn't run.");

    public static Excuse TickWaitsForNodes { get; } = new(nameof(TickWaitsForNodes), "docs/reference/job-guarantees.md",
        "An occurrence waits if the nodes that store the previous run are unreachable, or if the cluster rejects the new run.");

    public static Excuse TickWaitsForRun { get; } = new(nameof(TickWaitsForRun), "docs/guide/schedules.md",
        "The occurrence waits. Waiting occurrences run in order, as long as they are within `CatchUpWindow`.");

    public static Excuse TickBackfilledAgain { get; } = new(nameof(TickBackfilledAgain), "docs/guide/schedules.md",
        "A backfill runs up to 10,000 past occurrences, one at a time unless `Overlap` is `Allow`. It skips an occurrence whose run "
        + "is still stored.");

    public static Excuse OverlapInPartition { get; } = new(nameof(OverlapInPartition), "docs/reference/job-guarantees.md",
        "Each side applies the overlap policy separately. After the partition heals, the policy considers the previous run of only "
        + "one side.");

    public static Excuse OverlapWithTrigger { get; } = new(nameof(OverlapWithTrigger), "docs/reference/job-guarantees.md",
        "A run that you trigger starts immediately.");

    public static Excuse TriggerOutOfReach { get; } = new(nameof(TriggerOutOfReach), "docs/reference/job-guarantees.md",
        "The overlap policy considers the 16 most recent of these runs, except for runs that are stored on unreachable nodes.");

    public static Excuse PriorityRose { get; } = new(nameof(PriorityRose), "docs/reference/priorities-and-limits.md",
        "A waiting task rises by one priority each minute (the `Aging` node option), up to `high`.");

    public static Excuse ClockIsOff { get; } = new(nameof(ClockIsOff), "docs/operations/node.md",
        "The node still serves reads, runs tasks and forwards submissions to other nodes that can store them, and other nodes take "
        + "over scheduling its workflows.");

    public static Excuse BackupLacksWeakAck { get; } = new(nameof(BackupLacksWeakAck), "docs/reference/cluster-guarantees.md",
        "A backup can succeed while one member is down, and it may then lack work that was acknowledged below the default durability "
        + "level.");

    public static Excuse DiskDamaged { get; } = new(nameof(DiskDamaged), "docs/operations/troubleshooting.md",
        "Part of the node's data is unreadable, or its log is truncated or missing.");

    public static Excuse DeletedRunOnOldDisk { get; } = new(nameof(DeletedRunOnOldDisk), "docs/operations/troubleshooting.md",
        "a node is trying to replicate a workflow that all other nodes have deleted. The node was unreachable during the deletion, "
        + "was restored from an old backup");

    public static Excuse GapNeverCloses { get; } = new(nameof(GapNeverCloses), "docs/internals/history.md",
        "A gap never closes if its writes were lost with their only copy.");

    public static Excuse CrowdedContext { get; } = new(nameof(CrowdedContext), "docs/internals/state.md",
        "From 48 writers on, outdated entries that no cell names are dropped at once, even while a member is down.");

    public static Excuse CreditsAfterTrouble { get; } = new(nameof(CreditsAfterTrouble), "docs/internals/invariants.md",
        "until the first suspicion, crash or trouble of the network");

    public static Excuse ContextNamesSingleWrites { get; } = new(nameof(ContextNamesSingleWrites), "docs/internals/protocol.md",
        "The first list means all writes of that writer up to number n, the second single writes beyond a gap.");

    public static Excuse OtherUseWasPassedOver { get; } = new(nameof(OtherUseWasPassedOver), "docs/internals/state.md",
        "It passes over them, and counts them as seen once it has completed an exchange with their sender.");

    public static Excuse DeletedRunIsUnreadable { get; } = new(nameof(DeletedRunIsUnreadable), "docs/operations/troubleshooting.md",
        "reading those workflows fails with `HISTORY_UNREADABLE`, and their job keys stay in use");

    public static Excuse SlotWasPromised { get; } = new(nameof(SlotWasPromised), "docs/internals/invariants.md",
        "at most 2 % of tasks, or five if that is more, start far from their home while a nearer slot stays idle");
}
