using System.Runtime.CompilerServices;

namespace Swim.Core.Primitives;

/// <summary>The bugs that can be planted, each at one line of the code, to see whether the checkers of the simulator see it.</summary>
internal enum Mutant
{
    /// <summary>The code as it is.</summary>
    None,

    /// <summary>A task's status is a register in which the latest stamp wins.</summary>
    LastWriterWinsStatus,

    /// <summary>Messages and answers leave before the record they tell of is durable.</summary>
    OutputsBeforeDurable,

    /// <summary>The log's writer reports records as durable when it takes them, before its sync.</summary>
    AckBeforeSync,

    /// <summary>The log writes and never syncs the data.</summary>
    FlushWithoutSync,

    /// <summary>A new file of the log gets its name without a sync of the directory.</summary>
    NoDirectorySync,

    /// <summary>After a restart a node numbers its writes from 1 again, under the same writer id, and does not mind that others have seen later ones.</summary>
    DotsBeginAnew,

    /// <summary>Of two cells the one that came last stands: merging is not commutative.</summary>
    LastArrivalWins,

    /// <summary>Of two ends of a task each replica keeps the one it saw first.</summary>
    TwoWinners,

    /// <summary>What cannot be read from the disk is passed over without a doubt.</summary>
    DamageForgotten,

    /// <summary>The clock follows every stamp it sees, from however far ahead.</summary>
    PoisonFollowed,

    /// <summary>After a restart the clock knows nothing of the stamps it gave out.</summary>
    StampsForgotten,

    /// <summary>A node whose clock is off originates as others do.</summary>
    ClockOffIgnored,

    /// <summary>A result's cell is neither logged nor pushed; the success that names it is.</summary>
    ResultLost,

    /// <summary>A push beyond a gap closes the gap: the context is ahead of the cells.</summary>
    ContextAheadOfData,

    /// <summary>A node whose disk was set back does not notice that others have seen later writes of its own.</summary>
    RollbackUnseen,

    /// <summary>A repair sends its context first, and the cells after it in a message of their own.</summary>
    RepairContextFirst,

    /// <summary>A repair exchange names what differs and sends none of it.</summary>
    RepairSendsNothing,

    /// <summary>Repair sends all that is held, whatever the asker has seen.</summary>
    RepairSendsAll,

    /// <summary>A push counts as acknowledged when it is sent.</summary>
    AckWithoutHolder,

    /// <summary>A node that takes all others for dead acknowledges with its own disk alone.</summary>
    AloneCountsForTwo,

    /// <summary>The planner takes a task for ready when one of its dependencies has succeeded.</summary>
    PlansBeforeDependencies,

    /// <summary>A planner plans before it exchanged state with anybody.</summary>
    PlansBeforeExchange,

    /// <summary>A cancelled workflow's running attempts are not stopped.</summary>
    StopForgotten,

    /// <summary>A claim whose executor is gone is waited for.</summary>
    LostClaimKept,

    /// <summary>An executor that was not heard of for a lease has lost what it runs.</summary>
    SilenceIsLoss,

    /// <summary>An executor grants slots that it has granted already.</summary>
    CreditsTwice,

    /// <summary>A bucket that is handed over is dropped when the first of its home owners has it.</summary>
    DropsAfterFirstAck,

    /// <summary>A node that drops a bucket forgets how many writes of its own it made there.</summary>
    DropForgetsOwnWrites,

    /// <summary>A new home owner says of what it has not got yet that it is not there.</summary>
    NewOwnerKnowsNothing,

    /// <summary>A new home owner plans at once.</summary>
    NewOwnerPlansAtOnce,

    /// <summary>An idempotency key belongs to the workflow that came to this node last.</summary>
    KeyByArrival,

    /// <summary>A workflow is collected at the end of its retention, whoever was not heard of since its end.</summary>
    CollectedUnheard,

    /// <summary>A tombstone is dropped once it is as old as G, and no floor rises.</summary>
    TombstoneByAge,

    /// <summary>A tombstone of a workflow below the horizon is dropped whether or not every home owner has it.</summary>
    TombstoneUnacked,

