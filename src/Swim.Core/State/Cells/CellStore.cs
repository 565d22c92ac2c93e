using System.Buffers;
using System.Globalization;
using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Holds all replicated state of one node, as buckets of cells, and keeps the write-ahead log in step with that state. Every local write,
/// every frame (batch of cells) from another node and every deletion goes through this class. At startup, it rebuilds the buckets from the
/// checkpoint and the log.
/// </summary>
/// <remarks>
/// A change is applied to memory at once, and is added to the open log record. <c>Commit</c> hands that record to the host at the end of
/// the turn. A record is the atomic unit on disk, and is closed early only between two inputs or plans, or after a removal.
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>A bucket's causal context (the set of writes seen) advances only in the record that contains the corresponding cells.</item>
/// <item>This node never uses a dot (writer ID and sequence number) twice, even after it has dropped a bucket.</item>
/// <item>Replaying the log produces the state that was in memory.</item>
/// </list>
/// </remarks>
internal sealed class CellStore(HybridLogicalClock clock, StoreResources? resources = null)
{
    // The longest range of writes beyond a gap that one frame can add to a causal context.
    private const ulong RangeBeyondGapMax = 4_096;
    private const int MetaFields = 5;

    // The same buckets as in `_buckets`, for lookups in constant time.
    private readonly Bucket?[] _bucketByNumber = new Bucket?[Swim.Core.Primitives.Buckets.CountOfAll];
    private readonly SortedList<int, Bucket> _buckets = [];
    private readonly LogRecordBuilder _record = new();
    private readonly LastLocalWriteTable _lastLocalWrites = new();

    // Either flag causes the next log record to be written even if it has no changes.
    private bool _writerChanged;
    private bool _wantsCheckpoint;
    private readonly DiskRollbackDetector _rollbackDetector = new();
    private readonly ChangedWorkflows _changedWorkflows = new();
    private bool _purgesOldSchedules;

    // The buckets that have changed since the last checkpoint began.
    private readonly HashSet<int> _dirtyBuckets = [];

    // The buckets of which recovery couldn't read some state.
    private readonly SortedSet<int> _damagedBuckets = [];
    private bool _isAllDamaged;
    private List<(Cell Before, Cell After)> _replacedOutcomes = [];

    /// <summary>The writer ID in the dots of this node's writes, or 0 until the node has one.</summary>
    public ulong Writer { get; private set; }

    /// <summary>The buckets that have any state, in ascending order.</summary>
    public IEnumerable<Bucket> Buckets => _buckets.Values;

    /// <summary>The numbers of <see cref="Buckets"/>.</summary>
    public IEnumerable<int> BucketNumbers => _buckets.Keys;

    /// <summary>All buckets except the system bucket, in ascending order.</summary>
    public IEnumerable<Bucket> WorkflowBuckets =>
        _buckets.Values.Where(static bucket => bucket.Number != Swim.Core.Primitives.Buckets.System);

    /// <summary>Called for each workflow before its first cell is stored, except in the system bucket.</summary>
    public Action<WorkflowCells>? WorkflowOpened { get; set; }

    /// <summary>Called for each local write before it is applied.</summary>
    internal Action<Cell>? Writing { get; set; }

    /// <summary>Called for each frame before it is merged.</summary>
    internal Action<DeltaFrame>? Merging { get; set; }

    /// <summary>Closes the open log record early and replicates its writes. The replicator supplies this callback.</summary>
    internal Action? CloseRecord { private get; set; }

    /// <summary>The number of buckets created since startup. While this value is unchanged, the store has gained no bucket.</summary>
    public long OpenedBucketCount { get; private set; }

    /// <summary>The number of workflows quarantined since startup.</summary>
    public long QuarantinedCount { get; private set; }

    /// <summary>The number of stored cells, including archived cells.</summary>
    public long CellCount => _buckets.Values.Sum(static bucket => (long)bucket.CellCount);

    /// <summary>The work budget of the current turn.</summary>
    public TurnBudget Budget => Resources.Budget;

    /// <summary>The resources that all buckets share.</summary>
    public StoreResources Resources { get; } = resources ?? new();

    public HistoryCatalog History => Resources.History;

