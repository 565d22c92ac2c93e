using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Reports the sender's memory usage to the nodes that push writes to it. The sender may use <paramref name="Bytes"/> of memory, of which
/// its workflows take <paramref name="HeldBytes"/>.
/// </summary>
public sealed record MemoryReport(long Bytes, long HeldBytes) : PeerMessage
{
    /// <summary>The lowest language level of nodes that understand this message.</summary>
    public const int Level = 3;

    /// <summary>Gets a value indicating whether the sender's disk has only the space left that deletion needs.</summary>
    public bool IsDiskShort { get; init; }

    /// <summary>
    /// Gets a value indicating whether new work must wait briefly, until finished workflows are in history files that a checkpoint refers
    /// to.
    /// </summary>
    public bool IsMakingRoom { get; init; }

    /// <summary>True if the sender archives finished workflows, so that they leave its memory.</summary>
    internal bool CanSeal { get; init; }

    /// <summary>
    /// True while the sender couldn't restart with any more data, until a checkpoint covers the workflows that it has archived.
    /// </summary>
    internal bool AwaitsCheckpoint { get; init; }

    internal MemoryShares Shares => new(Bytes);

    internal MemoryPressure Pressure => Shares.PressureAt(HeldBytes);

    internal bool IsThrottled => Pressure >= MemoryPressure.Throttled || AwaitsCheckpoint;

    internal bool RejectsWorkflow(long bytes) => !IsMakingRoom && (Pressure >= MemoryPressure.Full || HeldBytes + bytes > Shares.WaitsAt);

    internal bool RejectsValue(long bytes, MemoryPressure limit) => HeldBytes + bytes > Shares.FailsAt(bytes, limit);
}

/// <summary>Reports that this node has started or stopped rejecting new work, because its workflows take too much memory.</summary>
public sealed record MemoryFull(bool IsFull, long HeldBytes, long Bytes) : Notice;

/// <summary>
/// Decides whether the owners of a bucket have enough memory for more data. A replica can't reject a push, so it sends a
/// <c>MemoryReport</c> to the nodes that push to it, and each writer applies the limits of the fullest owner. This class does both: it
/// reports this node's usage, and it checks new data against all reports. See docs/internals/state.md.
/// </summary>
internal sealed class MemoryRoom(ReplicaCall call, CellStore store)
{
    // A result of this size is always stored, because the failure that would replace it takes as much memory.
    private const int SmallBytes = 256;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportLife = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<NodeId, (MemoryReport Report, long UntilTicks)> _others = [];
    private readonly SortedSet<NodeId> _writers = [];
    private long _toldBytes;
    private long _tellTicks;
    private bool _wasFull;

    public long HeldBytes => store.Commons.Memory.Bytes;

    /// <summary>This node's value of <see cref="MemoryReport.IsDiskShort"/>. The host sets it.</summary>
    public bool IsDiskShort { get => store.History.IsDiskShort; set => store.History.IsDiskShort = value; }

    public Overdraft Overdraft { get; } = new(store);

    private MemoryShares Shares => store.Commons.Shares;

    private MemoryUse Use => store.Commons.Use;

    private MemoryReport Own => new(Shares.Bytes, Use.Lasting)
    {
        IsDiskShort = IsDiskShort,
        IsMakingRoom = IsMakingRoom,
        CanSeal = store.History.CanSeal,
        AwaitsCheckpoint = Use.AwaitsCheckpoint,
    };

    // True if the node is too full for new work, but archiving or a checkpoint will free memory soon. Workflows that were archived since
    // the last checkpoint still count, because a restart after a crash would load them again.
    private bool IsMakingRoom => Shares.PressureAt(Use.Lasting) >= MemoryPressure.Full
        ? call.Settings.Sealing is not null && (!store.History.IsSealingIdle || HeldBytes - Use.Read < Shares.RefusesAt)
        : Shares.PressureAt(Use.Lasting + Use.Freed) >= MemoryPressure.Throttled;

    private bool IsWorthTelling => store.Commons.Pressure >= MemoryPressure.Low || IsDiskShort || IsMakingRoom;

    /// <summary>Returns the rejection for a new workflow of this size, or null if all owners have the capacity.</summary>
    public Refused? WhyNotTake(int bucket, long bytes) => HasPlenty(bytes) && !IsDiskShort ? null : WhyShortForNew(bucket, bytes);

