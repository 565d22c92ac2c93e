using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Kernel;

/// <summary>
/// The read-only view of the state core, for metrics, health checks, the API and the simulator's checkers. Nothing here changes the stored
/// state. A cell is the unit of replicated state, and a frame is a batch of cells that a peer has sent.
/// </summary>
internal abstract class ReplicaView
{
    private readonly Func<Bucket, Bucket> _withArchived;

    private protected ReplicaView(ReplicaComponents components, Func<Bucket, Bucket> withArchived)
    {
        Components = components;
        _withArchived = withArchived;
    }

    /// <summary>True while the disk is full, and the core therefore writes nothing.</summary>
    public bool StandsStill => Components.Turn.IsDiskFull;

    /// <summary>The IDs of the revoked tokens. The returned set is an immutable snapshot.</summary>
    public IReadOnlySet<ulong> RevokedTokens => Store.System.RevokedTokens;

    /// <inheritdoc cref="DeclaredMarks"/>
    public DeclaredMarks Marks => Store.System.Marks.Current;

    /// <summary>The number of cells that this node stores.</summary>
    public long CellCount => Store.CellCount;

    /// <summary>The number of cells that record the cluster's origin. They are never deleted.</summary>
    internal int OriginCellCount =>
        Store.Find(Buckets.System)?.Cells.Count(static cell => cell.Key.Kind is CellKind.ClusterOrigin or CellKind.ClustersJoined) ?? 0;

    /// <summary>Returns true if this node stores old work, but knows no origin of its cluster.</summary>
    internal bool IsMissingOrigin(long nowUnixMs) => Replicator.Origins.NeedsOrigin(nowUnixMs);

    /// <summary>The estimated memory that this node's workflows use, in bytes.</summary>
    public long HeldBytes => Components.Writes.Memory.HeldBytes;

    /// <summary>The workflow or schedule that the core is working on. Any thread may read it.</summary>
    public InHand InHand => Store.CurrentWork;

    /// <summary>The workflows and schedules that are quarantined here, because they crashed or hung this node.</summary>
    public IReadOnlyList<Offender> Offenders => Components.Commands.Quarantine.All;

    /// <summary>The number of workflows in memory, excluding the archived ones in <see cref="History"/>.</summary>
    public int WorkflowCount => Components.Runs.Count;

    /// <summary>A snapshot of the state of the history files.</summary>
    public HistoryLook History => Components.History.Statistics;

    /// <summary>
    /// The number of cells or frames that were rejected. They were malformed, too far in the future, found no space to wait until their
    /// time, or exceeded the number of results that a task keeps.
    /// </summary>
    public long RejectedCount => Replicator.Intake.RejectedCount + Store.DiscardedResultCount;

    /// <summary>The number of frames that found no space to wait until their time, or that named too many writers.</summary>
    internal long OverCapacityCount => Replicator.Intake.RejectedCount - MalformedCount - TooFarAheadCount;

    /// <summary>
    /// The number of frames that were rejected because a timestamp was more than 10 s ahead of this node's clock. It indicates that some
    /// node's clock is wrong.
    /// </summary>
    public long TooFarAheadCount => Replicator.Intake.TooFarAheadCount;

    /// <summary>
    /// The number of times that repair found a bucket to differ although both nodes had seen the same writes. It indicates a faulty disk or
    /// a bug.
    /// </summary>
    public long UnexplainedCount => Replicator.Repairer.UnexplainedDifferenceCount;

    /// <summary>
    /// How far this node's clock is ahead of the other nodes' clocks in milliseconds, or behind them if negative. It is 0 unless the clock
    /// is so far off that the node makes no writes of its own.
    /// </summary>
    public long ClockOffByMs => Replicator.Clock.OffByMs;

    /// <summary>Converts a local time to the time of the other nodes' clocks.</summary>
    internal Now SharedTime(Now now) => Replicator.Clock.ToClusterTime(now);

    /// <summary>
    /// How far this node's latest timestamp is ahead of the current time, in milliseconds. It is 0 unless that exceeds 10 s.
    /// </summary>
    internal long TimestampsAheadMs => Replicator.Clock.TimestampsAheadMs;