    /// <summary>An entry of a writer that was given up retires although not everything as old is known.</summary>
    RetiredUnheard,

    /// <summary>An entry that retired is learned again from whoever still has it.</summary>
    RetiredLearnedAgain,

    /// <summary>A node goes on under a writer id though others know a later one of its own.</summary>
    GivenUpWriterGoesOn,

    /// <summary>A node begins to write in a full context with new work.</summary>
    FullContextTakesMore,

    /// <summary>The floor follows the clock less G, whoever was not heard of.</summary>
    FloorWithoutRepair,

    /// <summary>The floor does not wait for members that are down.</summary>
    FloorWithoutTheDead,

    /// <summary>A voter gives a lease on a task that another token has.</summary>
    VotesTwice,

    /// <summary>After a restart a voter votes at once on what it may have voted on before.</summary>
    VoteForgotten,

    /// <summary>Those that act for the bucket vote, stand-ins too, instead of those that the workflow names.</summary>
    StandInVotes,

    /// <summary>A majority's claim is dispatched before it is on most home owners' disks.</summary>
    ClaimBeforeDurable,

    /// <summary>An executor goes on with an attempt whose lease has run out.</summary>
    LeaseEndless,

    /// <summary>An executor's lease ends with the voters', without the allowance for clocks that differ.</summary>
    LeaseWithoutAllowance,

    /// <summary>Who is suspected or declared dead does not raise its incarnation.</summary>
    NoRefutation,

    /// <summary>Dead beats every incarnation of alive.</summary>
    DeathIsFinal,

    /// <summary>A suspicion never runs out.</summary>
    SuspicionEndless,

    /// <summary>Who does not answer by UDP is not asked over gRPC.</summary>
    NoStreamProbes,

    /// <summary>Who was given a result that another one displaced is neither flagged nor answered.</summary>
    StaleInputsUnseen,

    /// <summary>A task that is to run again stays in its generation.</summary>
    RerunSameGeneration,

    /// <summary>A later claim of a task undoes its end.</summary>
    LaterAttemptReopens,

    /// <summary>Rumours leave before the record they tell of is durable.</summary>
    GossipBeforeDurable,

    /// <summary>A removed member keeps its place on the ring at some nodes.</summary>
    RemovedKeepsPlace,

    /// <summary>A removed node that comes back goes on with the state and the writer id it had.</summary>
    RemovedKeepsState,

    /// <summary>What a document needs is neither compared with what the members understand, nor noted in the cluster's level.</summary>
    NeededLevelIgnored,

    /// <summary>A task goes to any member, also where its tool is of a language level that this one does not understand.</summary>
    ExecutorLevelIgnored,

    /// <summary>A worker's attempts are lost with its node, before their lease has ended.</summary>
    WorkerLostWithNode,

    /// <summary>A claim does not follow its worker to another node.</summary>
    ClaimStaysBehind,

    /// <summary>The node that a worker has left ends attempts that run on at another.</summary>
    FormerNodeBelieved,

    /// <summary>A node waits for ever for a worker that is gone.</summary>
    WorkerLeaseEndless,

    /// <summary>A worker is told to forget a result before an owner has it.</summary>
    ResultReleasedEarly,

    /// <summary>An attempt does not get the checkpoint of the one before.</summary>
    CheckpointNotPassedOn,

    /// <summary>Log entries that are sent again are stored again.</summary>
    LogStoredAgain,

    /// <summary>Only the nearest nodes are asked for slots.</summary>
    NoStealing,

    /// <summary>Any free slot is as good as one near the home of a task.</summary>
    StealsFromAfar,

    /// <summary>All nodes are asked for slots at once.</summary>
    AsksEverybody,

    /// <summary>A task is stolen beyond its locality.</summary>
    LocalityIgnored,

    /// <summary>An executor serves planners in turn, whatever waits there.</summary>
    BidsIgnored,

    /// <summary>Waiting raises no priority.</summary>
    NoAging,

    /// <summary>Waiting makes a task critical.</summary>
    AgesToCritical,