    // This is the fast path. Usually no other owner has sent a report, and this node is far from every threshold.
    private bool HasPlenty(long bytes) => _others.Count == 0 && HeldBytes + store.History.FreedBytes + bytes < Shares.OfWorkflow;

    private Refused? WhyShortForNew(int bucket, long bytes)
    {
        if (Find(bucket, static owner => owner.IsDiskShort) is var (shortOfDisk, _)) return DiskShort(shortOfDisk);
        if (Find(bucket, owner => owner.RejectsWorkflow(bytes)) is { } full) return Refusal(full);
        return Find(bucket, static owner => owner.IsMakingRoom) is var (busy, _) ? Busy(busy) : null;
    }

    /// <summary>Returns the rejection for data that is added to an accepted workflow, such as an event, or null if it fits.</summary>
    public Refused? WhyNotAdd(WorkflowCells cells, long bytes) => FailureOfWorkflow(cells, bytes) is { } failure
        ? new Refused(RefusalReason.FailedPrecondition, failure.Code, failure.Message)
        : WhyNotOnOwners(cells, bytes);

    /// <summary>Returns the rejection for storing this many more bytes in the bucket, or null if all owners have the capacity.</summary>
    public Refused? WhyNotGrow(int bucket, long bytes, MemoryPressure limit = MemoryPressure.Severe) =>
        Refusal(Find(bucket, owner => owner.RejectsValue(bytes, limit)));

    /// <summary>Returns true if an owner is so full that the bucket's tasks must wait or take turns.</summary>
    public bool IsFull(int bucket) => !HasPlenty(0) && Find(bucket, static owner => owner.IsThrottled) is not null;

    /// <summary>Returns true if the member has reported that it is too full to copy more data.</summary>
    public bool IsAtCeiling(NodeId member) =>
        _others.TryGetValue(member, out var other) && other.Report.Pressure >= MemoryPressure.Critical;

    /// <summary>Returns a message that explains why the bucket's tasks wait for memory, or null if they may start.</summary>
    public string? WhyWait(int bucket) => Find(bucket, static owner => owner.IsThrottled) is { } full ? Words(full) : null;

    /// <summary>
    /// Returns true if finishing a workflow is what frees memory on every full owner. That requires that those owners archive, and aren't
    /// waiting for a checkpoint.
    /// </summary>
    public bool CanEmptyItself(int bucket) =>
        Find(bucket, static owner => owner.IsThrottled && (!owner.CanSeal || owner.AwaitsCheckpoint)) is null;

    /// <summary>Returns true while an owner of the bucket is archiving workflows because it is short of memory.</summary>
    public bool IsBeingEmptied(int bucket) => Find(bucket, static owner => owner.IsMakingRoom) is not null;

    /// <summary>Returns true if this size is more than half of what one workflow may take on some owner of the bucket.</summary>
    public bool ExceedsHalfShare(int bucket, long bytes) => Find(bucket, owner => bytes > owner.Shares.OfWorkflow / 2) is not null;

    /// <summary>
    /// Returns the failure for a workflow that would exceed its share of an owner's memory by growing this much, or null if it fits.
    /// </summary>
    public TaskFailure? FailureOfWorkflow(WorkflowCells cells, long bytes) => HasPlenty(bytes) ? null : FailureByShare(cells, bytes);

    private TaskFailure? FailureByShare(WorkflowCells cells, long bytes)
    {
        var total = cells.TreeBytes + bytes;
        if (Find(cells.Bucket, owner => total > owner.Shares.OfWorkflow && total > cells.WithReserve(owner.Shares.OfWorkflow))
            is not var (node, report)) return null;
        return new TaskFailure(
            MemoryShares.NotEnough,
            $"The workflow and its children would take over {MemoryShares.Text(report.Shares.OfWorkflow)}, a quarter of the memory of "
            + $"{call.Placement.NameOf(node)}: pass large data by reference, split the workflow, or give the nodes more memory.",
            Retryable: false);
    }

    /// <summary>
    /// Returns the failure for a result or child that exceeds the workflow's share or an owner's memory, or null if it can be stored.
    /// </summary>
    public TaskFailure? FailureOf(WorkflowCells cells, long bytes) => bytes > SmallBytes && WhyNotAdd(cells, bytes) is { } refusal
        ? new TaskFailure(MemoryShares.NotEnough, refusal.Message, Retryable: false)
        : null;