    /// <summary>
    /// True while this node makes no writes of its own, because its timestamps are so far ahead that the other members reject them.
    /// </summary>
    internal bool AreTimestampsRejected => Replicator.Clock.AreTimestampsRejected;

    /// <summary>
    /// The number of members that have rejected this node's writes in the last minute, because its timestamps were too far ahead.
    /// </summary>
    public int RefusedByCount => Replicator.Clock.RejectingPeerCount;

    /// <summary>The latest timestamp that this node has issued or observed. Read it only on the node's state loop.</summary>
    public HlcTimestamp LastStamp => Store.Clock.Last;

    /// <summary>The number of cells that were rejected as malformed.</summary>
    public long MalformedCount => Replicator.Intake.MalformedCount;

    /// <summary>The number of ready tasks that this node plans, and that are waiting for a slot.</summary>
    public int WaitingCount => Components.Planner.Waiting.Queue.Tasks.Count;

    /// <inheritdoc cref="Scheduling.PoolQueueLengths"/>
    internal Dictionary<string, int> CountWaitingByPool() =>
        PoolQueueLengths.Of(Components.Planner.Waiting.Queue.Tasks, Store, Components.Demoted);

    /// <summary>The number of tasks that this node plans and that haven't started, whether or not they are ready.</summary>
    public long BacklogCount => Components.Planner.Waiting.Backlog.Count;

    /// <summary>
    /// The buckets in which this node wants new workflows, because it plans them. It is null if there is no preference, as on a node that
    /// is busy or draining. The set is never changed, so any thread may read it.
    /// </summary>
    internal BucketSet? PreferredBuckets =>
        IsReady && Placement is { LiveMembers: > 1, IsDraining: false } && BacklogCount < SubmissionPreference.BacklogMax
            ? Components.Commands.Preference.PreferredBuckets
            : null;

    /// <summary>The number of tasks that this node plans, and whose handler has had no worker for five minutes.</summary>
    public int UnservedCount => Components.Planner.Waiting.Unserved.Count;

    /// <inheritdoc cref="MethodHealth"/>
    internal MethodHealth Methods => Components.Commands.MethodMonitor.Health;

    /// <inheritdoc cref="HeldWorkHealth"/>
    internal HeldWorkHealth HeldWork => Components.Commands.HeldWork.Health;

    /// <inheritdoc cref="AttentionMonitor.Read"/>
    internal AttentionCounts? ReadAttention() => Placement is null ? null : Components.Commands.Attention.Read();

    /// <summary>Returns the namespace's concurrency and rate limits that this node owns, and that are in use.</summary>
    public IEnumerable<LimitLook> LimitsIn(string space) => Components.Planner.Waiting.LimitOwner.SnapshotsIn(space);

    /// <summary>Returns this planner's circuit breakers for a namespace.</summary>
    public IEnumerable<BreakerLook> BreakersIn(string space) => Components.Planner.Waiting.Breakers.SnapshotsIn(space);

    /// <summary>Reports this planner's unfinished work and its next deadline, for hosts with a virtual clock.</summary>
    internal NextDeadline NextDeadline => new(Components);

    /// <summary>The directory of every member's workers.</summary>
    public PoolDirectory Pools => Components.Planner.Waiting.Offers.Directory;

    /// <summary>The number of frames that are waiting because a timestamp is between 0.5 s and 10 s ahead of this node's clock.</summary>
    public int HeldFrameCount => Replicator.Intake.BufferedCount;

    /// <summary>The number of workflows that this node has garbage-collected since it started.</summary>
    public long CollectedCount => Replicator.Collector.CollectedCount;

    /// <summary>The largest number of writer IDs that any bucket keeps track of.</summary>
    public int WritersMost => Replicator.WriterCap.HighestWriterCount;

    /// <summary>The number of entries for outdated writer IDs that this node has dropped since it started.</summary>
    public long RetiredCount => Replicator.Retirement.RetiredCount;

    /// <summary>This node's writer ID, which marks each of its writes.</summary>
    public ulong Writer => Store.Writer;

    /// <summary>The number of tombstones that this node stores.</summary>
    public int TombstoneCount => Replicator.Collector.TombstoneCount;