    /// <summary>All fairness keys get equal turns.</summary>
    WeightsIgnored,

    /// <summary>A task is preempted that does not allow it.</summary>
    PreemptsAnybody,

    /// <summary>A task is preempted any number of times.</summary>
    PreemptsForEver,

    /// <summary>A task preempts by the priority that it got by waiting.</summary>
    PreemptsByAge,

    /// <summary>Concurrency keys are taken in the order of the document.</summary>
    KeysInAnyOrder,

    /// <summary>The permits of running attempts are not renewed.</summary>
    PermitNotRenewed,

    /// <summary>The new owner of a limit does not wait for its holders.</summary>
    NewOwnerGrantsAtOnce,

    /// <summary>A new planner does not count running attempts against their limits.</summary>
    TakeoverForgetsLimits,

    /// <summary>A start counts against a rate only while its attempt runs.</summary>
    RateFreedAtEnd,

    /// <summary>A mistake about a member lengthens no timeout.</summary>
    PenaltyForgotten,

    /// <summary>A suspicion leaves no time for a refutation to come round.</summary>
    SuspicionWithoutRefutation,

    /// <summary>A node that hears nobody takes all others for failed.</summary>
    DeafAccuses,

    /// <summary>A node that stood still holds what it has not read yet against the others.</summary>
    StandstillUnseen,

    /// <summary>A child succeeds however many of its elements fail.</summary>
    FailuresAlwaysTolerated,

    /// <summary>A loop ignores its max_concurrency.</summary>
    LoopsWithoutLimit,

    /// <summary>A task whose rule is met starts before the tasks that it names have ended.</summary>
    StartsBeforeValues,

    /// <summary>A task runs although a dependency was skipped by its condition.</summary>
    SkipNotPassedOn,

    /// <summary>The tasks of finally do not wait for the others.</summary>
    FinallyAtOnce,

    /// <summary>A cancel ends the tasks of finally too.</summary>
    CancelEndsFinally,

    /// <summary>A condition that was false stays so when another result wins.</summary>
    ConditionsStayFalse,

    /// <summary>A condition that cannot be evaluated counts as false.</summary>
    FailedConditionIsFalse,

    /// <summary>Replicas count for a majority whatever their outputs are.</summary>
    MajorityOfAnyOutputs,

    /// <summary>The idempotency key of a task in a child is made from the child's ID.</summary>
    KeysFromChildId,

    /// <summary>Children that were started with different values have the same ID.</summary>
    ChildIdWithoutInput,

    /// <summary>A child that nothing follows is not stopped.</summary>
    SupersededChildRunsOn,

    /// <summary>A child is not stopped with its parent.</summary>
    ChildOutlivesCancel,

    /// <summary>The result of a control task is not corrected after a merge.</summary>
    ChildResultsStay,

    /// <summary>A child is collected by its own age, while its parent needs it.</summary>
    ChildCollectedAlone,

    /// <summary>An event meets a wait again in its next round.</summary>
    EventsCountAgain,

    /// <summary>A wait that timed out ignores an event that came in time on the other side.</summary>
    TimeoutBeatsEvent,

    /// <summary>A workflow runs on beyond its timeout.</summary>
    TimeoutForgotten,

    /// <summary>A loop ends with its first success, whatever until says.</summary>
    FirstRoundIsLast,

    /// <summary>The end of a loop is lost to a higher round of the other side.</summary>
    LaterRoundWins,

    /// <summary>A retry by hand has a new idempotency key although nobody asked for one.</summary>
    RetryTakesNewKey,

    /// <summary>A success from before a retry ends the task even if a new effect was wanted.</summary>
    OldSuccessEndsRetry,

    /// <summary>A cancelled workflow that is retried keeps its phase.</summary>
    RetryStaysCancelled,

    /// <summary>A retry or pause that is sent again is carried out again.</summary>
    RequestsCountTwice,

    /// <summary>Resuming makes a cancelled workflow active.</summary>
    ResumeUndoesCancel,

    /// <summary>The children of a paused workflow go on.</summary>
    ChildrenIgnorePause,