    /// <summary>Reads archived workflows synchronously while the log is replayed.</summary>
    public ArchiveRecovery ArchiveRecovery { get => field ??= new ArchiveRecovery(Resources, null); private set; }

    /// <summary>The callbacks through which the log replays its checkpoint and records into this store.</summary>
    public LogReceiver Receiver => new((_, record) => Recover(record))
    {
        OnMeta = RecoverMeta,
        OnBlock = (_, block) => RecoverBlock(block),
        OnDamagedBucket = OnBucketDamaged,
        OnAllDamaged = OnAllDamaged,
    };

    /// <summary>The clock that issues the timestamps of this node's writes.</summary>
    public HybridLogicalClock Clock => clock;

    /// <summary>Tracks the workflow that the core is working on, so that a hang or crash can be attributed to it.</summary>
    public InHand CurrentWork => Resources.CurrentWork;

    /// <summary>The cluster-wide state in the system bucket.</summary>
    public SystemBucket System => field ??= new SystemBucket(this);

    /// <summary>Returns a task's name, or its index if the workflow's definition isn't available.</summary>
    public string TaskNameOf(WorkflowId workflow, int task) => Find(workflow)?.Definition is { } definition && task < definition.Tasks.Count
        ? definition.Tasks[task].Id
        : task.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// Discards the chunks of old schedule versions, now and whenever one is replaced. Call it only after the replay of the log, which a
    /// release that kept such chunks may have written.
    /// </summary>
    public void BeginPurgingOldSchedules()
    {
        if (_purgesOldSchedules) return;
        _purgesOldSchedules = true;
        foreach (var cells in WorkflowBuckets.SelectMany(static bucket => bucket.Workflows)) PurgeOldScheduleVersions(cells);
    }

    /// <summary>Switches to a new writer ID for all further writes.</summary>
    public void UseWriter(ulong writerId)
    {
        Invariant.Holds(writerId != 0, "a writer ID is not zero");
        if (_record.HasLocalWrites) CloseRecord?.Invoke();
        Invariant.Holds(!_record.HasLocalWrites, "the writer ID changes between records");
        SetWriter(writerId);
        _lastLocalWrites.Clear();
        _writerChanged = true;
    }

    /// <summary>The writer IDs of all nodes that this node knows of.</summary>
    public WriterIdRegistry Writers { get; } = new();

    /// <summary>The members that may have voted on workflow method journals. The list is stored in the log, but isn't replicated.</summary>
    public VoterRoll VoterRoll { get; private set; } = VoterRoll.Empty;

    /// <summary>
    /// Replaces the list of possible voters. The next log record stores it. A change of <see cref="VoterRoll.StoppedPartner"/> is durable
    /// before any later message leaves this node.
    /// </summary>
    public void SetVoterRoll(VoterRoll roll)
    {
        if (!roll.HasSameStopsAs(VoterRoll)) _record.Require();
        if (!roll.SameAs(VoterRoll)) _record.VoterRoll = VoterRoll = roll;
    }

    /// <summary>
    /// True if this node has written cells, but has since handed off all buckets. It may have left the cluster in the meantime, so other
    /// nodes may no longer know its writer ID.
    /// </summary>
    public bool HasHandedOffAll => !_lastLocalWrites.IsEmpty && !WorkflowBuckets.Any(static bucket => bucket.IsInUse);

    /// <summary>Returns a bucket, or null if the bucket has no state.</summary>
    public Bucket? Find(int bucket) => (uint)bucket < _bucketByNumber.Length ? _bucketByNumber[bucket] : null;

    /// <summary>Parses a canonical workflow definition, using the cache. Returns null if this version can't parse it.</summary>
    public WorkflowDefinition? ParseDefinition(ReadOnlyMemory<byte> canonical) => Resources.Definitions.GetOrParse(canonical);

    /// <summary>Returns the cells of a workflow, or null if the workflow isn't in memory.</summary>
    public WorkflowCells? Find(WorkflowId workflow) => Find(Swim.Core.Primitives.Buckets.BucketOf(workflow.Place))?.Find(workflow);