    /// <summary>
    /// The number of workflows from peers that were rejected as probably deleted, because they are unknown here and older than their
    /// bucket's low-water mark. A workflow counts again each time that it is offered.
    /// </summary>
    public long BelowFloorCount => Replicator.Intake.BelowLowWaterMarkCount;

    /// <summary>
    /// The number of workflows that this node has quarantined since it started, because every other home owner rejects them.
    /// </summary>
    public long SetAsideCount => Replicator.Refusals.QuarantinedCount;

    /// <summary>
    /// How far the horizon is behind the current time. The horizon is the time up to which this node has received every member's writes.
    /// The lag is at least the grace period.
    /// </summary>
    public TimeSpan FloorLag => Replicator.Collector.Lag;

    /// <summary>A hash of the ring in use, which is equal on nodes that agree on all owners. It is 0 before the first placement.</summary>
    public ulong RingFingerprint => Placement?.Map.Fingerprint ?? 0;

    /// <summary>The live members that last reported a different ring.</summary>
    public IReadOnlyList<NodeId> OnOtherRings => Placement is null ? [] : Replicator.PeerRings.PeersWithOtherRing;

    /// <summary>The number of stored workflows that haven't finished.</summary>
    public int RunningCount => Components.Runs.RunningCount + DormantCount;

    /// <summary>The number of open top-level workflows that wait in history files.</summary>
    public int DormantCount => Store.History.DormantCount;

    /// <inheritdoc cref="DormantCounter.WokenCount"/>
    public long WokenCount => Components.DormantRuns.Counter.WokenCount;

    /// <summary>This core's view of each bucket's owners. Null until the node has joined. Read it only on the node's state loop.</summary>
    public PlacementView? Placement => Components.Turn.Placement;

    /// <summary>The language level that the cluster uses, as far as this node knows.</summary>
    public int ClusterLevel => Store.System.Level.Value;

    /// <summary>The highest level whose cell is in any log record so far, or 0. Pass it to <c>CellLog.RequireLevel</c>.</summary>
    internal int StoredLevel => Store.System.Level.Read(Store);

    /// <inheritdoc cref="LevelRaiser.IsAwaitingCountdown"/>
    internal bool CanRaiseLevel => Placement is not null && Replicator.LevelRaiser.IsAwaitingCountdown;

    /// <inheritdoc cref="LevelRaiser.Remaining"/>
    internal TimeSpan? TimeUntilLevelRises => Placement is null ? null : Replicator.LevelRaiser.Remaining;

    /// <summary>True while the cluster is paused after a restore, as far as this node knows.</summary>
    public bool IsClusterPaused => Store.System.Pause.IsPaused;

    internal IReadOnlyList<PoolPause> PoolPauses => Store.System.Pause.Pools.Active;

    /// <summary>
    /// True if the node plans workflows and serves commands, except in buckets for which <see cref="IsInInitialSync"/> is true.
    /// </summary>
    public bool IsReady => Replicator.Readiness.IsReady;

    /// <summary>
    /// A sentence that explains why a rollout shouldn't stop the next node yet. Once it has become null, it stays null until the next
    /// start.
    /// </summary>
    public string? WhyUnsettled => Replicator.RolloutReadiness.WaitReason;

    /// <inheritdoc cref="RepairedPeerTracker.AwaitsPartner"/>
    internal bool AwaitsPartner => Replicator.RepairedPeers.AwaitsPartner;

    /// <summary>
    /// Describes the problems that need an operator although this node works, with their remedies. Null if there are none.
    /// </summary>
    internal string? DegradedReason =>
        Join(Join(Replicator.MissingReplicas.Report, Components.Planner.Waiting.Unserved.Report), Components.DormantRuns.DamageReport);

    /// <summary>Says why this node rejects new work for lack of capacity, with the remedy. Null if it accepts new work.</summary>
    /// <remarks>The host also asks before the node has joined, when there are no members to name.</remarks>
    internal string? OverloadReason => Placement is not null
        && (Components.Writes.Memory.DescribeShortage() ?? Components.Planner.Waiting.Backlog.Rejection?.Message) is { } reason
            ? $"New work is rejected. {reason}"
            : null;

