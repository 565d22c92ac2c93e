using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Reports the sender's memory usage to the nodes that push writes to it. The sender may use <paramref name="Bytes"/> of memory, of which
/// its workflows take <paramref name="HeldBytes"/>.
/// </summary>
internal sealed record MemoryReport(long Bytes, long HeldBytes) : PeerMessage
{
    /// <summary>Gets a value indicating whether the sender's disk has only the space left that deletion needs.</summary>
    public bool IsDiskShort { get; init; }

    /// <summary>
    /// Gets a value indicating whether new work must wait briefly, until finished workflows are in history files that a checkpoint refers
    /// to.
    /// </summary>
    public bool IsMakingRoom { get; init; }

    /// <summary>True if the sender archives finished workflows, so that they leave its memory.</summary>
    internal bool CanArchive { get; init; }

    /// <summary>
    /// True while the sender couldn't restart with any more data, until a checkpoint covers the workflows that it has archived.
    /// </summary>
    internal bool AwaitsCheckpoint { get; init; }

    internal MemoryShares Shares => new(Bytes);

    internal MemoryPressure Pressure => Shares.PressureAt(HeldBytes);

    /// <summary>True if the sender is so full that tasks must wait or take turns.</summary>
    internal bool IsThrottled => Pressure >= MemoryPressure.Throttled || AwaitsCheckpoint;

    internal bool RejectsWorkflow(long bytes) => !IsMakingRoom && (Pressure >= MemoryPressure.Full || HeldBytes + bytes > Shares.WaitsAt);

    internal bool RejectsValue(long bytes, MemoryPressure limit) => HeldBytes + bytes > Shares.FailsAt(bytes, limit);
}

/// <summary>Reports that this node has started or stopped rejecting new work, because its workflows take too much memory.</summary>
internal sealed record MemoryFull(bool IsFull, long HeldBytes, long Bytes) : Notice;

/// <summary>
/// Decides whether the owners of a bucket have enough memory for more data. A replica can't reject a push, so it sends a
/// <c>MemoryReport</c> to the nodes that push to it, and each writer applies the limits of the fullest acting owner. This class does
/// both: it reports this node's usage, and it checks new data against all reports. An owner that the others can do without withdraws
/// instead of holding them back (<see cref="WithdrawalDecider"/>). See docs/internals/state.md.
/// </summary>
internal sealed class OwnerMemoryMonitor(TurnContext turn, CellStore store)
{
    // A result up to this size is always stored, because the failure that would replace it takes as much memory.
    private const int SmallResultBytes = 256;

    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportLifetime = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<NodeId, (MemoryReport Report, long UntilTicks)> _reportsByPeer = [];
    private readonly SortedSet<NodeId> _pushingPeers = [];

    // The value of `HeldBytes` when the last report was sent.
    private long _reportedBytes;
    private long _nextReportTicks;
    private bool _wasFull;

    /// <summary>The memory that workflows currently take on this node.</summary>
    public long HeldBytes => store.Resources.Memory.Bytes;

    /// <summary>This node's value of <see cref="MemoryReport.IsDiskShort"/>. The host sets it.</summary>
    public bool IsDiskShort { get => store.History.IsDiskNearlyFull; set => store.History.IsDiskNearlyFull = value; }

    /// <summary>The pressure on the fullest of this node and the owners that report to it.</summary>
    public MemoryPressure HighestPressure =>
        _reportsByPeer.Values.Select(static other => other.Report.Pressure).Append(store.Resources.Pressure).Max();

    public OverdraftTracker Overdraft { get; } = new(store);

    /// <summary>The room that this node has for new work.</summary>
    public Room Room => IsDiskShort ? Room.None
        : HeldBytes < RecoveredBytes || Usage.LongLivedBytes < RecoveredBytes ? Room.Ample
        : LocalReport.RejectsWorkflow(0) ? Room.None : Room.Scarce;

    // Usage fluctuates as workflows finish, so a full node counts as recovered only with a margin.
    private long RecoveredBytes => Shares.RefusesAt / 10 * 9;

    private MemoryShares Shares => store.Resources.Shares;

    private MemoryUsage Usage => store.Resources.Usage;

    private MemoryReport LocalReport => new(Shares.Bytes, Usage.LongLivedBytes)
    {
        IsDiskShort = IsDiskShort,
        IsMakingRoom = IsFreeingMemory,
        CanArchive = store.History.CanArchive,
        AwaitsCheckpoint = Usage.AwaitsCheckpoint,
    };

