using Microsoft.Extensions.Logging;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Node.Encryption;

namespace Swim.Node.Observability;

/// <summary>
/// The log events of a node. It defines the general events, provides the logs for each area, and converts the notices of the state machines
/// to log entries. Events about individual workflows are in <see cref="WorkLog"/>.
/// </summary>
internal sealed partial class NodeLog(ILogger logger)
{
    private readonly SkipLog _skips = new(logger);
    private readonly LevelLog _levels = new(logger);
    private readonly MethodLog _methods = new(logger);

    /// <summary>The events about workflows and their tasks.</summary>
    public WorkLog Work { get; } = new(logger);

    /// <summary>The events about worker pools and MCP servers.</summary>
    public PoolLog Pools { get; } = new(logger);

    /// <summary>The events about TLS.</summary>
    public SecurityLog Security { get; } = new(logger);

    /// <summary>The events about stalls and memory.</summary>
    public LimitLog Limits { get; } = new(logger);

    /// <summary>The events about slow clients.</summary>
    public TransferLog Transfers { get; } = new(logger);

    /// <summary>The events about history files.</summary>
    public HistoryLog History { get; } = new(logger);

    /// <summary>The events about ephemeral nodes.</summary>
    public EphemeralLog Ephemeral { get; } = new(logger);

    /// <summary>The events about the data directory and about finding the cluster.</summary>
    public DeploymentLog Deployment { get; } = new(logger);

    /// <summary>The events about exceptions that don't stop the node.</summary>
    public FaultLog Faults { get; } = new(logger);

    /// <summary>The events about broken links to other members.</summary>
    public LinkLog Links { get; } = new(logger);

