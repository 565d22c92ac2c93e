using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Ownership;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Handoff;
using Swim.Core.Runs;
using Swim.Core.Sealing;

namespace Swim.Core.Kernel;

/// <summary>What can be seen of the state core from outside; nothing here changes it.</summary>
public abstract class ReplicaView
{
    private readonly Func<Bucket, Bucket> _withPacks;

    private protected ReplicaView(ReplicaParts parts, Func<Bucket, Bucket> withPacks)
    {
        Parts = parts;
        _withPacks = withPacks;
    }

    /// <summary>True while the disk is full.</summary>
    public bool StandsStill => Parts.Call.IsDiskFull;

    /// <summary>The IDs of the revoked tokens; the set never changes.</summary>
    public IReadOnlySet<ulong> RevokedTokens => Store.System.Revocations;

    /// <summary>How many cells are held.</summary>
    public long CellCount => Store.CellCount;

    /// <summary>Those among them that tell of the cluster's origin. They stay for good.</summary>
    internal int OriginCellCount =>
        Store.Find(Buckets.System)?.Cells.Count(static cell => cell.Key.Kind is CellKind.ClusterOrigin or CellKind.ClustersJoined) ?? 0;

    /// <summary>True where it holds old work, and knows of no origin of its cluster.</summary>
    internal bool LacksOrigin(long nowUnixMs) => Replicator.Origins.LacksOrigin(nowUnixMs);

    /// <summary>How much memory its workflows take, in bytes, as it counts them.</summary>
    public long HeldBytes => Parts.Writes.Memory.HeldBytes;

    /// <summary>What it is working on. Of any thread.</summary>
    public InHand InHand => Store.InHand;

    /// <summary>The workflows and schedules that are set aside here.</summary>
    public IReadOnlyList<Offender> Offenders => Parts.Commands.Offenders.All;

    /// <summary>How many workflows are held, without those in <see cref="History"/>.</summary>
    public int WorkflowCount => Parts.Runs.Count;

    /// <summary>What is in history files.</summary>
    public HistoryLook History => Parts.History.Look;

    /// <summary>How many cells or frames were refused: malformed, from too far in the future, without room to wait for their time, or more results of a task than are kept.</summary>
    public long RejectedCount => Replicator.Intake.RejectedCount + Store.CappedCount;

    /// <summary>How many frames were refused because a stamp was more than 10 s ahead of this node's clock: some node's clock is wrong.</summary>
    public long TooFarAheadCount => Replicator.Intake.TooFarAheadCount;

    /// <summary>How often a repair found a bucket to differ where both had seen the same writes: a fault of a disk or of this program.</summary>
    public long UnexplainedCount => Replicator.Repairer.UnexplainedCount;

    /// <summary>How far this node's clock is ahead of the others', in milliseconds, behind where negative, while it is off and originates nothing; 0 while it is not.</summary>
    public long ClockOffByMs => Replicator.Clock.OffByMs;

    /// <summary>That time by the others' clocks.</summary>
    internal Now SharedTime(Now now) => Replicator.Clock.SharedTime(now);

    /// <summary>How far this node's latest stamp is ahead of the time, in milliseconds, where that is more than 10 s; else 0.</summary>
    internal long StampsAheadMs => Replicator.Clock.StampsAheadMs;

    /// <summary>True while it originates nothing, since its stamps are so far ahead that the other members refuse them.</summary>
    internal bool AreStampsRefused => Replicator.Clock.AreStampsRefused;

    /// <summary>How many members refused in the last minute what this node wrote, since its stamps were too far ahead.</summary>
    public int RefusedByCount => Replicator.Clock.RefusedBy;

    /// <summary>The latest stamp that this node gave out or took note of. To look at, by this node's own loop only.</summary>
    public HlcTimestamp LastStamp => Store.Clock.Last;

    /// <summary>How many cells were refused as malformed.</summary>
    public long MalformedCount => Replicator.Intake.MalformedCount;

    /// <summary>How many tasks planned here could run and wait for a slot.</summary>
    public int WaitingCount => Parts.Planner.Waiting.Queue.Tasks.Count;