    // True if the node is too full for new work, but archiving or a checkpoint will free memory soon. Workflows that were archived since
    // the last checkpoint still count, because a restart after a crash would load them again.
    private bool IsFreeingMemory => Shares.PressureAt(Usage.LongLivedBytes) >= MemoryPressure.Full
        ? turn.Settings.Sealing is not null && (!store.History.IsArchivingIdle || HeldBytes - Usage.TransientBytes < Shares.RefusesAt)
        : Shares.PressureAt(Usage.LongLivedBytes + Usage.FreedBytes) >= MemoryPressure.Throttled;

    private bool ShouldReport => store.Resources.Pressure >= MemoryPressure.Low || IsDiskShort || IsFreeingMemory;

    /// <summary>
    /// Describes an owner that is so short of disk space or memory that this node rejects new work for it, or returns null. An owner that
    /// is only making room doesn't count, because that passes by itself, and clients retry.
    /// </summary>
    public string? DescribeShortage()
    {
        if (turn.Placement.NeededOwners is [var needed, ..]) return WithdrawnRejection(needed).Message;
        if (HasAmpleMemory(0) && !IsDiskShort) return null;
        var peers = _reportsByPeer.Select(static peer => (peer.Key, peer.Value.Report));
        foreach (var (node, report) in peers.Prepend((turn.Self, LocalReport)))
        {
            if (turn.Placement.Withdrawn.Contains(node)) continue;
            if (report.IsDiskShort) return DiskFullRejection(node).Message;
            if (report.RejectsWorkflow(0) || report.Pressure >= MemoryPressure.Throttled) return DescribeFullOwner((node, report));
        }

        return null;
    }

    /// <summary>Returns the rejection for a new workflow of this size, or null if all owners have the capacity.</summary>
    public Refused? ValidateNewWorkflow(int bucket, long bytes) =>
        HasAmpleMemory(bytes) && !IsDiskShort && turn.Placement.Withdrawn.Count == 0 ? null : FindNewWorkflowRejection(bucket, bytes);

    // This is the fast path. Usually no other owner has sent a report, and this node is far from every threshold.
    private bool HasAmpleMemory(long bytes) =>
        _reportsByPeer.Count == 0 && HeldBytes + store.History.FreedBytes + bytes < Shares.OfWorkflow;

    private Refused? FindNewWorkflowRejection(int bucket, long bytes)
    {
        if (FindOwner(bucket, static owner => owner.IsDiskShort) is var (shortOfDisk, _)) return DiskFullRejection(shortOfDisk);
        if (FindOwner(bucket, owner => owner.RejectsWorkflow(bytes)) is { } full) return MemoryFullRejection(full);
        if (turn.Placement.FindNeededOwner(bucket) is { } needed) return WithdrawnRejection(needed);
        return FindOwner(bucket, static owner => owner.IsMakingRoom) is var (busy, _) ? BusyRejection(busy) : null;
    }

    /// <summary>Returns the rejection for data that is added to an accepted workflow, such as an event, or null if it fits.</summary>
    public Refused? ValidateAddition(WorkflowCells cells, long bytes) => FindWorkflowLimitFailure(cells, bytes) is { } failure
        ? new Refused(RefusalReason.FailedPrecondition, failure.Code, failure.Message)
        : ValidateOnOwners(cells, bytes);

    /// <summary>Returns the rejection for storing this many more bytes in the bucket, or null if all owners have the capacity.</summary>
    public Refused? ValidateGrowth(int bucket, long bytes, MemoryPressure limit = MemoryPressure.Severe) =>
        MemoryFullRejection(FindOwner(bucket, owner => owner.RejectsValue(bytes, limit)));

    /// <summary>Returns true if an owner is so full that the bucket's tasks must wait or take turns.</summary>
    public bool IsFull(int bucket) => !HasAmpleMemory(0) && FindOwner(bucket, static owner => owner.IsThrottled) is not null;

    /// <summary>Returns true if the member has reported that it is too full to copy more data.</summary>
    public bool IsTooFullToCopy(NodeId member) =>
        _reportsByPeer.TryGetValue(member, out var other) && other.Report.Pressure >= MemoryPressure.Critical;