    /// <summary>
    /// Returns true, once, after another node has reported writes of this node that this node doesn't have. Its disk has then been rolled
    /// back to an older state, and its next sequence numbers may already be in use.
    /// </summary>
    public bool TakeRollback() => !_record.HasLocalWrites && _rollbackDetector.TakeDetected();

    /// <summary>True if <see cref="TakeChanged"/> would return any workflow.</summary>
    public bool HasChanged => !_changedWorkflows.IsEmpty;

    /// <summary>True while the open log record has a change that must not reach the disk without a write that is yet to come.</summary>
    public bool IsRecordIncomplete { get; set; }

    /// <summary>True if the open log record changes the system bucket.</summary>
    public bool HasSystemChanges => _record.Touches(Swim.Core.Primitives.Buckets.System);

    /// <summary>
    /// Closes the open log record if it changes almost as many buckets as its header can list. If a larger record were damaged, all buckets
    /// would count as damaged. Call this method only between two inputs or plans.
    /// </summary>
    public void CloseRecordIfLarge()
    {
        // The next step may write to both its own bucket and the system bucket.
        if (_record.BucketCount >= TouchedBuckets.NamedMax - 1 && !IsRecordIncomplete) CloseRecord?.Invoke();
    }

    /// <summary>Adds the workflows that have changed since the last call to the list, in no particular order.</summary>
    public void TakeChanged(List<WorkflowId> into) => _changedWorkflows.DrainTo(into);

    /// <summary>The number of results that were discarded because their task already had the maximum number.</summary>
    public long DiscardedResultCount => _buckets.Values.Sum(static bucket => bucket.CappedCount);

    /// <summary>
    /// Returns the old and new status cells of the finished tasks whose outcome a merge has replaced since the last call.
    /// </summary>
    public IReadOnlyList<(Cell Before, Cell After)> TakeReplacedOutcomes()
    {
        if (_replacedOutcomes.Count == 0) return [];
        var outcomes = _replacedOutcomes;
        _replacedOutcomes = [];
        return outcomes;
    }

    /// <summary>True if some state on disk couldn't be read, so this node no longer knows everything that it has written.</summary>
    public bool IsDamaged => _isAllDamaged || _damagedBuckets.Count > 0;

    /// <summary>Returns the buckets that have changed since the last checkpoint began, and marks them as clean.</summary>
    public SortedSet<int> TakeDirtyBuckets()
    {
        SortedSet<int> dirty = [.. _dirtyBuckets, .. History.DirtyBuckets];
        _dirtyBuckets.Clear();
        History.DirtyBuckets.Clear();
        return dirty;
    }

    /// <summary>Marks buckets as changed, so that the next checkpoint saves them.</summary>
    public void MarkDirty(IEnumerable<int> buckets) => _dirtyBuckets.UnionWith(buckets);

    /// <summary>Writes a cell on this node, and returns the new dot of that write.</summary>
    public Dot Write(NodeId self, HlcTimestamp timestamp, CellKey key, byte[] payload)
    {
        var bucket = GetOrAddBucket(Swim.Core.Primitives.Buckets.BucketOf(key.Workflow.Place));
        return Write(bucket, new Cell(key, timestamp, self, NextDot(bucket), payload));
    }

    /// <summary>Writes a cell that is created from its own dot, such as a result, whose key contains the dot.</summary>
    public Dot Write(NodeId self, HlcTimestamp timestamp, Func<Dot, Cell> createCell, int bucketNumber)
    {
        var bucket = GetOrAddBucket(bucketNumber);
        return Write(bucket, createCell(NextDot(bucket)));
    }

    private Dot Write(Bucket bucket, Cell cell)
    {
        Invariant.Holds(cell.Payload.Length <= Cell.PayloadBytesMax, "an own cell fits its cap");
        Writing?.Invoke(cell);
        Apply(bucket, cell, isLocal: true);
        if (_record.AddLocalWrite(bucket.Number, cell)) _dirtyBuckets.Add(bucket.Number);
        return cell.Dot;
    }