    /// <summary>Each node that fires a tick gives it another idempotency key.</summary>
    TickKeyOfNode,

    /// <summary>A tick counts as handled before its run is stored.</summary>
    TickNotedFirst,

    /// <summary>A schedule starts a run whether or not the last one has ended.</summary>
    OverlapIgnored,

    /// <summary>A paused schedule goes on.</summary>
    PausedScheduleFires,

    /// <summary>A schedule catches up on ticks whose runs may have been collected.</summary>
    CatchUpWithoutWindow,

    /// <summary>An owner that did not plan a schedule at its tick never takes it over.</summary>
    ScheduleStaysWithOwner,

    /// <summary>A node that returns plans from its old data once the others have been silent for a second.</summary>
    SlowMemberNotAwaited,

    /// <summary>A retry on the other side of a partition wins over a rollback that has begun.</summary>
    RetryOutranksRollback,

    /// <summary>The undo of an effect without a success also settles a success that comes later.</summary>
    UnknownUndoCoversAll,

    /// <summary>Earlier effects are undone although the undo of a later one has failed.</summary>
    FailedUndoHoldsNothing,

    /// <summary>An effect without a success gets no undo, whatever if_unknown says.</summary>
    UnknownNeverUndone,

    /// <summary>All undos of a saga start at once.</summary>
    UndosInAnyOrder,

    /// <summary>A cancel that is to keep the effects rolls them back.</summary>
    KeepEffectsIgnored,

    /// <summary>The tasks of on_failure and finally do not wait for the undos.</summary>
    HandlersBeforeUndos,

    /// <summary>The idempotency key of an undo is made from its child's ID.</summary>
    UndoKeyFromChild,

    /// <summary>A retry by hand runs the tasks of a saga that was rolled back.</summary>
    RetryAfterRollback,

    /// <summary>Only a success counts as an effect.</summary>
    ClaimsNotRecorded,

    /// <summary>The success of an attempt whose task has ended or gone on counts as no effect.</summary>
    LateSuccessNotRecorded,

    /// <summary>A merge or a retry can call a rollback off after an undo has run.</summary>
    RollbackNeverBegins,

    /// <summary>An element is rolled back because a child that nothing follows was stopped.</summary>
    SupersededElementDecides,

    /// <summary>Elements that have succeeded are rolled back with the workflow around them.</summary>
    ElementsRollBackWithWhole,

    /// <summary>An undo that has failed settles its effect.</summary>
    FailedUndoCountsAsDone,

    /// <summary>The other branches of a saga go on after a failure.</summary>
    FailureStopsNothing,

    /// <summary>An element that has succeeded on one side stays so although the other has refunded it.</summary>
    ElementIgnoresRollback,

    /// <summary>An undo that was started runs although its saga has succeeded since.</summary>
    RollbackNeverCalledOff,

    /// <summary>A workflow whose undo has failed is collected and deleted like any other.</summary>
    DebtExpires,

    /// <summary>An element that is stopped as not needed keeps its effects.</summary>
    HalfDoneElementStays,

    /// <summary>What an input says leaves before the record of its turn is made.</summary>
    OutputsBeforeEndOfTurn,

    /// <summary>A piece of a checkpoint is made while a turn is open.</summary>
    CheckpointWithinTurn,

    /// <summary>A full disk does not end the turn.</summary>
    FullDiskWithinTurn,

    /// <summary>An answer that this node has made itself leaves when its disk becomes full.</summary>
    OwnAnswerLeavesFullDisk,

    /// <summary>A turn goes on after something was forgotten in it.</summary>
    ForgettingWithinTurn,

    /// <summary>A node that learns of writes that it has lost goes on under its writer ID, if the turn has written already.</summary>
    RollbackWaitsForTurn,

    /// <summary>A turn takes inputs however much they have written.</summary>
    TurnWithoutBudget,

    /// <summary>A record tells of any number of buckets.</summary>
    RecordOfAnyWidth,

    /// <summary>A submission does not ask the index whether a sealed workflow has its key.</summary>
    SealedKeyIsFree,