    /// <summary>Logs a notice. The state machines have no logger, so they report events to their host as notices.</summary>
    public void Notice(Notice notice)
    {
        switch (notice)
        {
            case TaskClaimed m: Work.Claimed(m.Workflow, m.Task, m.Attempt, m.Executor, (long)m.Waited.TotalMilliseconds); break;
            case TaskMoved { State: TaskState.RetryWait, ErrorCode: not "" } m:
                Work.WillRetry(m.Workflow, m.Task, m.Attempt, m.Executor, m.ErrorCode);
                break;
            case TaskMoved { State: TaskState.Failed } m: Work.Failed(m.Workflow, m.Task, m.Attempt, m.Executor, m.ErrorCode); break;
            case TaskMoved m: Work.Moved(m.Workflow, m.Task, m.Attempt, m.State, m.Executor); break;
            case AttemptLost { WasStopped: true } m: Work.Interrupted(m.Workflow, m.Task, m.Attempt, m.Executor); break;
            case AttemptLost m: Work.Lost(m.Workflow, m.Task, m.Attempt, m.Executor); break;
            case AttemptPreempted m: Work.Preempted(m.Workflow, m.Task, m.Attempt, m.Executor); break;
            case TaskStolen m: Work.Stolen(m.Workflow, m.Task, m.Attempt, m.Executor, m.Home); break;
            case TasksUnserved m: Pools.Unserved(m.Count, m.Tool, m.Why); break;
            case ScheduleNotice m: _skips.Write(m); break;
            case MethodTrouble m: _methods.Write(m); break;
            case SignalsLeftOver m: Work.SignalsLeftOver(m.Workflow, m.Count, m.FirstName); break;
            case SignalsPassedOver m: Work.SignalsPassedOver(m.Successor, m.Count, m.FirstName); break;
            case CallsAwaitCleanup m: Work.CallsAwaitCleanup(m.Workflow, m.Count, m.FirstName, m.Child); break;
            case MessageRejected m: Work.MessageRejected(m.Workflow, m.Name, m.Code, m.Reason); break;
            case MessageDelayed m: Work.MessageDelayed(m.Workflow, m.Name, m.Code, m.Reason); break;
            case BreakerMoved m: Pools.BreakerMoved(m.Category, m.Namespace, m.State); break;
            case WorkerBreakerMoved m: Pools.WorkerBreakerMoved(m.Worker, m.Pool, m.State); break;
            case RollbackBegun m: Work.RollsBack(m.Workflow, m.Element.Length == 0 ? "its effects" : m.Element); break;
            case UndoEnded { Code: "" } m: Work.Undone(m.Workflow, m.Task); break;
            case UndoEnded m: Work.UndoFailed(m.Workflow, m.Task, m.Code); break;
            case AttemptFailed or StageEnded or Core.Scheduling.WorkerAttemptEnded: break;
            case KeyYielded m: Work.Yielded(m.Workflow, m.Holder); break;
            case KeyUnconfirmed m: Work.KeyUnconfirmed(m.Workflow); break;
            case DecidedAlone m: Work.DecidedAlone(m.Workflow); break;
            case WorkHeld m: Work.Held(m.Decisions, m.Workflow, m.Reason); break;
            case MinorityChanged { Description: { } description }: Links.HoldsWork(description); break;
            case MinorityChanged: Links.ReleasesWork(); break;
            case WinnerFlipped m: Work.Flipped(m.Workflow, m.Task, m.Attempt, m.To, m.ToExecutor, m.From, m.FromExecutor); break;
            case WorkflowCollected m: Work.Collected(m.Workflow, m.State); break;
            case WorkflowRefused m: Work.BelowFloor(m.Workflow, m.From); break;
            case StrangerJoined m: Deployment.StrangerJoined(m.Name, m.Address); break;
            case ClustersJoined: ClustersMerged(); break;
            case UnfinishedWorkflowDeleted m: Work.DeletedUnfinished(m.Workflow, m.From); break;
            case WorkflowSetAside m: Work.SetAside(m.Workflow); break;
            case WithdrawalChanged { IsWithdrawn: true }: Limits.Withdrawn(); break;
            case WithdrawalChanged: Limits.Returned(); break;
            case MemoryFull { IsFull: true } m: Limits.MemoryFull(m.HeldBytes >> 20, m.Bytes >> 20); break;
            case MemoryFull m: Limits.MemoryHasRoom(m.HeldBytes >> 20, m.Bytes >> 20); break;
            case HistoryFailed m: History.Failed(m.Reason); break;
            case HistoryFileDamaged m: History.Damaged(m.File); break;
            case HistoryLost { MayBeOnlyCopy: true } m: History.GivenUp(m.Packs, m.Bucket); break;
            case HistoryLost m: History.Lost(m.Packs, m.Bucket); break;
            case HistoryUnreadable m: History.Unreadable(m.File); break;
            case UnreadableExpired m: History.Expired(m.Workflows, m.Bucket); break;
            case CopyLacksMemory m: History.CopyLacksMemory(m.Bucket, m.HeldBytes >> 20, m.Bytes >> 20); break;
            case ClusterPauseChanged { IsPaused: true }: History.ClusterPaused(); break;
            case ClusterPauseChanged: History.ClusterResumed(); break;
            case LevelWillRise m: _levels.WillRise(m); break;
            case LevelReached m: _levels.Reached(m.Level); break;
            case MemberOutdated m: _levels.Outdated(m.Name, m.Id, m.Level, m.ClusterLevel); break;
            case FloorLagging m: FloorLags((long)m.Lag.TotalSeconds); break;
            case ManyWriters m: ManyWriters(m.Writers, m.Bucket); break;
            case MembersCrowded m: MembersCrowded(m.Members, m.Most, m.Dead); break;
            case HandoffWaits m: HandoffWaits(m.Buckets, m.For.ToString()); break;
            case WorkflowEnded m:
                Work.Ended(m.State == WorkflowState.Succeeded
                ? LogLevel.Debug
                : LogLevel.Information, m.Workflow, m.State); break;
            case CellsLost m: UnreplicatedData(m.Cells, m.Workflows); break;
            case ClockIsOff { ByMs: 0 }: ClockRight(); break;
            case ClockIsOff m: ClockOff(m.ByMs); break;
            case StampsAreAhead { ByMs: 0 }: StampsRight(); break;
            case StampsAreAhead { AreRefused: true } m: StampsAheadAndRefused(m.ByMs); break;
            case StampsAreAhead m: StampsAhead(m.ByMs); break;
            case ClockWasSetBack m: ClockSetBack(m.ByMs); break;
            case RollbackDetected m: DiskSetBack(m.Teller); break;
            case StampRefused m: StampRefused(m.By, m.AheadMs); break;
            case UdpBroken m: UdpBroken(m.Name, m.Id, m.Way); break;
            case UdpWorks m: UdpWorks(m.Name, m.Id); break;
            case NoCommonVersion m: NoCommonVersion(m.Address, m.Theirs, m.Own); break;
            case IdentityConflict m: IdentityConflict(m.Id, m.Address, m.OtherAddress); break;
            default: Noticed(NoticeText.Of(notice)); break;
        }
    }

    /// <summary>The node has opened its ports.</summary>
    [LoggerMessage(1000, LogLevel.Information,
        "Node {Id} ({Name}) listens on ports {Grpc} (gRPC), {Http} (HTTP) and {Udp} (UDP); epoch {Epoch}, {Records} records recovered")]
    public partial void Started(string id, string name, int grpc, int http, int udp, ulong epoch, long records);