    /// <summary>Returns a message that explains why the bucket's tasks wait for memory, or null if they may start.</summary>
    public string? FindWaitReason(int bucket) =>
        FindOwner(bucket, static owner => owner.IsThrottled) is { } full ? DescribeFullOwner(full) : null;

    /// <summary>
    /// Returns true if finishing a workflow is what frees memory on every full owner. That requires that those owners archive, and aren't
    /// waiting for a checkpoint.
    /// </summary>
    public bool IsFreedByFinishing(int bucket) =>
        FindOwner(bucket, static owner => owner.IsThrottled && (!owner.CanArchive || owner.AwaitsCheckpoint)) is null;

    /// <summary>Returns true while an owner of the bucket is archiving workflows because it is short of memory.</summary>
    public bool IsArchivingForSpace(int bucket) => FindOwner(bucket, static owner => owner.IsMakingRoom) is not null;

    /// <summary>Returns true if this size is more than half of what one workflow may take on some owner of the bucket.</summary>
    public bool ExceedsHalfShare(int bucket, long bytes) => FindOwner(bucket, owner => bytes > owner.Shares.OfWorkflow / 2) is not null;

    /// <summary>
    /// Returns the failure for a workflow that would exceed its share of an owner's memory by growing this much, or null if it fits.
    /// </summary>
    public TaskFailure? FindWorkflowLimitFailure(WorkflowCells cells, long bytes) =>
        HasAmpleMemory(bytes) ? null : CheckWorkflowShare(cells, bytes);

    private TaskFailure? CheckWorkflowShare(WorkflowCells cells, long bytes)
    {
        var total = cells.TreeBytes + bytes;
        if (FindOwner(cells.Bucket, owner => total > owner.Shares.OfWorkflow && total > cells.WithReserve(owner.Shares.OfWorkflow))
            is not var (node, report)) return null;
        return new TaskFailure(
            MemoryShares.NotEnough,
            $"The workflow and its children would take over {MemoryShares.Text(report.Shares.OfWorkflow)}, a quarter of the memory of "
            + $"{turn.Placement.NameOf(node)}: pass large data by reference, split the workflow, or give the nodes more memory.",
            Retryable: false);
    }

    /// <summary>
    /// Returns the failure for a result or child that exceeds the workflow's share or an owner's memory, or null if it can be stored.
    /// </summary>
    public TaskFailure? FindStorageFailure(WorkflowCells cells, long bytes) =>
        bytes > SmallResultBytes && ValidateAddition(cells, bytes) is { } rejection
        ? new TaskFailure(MemoryShares.NotEnough, rejection.Message, Retryable: false)
        : null;

    /// <summary>
    /// Like <c>FindStorageFailure</c>, except that the result of a workflow method's step may exceed the run's share. The run's next
    /// decision is then blocked instead.
    /// </summary>
    public TaskFailure? FindResultFailure(WorkflowCells cells, long bytes) =>
        cells.IsStep && ValidateOnOwners(cells, bytes) is null ? null : FindStorageFailure(cells, bytes);

    /// <summary>
    /// Registers a peer that has pushed cells as a recipient of reports. Sends a report early if the peer is new or the usage has changed a
    /// lot.
    /// </summary>
    public void OnPushed(NodeId from)
    {
        var isNew = _pushingPeers.Add(from);
        if (ShouldReport && (isNew || Math.Abs(HeldBytes - _reportedBytes) >= Shares.GrowthStep)) SendReports();
    }

    /// <summary>Sends a report to a peer now, and registers it for further ones, whether or not it pushes to this node.</summary>
    public void ReportTo(NodeId peer)
    {
        _pushingPeers.Add(peer);
        turn.Send(peer, LocalReport);
    }

    public void OnReport(NodeId from, MemoryReport report) => _reportsByPeer[from] = (report, turn.Now.After(ReportLifetime));

    /// <summary>
    /// Sends the periodic report, expires the reports of peers, and notifies the operator when this node becomes full or recovers.
    /// </summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _nextReportTicks) return;
        _nextReportTicks = turn.Now.After(ReportPeriod);
        foreach (var (node, _) in _reportsByPeer.Where(other => other.Value.UntilTicks <= turn.Now.Ticks).ToList())
            _reportsByPeer.Remove(node);
        if (ShouldReport) SendReports();
        if (LocalReport.IsThrottled || _reportsByPeer.Values.Any(static other => other.Report.IsThrottled)) Overdraft.Recount();
        else Overdraft.Clear();
        var isFull = _wasFull ? HeldBytes >= RecoveredBytes : store.Resources.IsMemoryFull && !IsFreeingMemory;