    /// <summary>A loaded workflow that changes stays in the index as it was.</summary>
    ChangeLeavesPackAlive,

    /// <summary>Cells for a sealed workflow are judged and merged without reading it.</summary>
    SealedCountsAsUnknown,

    /// <summary>A pack is loaded although it has died while it was read.</summary>
    OvertakenReadIsUsed,

    /// <summary>A sealed workflow is read for cells that the context has seen.</summary>
    SeenCellsAreRead,

    /// <summary>A frame that finds no room to wait for a read counts as seen.</summary>
    DroppedFrameIsSeen,

    /// <summary>Repair answers from memory alone.</summary>
    RepairSkipsSealed,

    /// <summary>Where equal contexts have unequal digests, only the cells in memory are compared.</summary>
    SealedLossIsNotSought,

    /// <summary>A bucket is dropped once the owners have what is in memory.</summary>
    HandoffSkipsSealed,

    /// <summary>A writer that only sealed cells name counts as unused.</summary>
    SealedWritersUnnamed,

    /// <summary>A sealed workflow that is due is deleted only if the collector happens to come by.</summary>
    DueHistoryWaitsForRound,

    /// <summary>A pack is indexed although its workflow has changed while the file was written.</summary>
    ChangedFamilyIsIndexed,

    /// <summary>A dead history file is deleted while the newest checkpoint still names it.</summary>
    FileDeletedBeforeCheckpoint,

    /// <summary>The writes of packs that cannot be read still count as seen.</summary>
    LostPacksStaySeen,

    /// <summary>A node takes new work although its disk has only the room that deleting needs.</summary>
    ShortDiskTakesWork,

    /// <summary>A workflow counts as stored by a new owner that has only its last writes.</summary>
    GapIsOverlooked,

    /// <summary>A new owner does not say which buckets it is still copying.</summary>
    NobodyPlansForNewOwner,

    /// <summary>A tombstone deletes a workflow that was submitted after it.</summary>
    TombstoneBuriesLaterWork,

    /// <summary>An owner acknowledges cells that it has refused.</summary>
    DiscardedIsAcknowledged,

    /// <summary>A node with an old copy of its directory runs workflows that another owner refuses.</summary>
    OldCopyPlansAtOnce,

    /// <summary>A node with an old copy of its directory plans without asking whether the others still know its workflows.</summary>
    OldCopyAsksNobody,

    /// <summary>A low-water mark refuses the older work of a cluster that has joined.</summary>
    MarkOutlivesJoin,

    /// <summary>The tombstone of a child buries the same child of a later use of its key.</summary>
    TombstoneBuriesLaterChild,

    /// <summary>A backup does not ask for what stand-ins still hold.</summary>
    BackupSkipsStandIns,

    /// <summary>The next owner plans as soon as the planner is down, without what only other owners have received.</summary>
    NewPlannerSkipsRepair,

    /// <summary>A large submission gets no more time to reach its owner than a small one.</summary>
    LargeSubmissionTimesOut,

    /// <summary>A node does not tell its peers that its clock has stepped forward, so each waits for the others.</summary>
    StepIsNotTold,

    /// <summary>A node is ready although its stamps are so far ahead that the others refuse its writes.</summary>
    StampsAheadAreReady,

    /// <summary>A deadline begins by a stamp and ends by the wall clock.</summary>
    DeadlineOfTwoClocks,

    /// <summary>A schedule waits for a last tick that a wrong clock has put into the future.</summary>
    ScheduleWaitsForFutureTick,

    /// <summary>Deadlines are not looked at when the clock has jumped.</summary>
    JumpWakesNobody,

    /// <summary>A large workflow is copied whole on its way into a history file.</summary>
    PackIsHeldWhole,

    /// <summary>A workflow that is sealed while a backup or a checkpoint shares its payloads counts as freed.</summary>
    SharedPayloadsAreNotCounted,

    /// <summary>A node that is short of memory waits for the usual threshold before it seals.</summary>
    FullNodeSealsNothing,

    /// <summary>No task starts once open workflows alone fill the memory for tasks.</summary>
    FullNodeStartsNothing,