    /// <summary>
    /// A member joined, was suspected of being down, refuted the suspicion, died or left, or a membership message was rejected.
    /// </summary>
    [LoggerMessage(1001, LogLevel.Information, "{Notice}")]
    public partial void Noticed(string notice);

    /// <summary>
    /// The node removed an incomplete write from the end of its write-ahead log, as is normal after a power failure. No action is needed.
    /// </summary>
    [LoggerMessage(1002, LogLevel.Warning, "The log ended with an incomplete write: removed {Bytes} bytes at offset {Offset} of {File}")]
    public partial void TornTail(long bytes, long offset, string? file);

    /// <summary>
    /// The node has failed. An application <see href="docs/operations/troubleshooting.md#when-the-node-fails">usually restarts it</see>.
    /// Report an
    /// internal error as a bug, replace a failed disk, or stop whatever deleted the data directory.
    /// </summary>
    [LoggerMessage(1003, LogLevel.Critical, "The node stops because of an error: {Reason}")]
    public partial void Fatal(string reason, Exception failure);

    /// <summary>
    /// The disk is full, and the node accepts no writes. <see href="docs/operations/troubleshooting.md#the-disk-is-full">Free disk
    /// space</see>.
    /// </summary>
    [LoggerMessage(1004, LogLevel.Error, "The disk is full: this node accepts no writes. Free some space")]
    public partial void DiskFull();

    /// <summary>The disk is no longer full.</summary>
    [LoggerMessage(1005, LogLevel.Information, "The disk has space again")]
    public partial void DiskHasSpace();

    /// <summary>The node is running on Windows or macOS. Use <see href="docs/operations/systems.md">Linux in production</see>.</summary>
    [LoggerMessage(1032, LogLevel.Information, "Nodes on {System} are for development. Run them on Linux in production")]
    public partial void ForDevelopment(string system);

    /// <summary>
    /// Part of the checkpoint is <see href="docs/operations/troubleshooting.md#data-on-the-disk-is-damaged">corrupt</see>. <c>Buckets</c>
    /// is the number of unreadable buckets, and <c>Next</c> says whether the node requests them from other owners.
    /// </summary>
    [LoggerMessage(1007, LogLevel.Error, "{Buckets} buckets of the checkpoint are damaged. {Next}. The damaged file is kept")]
    public partial void DamagedState(int buckets, string next);

    /// <summary>
    /// Records <c>First</c> to <c>Last</c> of the write-ahead log are
    /// <see href="docs/operations/troubleshooting.md#data-on-the-disk-is-damaged">corrupt</see>. <c>Buckets</c> lists the buckets that may
    /// be affected.
    /// </summary>
    [LoggerMessage(1009, LogLevel.Error,
        "Records {First} to {Last} of the log are damaged ({Bytes} bytes at offset {Offset} of {File}); possibly damaged: {Buckets}. {Next}. A copy of the file is kept")]
    public partial void DamagedLog(long first, long last, long bytes, long offset, string file, string buckets, string next);

    /// <summary>
    /// Buckets can't be transferred because their owner, named in <c>Node</c>, is down. Start it or
    /// <see href="docs/operations/cluster.md#replace-a-failed-machine">remove it</see>. Logged once a minute.
    /// </summary>
    [LoggerMessage(1010, LogLevel.Warning, "{Buckets} buckets cannot be moved to {Node}: it is down. Start it, or run 'swim remove'")]
    public partial void HandoffWaits(int buckets, string node);

    /// <summary>
    /// The clock is ahead of the other nodes by <c>ByMs</c>, or behind if that is negative. The node accepts no writes until you
    /// <see href="docs/operations/node.md#keep-clocks-synchronized">correct the clock</see>.
    /// </summary>
    [LoggerMessage(1014, LogLevel.Error, "The clock is off by {ByMs} ms: this node accepts no writes. Correct the clock")]
    public partial void ClockOff(long byMs);

    /// <summary>The clock is correct again.</summary>
    [LoggerMessage(1015, LogLevel.Information, "The clock is correct again")]
    public partial void ClockRight();

    /// <summary>The node <c>By</c> rejects this node's writes because their timestamps are ahead of its clock. Check both clocks.</summary>
    [LoggerMessage(1016, LogLevel.Error,
        "Node {By} rejects writes of this node: their timestamps are {AheadMs} ms ahead of its clock. Check both clocks")]
    public partial void StampRefused(NodeId by, long aheadMs);

