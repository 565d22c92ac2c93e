using Swim.Core.Api;
using Swim.Core.Contract.Journals;
using Swim.Core.Execution;
using Swim.Core.Kernel;
using Swim.Core.Sealing;
using Swim.Node.Disk;

namespace Swim.Node.Hosting;

/// <summary>What a state loop holds and does at one moment.</summary>
internal sealed record StateSnapshot(long Workflows, long WorkflowsRunning, long Cells, long LogPosition, long LogBytes, ulong RingFingerprint, int SlotsBusy, bool IsDraining)
{
    /// <summary>Bytes of the newest checkpoint.</summary>
    public long CheckpointBytes { get; init; }

    /// <summary>The memory that workflows take, as the core counts it.</summary>
    public long HeldBytes { get; init; }

    /// <summary>What is in history files.</summary>
    public HistoryLook History { get; init; } = new(0, 0, 0);

    /// <summary>Null where the file system does not say.</summary>
    public long? DiskFreeBytes { get; init; }

    /// <summary>As <see cref="DiskSpace.IsShort"/>.</summary>
    public bool IsDiskShort { get; init; }

    /// <summary>As <see cref="DiskSpace.Lasts"/>.</summary>
    public TimeSpan? DiskLasts { get; init; }

    /// <summary>What is set aside because it stopped this node.</summary>
    public IReadOnlyList<Offender> Offenders { get; init; } = [];

    /// <summary>Attempts of this node's workers.</summary>
    public int WorkerAttempts { get; init; }

    /// <summary>The slots of those workers that take tasks, over all pools.</summary>
    public long WorkerSlots { get; init; }

    /// <summary>All attempts here: those of built-in tools and those of workers.</summary>
    public int TasksRunning => SlotsBusy + WorkerAttempts;

    /// <summary>How far this node's clock is ahead of the others', behind where negative, while it is off by so much that it originates nothing.</summary>
    public long ClockOffMs { get; init; }

    /// <inheritdoc cref="ReplicaView.StampsAheadMs"/>
    public long StampsAheadMs { get; init; }

    /// <summary>Members that refused in the last minute what this node wrote, since its stamps were too far ahead.</summary>
    public int ClockRefusedBy { get; init; }

    /// <summary>Tasks planned here that wait for a slot.</summary>
    public int TasksWaiting { get; init; }

    /// <summary>Tasks planned here that have not started, ready or not.</summary>
    public long TasksQueued { get; init; }

    /// <summary>Tasks planned here that wait for what no worker has served for five minutes.</summary>
    public int TasksUnserved { get; init; }

    /// <inheritdoc cref="MethodHealth"/>
    internal MethodHealth Methods { get; init; }

    /// <summary>Members that are up and said last that they have another ring.</summary>
    public int OnOtherRings { get; init; }

    /// <summary>How often this node followed its members although others did not make the same ring.</summary>
    public int RingsAlone { get; init; }

    /// <summary>Members that die and come back again and again.</summary>
    public int Flapping { get; init; }

    /// <summary>Frames that wait until their stamps are due.</summary>
    public int FramesHeld { get; init; }

    /// <summary>Cells refused so far as malformed.</summary>
    public long CellsMalformed { get; init; }

    /// <summary>Frames refused so far because a stamp was too far ahead.</summary>
    public long FramesTooFarAhead { get; init; }

    /// <summary>Buckets found so far to differ where both nodes had seen the same writes.</summary>
    public long RepairsUnexplained { get; init; }

    /// <summary>True while this node leaves.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>True when it leaves, and others have all that it held.</summary>
    public bool HasLeftNothing { get; init; }

    /// <summary>Buckets held here that others own.</summary>
    public int HandoffBuckets { get; init; }

    /// <summary>How often one of those waits for an owner that is down.</summary>
    public int HandoffWaiting { get; init; }

    /// <summary>Buckets handed over and dropped so far.</summary>
    public long BucketsHandedOver { get; init; }

    /// <summary>Buckets that this node owns anew and may lack writes of.</summary>
    public int InitialSync { get; init; }

    /// <summary>Frames dropped so far that found no room to wait.</summary>
    public long FramesWithoutRoom { get; init; }

    /// <summary>Cells of a life of this node that was removed, seen by no owner in reach.</summary>
    public long LostCells { get; init; }

    /// <summary>Of how many workflows those are.</summary>
    public long LostWorkflows { get; init; }

    /// <summary>What is left of workflows that were forgotten.</summary>
    public long Tombstones { get; init; }

    /// <summary>Workflows forgotten so far by this node as their planner.</summary>
    public long WorkflowsCollected { get; init; }

    /// <summary>Workflows refused so far as older than all that is known here.</summary>
    public long WorkflowsBelowFloor { get; init; }

    /// <summary>Workflows kept aside so far since every other owner refuses them.</summary>
    public long WorkflowsSetAside { get; init; }

    /// <summary>How far that up to which everybody was heard lies behind now.</summary>
    public TimeSpan FloorLag { get; init; }

    /// <summary>The most writer ids in the context of one bucket.</summary>
    public int WritersMost { get; init; }

    /// <summary>Entries of writer ids that were given up and forgotten here so far.</summary>
    public long WritersRetired { get; init; }

    /// <summary>As it is now; only on the loop.</summary>
    public static StateSnapshot Of(StateKernel kernel, ReplicaCore replica, SchedulerCore scheduler, DiskWriter disk) => new(
        replica.WorkflowCount + replica.History.Workflows, replica.RunningCount, replica.CellCount, kernel.Durable, disk.LogBytes,
        replica.RingFingerprint, scheduler.Running, scheduler.IsDraining)
    {
        TasksWaiting = replica.WaitingCount,
        TasksQueued = replica.BacklogCount,
        TasksUnserved = replica.UnservedCount,
        Methods = replica.Methods,
        WorkerAttempts = scheduler.WorkerAttempts,
        WorkerSlots = scheduler.WorkerGroups.Sum(static group => (long)group.Slots),
        OnOtherRings = replica.OnOtherRings.Count,
        RingsAlone = replica.Keeper.RoundsAlone,
        HeldBytes = replica.HeldBytes,
        History = replica.History,
        Offenders = replica.Offenders,
        LostCells = replica.Lost.Cells,
        LostWorkflows = replica.Lost.Workflows,
        ClockOffMs = replica.ClockOffByMs,
        StampsAheadMs = replica.StampsAheadMs,
        ClockRefusedBy = replica.RefusedByCount,
        CheckpointBytes = disk.CheckpointBytes,
        FramesHeld = replica.HeldFrameCount,
        CellsMalformed = replica.MalformedCount,
        FramesTooFarAhead = replica.TooFarAheadCount,
        RepairsUnexplained = replica.UnexplainedCount,
        Tombstones = replica.TombstoneCount,
        WorkflowsCollected = replica.CollectedCount,
        WorkflowsBelowFloor = replica.BelowFloorCount,
        WorkflowsSetAside = replica.SetAsideCount,
        FloorLag = replica.FloorLag,
        WritersMost = replica.WritersMost,
        WritersRetired = replica.RetiredCount,
        IsLeaving = replica.Placement is { IsLeaving: true },
        HasLeftNothing = kernel.HasLeftNothing,
        HandoffBuckets = replica.Handoff.Left,
        HandoffWaiting = replica.Handoff.Waiting.Values.Sum(),
        BucketsHandedOver = replica.Handoff.Dropped,
        InitialSync = replica.InitialSyncCount,
        FramesWithoutRoom = replica.RejectedCount - replica.MalformedCount - replica.TooFarAheadCount,
    };
}