    /// <summary>In a full node, no job begins while those that have had their turn wait for an event.</summary>
    ParkedWorkflowsHoldAll,

    /// <summary>A node goes on copying buckets although its disk is nearly full.</summary>
    CopyFillsShortDisk,

    /// <summary>A log file that was cut counts as an interrupted write.</summary>
    CutLogPasses,

    /// <summary>A directory whose log is missing counts as new.</summary>
    MissingLogPasses,

    /// <summary>A schedule waits for a run whose history cannot be read.</summary>
    UnreadableRunHoldsSchedule,

    /// <summary>A workflow whose history cannot be read outlives its retention.</summary>
    UnreadableNeverExpires,

    /// <summary>History files are given up when their index is lost.</summary>
    LostIndexLosesHistory,

    /// <summary>Nothing of a bucket is sealed before its last page has come.</summary>
    PagesAreNotSealed,

    /// <summary>A copy goes on although the memory is full.</summary>
    CopyFillsMemory,

    /// <summary>A lost page goes unnoticed while another bucket of its exchange waits.</summary>
    WaitingHidesStall,

    /// <summary>A large pack is read although a replay would have no room for it.</summary>
    PackIgnoresReplay,

    /// <summary>Adding up the packs of a bucket holds each of them whole.</summary>
    RecountHoldsPacks,

    /// <summary>The packs that a replay has loaded do not count towards the next checkpoint.</summary>
    ReplayedPacksAreNotCounted,

    /// <summary>Restamping holds all packs of a bucket at once.</summary>
    RestampingHoldsBucket,

    /// <summary>An effect that succeeds after its undo has begun counts as undone.</summary>
    LateEffectCountsAsUndone,

    /// <summary>An attempt that an orderly stop has interrupted counts as a loss.</summary>
    OrderlyStopCounts,

    /// <summary>A task is poisoned by the crashes that another task has caused.</summary>
    BystanderIsPoisoned,

    /// <summary>A step that has returned null fails the undo that reads its result.</summary>
    NullFailsUndo,

    /// <summary>A rollback begins all of its undos at once, however many they are.</summary>
    UndosWithoutBound,

    /// <summary>A cluster gets its origin only in the collector's round, which may come after a join.</summary>
    JoinsWithoutOrigin,

    /// <summary>A node that stops before it has written its origin takes the other cluster's for its own.</summary>
    CrashLosesOrigin,

    /// <summary>A refusal quarantines a workflow although the two nodes do not know the same origins yet.</summary>
    QuarantinesBeforeOrigin,

    /// <summary>A copy of a directory from before the origin counts as another cluster, although the origin names its node.</summary>
    OldCopyIsAnotherCluster,

    /// <summary>The refusal of a deleted workflow counts against a new one with the same key.</summary>
    RefusalOutlivesKey,

    /// <summary>A jump of the clock cuts the wait for a slot short.</summary>
    JumpEndsWaitForSlot,

    /// <summary>The effect of a program or an MCP call that was cut off counts as undone.</summary>
    CutOffCallCountsAsUndone,

    /// <summary>The sealed tombstone of a child buries the same child of a later use of its key.</summary>
    SealedTombstoneBuriesChild,

    /// <summary>A rumour is passed on without its tombstone, so the next node has seen a deletion that it lacks.</summary>
    GossipDropsTombstone,

    /// <summary>A node with a full disk says alone that a workflow does not exist.</summary>
    FullDiskDeniesWorkflow,

    /// <summary>A tick is noted although its node may not write in that bucket any more.</summary>
    TickIsNotedBeforeExchange,

    /// <summary>Cells of a deleted workflow are merged with a later use of its key.</summary>
    EarlierUseMergesIn,

    /// <summary>An executor books a dispatch that was meant for its former life, and then recalls credits without end.</summary>
    CreditsOfFormerLifeCount,

    /// <summary>A node that crashes just after a member has left takes that member for dead.</summary>
    DepartureIsSavedLate,

    /// <summary>One of two members denies a key although it has not repaired with the other since its start.</summary>
    PairAnswersUnrepaired,