    /// <summary>How many tasks planned here have not started, ready or not.</summary>
    public long BacklogCount => Parts.Planner.Waiting.Backlog.Count;

    /// <summary>How many tasks planned here wait for what no worker has served for five minutes.</summary>
    public int UnservedCount => Parts.Planner.Waiting.Unserved.Count;

    /// <inheritdoc cref="MethodHealth"/>
    internal MethodHealth Methods => Parts.Commands.Methods.Health;

    /// <summary>The limits of a namespace that this node owns, and that are in use.</summary>
    public IEnumerable<LimitLook> LimitsIn(string space) => Parts.Planner.Waiting.Limits.In(space);

    /// <summary>The circuit breakers that this planner has for a namespace.</summary>
    public IEnumerable<BreakerLook> BreakersIn(string space) => Parts.Planner.Waiting.Breakers.In(space);

    /// <summary>What this node plans that is not done, and when it next has to act by itself.</summary>
    internal Outlook Outlook => new(Parts);

    /// <summary>Which workers the members have.</summary>
    public PoolDirectory Pools => Parts.Planner.Waiting.Offers.Directory;

    /// <summary>How many frames wait because a stamp is 0.5 s to 10 s ahead of this node's clock.</summary>
    public int HeldFrameCount => Replicator.Intake.HeldCount;

    /// <summary>How many workflows this node collected since it started.</summary>
    public long CollectedCount => Replicator.Collector.CollectedCount;

    /// <summary>The most writer ids that the context of one bucket has an entry of.</summary>
    public int WritersMost => Replicator.Cap.Most;

    /// <summary>Entries of writer ids that were given up, retired here since the start.</summary>
    public long RetiredCount => Replicator.Retirement.RetiredCount;

    /// <summary>The id under which this node writes.</summary>
    public ulong Writer => Store.Writer;

    /// <summary>How many tombstones are held.</summary>
    public int TombstoneCount => Replicator.Collector.TombstoneCount;

    /// <summary>How many workflows were refused as older than all that is known here; offered again, counted again.</summary>
    public long BelowFloorCount => Replicator.Intake.BelowFloorCount;

    /// <summary>How many workflows this node set aside since it started, as every other home owner refuses them.</summary>
    public long SetAsideCount => Replicator.Refusals.SetAsideCount;

    /// <summary>How far that up to which this node has heard everything lies behind now: the grace at best.</summary>
    public TimeSpan FloorLag => Replicator.Collector.Lag;

    /// <summary>Names the ring in use: equal on nodes that agree on every owner; 0 before the first placement.</summary>
    public ulong RingFingerprint => Placement?.Map.Fingerprint ?? 0;

    /// <summary>The members that are up and said last that they have another ring.</summary>
    public IReadOnlyList<NodeId> OnOtherRings => Placement is null ? [] : Replicator.Views.Differing;

    /// <summary>How many of the workflows held have not ended.</summary>
    public int RunningCount => Parts.Runs.RunningCount;

    /// <summary>Who owns what, as this core sees it; null before it takes part. Used by this node's own loop only.</summary>
    public Placement? Placement => Parts.Call.Placement;

    /// <summary>The language level that the cluster uses, as far as this node knows.</summary>
    public int ClusterLevel => Store.System.Level.Value;

    /// <summary>True while the cluster is paused after a restore, as far as this node knows.</summary>
    public bool IsClusterPaused => Store.System.Pause.IsOn;

    internal IReadOnlyList<PoolPause> PoolPauses => Store.System.Pause.Pools.Active;

    /// <summary>True when it plans and serves, but for buckets that <see cref="IsInInitialSync"/>.</summary>
    public bool IsReady => Replicator.Readiness.IsReady;

    /// <summary>Why a rollout should not stop the next node yet, as a sentence. Null from the first time since the start that it may.</summary>
    public string? WhyUnsettled => Replicator.Settling.WhyNot;

    /// <inheritdoc cref="Replication.Repair.CopiedPeers.AwaitsPartner"/>
    internal bool AwaitsPartner => Replicator.Copied.AwaitsPartner;