    /// <summary>
    /// Like <c>FindStorageFailure</c>, except that the result of a workflow method's step may exceed the run's share. The run's next
    /// decision is then blocked instead.
    /// </summary>
    public TaskFailure? FailureOfResult(WorkflowCells cells, long bytes) =>
        cells.IsStep && WhyNotOnOwners(cells, bytes) is null ? null : FailureOf(cells, bytes);

    /// <summary>
    /// Registers a peer that has pushed cells as a recipient of reports. Sends a report early if the peer is new or the usage has changed a
    /// lot.
    /// </summary>
    public void OnPushed(NodeId from)
    {
        var isNew = _writers.Add(from);
        if (IsWorthTelling && (isNew || Math.Abs(HeldBytes - _toldBytes) >= Shares.OfStep)) Tell();
    }

    public void OnReport(NodeId from, MemoryReport report) => _others[from] = (report, call.Now.After(ReportLife));

    /// <summary>
    /// Sends the periodic report, expires the reports of peers, and notifies the operator when this node becomes full or recovers.
    /// </summary>
    public void Tend()
    {
        if (call.Now.Ticks < _tellTicks) return;
        _tellTicks = call.Now.After(Period);
        foreach (var (node, _) in _others.Where(other => other.Value.UntilTicks <= call.Now.Ticks).ToList()) _others.Remove(node);
        if (IsWorthTelling) Tell();
        if (Own.IsThrottled || _others.Values.Any(static other => other.Report.IsThrottled)) Overdraft.Recount();
        else Overdraft.Clear();
        // Usage fluctuates as workflows finish, so recovery is reported only with a margin.
        var isFull = _wasFull ? HeldBytes >= Shares.RefusesAt / 10 * 9 : store.Commons.IsTight && !IsMakingRoom;
        if (isFull != _wasFull) call.Outbox.Notify(new MemoryFull(_wasFull = isFull, HeldBytes, Shares.Bytes));
    }

    // A workflow that was allowed to continue on a full node may store a little, however full the node is. Otherwise a node that restarted
    // with less memory would fail every job.
    private Refused? WhyNotOnOwners(WorkflowCells cells, long bytes) => !Overdraft.Has(cells) ? WhyNotGrow(cells.Bucket, bytes)
        : Overdraft.Bytes + bytes > 2 * Shares.OfStep ? WhyNotGrow(cells.Bucket, bytes, MemoryPressure.Critical) : null;

    private void Tell()
    {
        _toldBytes = HeldBytes;
        _writers.RemoveWhere(call.Placement.IsDown);
        foreach (var writer in _writers.Where(writer => call.Placement.LevelOf(writer) >= MemoryReport.Level))
            call.Send(writer, Own);
    }

    // Returns the first node whose report matches, checking this node and then the bucket's other acting owners.
    private (NodeId Node, MemoryReport Report)? Find(int bucket, Func<MemoryReport, bool> isShort)
    {
        if (Own is var own && isShort(own)) return (call.Self, own);
        if (_others.Count == 0) return null;
        foreach (var owner in call.Placement.ActingOwners(bucket))
        {
            if (_others.TryGetValue(owner, out var other) && isShort(other.Report)) return (owner, other.Report);
        }

        return null;
    }

    private Refused DiskShort(NodeId node) => new(
        RefusalReason.ResourceExhausted, "DISK_FULL",
        $"The disk of {call.Placement.NameOf(node)} is nearly full. Ended workflows stay for the retention of "
        + $"{DurationText.Of(call.Settings.Forgetting.Retention)}: delete some ('swim bulk delete'), lower --retention, or add space.");

    private Refused Busy(NodeId node) => new(
        RefusalReason.ResourceExhausted, "BUSY",
        $"{call.Placement.NameOf(node)} is moving ended workflows to its disk, to have memory for new ones. Try again in a moment.");

    private Refused? Refusal((NodeId Node, MemoryReport Report)? full) =>
        full is null ? null : new Refused(RefusalReason.ResourceExhausted, "MEMORY_FULL", Words(full.Value));

    private string Words((NodeId Node, MemoryReport Report) full) =>
        $"Workflows take {MemoryShares.Text(full.Report.HeldBytes)} of the {MemoryShares.Text(full.Report.Bytes)} of memory of "
        + $"{call.Placement.NameOf(full.Node)}. Ended ones stay for the retention of "
        + $"{DurationText.Of(call.Settings.Forgetting.Retention)}, and open ones until they finish. If there is a backlog, add workers or "
        + "resume paused pools. Otherwise, delete finished workflows ('swim bulk delete') or lower --retention. "
        + "In either case, you can give the node more memory.";
}