    /// <summary>An answer waits for the acknowledgement of a member that is known to be down.</summary>
    DownMemberIsAwaited,

    /// <summary>A member that is only cut off counts as stopped, so it is removed without force.</summary>
    CutOffMemberCountsAsStopped,

    /// <summary>A child whose tombstone has not arrived is merged with the same child of a later use of its key.</summary>
    EarlierChildMergesIn,

    /// <summary>A child of a later use of a key is quarantined together with the earlier use.</summary>
    LaterChildIsQuarantined,

    /// <summary>A lone node that crashes just after another has joined takes itself for the whole cluster again.</summary>
    FirstPeerIsSavedLate,

    /// <summary>A backup does without a member that is down, although the member with the second copy of its work was removed.</summary>
    BackupIgnoresRemoval,

    /// <summary>Most owners deny a workflow although another node that is up has it.</summary>
    LastOwnerIsNotAsked,

    /// <summary>A new owner takes the answer of a member on another ring for its last word, and misses its later writes.</summary>
    NewOwnerTrustsOtherRings,

    /// <summary>A node that has left accepts work before it has joined again.</summary>
    LeftNodeServesAlone,

    /// <summary>The success of a retry that this planner has not seen counts as a second effect.</summary>
    UnknownRetryHasNewKey,

    /// <summary>The last page of a repair marks the cells as seen that an earlier page has refused.</summary>
    RefusedPageCountsAsSeen,

    /// <summary>A write is acknowledged as stored everywhere after its workflow was quarantined.</summary>
    QuarantinedWriteIsAcked,

    /// <summary>An owner's old tombstone answers for a key's new workflow, although a slower owner has it.</summary>
    OldTombstoneAnswersFirst,

    /// <summary>A slot stays promised although a task with a lost credit has taken it.</summary>
    TakenSlotStaysPromised,

    /// <summary>A tick awaits the end of each run that it cancels before it cancels the next.</summary>
    RunsAreCancelledSingly,

    /// <summary>An owner that has missed the push with a cancel shows the workflow as failed.</summary>
    EndIsShownAcrossGap,

    /// <summary>The pause of a workflow that has ended holds back a child which a merge has opened again.</summary>
    PauseOutlastsWorkflow,

    /// <summary>A job starts while an earlier one with its reusable key runs.</summary>
    JobsOfOneKeyOverlap,

    /// <summary>A skipped call leaves no note, so an earlier cancel that arrives later ends the job that stands for it.</summary>
    SkipIsNotNoted,

    /// <summary>A job that arrives after the cancel of its key runs.</summary>
    CancelOvertakesJob,

    /// <summary>A replacement that arrives late supersedes a later one.</summary>
    LastArrivalKeepsKey,

    /// <summary>An owner that is not the planner serves calls with reusable keys.</summary>
    AnyOwnerServesKeys,

    /// <summary>A new call keeps its time although that lies before an earlier call with its key.</summary>
    SlowClockIsBelieved,

    /// <summary>The end of a workflow does not wake its continuations.</summary>
    ParentWakesNobody,

    /// <summary>A snooze uses up an attempt.</summary>
    SnoozeCountsAsFailure,

    /// <summary>A decision is carried out before a quorum has it.</summary>
    DecisionActsAtOnce,

    /// <summary>A planner opens its term without the entries that its voters have.</summary>
    TermSkipsFetch,

    /// <summary>Planners and voters pay no attention to a higher term.</summary>
    HigherTermIgnored,

    /// <summary>A node votes after a start or on a new ring without having repaired with the others.</summary>
    VotesBeforeCatchingUp,

    /// <summary>The owners that seem to be up are a quorum.</summary>
    MinorityDecides,

    /// <summary>One of two owners goes on alone whenever the other is down.</summary>
    AloneAfterCrash,

    /// <summary>One of two owners goes on alone although it has not repaired with the other since its start.</summary>
    AloneUnrepaired,

    /// <summary>The claim of a step with an undo is dispatched before a quorum has it.</summary>
    ClaimLeavesUnconfirmed,