    /// <summary>
    /// Merges a frame whose cells have been validated, and adds whatever was new to the open log record. A push adds its range of writes to
    /// the causal context, and a repair frame adds the sender's whole context. Returns true if anything was new.
    /// </summary>
    public bool Merge(DeltaFrame frame)
    {
        var bucket = GetOrAddBucket(frame.Bucket);
        Writers.Add(frame);

        // Another node can know of this node's next sequence number only if this node's disk has lost writes.
        _rollbackDetector.Inspect(frame, Writer, Math.Max(bucket.Context.SeenUpTo(Writer), _lastLocalWrites.Of(Writer, frame.Bucket)) + 1);
        // The record that reveals this node's lost writes must also store its next writer ID, and must have no writes under the old ID.
        if (_rollbackDetector.IsDetected && _record.HasLocalWrites) CloseRecord?.Invoke();
        Merging?.Invoke(frame);
        var applied = Apply(bucket, frame.Cells);
        var seenUpTo = bucket.Context.SeenUpTo(frame.Writer);
        // A context stores writes beyond a gap one by one. A very long range is therefore left to repair, which closes the gap.
        var acceptsRange = frame.Writer != 0 && seenUpTo < frame.SeqTo
            && (frame.SeqFrom <= seenUpTo + 1 || frame.SeqTo - frame.SeqFrom < RangeBeyondGapMax);
        var hasAddedRange = acceptsRange && bucket.Context.AddRange(frame.Writer, frame.SeqFrom, frame.SeqTo);
        var hasMergedContext = frame.Context is not null && bucket.Context.Merge(frame.Context);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                bucket.Context.SeenUpTo(frame.Writer) >= seenUpTo,
                "merging a frame never removes writes from the causal context");
        }

        if (applied.Count == 0 && !hasMergedContext && !hasAddedRange) return false;
        _record.AddReceived(applied.Count == frame.Cells.Count ? frame : frame with { Cells = applied });
        _dirtyBuckets.Add(frame.Bucket);
        return true;
    }

    /// <summary>
    /// Applies a purge to a bucket, and logs it. Replay applies a record's cells before its removals, so a removal closes the open record
    /// at once. Waiting for the first conflicting cell instead could split writes that belong together, such as a child and the status of
    /// the task that starts it.
    /// </summary>
    public void Purge(PurgeRecord purge)
    {
        foreach (var id in purge.Quarantined)
        {
            if (Find(id) is { Submission: not null } cells) QuarantinedUses.Add(id, cells.Created);
        }

        Apply(purge);
        _record.AddPurge(purge);
        QuarantinedCount += purge.Quarantined.Count;
        if (_record.HasRemoval) CloseRecord?.Invoke();
    }

    /// <summary>
    /// Discards all state that was derived from a workflow, as if its cells had just arrived. Nothing is written to the log.
    /// </summary>
    internal void Reload(WorkflowCells workflow)
    {
        var bucket = workflow.OwningBucket!;
        var cells = workflow.All.ToList();
        bucket.RemoveWorkflow(workflow.Id);
        foreach (var cell in cells) Apply(bucket, cell, isLocal: false);
    }

    /// <summary>The workflows that this node has recently quarantined.</summary>
    internal QuarantinedUseTable QuarantinedUses { get; } = new();

    /// <summary>Returns true if a different use of the workflow's ID has recently been quarantined on this node.</summary>
    internal bool FollowsQuarantined(WorkflowCells cells) => QuarantinedUses.Find(cells.Id) is { } created && created != cells.Created;

    /// <summary>Returns true if any use of this ID has recently been quarantined on this node.</summary>
    internal bool HasQuarantined(WorkflowId id) => QuarantinedUses.Find(id) is not null;

    /// <summary>Drops tombstones because new workflows with the same IDs are about to be stored.</summary>
    public void DropReusedTombstones(int bucket, IReadOnlyList<WorkflowId> workflows) =>
        Purge(new PurgeRecord(bucket, HlcTimestamp.Zero, workflows, []));

    /// <summary>
    /// Drops a bucket's cells and causal context after other nodes have taken them over, and logs the drop. The open record must not change
    /// the bucket already (see <see cref="CanDrop"/>). The sequence number of this node's last write to the bucket is kept, so that it is
    /// never reused.
    /// </summary>
    public void Drop(int bucketNumber)
    {
        Invariant.Holds(CanDrop(bucketNumber), "what a call wrote or received it does not drop");
        if (!_buckets.ContainsKey(bucketNumber)) return;
        _record.AddDrop(bucketNumber, RemoveBucket(bucketNumber, 0));
        _dirtyBuckets.Add(bucketNumber);
    }

    /// <summary>Returns true if the open log record doesn't change the bucket.</summary>
    public bool CanDrop(int bucketNumber) => !_record.Touches(bucketNumber);

    /// <summary>Returns true if this node wrote to the bucket before dropping it, and hasn't received those writes back.</summary>
    public bool IsMissingLocalWrites(int bucketNumber) =>
        _lastLocalWrites.Of(Writer, bucketNumber) > (Find(bucketNumber)?.Context.SeenUpTo(Writer) ?? 0);

    /// <summary>
    /// Clears a bucket's causal context after some of its cells were lost. This node's sequence numbers continue, as they do after a drop.
    /// </summary>
    public void ResetAfterDataLoss(Bucket bucket)
    {
        _lastLocalWrites.Record(Writer, bucket.Number, bucket.Context.Highest(Writer));
        bucket.ResetAfterDataLoss();
        _dirtyBuckets.Add(bucket.Number);
    }

    /// <summary>Makes the next log record request a checkpoint. That record is written even if nothing has changed.</summary>
    public void RequestCheckpoint() => _wantsCheckpoint = true;

    /// <summary>Registers the history files in a data directory. Call this method before opening the log.</summary>
    public void ReadHistoryFrom(IDisk disk)
    {
        var files = new HistoryDisk(disk, Resources.Shares.OfPackCache);
        foreach (var file in files.ReadTables()) History.Add(file);
        ArchiveRecovery = new ArchiveRecovery(Resources, files);
    }

    /// <summary>
    /// Opens and returns the damaged buckets whose archive index the checkpoint didn't supply. Call this method before
    /// <see cref="EndReadingHistory"/>.
    /// </summary>
    public IEnumerable<Bucket> OpenUnindexed() => _damagedBuckets.Except(ArchiveRecovery.IndexedBuckets).Select(GetOrAddBucket);

    /// <summary>Ends synchronous reading of history files after the log has been opened. From now on, background jobs read them.</summary>
    public void EndReadingHistory()
    {
        ArchiveRecovery = new ArchiveRecovery(Resources, null);
        // The entries that the replay has loaded but not changed are about to be unloaded. Until the next checkpoint, another restart would
        // load them again, so they count as freed memory.
        History.FreedBytes += History.LoadedEntries.Where(entry => Find(entry.Address.Bucket)?.IsLoaded(entry) == true)
            .Sum(static entry => entry.MemoryBytes);
    }

    /// <summary>
    /// Restores the node-wide state that <see cref="EncodeMeta"/> wrote to a checkpoint. Older checkpoints don't have the last two fields.
    /// </summary>
    public void RecoverMeta(ReadOnlyMemory<byte> meta)
    {
        var reader = new MessagePackReader(meta);
        var fields = reader.ReadArrayHeader();
        SetWriter(reader.ReadUInt64());
        clock.Restore(new HlcTimestamp(reader.ReadUInt64()));
        for (var remaining = reader.ReadArrayHeader() / 2; remaining > 0; remaining--)
            _lastLocalWrites.Record(Writer, reader.ReadInt32(), reader.ReadUInt64());
        if (fields > MetaFields - 2) clock.RestoreBound(new HlcTimestamp(reader.ReadUInt64()));
        if (fields > MetaFields - 1) VoterRoll = VoterRoll.Read(ref reader);
        if (fields > MetaFields && reader.ReadBoolean()) Resources.Removals.OnRemoved();
    }

    /// <summary>
    /// Encodes the node-wide state for a checkpoint: <c>[writer, latest timestamp, [bucket, last local write, …], timestamp bound,
    /// voters]</c>. The third field covers dropped buckets. The latest timestamp is needed because an overwritten cell's timestamp is
    /// stored nowhere else once the old log files are deleted. A sixth field, <c>true</c>, says that the log still has deleted data.
    /// </summary>
    public byte[] EncodeMeta()
    {
        var buffer = new ArrayBufferWriter<byte>(32);
        var writer = new MessagePackWriter(buffer);
        var hasRemovals = Resources.Removals.OutlastsCheckpoint;
        writer.WriteArrayHeader(hasRemovals ? MetaFields + 1 : MetaFields);
        writer.Write(Writer);
        writer.Write(clock.Last.Value);
        _lastLocalWrites.Write(ref writer, Writer);
        writer.Write(clock.Bound.Value);
        VoterRoll.Write(ref writer);
        if (hasRemovals) writer.Write(true);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Restores the state of one bucket from a checkpoint.</summary>
    public void RecoverBlock(ReadOnlyMemory<byte> block)
    {
        var reader = new MessagePackReader(block);
        var frame = DeltaFrameCodec.Read(ref reader);
        foreach (var cell in frame.Cells) clock.Restore(cell.Timestamp);
        var wasDirty = _dirtyBuckets.Contains(frame.Bucket);
        Merge(IsPossiblyDamaged(frame.Bucket) ? frame with { Context = null } : frame);
        PurgeRecordCodec.ReadState(ref reader, GetOrAddBucket(frame.Bucket).Tombstones, IsPossiblyDamaged(frame.Bucket));
        clock.Restore(GetOrAddBucket(frame.Bucket).Tombstones.LowWaterMark);
        if (frame.Context is not null) ArchiveRecovery.ReadIndex(ref reader, GetOrAddBucket(frame.Bucket));
        DiscardReplayEffects();

        // Merging has marked the bucket as changed, but state that comes from the checkpoint needn't be saved again.
        if (!wasDirty && !IsPossiblyDamaged(frame.Bucket)) _dirtyBuckets.Remove(frame.Bucket);
    }

    /// <summary>
    /// Records that some of a bucket's state on disk is lost. Recovery still merges the cells that it can read, but can't tell which writes
    /// are missing. So the causal context stays empty until a peer supplies cells and context together.
    /// </summary>
    public void OnBucketDamaged(int bucket)
    {
        _damagedBuckets.Add(bucket);
        _dirtyBuckets.Add(bucket);
        Find(bucket)?.ResetAfterDataLoss();
    }

    /// <summary>Records that state of unknown buckets is lost, and treats every bucket as damaged.</summary>
    public void OnAllDamaged()
    {
        _isAllDamaged = true;
        _dirtyBuckets.UnionWith(_buckets.Keys);
        foreach (var bucket in _buckets.Values) bucket.ResetAfterDataLoss();
    }

    /// <summary>Replays one log record: first the dropped buckets, then the frames, and then the purges.</summary>
    public void Recover(ReadOnlyMemory<byte> record)
    {
        var reader = new MessagePackReader(record);
        var fields = reader.ReadArrayHeader();
        SetWriter(reader.ReadUInt64());
        var frames = new List<DeltaFrame>();
        for (var remaining = reader.ReadArrayHeader(); remaining > 0; remaining--) frames.Add(DeltaFrameCodec.Read(ref reader));
        var purges = fields > LogRecordBuilder.FieldsMin ? PurgeRecordCodec.Read(ref reader) : [];
        if (fields > LogRecordBuilder.FieldsMin + 1) RecoverDrops(ref reader);
        if (fields > LogRecordBuilder.FieldsMin + 2) clock.RestoreBound(new HlcTimestamp(reader.ReadUInt64()));
        if (fields > LogRecordBuilder.FieldsMin + 3) VoterRoll = VoterRoll.Read(ref reader);
        foreach (var frame in frames) Recover(frame);
        foreach (var purge in purges) Recover(purge);
        DiscardReplayEffects();
    }

    /// <summary>
    /// Closes the open log record and adds it to the outbox, unless nothing has changed. Returns the frames with this node's own writes,
    /// which the caller pushes to the other owners.
    /// </summary>
    public IReadOnlyList<DeltaFrame> Commit(Outbox outbox)
    {
        if (_record.IsEmpty && !_writerChanged && !_wantsCheckpoint) return [];
        var localFrames = _record.BuildLocalFrames(Writer);
        var record = _record.Close(Writer, localFrames, clock.Bound);
        outbox.Add(_wantsCheckpoint ? record with { WantsCheckpoint = true } : record);
        (_writerChanged, _wantsCheckpoint) = (false, false);
        return localFrames;
    }

    private void SetWriter(ulong writerId) => Writers.Add(Writer = writerId);

    // Replay uses the normal merge path, so its side effects must be discarded. In particular, this node's own writes from its disk aren't
    // a sign of a rollback.
    private void DiscardReplayEffects()
    {
        _rollbackDetector.TakeDetected();
        _record.Clear();
        _replacedOutcomes.Clear();
    }

    private bool IsPossiblyDamaged(int bucket) => _isAllDamaged || _damagedBuckets.Contains(bucket);

    // A damaged bucket gets no low-water mark, because the mark claims that the replica knows all earlier workflows.
    private void Recover(PurgeRecord purge)
    {
        ArchiveRecovery.LoadAt(Find(purge.Bucket), purge.DroppedTombstones.Concat(purge.Quarantined).Select(static id => id.Place));
        // Otherwise, a low-water mark that a wrong clock has raised would be later than this node's next submissions.
        clock.Restore(purge.LowWaterMark);
        Apply(IsPossiblyDamaged(purge.Bucket) ? purge with { LowWaterMark = HlcTimestamp.Zero } : purge);
    }

    private void Apply(PurgeRecord purge)
    {
        var bucket = GetOrAddBucket(purge.Bucket);
        bucket.Tombstones.RaiseLowWaterMark(purge.LowWaterMark);
        foreach (var id in purge.DroppedTombstones) bucket.DropTombstone(id);
        foreach (var id in purge.Quarantined)
        {
            if (bucket.RemoveWorkflow(id) is { } cells) bucket.Tombstones.Quarantine(cells.All);
        }

        // A replay brings back the chunks of old schedule versions. They must be purged first, because a writer isn't retired while a cell
        // refers to it.
        foreach (var (writer, _) in purge.RetiredWriters)
        {
            foreach (var cells in bucket.Workflows)
            {
                PurgeOldScheduleVersions(cells, writer);
                cells.ForgetWriter(writer);
            }
        }

        bucket.RetireWriters(purge.RetiredWriters);
        _dirtyBuckets.Add(purge.Bucket);
    }

    private void Recover(DeltaFrame frame)
    {
        foreach (var cell in frame.Cells) clock.Restore(cell.Timestamp);
        ArchiveRecovery.LoadAt(Find(frame.Bucket), AffectedPlaces.Of(frame.Cells));
        Merge(IsPossiblyDamaged(frame.Bucket) ? DeltaFrame.Repair(frame.Bucket, frame.Cells, null) : frame);
    }

    // Anything merged into the bucket so far, even from a checkpoint, either predates the drop or is repeated by a later record.
    private void RecoverDrops(ref MessagePackReader reader)
    {
        for (var remaining = reader.ReadArrayHeader() / 2; remaining > 0; remaining--)
        {
            var bucketNumber = reader.ReadInt32();
            RemoveBucket(bucketNumber, reader.ReadUInt64());
            _dirtyBuckets.Add(bucketNumber);
        }
    }

    // Removes a bucket from memory. Returns the highest known sequence number of this node's writes to it.
    private ulong RemoveBucket(int bucketNumber, ulong knownLastSeq)
    {
        var bucket = GetOrAddBucket(bucketNumber);
        var lastSeq = Math.Max(knownLastSeq, bucket.Context.Highest(Writer));
        _buckets.Remove(bucketNumber);
        _bucketByNumber[bucketNumber] = null;
        // A later deletion won't reach this node's copy of the bucket.
        if (bucket.CellCount > 0) Resources.Removals.OnRemoved();
        bucket.OnDropped();
        // Quarantined cells aren't handed off to another node, so they must survive the drop.
        if (bucket.Tombstones.QuarantinedCells.Count > 0)
            GetOrAddBucket(bucketNumber).Tombstones.Quarantine(bucket.Tombstones.QuarantinedCells);
        _changedWorkflows.RemoveBucket(bucketNumber);
        // A schedule has no observer that would notify the schedule clock of its removal.
        foreach (var cells in bucket.Workflows.Where(static cells => ScheduleVersions.IsSchedule(cells.Id)))
            _changedWorkflows.Add(cells.Id);
        _lastLocalWrites.Record(Writer, bucketNumber, lastSeq);
        return _lastLocalWrites.Of(Writer, bucketNumber);
    }

    // Sequence numbers continue after a drop. New writes are then beyond a gap until other nodes send the earlier writes back.
    private Dot NextDot(Bucket bucket)
    {
        Invariant.Holds(Writer != 0, "a node writes only once it has a writer ID");
        if (_lastLocalWrites.Of(Writer, bucket.Number) is var lastSeq && lastSeq == 0) return bucket.Context.Next(Writer);
        var dot = new Dot(Writer, Math.Max(lastSeq, bucket.Context.Highest(Writer)) + 1);
        bucket.Context.Add(dot);
        _lastLocalWrites.Record(Writer, bucket.Number, dot.Seq);
        return dot;
    }

    private Bucket GetOrAddBucket(int bucketNumber)
    {
        if (_bucketByNumber[bucketNumber] is { } bucket) return bucket;
        OpenedBucketCount++;
        return _bucketByNumber[bucketNumber] = _buckets[bucketNumber] = new Bucket(bucketNumber, Resources)
        {
            OutcomeReplaced = (before, after) => _replacedOutcomes.Add((before, after)),
            WorkflowOpened = bucketNumber == Swim.Core.Primitives.Buckets.System ? null : WorkflowOpened,
        };
    }

    // Removes the chunks that only replaced versions of a schedule use, optionally only those of one writer. The removal isn't logged, so a
    // restart needs the memory again until the next checkpoint.
    private void PurgeOldScheduleVersions(WorkflowCells cells, ulong? writer = null)
    {
        if (ScheduleVersions.CurrentOf(cells) is not { } version) return;
        foreach (var chunk in cells.OfKind(CellKind.Chunk).Where(chunk => ScheduleVersions.IsObsolete(chunk, version)).ToList())
        {
            if (writer is not null && chunk.Dot.Writer != writer) continue;
            cells.OwningBucket!.RemoveCell(cells, chunk);
            History.FreedBytes += MemoryAccount.SizeOf(chunk);
            _dirtyBuckets.Add(cells.Bucket);
        }
    }

    // Returns the cells that changed the bucket. If all of them did, returns the same list to avoid a copy.
    private IReadOnlyList<Cell> Apply(Bucket bucket, IReadOnlyList<Cell> cells)
    {
        var count = 0;
        while (count < cells.Count && Apply(bucket, cells[count])) count++;
        if (count == cells.Count) return cells;
        var applied = cells.Take(count).ToList();
        for (var next = count + 1; next < cells.Count; next++)
        {
            if (Apply(bucket, cells[next])) applied.Add(cells[next]);
        }

        return applied;
    }

    private bool Apply(Bucket bucket, Cell cell, bool isLocal = false)
    {
        if (_purgesOldSchedules && cell.Key.Kind == CellKind.Chunk
            && ScheduleVersions.IsObsolete(cell, ScheduleVersions.CurrentOf(bucket.Find(cell.Key.Workflow)))) return false;
        var removesData = cell.Key.Kind == CellKind.Tombstone
            ? bucket.Find(cell.Key.Workflow) is not null
            : ScheduleVersions.IsVersion(cell) && ScheduleVersions.Exists(bucket.Find(cell.Key.Workflow));
        if (!bucket.Merge(cell, isLocal)) return false;
        if (removesData) Resources.Removals.OnRemoved();
        if (_purgesOldSchedules && ScheduleVersions.IsVersion(cell)) PurgeOldScheduleVersions(bucket.Find(cell.Key.Workflow)!);
        Budget.Spend(cell.Payload.Length + TurnBudget.ItemCost);
        if (bucket.Number != Swim.Core.Primitives.Buckets.System && cell.Key.Kind != CellKind.Idle)
            _changedWorkflows.Add(cell.Key.Workflow);
        return true;
    }
}