    /// <summary>
    /// Stored timestamps are in the future, and the node accepts no writes.
    /// <see href="docs/operations/recovery.md#repair-timestamps-that-are-in-the-future">Repair the timestamps</see>.
    /// </summary>
    [LoggerMessage(1070, LogLevel.Error,
        "This node's data has timestamps {ByMs} ms in the future, which the others reject: it accepts no writes. "
        + "Check the clocks. If they are right, stop the node and run 'swim log restamp' on its data directory")]
    public partial void StampsAheadAndRefused(long byMs);

    /// <summary>
    /// Stored timestamps are in the future. The node is alone and keeps working, with
    /// <see href="docs/reference/cluster-guarantees.md#clocks">restrictions</see>. Check the clock, and if it is correct,
    /// <see href="docs/operations/recovery.md#repair-timestamps-that-are-in-the-future">repair the timestamps</see>.
    /// </summary>
    [LoggerMessage(1071, LogLevel.Error,
        "This node's data has timestamps {ByMs} ms in the future: until then majority tasks wait, and nothing expires. "
        + "Check the clock. If it is right, stop the node and run 'swim log restamp' on its data directory")]
    public partial void StampsAhead(long byMs);

    /// <summary>Stored timestamps are no longer in the future.</summary>
    [LoggerMessage(1072, LogLevel.Information, "The timestamps of this node's data are no longer in the future")]
    public partial void StampsRight();

    /// <summary>
    /// The <see href="docs/reference/cluster-guarantees.md#a-clock-is-set-back">clock was set back</see>. The node's time runs slower until
    /// it
    /// matches the clock.
    /// </summary>
    [LoggerMessage(1073, LogLevel.Warning,
        "The clock was set back by {ByMs} ms. This node's time runs 1 % slower until they agree. "
        + "To follow at once, stop all nodes and run 'swim log restamp' on each data directory")]
    public partial void ClockSetBack(long byMs);

    /// <summary><see href="docs/operations/recovery.md#merge-two-clusters">Two clusters have merged</see>. Logged by one node.</summary>
    [LoggerMessage(1074, LogLevel.Warning, "Two clusters of the same name have joined. All workflows and schedules of both are merged")]
    public partial void ClustersMerged();

    /// <summary>
    /// The node <c>Teller</c> has seen writes from this node that are missing from this disk, which was wiped or restored from a backup.
    /// This node copies them back and takes a new writer ID. <b>Data that no other node has is lost.</b> Check the disk.
    /// </summary>
    [LoggerMessage(1017, LogLevel.Error,
        "Node {Teller} has writes of this node that are missing on this disk, as after a restore from a backup. This node gets a new writer ID and copies the missing data from the others")]
    public partial void DiskSetBack(NodeId teller);

    /// <summary>
    /// Membership packets are encrypted. <c>Primary</c> is the fingerprint of the cluster key that encrypts, and <c>Keys</c> is the number
    /// that can decrypt.
    /// </summary>
    [LoggerMessage(1023, LogLevel.Information, "Membership packets are encrypted with key {Primary}; {Keys} keys can decrypt them")]
    public partial void Sealing(int keys, string primary);

    /// <summary>Logs that the cluster keys were changed while the node was running.</summary>
    public void KeysChanged(KeyRing ring, bool isSaved)
    {
        KeysChanged(ring.Keys.Count, ring.Primary.Fingerprint);
        if (!isSaved) KeysNotSaved();
    }

    /// <summary>The cluster keys have changed. The fields are the same as in event 1023.</summary>
    [LoggerMessage(1024, LogLevel.Information,
        "The keys were changed: membership packets are encrypted with key {Primary}; {Keys} keys can decrypt them")]
    private partial void KeysChanged(int keys, string primary);

    /// <summary>
    /// The changed cluster keys couldn't be saved. Check the file's permissions, and repeat that step of the
    /// <see href="docs/operations/tls-and-tokens.md#rotate-the-cluster-key">rotation</see>.
    /// </summary>
    [LoggerMessage(1025, LogLevel.Warning,
        "The keys file cannot be written: after a restart this node has the old keys. Check the permissions of the file and its directory")]
    private partial void KeysNotSaved();

    /// <summary>
    /// A member is reachable, but <see href="docs/operations/troubleshooting.md#udp-is-blocked">not over UDP</see>. Check the firewall.
    /// </summary>
    [LoggerMessage(1026, LogLevel.Warning,
        "{Name} ({Member}) answers, but not over UDP: packets are lost in one direction or both. Check the firewall. Last answer by way of {Way}")]
    private partial void UdpBroken(string name, NodeId member, ReachWay way);

    /// <summary>The member is reachable over UDP again.</summary>
    [LoggerMessage(1027, LogLevel.Information, "{Name} ({Member}) answers over UDP again")]
    private partial void UdpWorks(string name, NodeId member);