    private protected ReplicaComponents Components { get; }

    private protected CellStore Store => Components.Store;

    private protected Replicator Replicator => Components.Replicator;

    /// <summary>Returns true while this node is a new owner of the bucket, and may be missing some of its writes.</summary>
    public bool IsInInitialSync(int bucket) => Replicator.InitialSync.IsInProgress(bucket);

    /// <summary>The number of buckets that this node has newly come to own, and in which it may be missing writes.</summary>
    public int InitialSyncCount => Replicator.InitialSync.Count;

    /// <summary>The progress of handing over the buckets that this node stores but no longer owns.</summary>
    public HandoffLook Handoff =>
        new(Replicator.Handoff.RemainingCount, Replicator.Handoff.WaitingByOwner, Replicator.Handoff.DroppedCount);

    /// <summary>For each home owner, the number of buckets that it has yet to receive from this node's handoff.</summary>
    public IReadOnlyDictionary<NodeId, int> HandoffMissing =>
        Placement is null ? new SortedDictionary<NodeId, int>() : Replicator.Handoff.CountUnackedByOwner();

    /// <summary>
    /// Counts the cells from before this node was removed from the cluster that no owner is known to have. They are neither replicated nor
    /// planned.
    /// </summary>
    public (int Cells, int Workflows) Lost => (Replicator.UnreplicatedData.CellCount, Replicator.UnreplicatedData.WorkflowCount);

    /// <summary>The cells that <c>Lost</c> counts.</summary>
    public IEnumerable<Cell> LostCells => Replicator.UnreplicatedData.Cells;

    /// <summary>True if this node is leaving, and has handed over all of its data.</summary>
    public bool IsHandedOver => Placement is { IsLeaving: true } && Replicator.Handoff.IsDone;

    /// <summary>Returns a digest of the bucket's cells, which is equal on replicas with equal cells. It is 0 for an empty bucket.</summary>
    public UInt128 DigestOf(int bucket) => Store.Find(bucket)?.Digest ?? 0;

    /// <summary>Returns the view of a workflow as this replica has it, or null.</summary>
    public WorkflowView? Peek(WorkflowId workflow) =>
        Find(workflow) is { Run: { } run } cells
            ? WorkflowViews.Of(cells, run, AckLevel.None)
            : null;

    /// <summary>The workflows of which this replica stores any cell, in ascending order.</summary>
    public IEnumerable<WorkflowId> Workflows => Held.Where(static bucket => bucket.Number != Buckets.System)
        .SelectMany(static bucket => bucket.Workflows).Select(static workflow => workflow.Id).Order();

    /// <summary>
    /// Returns this replica's cells of a workflow, or null. Read them only on the node's state loop, and don't modify them.
    /// </summary>
    public WorkflowCells? Find(WorkflowId workflow) => BucketOf(workflow)?.Find(workflow);

    /// <summary>
    /// Registers a callback for the simulator's checkers. It receives each cell that this node writes, while the state on which the write
    /// was decided is still intact.
    /// </summary>
    internal void WatchWrites(Action<Cell, Now> watch) => Store.Writing = cell => watch(cell, Components.Turn.Now);

    /// <summary>Returns true while this replica has the workflow's tombstone.</summary>
    public bool HasTombstone(WorkflowId workflow) => BucketOf(workflow)?.Tombstones.Find(workflow) is not null;

    /// <summary>
    /// The buckets that aren't empty, in ascending order. Read them only on the node's state loop, and don't modify them.
    /// </summary>
    public IEnumerable<Bucket> Held => Store.Buckets.Select(bucket => bucket.HasArchivedEntries ? _withArchived(bucket) : bucket);

    /// <summary>Returns the bucket with only the cells that are in memory, or null if it is empty.</summary>
    internal Bucket? FindInMemory(int bucket) => Store.Find(bucket);

    private static string? Join(string? first, string? second) => first is null || second is null ? first ?? second : $"{first} {second}";

    private Bucket? BucketOf(WorkflowId workflow) => Store.Find(Buckets.BucketOf(workflow.Place)) is { } bucket
        ? bucket.MustLoad(workflow.Place) ? _withArchived(bucket) : bucket
        : null;
}