    /// <summary>What needs an operator although this node works, with the remedies; null for nothing.</summary>
    internal string? WhyDegraded => (Replicator.MissingCopies.Report, Parts.Planner.Waiting.Unserved.Report) switch
    {
        ({ } copies, { } work) => $"{copies} {work}",
        var (copies, work) => copies ?? work,
    };

    private protected ReplicaParts Parts { get; }

    private protected CellStore Store => Parts.Store;

    private protected Replicator Replicator => Parts.Replicator;

    /// <summary>True while this node is a new owner of the bucket and may lack writes of it.</summary>
    public bool IsInInitialSync(int bucket) => Replicator.InitialSync.IsUnderWay(bucket);

    /// <summary>How many buckets this node owns anew and may lack writes of.</summary>
    public int InitialSyncCount => Replicator.InitialSync.Count;

    /// <summary>What this node holds and should not, and hands over.</summary>
    public HandoffLook Handoff => new(Replicator.Handoff.Left, Replicator.Handoff.Waiting, Replicator.Handoff.DroppedCount);

    /// <summary>How many buckets each home owner has still to get from this node, which holds them and should not.</summary>
    public IReadOnlyDictionary<NodeId, int> HandoffMissing => Placement is null ? new SortedDictionary<NodeId, int>() : Replicator.Handoff.Missing();

    /// <summary>Cells of a life of this node that was removed, of which no owner is known to have seen the writes; they take part in nothing.</summary>
    public (int Cells, int Workflows) Lost => (Replicator.Lost.CellCount, Replicator.Lost.WorkflowCount);

    /// <summary>Those cells.</summary>
    public IEnumerable<Cell> LostCells => Replicator.Lost.Cells;

    /// <summary>True when this node leaves and has handed over everything.</summary>
    public bool IsHandedOver => Placement is { IsLeaving: true } && Replicator.Handoff.IsDone;

    /// <summary>A digest of the bucket's cells: equal on two replicas when their cells are; 0 when it holds none.</summary>
    public UInt128 DigestOf(int bucket) => Store.Find(bucket)?.Digest ?? 0;

    /// <summary>The workflow as this replica has it, or null.</summary>
    public WorkflowView? Peek(WorkflowId workflow) =>
        Find(workflow) is { Run: { } run } cells
            ? WorkflowViews.Of(cells, run, AckLevel.None)
            : null;

    /// <summary>The workflows of which this replica holds a cell, ascending.</summary>
    public IEnumerable<WorkflowId> Workflows => Held.Where(static bucket => bucket.Number != Buckets.System)
        .SelectMany(static bucket => bucket.Workflows).Select(static workflow => workflow.Id).Order();

    /// <summary>The cells of a workflow as this replica has them, or null. To look at, by this node's own loop only.</summary>
    public WorkflowCells? Find(WorkflowId workflow) => BucketOf(workflow)?.Find(workflow);

    /// <summary>For checkers: tells of each cell that this node writes, while it still holds what it decided on.</summary>
    internal void WatchWrites(Action<Cell, Now> watch) => Store.Writing = cell => watch(cell, Parts.Call.Now);

    /// <summary>True while this replica has the tombstone of a workflow.</summary>
    public bool HasTombstone(WorkflowId workflow) => BucketOf(workflow)?.Forgotten.Find(workflow) is not null;

    /// <summary>The buckets that hold something, ascending. To look at, by this node's own loop only.</summary>
    public IEnumerable<Bucket> Held => Store.Buckets.Select(bucket => bucket.HasSealed ? _withPacks(bucket) : bucket);

    /// <summary>Returns the bucket with only the cells that are in memory, or null if it holds nothing.</summary>
    internal Bucket? FindInMemory(int bucket) => Store.Find(bucket);

    private Bucket? BucketOf(WorkflowId workflow) => Store.Find(Buckets.BucketOf(workflow.Place)) is { } bucket
        ? bucket.MustLoad(workflow.Place) ? _withPacks(bucket) : bucket
        : null;
}