        // The argument also updates `_wasFull`.
        if (isFull != _wasFull) turn.Outbox.Notify(new MemoryFull(_wasFull = isFull, HeldBytes, Shares.Bytes));
    }

    // A workflow that was allowed to continue on a full node may store a little, however full the node is. Otherwise a node that restarted
    // with less memory would fail every job.
    private Refused? ValidateOnOwners(WorkflowCells cells, long bytes) => !Overdraft.Contains(cells) ? ValidateGrowth(cells.Bucket, bytes)
        : Overdraft.Bytes + bytes > 2 * Shares.GrowthStep ? ValidateGrowth(cells.Bucket, bytes, MemoryPressure.Critical) : null;

    private void SendReports()
    {
        _reportedBytes = HeldBytes;
        _pushingPeers.RemoveWhere(turn.Placement.IsDown);

        // A planner that hasn't pushed anything since its start would otherwise start tasks whose results don't fit.
        if (store.Resources.Pressure >= MemoryPressure.Throttled) _pushingPeers.UnionWith(turn.Placement.LivePeers);
        foreach (var writer in _pushingPeers) turn.Send(writer, LocalReport);
    }

    // Returns the first node whose report matches, checking this node and then the bucket's other acting owners.
    private (NodeId Node, MemoryReport Report)? FindOwner(int bucket, Func<MemoryReport, bool> predicate)
    {
        if (LocalReport is var local && predicate(local)) return (turn.Self, local);
        if (_reportsByPeer.Count == 0) return null;
        foreach (var owner in turn.Placement.ActingOwners(bucket))
        {
            if (_reportsByPeer.TryGetValue(owner, out var other) && predicate(other.Report)) return (owner, other.Report);
        }

        return null;
    }

    private Refused WithdrawnRejection(NodeId node)
    {
        var report = node == turn.Self ? LocalReport : _reportsByPeer.GetValueOrDefault(node).Report;
        var rejection = report is { IsDiskShort: true } ? DiskFullRejection(node)
            : report is { Pressure: >= MemoryPressure.Moderate } ? MemoryFullRejection((node, report))!
            : new Refused(RefusalReason.ResourceExhausted, "BUSY", $"{turn.Placement.NameOf(node)} ran out of room, and hasn't caught up.");
        return rejection with { Message = $"{rejection.Message} Too few other owners are up to take its place: see 'swim members'." };
    }

    private Refused DiskFullRejection(NodeId node) => new(
        RefusalReason.ResourceExhausted, "DISK_FULL",
        $"The disk of {turn.Placement.NameOf(node)} is nearly full. Ended workflows stay for the retention of "
        + $"{DurationText.Of(turn.Settings.Forgetting.Retention)}, and failed ones by default until they are deleted: delete some "
        + "('swim bulk delete'), lower --retention, or add space.");

    private Refused BusyRejection(NodeId node) => new(
        RefusalReason.ResourceExhausted, "BUSY",
        $"{turn.Placement.NameOf(node)} is moving ended workflows to its disk, to have memory for new ones. Try again in a moment.");

    // Error: MEMORY_FULL (overload). Stored workflows have reached their share of the node's memory.
    // Remedy: [Delete workflows or add memory](docs/operations/troubleshooting.md#memory-is-full).
    private Refused? MemoryFullRejection((NodeId Node, MemoryReport Report)? full) =>
        full is null ? null : new Refused(RefusalReason.ResourceExhausted, "MEMORY_FULL", DescribeFullOwner(full.Value));

    private string DescribeFullOwner((NodeId Node, MemoryReport Report) full) =>
        $"Workflows take {MemoryShares.Text(full.Report.HeldBytes)} of the {MemoryShares.Text(full.Report.Bytes)} of memory of "
        + $"{turn.Placement.NameOf(full.Node)}. Ended ones stay for the retention of "
        + $"{DurationText.Of(turn.Settings.Forgetting.Retention)}, and open ones until they finish. If there is a backlog, add workers or "
        + "resume paused pools. Otherwise, delete finished workflows ('swim bulk delete') or lower --retention. "
        + "In either case, you can give the node more memory.";
}
