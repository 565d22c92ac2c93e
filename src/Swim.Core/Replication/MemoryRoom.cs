using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>The sender may use <paramref name="Bytes"/> of memory, and its workflows take <paramref name="HeldBytes"/> of that.</summary>
public sealed record MemoryReport(long Bytes, long HeldBytes) : PeerMessage
{
    /// <summary>The language level of nodes that read it.</summary>
    public const int Level = 3;

    /// <summary>True while the sender's disk has only the room that deleting needs.</summary>
    public bool IsDiskShort { get; init; }

    /// <summary>True while new work must wait a moment, until ended workflows are in history files that a checkpoint names.</summary>
    public bool IsMakingRoom { get; init; }

    /// <summary>True where workflows that end will leave the sender's memory.</summary>
    internal bool CanSeal { get; init; }

    /// <summary>True while the sender could not start again with more than it holds, until a checkpoint names what it has sealed.</summary>
    internal bool AwaitsCheckpoint { get; init; }

    internal MemoryShares Shares => new(Bytes);

    internal MemoryPressure Pressure => Shares.PressureAt(HeldBytes);

    internal bool IsThrottled => Pressure >= MemoryPressure.Throttled || AwaitsCheckpoint;

    internal bool RejectsWorkflow(long bytes) => !IsMakingRoom && (Pressure >= MemoryPressure.Full || HeldBytes + bytes > Shares.WaitsAt);

    internal bool RejectsValue(long bytes, MemoryPressure limit) => HeldBytes + bytes > Shares.FailsAt(bytes, limit);
}

/// <summary>This node's workflows take so much memory that it refuses new work, or no longer.</summary>
public sealed record MemoryFull(bool IsFull, long HeldBytes, long Bytes) : Notice;

/// <summary>
/// Whether the owners of a bucket have memory for more. A replica cannot refuse what is pushed to it, so it tells those who push how
/// full it is, and whoever writes goes by the fullest. Design: docs/internals/state.md.
/// </summary>
internal sealed class MemoryRoom(ReplicaCall call, CellStore store)
{
    // A result of this size takes no more room than the failure in its place would.
    private const int SmallBytes = 256;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportLife = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<NodeId, (MemoryReport Report, long UntilTicks)> _others = [];
    private readonly SortedSet<NodeId> _writers = [];
    private long _toldBytes;
    private long _tellTicks;
    private bool _wasFull;

    public long HeldBytes => store.Commons.Memory.Bytes;

    /// <summary>As <see cref="MemoryReport.IsDiskShort"/>, of this node. The host knows.</summary>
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

    // After a crash, what was sealed since the last checkpoint is in memory again, so it counts too.
    private bool IsMakingRoom => Shares.PressureAt(Use.Lasting) >= MemoryPressure.Full
        ? call.Settings.Sealing is not null && (!store.History.IsSealingIdle || HeldBytes - Use.Read < Shares.RefusesAt)
        : Shares.PressureAt(Use.Lasting + Use.Freed) >= MemoryPressure.Throttled;

    private bool IsWorthTelling => store.Commons.Pressure >= MemoryPressure.Low || IsDiskShort || IsMakingRoom;

    /// <summary>Why new work of that size is refused; null where there is room.</summary>
    public Refused? WhyNotTake(int bucket, long bytes) => HasPlenty(bytes) && !IsDiskShort ? null : WhyShortForNew(bucket, bytes);

    // Nearly always no other owner has reported, and this one is far from every threshold.
    private bool HasPlenty(long bytes) => _others.Count == 0 && HeldBytes + store.History.FreedBytes + bytes < Shares.OfWorkflow;

    private Refused? WhyShortForNew(int bucket, long bytes)
    {
        if (Find(bucket, static owner => owner.IsDiskShort) is var (shortOfDisk, _)) return DiskShort(shortOfDisk);
        if (Find(bucket, owner => owner.RejectsWorkflow(bytes)) is { } full) return Refusal(full);
        return Find(bucket, static owner => owner.IsMakingRoom) is var (busy, _) ? Busy(busy) : null;
    }