    /// <summary>The member list can't be saved because the disk is full. The node retries every few seconds. Free disk space.</summary>
    [LoggerMessage(1029, LogLevel.Warning,
        "The member list cannot be saved: the disk is full. Free some space; until then, a restart finds the old list")]
    public partial void MembersNotSaved();

    /// <summary>
    /// The member list is nearly full. <see href="docs/operations/cluster.md#replace-a-failed-machine">Remove dead members</see>. Logged by
    /// one node, once an hour.
    /// </summary>
    [LoggerMessage(1030, LogLevel.Warning,
        "{Members} members are known, {Dead} of them dead; at {Most} new members are rejected. Take out those that will not return with 'swim remove'")]
    private partial void MembersCrowded(int members, int most, int dead);

    /// <summary>
    /// Two running nodes have the same ID. <see href="docs/operations/troubleshooting.md#two-nodes-have-one-id">Stop the one with the
    /// copied directory</see>. Logged at most every five minutes.
    /// </summary>
    [LoggerMessage(1031, LogLevel.Error,
        "Two nodes have the ID {Member}: {Address} and {OtherAddress}. Stop the copy, and give it an empty data directory")]
    private partial void IdentityConflict(NodeId member, string address, string otherAddress);

    /// <summary>
    /// This node and the node at <c>Address</c> have no version of the membership protocol in common.
    /// <see href="docs/operations/upgrading.md">Upgrade</see> through a release that supports both. A node also logs this if it doesn't
    /// support the cluster's <see href="docs/operations/upgrading.md#raise-the-language-level">language level</see>.
    /// </summary>
    [LoggerMessage(1028, LogLevel.Error,
        "The node at {Address} uses version {Theirs} of the membership protocol, this node {Own}: they cannot communicate. Upgrade through a release that supports both")]
    private partial void NoCommonVersion(string address, PacketVersions theirs, PacketVersions own);

    /// <summary>There is no space for a checkpoint, so the write-ahead log keeps growing. Free disk space.</summary>
    [LoggerMessage(1008, LogLevel.Warning, "No space for a checkpoint: the log keeps growing. Free some space")]
    public partial void CheckpointGivenUp();

    /// <summary>
    /// Expired workflows can't be deleted because a member is unreachable.
    /// <see href="docs/operations/retention.md#if-expired-jobs-arent-deleted">Start or remove it</see>. Logged by every node once
    /// <c>LagSeconds</c>, the age of the <see href="docs/reference/metrics.md#workflows">low-water mark</see>, exceeds twice <c>Grace</c>.
    /// </summary>
    [LoggerMessage(1133, LogLevel.Warning,
        "Expired workflows cannot be deleted: a member has been unreachable for {LagSeconds} s. Start it, or run 'swim remove'")]
    public partial void FloorLags(long lagSeconds);

    /// <summary>
    /// A bucket has 48 or more <see href="docs/reference/metrics.md#replication">writer IDs</see>, because
    /// <see href="docs/operations/troubleshooting.md#nodes-restart-too-often">nodes restart too often</see>.
    /// </summary>
    [LoggerMessage(1134, LogLevel.Warning,
        "Bucket {Bucket} has {Writers} writer IDs; from 64 on, some owners reject new workflows there. Nodes restart often while a member is down: find out why")]
    public partial void ManyWriters(int writers, int bucket);

    /// <summary>
    /// This node <see href="docs/operations/recovery.md#if-a-removed-node-returns">was removed from the cluster</see>, and is rejoining
    /// without its data.
    /// </summary>
    [LoggerMessage(1020, LogLevel.Critical,
        "This node was removed from the cluster (epoch {Epoch}). It rejoins empty; its old data is kept in aside-* files")]
    public partial void Removed(ulong epoch);

    /// <summary>
    /// This node has data from <see href="docs/operations/recovery.md#if-a-removed-node-returns">before its removal</see> that no reachable
    /// owner has seen. Keep the data directory. Logged again when the amount changes.
    /// </summary>
    [LoggerMessage(1021, LogLevel.Error,
        "{Workflows} workflows have data ({Cells} cells) that only this node's aside-* files hold. Keep the data directory")]
    public partial void UnreplicatedData(int cells, int workflows);

    /// <summary>
    /// Quarantined files from <see href="docs/operations/recovery.md#if-a-removed-node-returns">before the node's removal</see> are
    /// unreadable. The node keeps them.
    /// </summary>
    [LoggerMessage(1022, LogLevel.Error, "{Logs} quarantined logs (aside-* files) cannot be read. They are kept")]
    public partial void AsideUnreadable(int logs);
}