    /// <summary>Runs with one key share no terms, and the lower ID keeps the key.</summary>
    RivalsDecideApart,

    /// <summary>A signal or a cancel for a workflow method is acknowledged before a quorum has it.</summary>
    SignalAckedUnconfirmed,

    /// <summary>An event that a workflow method has received meets its next wait too.</summary>
    ReceivedEventStays,

    /// <summary>The entry of a journal that has arrived last is its head.</summary>
    LastEntryIsHead,

    /// <summary>The answer of any attempt is stored for the decision that was asked for last.</summary>
    StaleAnswerCounts,

    /// <summary>The child of a step that its method has given up is not stopped.</summary>
    StoppedStepRunsOn,

    /// <summary>A run that has succeeded does not list the effect of a step that it had given up.</summary>
    StrayEffectIsHidden,

    /// <summary>New pods that have met each other found a cluster, although the seeds list an old one.</summary>
    NewPodsServeAtOnce,

    /// <summary>A method is told that a child has failed while that still undoes its steps.</summary>
    CallerHearsBeforeUndos,

    /// <summary>The success of a called workflow is no effect of its caller.</summary>
    CallIsNeverUndone,

    /// <summary>The retry of a method leaves its failed steps as they are.</summary>
    RetryReopensNoStep,

    /// <summary>The retry of a method makes its last calls void too.</summary>
    RetryGoesBehindCall,

    /// <summary>A history that has forked goes on.</summary>
    ForkIsOverlooked,
}

/// <summary>
/// Which bug is planted in what runs on this thread: none, unless a test says so. The code asks at the one line that a bug would change.
/// A place of its own on each thread, since orders of values have no settings that could carry it. Only the simulator and tests can plant one.
/// </summary>
internal static class InjectedBugs
{
    // Only the projects of the simulator and its tests set this switch. Elsewhere the JIT takes it as a constant, and drops the bugs.
    private static readonly bool IsEnabled = AppContext.TryGetSwitch("Swim.InjectedBugs", out var isEnabled) && isEnabled;

    [ThreadStatic]
    private static Mutant _mutant;

    /// <summary>
    /// One for each rule of turns. Most need two rare inputs in one turn, which a seed hardly draws, so <c>TurnTests</c> shows them.
    /// </summary>
    public static IReadOnlyList<Mutant> OfTurns =>
    [
        Mutant.OutputsBeforeEndOfTurn, Mutant.CheckpointWithinTurn, Mutant.FullDiskWithinTurn, Mutant.OwnAnswerLeavesFullDisk,
        Mutant.ForgettingWithinTurn, Mutant.RollbackWaitsForTurn, Mutant.TurnWithoutBudget, Mutant.RecordOfAnyWidth,
    ];

    /// <summary>One for each rule of history files. <c>HistoryRuleTests</c> sets up the moment that each needs.</summary>
    public static IReadOnlyList<Mutant> OfHistory =>
        [.. Enum.GetValues<Mutant>().Where(static bug => bug is >= Mutant.SealedKeyIsFree and <= Mutant.NobodyPlansForNewOwner)];

    /// <summary>The faults of long operation: reused keys, wrong clocks, full nodes, damage and deployments. Each has a test that plants it.</summary>
    public static IReadOnlyList<Mutant> OfLongOperation =>
        [.. Enum.GetValues<Mutant>().Where(static bug => bug > Mutant.NobodyPlansForNewOwner)];

    /// <summary>True when that bug is planted.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool Is(Mutant mutant) => IsEnabled && _mutant == mutant;

    /// <summary>Runs something with a bug planted; afterwards there is none.</summary>
    public static T Run<T>(Mutant mutant, Func<T> run)
    {
        Invariant.Holds(IsEnabled || mutant == Mutant.None, "a bug is injected only with the switch Swim.InjectedBugs");
        Invariant.Holds(_mutant == Mutant.None, "one bug is injected at a time");
        try
        {
            _mutant = mutant;
            return run();
        }
        finally
        {
            _mutant = Mutant.None;
        }
    }
}