    /// <summary>The same for what belongs to work that was accepted, such as an event.</summary>
    public Refused? WhyNotAdd(WorkflowCells cells, long bytes) => FailureOfWorkflow(cells, bytes) is { } failure
        ? new Refused(RefusalReason.FailedPrecondition, failure.Code, failure.Message)
        : WhyNotOnOwners(cells, bytes);

    /// <summary>Why nothing more is stored in the bucket; null where there is room.</summary>
    public Refused? WhyNotGrow(int bucket, long bytes, MemoryPressure limit = MemoryPressure.Severe) =>
        Refusal(Find(bucket, owner => owner.RejectsValue(bytes, limit)));

    /// <summary>True while tasks of the bucket have to wait, or to take turns.</summary>
    public bool IsFull(int bucket) => !HasPlenty(0) && Find(bucket, static owner => owner.IsThrottled) is not null;

    /// <summary>True where a member has said that it holds too much to copy more.</summary>
    public bool IsAtCeiling(NodeId member) =>
        _others.TryGetValue(member, out var other) && other.Report.Pressure >= MemoryPressure.Critical;

    /// <summary>What they wait for; null where they may start.</summary>
    public string? WhyWait(int bucket) => Find(bucket, static owner => owner.IsThrottled) is { } full ? Words(full) : null;

    /// <summary>True where each owner of the bucket that is full gets room when a workflow ends, and only then.</summary>
    public bool CanEmptyItself(int bucket) =>
        Find(bucket, static owner => owner.IsThrottled && (!owner.CanSeal || owner.AwaitsCheckpoint)) is null;

    /// <summary>True while an owner of the bucket is sealing for lack of memory.</summary>
    public bool IsBeingEmptied(int bucket) => Find(bucket, static owner => owner.IsMakingRoom) is not null;

    /// <summary>True if so many bytes are more than half of what one workflow may take on an owner of the bucket.</summary>
    public bool ExceedsHalfShare(int bucket, long bytes) => Find(bucket, owner => bytes > owner.Shares.OfWorkflow / 2) is not null;

    /// <summary>Why the workflow cannot hold so many bytes more; null where it can.</summary>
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

    /// <summary>Why a result or a child of that size cannot be stored, by the workflow's share or the node's; null where it can.</summary>
    public TaskFailure? FailureOf(WorkflowCells cells, long bytes) => bytes > SmallBytes && WhyNotAdd(cells, bytes) is { } refusal
        ? new TaskFailure(MemoryShares.NotEnough, refusal.Message, Retryable: false)
        : null;

    /// <summary>The result of a step may pass the share of its run, whose next decision is then blocked.</summary>
    public TaskFailure? FailureOfResult(WorkflowCells cells, long bytes) =>
        cells.IsStep && WhyNotOnOwners(cells, bytes) is null ? null : FailureOf(cells, bytes);

    /// <summary>A member has pushed cells.</summary>
    public void OnPushed(NodeId from)
    {
        var isNew = _writers.Add(from);
        if (IsWorthTelling && (isNew || Math.Abs(HeldBytes - _toldBytes) >= Shares.OfStep)) Tell();
    }

    public void OnReport(NodeId from, MemoryReport report) => _others[from] = (report, call.Now.After(ReportLife));

    /// <summary>Time has passed.</summary>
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

    // A little is stored however full the node is, or one that has started with less memory would fail every job.
    private Refused? WhyNotOnOwners(WorkflowCells cells, long bytes) => !Overdraft.Has(cells) ? WhyNotGrow(cells.Bucket, bytes)
        : Overdraft.Bytes + bytes > 2 * Shares.OfStep ? WhyNotGrow(cells.Bucket, bytes, MemoryPressure.Critical) : null;

    private void Tell()
    {
        _toldBytes = HeldBytes;
        _writers.RemoveWhere(call.Placement.IsDown);
        foreach (var writer in _writers.Where(writer => call.Placement.LevelOf(writer) >= MemoryReport.Level))
            call.Send(writer, Own);
    }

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
