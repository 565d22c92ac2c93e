using System.Collections.Frozen;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Node.Disk;

namespace Swim.Node.Hosting;

/// <summary>
/// A snapshot of the state loop's statistics at one moment. It is taken on the loop's thread, and read by the status API, the metrics and
/// the shutdown logic. Totals count from the node's startup.
/// </summary>
internal sealed record StateSnapshot(long Workflows, long WorkflowsRunning, long Cells, long LogPosition, long LogBytes,
    ulong RingFingerprint, int SlotsBusy, bool IsDraining)
{
    /// <summary>The size of the newest checkpoint.</summary>
    public long CheckpointBytes { get; init; }

    /// <summary>The memory that workflows use, by the core's estimate.</summary>
    public long HeldBytes { get; init; }

    /// <summary>The statistics of the history files, which archive finished workflows.</summary>
    public HistoryLook History { get; init; } = new(0, 0, 0);

    /// <summary>The free disk space, or null if the file system doesn't report it.</summary>
    public long? DiskFreeBytes { get; init; }

    /// <summary>
    /// True if the free space is below the reserve, so that new workflows are rejected. See <see cref="DiskSpace.IsLow"/>.
    /// </summary>
    public bool IsDiskLow { get; init; }

    /// <summary>The estimated time until the free space falls below the reserve. See <see cref="DiskSpace.TimeUntilLow"/>.</summary>
    public TimeSpan? TimeUntilDiskLow { get; init; }

    /// <summary>The workflows and schedules that are quarantined because they crashed or hung this node.</summary>
    public IReadOnlyList<Offender> Quarantined { get; init; } = [];

    /// <summary>The number of attempts that are running on this node's workers.</summary>
    public int WorkerAttempts { get; init; }

    /// <summary>The total slots, over all pools, of this node's workers that accept tasks.</summary>
    public long WorkerSlots { get; init; }

    /// <summary>The number of attempts that are running here, in built-in tools and on workers.</summary>
    public int TasksRunning => SlotsBusy + WorkerAttempts;

    /// <summary>
    /// How far this node's clock is ahead of the other members' clocks, or behind if negative. It is 0 unless the difference is so large
    /// that the node makes no writes of its own.
    /// </summary>
    public long ClockOffMs { get; init; }

    /// <inheritdoc cref="ReplicaView.TimestampsAheadMs"/>
    public long TimestampsAheadMs { get; init; }

    /// <summary>
    /// The number of members that rejected this node's writes in the last minute, because their timestamps were too far ahead.
    /// </summary>
    public int ClockRejectedBy { get; init; }

    /// <summary>The number of tasks planned here that are waiting for a slot.</summary>
    public int TasksWaiting { get; init; }

    /// <summary>The number of tasks planned here that more workers would start, by pool.</summary>
    public IReadOnlyDictionary<string, int> WaitingByPool { get; init; } = FrozenDictionary<string, int>.Empty;

    /// <summary>The number of attempts that are running on this node's workers, by pool.</summary>
    public IReadOnlyDictionary<string, int> RunningByPool { get; init; } = FrozenDictionary<string, int>.Empty;

    /// <summary>The runs planned here that need attention. It is set only for metrics, and only once they have been counted.</summary>
    internal AttentionCounts? Attention { get; init; }

    /// <summary>The number of tasks planned here that haven't started, whether they are ready or not.</summary>
    public long TasksQueued { get; init; }

    /// <summary>The number of tasks planned here that need a handler that no worker has served for five minutes.</summary>
    public int TasksUnserved { get; init; }

    /// <inheritdoc cref="MethodHealth"/>
    internal MethodHealth Methods { get; init; }

    /// <summary>The number of irreversible decisions that have waited for a quorum for several seconds.</summary>
    internal int HeldDecisions { get; init; }

    /// <summary>The number of live members that last reported a different ring.</summary>
    public int OnOtherRings { get; init; }

    /// <summary>The number of times that this node changed its ring although other members hadn't agreed to the change.</summary>
    public int UnilateralRingChanges { get; init; }

    /// <summary>The number of members that are repeatedly declared dead and then come back.</summary>
    public int Flapping { get; init; }

    /// <summary>
    /// The number of frames (batches of replicated changes) that are buffered until this node's clock reaches their timestamps.
    /// </summary>
    public int FramesHeld { get; init; }

    /// <summary>The total number of cells (replicated values) that were rejected as malformed.</summary>
    public long CellsMalformed { get; init; }

    /// <summary>The total number of frames that were rejected because a timestamp was too far ahead.</summary>
    public long FramesTooFarAhead { get; init; }

    /// <summary>The total number of buckets that differed between two nodes although both had seen the same writes.</summary>
    public long RepairsUnexplained { get; init; }

    /// <summary>True while this node is leaving its cluster.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>True if this node is leaving, has handed over all its data, and has no work in progress.</summary>
    public bool IsHandoffComplete { get; init; }

    /// <summary>The number of buckets that are stored here but must be handed over to their owners.</summary>
    public int HandoffBuckets { get; init; }

    /// <summary>The number of those handoffs that are waiting for an owner that is down.</summary>
    public int HandoffWaiting { get; init; }

    /// <summary>The total number of buckets that were handed over and then deleted here.</summary>
    public long BucketsHandedOver { get; init; }

    /// <summary>The number of buckets that this node has newly become an owner of, and hasn't finished replicating.</summary>
    public int InitialSync { get; init; }

    /// <summary>
    /// The total number of frames that were dropped because the buffer for early frames was full, or that named too many writers.
    /// </summary>
    public long FramesOverCapacity { get; init; }

    /// <summary>
    /// The number of cells that this node stored before it was removed from its cluster, and that no reachable owner has.
    /// </summary>
    public long LostCells { get; init; }

    /// <summary>The number of workflows that those lost cells belong to.</summary>
    public long LostWorkflows { get; init; }

    /// <summary>The number of tombstones, which record that a workflow has been deleted.</summary>
    public long Tombstones { get; init; }

    /// <summary>The total number of expired workflows that this node has deleted as their planner.</summary>
    public long WorkflowsCollected { get; init; }

    /// <summary>
    /// The total number of unknown workflows that were rejected because they are so old that they were probably deleted here already.
    /// </summary>
    public long WorkflowsBelowLowWaterMark { get; init; }

    /// <summary>The total number of workflows that were quarantined because every other owner rejects them.</summary>
    public long WorkflowsQuarantined { get; init; }

    /// <summary>The age of the low-water mark: the time up to which this node has received every member's writes.</summary>
    public TimeSpan LowWaterMarkLag { get; init; }

    /// <summary>The highest number of writer IDs in the causal context of any bucket.</summary>
    public int MaxWriterIds { get; init; }

    /// <summary>The total number of unused writer IDs that were removed from causal contexts here.</summary>
    public long WritersRetired { get; init; }

    /// <summary>Takes a snapshot. Call this only on the loop's thread.</summary>
    public static StateSnapshot Of(StateKernel kernel, ReplicaCore replica, SchedulerCore scheduler, DiskWriter disk) => new(
        replica.WorkflowCount + replica.History.Workflows, replica.RunningCount, replica.CellCount, kernel.Durable, disk.LogBytes,
        replica.RingFingerprint, scheduler.Running, scheduler.IsDraining)
    {
        TasksWaiting = replica.WaitingCount,
        WaitingByPool = replica.CountWaitingByPool(),
        RunningByPool = scheduler.CountRunningByPool(),
        TasksQueued = replica.BacklogCount,
        TasksUnserved = replica.UnservedCount,
        Methods = replica.Methods,
        HeldDecisions = replica.HeldWork.Decisions,
        WorkerAttempts = scheduler.WorkerAttempts,
        WorkerSlots = scheduler.WorkerGroups.Sum(static group => (long)group.Slots),
        OnOtherRings = replica.OnOtherRings.Count,
        UnilateralRingChanges = replica.Keeper.RoundsAlone,
        HeldBytes = replica.HeldBytes,
        History = replica.History,
        Quarantined = replica.Offenders,
        LostCells = replica.Lost.Cells,
        LostWorkflows = replica.Lost.Workflows,
        ClockOffMs = replica.ClockOffByMs,
        TimestampsAheadMs = replica.TimestampsAheadMs,
        ClockRejectedBy = replica.RefusedByCount,
        CheckpointBytes = disk.CheckpointBytes,
        FramesHeld = replica.HeldFrameCount,
        CellsMalformed = replica.MalformedCount,
        FramesTooFarAhead = replica.TooFarAheadCount,
        RepairsUnexplained = replica.UnexplainedCount,
        Tombstones = replica.TombstoneCount,
        WorkflowsCollected = replica.CollectedCount,
        WorkflowsBelowLowWaterMark = replica.BelowFloorCount,
        WorkflowsQuarantined = replica.SetAsideCount,
        LowWaterMarkLag = replica.FloorLag,
        MaxWriterIds = replica.WritersMost,
        WritersRetired = replica.RetiredCount,
        IsLeaving = replica.Placement is { IsLeaving: true },
        IsHandoffComplete = kernel.HasLeftNothing,
        HandoffBuckets = replica.Handoff.Left,
        HandoffWaiting = replica.Handoff.Waiting.Values.Sum(),
        BucketsHandedOver = replica.Handoff.Dropped,
        InitialSync = replica.InitialSyncCount,
        FramesOverCapacity = replica.OverCapacityCount,
    };
}
