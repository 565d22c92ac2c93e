using System.Buffers;
using System.Globalization;
using MessagePack;
using Swim.Core.Cells.Journals;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Storage;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <summary>
/// The buckets of one node and the record that this turn appends to the log. Own writes and received ones go into one record, the
/// atomic unit on disk, which is cut between two inputs or plans, and after a removal. A context advances only in the record that
/// applies the cells.
/// </summary>
internal sealed class CellStore(HybridLogicalClock clock, Commons? commons = null)
{
    private const ulong GapSpanMax = 4_096;
    private const int MetaFields = 5;
    private readonly Dictionary<WorkflowId, HlcTimestamp> _quarantinedUses = [];
    private readonly Bucket?[] _byNumber = new Bucket?[Swim.Core.Primitives.Buckets.CountOfAll];
    private readonly SortedList<int, Bucket> _buckets = [];
    private readonly OpenRecord _record = new();
    private readonly LastOwnWrites _lastOwn = new();
    private bool _writerChanged;
    private bool _wantsCheckpoint;
    private readonly RollbackWatch _rollback = new();
    private readonly ChangedWorkflows _changed = new();

    // Buckets whose state is not in the newest checkpoint.
    private readonly HashSet<int> _unsaved = [];
    private readonly SortedSet<int> _damaged = [];
    private bool _isAllDamaged;
    private List<(Cell Before, Cell After)> _flips = [];

    /// <summary>The writer id of this node's dots.</summary>
    public ulong Writer { get; private set; }

    /// <summary>The buckets that hold something, ascending.</summary>
    public IEnumerable<Bucket> Buckets => _buckets.Values;

    /// <summary>Those of them that hold workflows, ascending.</summary>
    public IEnumerable<Bucket> WorkflowBuckets => _buckets.Values.Where(static bucket => bucket.Number != Swim.Core.Primitives.Buckets.System);

    /// <summary>Told of each workflow before its first cell is put; not of those of the system bucket.</summary>
    public Action<WorkflowCells>? Opened { get; set; }

    /// <summary>Told of each cell of this node's own before it is put.</summary>
    internal Action<Cell>? Writing { get; set; }

    /// <summary>Told of each frame before it is merged.</summary>
    internal Action<DeltaFrame>? Merging { get; set; }

    /// <summary>Makes a record of what was written so far, and spreads it.</summary>
    internal Action? Cut { private get; set; }

    /// <summary>How often a bucket was opened since the start: with the same number the same ones are held, or fewer.</summary>
    public long OpenedCount { get; private set; }

    /// <summary>How many workflows were quarantined since the start.</summary>
    public long SetAsideCount { get; private set; }

    /// <summary>How many cells are held.</summary>
    public long CellCount => _buckets.Values.Sum(static bucket => (long)bucket.CellCount);

    /// <summary>What this call may still plan.</summary>
    public CallBudget Budget => Commons.Budget;

    /// <summary>What its buckets share.</summary>
    public Commons Commons { get; } = commons ?? new();

    public HistoryFiles History => Commons.History;

    /// <summary>Reads packs while the log is opened.</summary>
    public PackRecovery Packs { get => field ??= new PackRecovery(Commons, null); private set; }

    /// <summary>Takes in what a log holds.</summary>
    public LogReceiver Receiver => new((_, record) => Recover(record))
    {
        OnMeta = RecoverMeta,
        OnBlock = (_, block) => RecoverBlock(block),
        OnDamagedBucket = LoseBlock,
        OnAllDamaged = LoseAll,
    };

    /// <summary>Stamps this node's writes.</summary>
    public HybridLogicalClock Clock => clock;

    /// <summary>What is being worked on.</summary>
    public InHand InHand => Commons.InHand;

    /// <summary>What its system bucket tells.</summary>
    public SystemBucket System => field ??= new SystemBucket(this);

    /// <summary>The task's name within the workflow; its index where the definition is not here.</summary>
    public string NameOf(WorkflowId workflow, int task) => Find(workflow)?.Definition is { } definition && task < definition.Tasks.Count
        ? definition.Tasks[task].Id
        : task.ToString(CultureInfo.InvariantCulture);

    /// <summary>True while every member frees old schedule versions. False during replay: the log may be of any release.</summary>
    public bool FreesSchedules
    {
        get;
        set
        {
            if (field == value) return;
            field = value;
            if (!value) return;
            foreach (var cells in WorkflowBuckets.SelectMany(static bucket => bucket.Workflows)) FreeOldVersions(cells);
        }
    }

    /// <summary>Writes under a new id from now on.</summary>
    public void UseWriter(ulong writerId)
    {
        Invariant.Holds(writerId != 0, "a writer ID is not zero");
        if (_record.HasOwn) Cut?.Invoke();
        Invariant.Holds(!_record.HasOwn, "the writer ID changes between records");
        Become(writerId);
        _lastOwn.Clear();
        _writerChanged = true;
    }

    /// <summary>The writer ids known.</summary>
    public Writers Writers { get; } = new();

    public VoterRoll Roll { get; private set; } = VoterRoll.Empty;

    /// <summary>Replaces the roll of voters. The next record has it.</summary>
    public void Keep(VoterRoll roll)
    {
        if (!roll.SameAs(Roll)) _record.Roll = Roll = roll;
    }

    /// <summary>True where this node wrote and gave all of it away: it may have left since, and others have forgotten under which id it wrote.</summary>
    public bool HasGivenAllAway => !_lastOwn.IsEmpty && !WorkflowBuckets.Any(static bucket => bucket.IsInUse);

    /// <summary>The bucket, or null while it holds nothing.</summary>
    public Bucket? Find(int bucket) => (uint)bucket < _byNumber.Length ? _byNumber[bucket] : null;

    /// <summary>What canonical bytes say; null where this version cannot read them.</summary>
    public WorkflowDefinition? Read(ReadOnlyMemory<byte> canonical) => Commons.Definitions.Of(canonical);

    /// <summary>The cells of a workflow, or null.</summary>
    public WorkflowCells? Find(WorkflowId workflow) => Find(Swim.Core.Primitives.Buckets.BucketOf(workflow.Place))?.Find(workflow);

    /// <summary>
    /// True, once, when another node has seen writes of this node that it knows nothing of: its disk is older than it was, and the numbers of new
    /// writes may be taken.
    /// </summary>
    public bool TakeRollback() => !_record.HasOwn && _rollback.Take();

    /// <summary>True while <see cref="TakeChanged"/> has something to give.</summary>
    public bool HasChanged => !_changed.IsEmpty;

    /// <summary>True where the system bucket has changed in the open record.</summary>
    public bool HasSystemNews => _record.TellsOf(Swim.Core.Primitives.Buckets.System);

    /// <summary>Between two inputs or plans: a record with more buckets than it can name would, if damaged, cast doubt on all.</summary>
    public void CutIfWide()
    {
        // The next step may write in its own bucket and in the system's.
        if (_record.BucketCount >= TouchedBuckets.NamedMax - 1) Cut?.Invoke();
    }

    /// <summary>Adds the workflows changed since the last call, in no order.</summary>
    public void TakeChanged(List<WorkflowId> into) => _changed.Take(into);

    /// <summary>How many results did not stay, since their task had all that are kept.</summary>
    public long CappedCount => _buckets.Values.Sum(static bucket => bucket.CappedCount);

    /// <summary>The ends of tasks that others displaced since the last call.</summary>
    public IReadOnlyList<(Cell Before, Cell After)> TakeFlips()
    {
        if (_flips.Count == 0) return [];
        var flips = _flips;
        _flips = [];
        return flips;
    }

    /// <summary>True when some state on the disk could not be read: this node no longer knows all that it wrote.</summary>
    public bool IsDamaged => _isAllDamaged || _damaged.Count > 0;

    /// <summary>The buckets changed since the last checkpoint began; from now on they count as saved.</summary>
    public SortedSet<int> TakeUnsaved()
    {
        SortedSet<int> unsaved = [.. _unsaved, .. History.ChangedBuckets];
        _unsaved.Clear();
        History.ChangedBuckets.Clear();
        return unsaved;
    }

    /// <summary>These buckets were not saved after all.</summary>
    public void ReturnUnsaved(IEnumerable<int> buckets) => _unsaved.UnionWith(buckets);

    /// <summary>Writes a cell of this node's own under a fresh dot.</summary>
    public Dot Write(NodeId self, HlcTimestamp stamp, CellKey key, byte[] payload)
    {
        var bucket = Open(Swim.Core.Primitives.Buckets.BucketOf(key.Workflow.Place));
        return Write(bucket, new Cell(key, stamp, self, NextDot(bucket), payload));
    }

    /// <summary>Writes a cell whose key depends on its dot.</summary>
    public Dot Write(NodeId self, HlcTimestamp stamp, Func<Dot, Cell> make, int number)
    {
        var bucket = Open(number);
        return Write(bucket, make(NextDot(bucket)));
    }

    private Dot Write(Bucket bucket, Cell cell)
    {
        Invariant.Holds(cell.Payload.Length <= Cell.PayloadBytesMax, "an own cell fits its cap");
        Writing?.Invoke(cell);
        Apply(bucket, cell, isOwn: true);
        if (_record.AddOwn(bucket.Number, cell)) _unsaved.Add(bucket.Number);
        return cell.Dot;
    }

    /// <summary>
    /// Merges a frame whose cells were checked; it becomes part of this call's record unless nothing in it is new. A push advances
    /// the context by its writes, a repair frame by its whole context. True when something was new.
    /// </summary>
    public bool Merge(DeltaFrame frame)
    {
        var bucket = Open(frame.Bucket);
        Writers.Note(frame);
        _rollback.Look(frame, Writer, Math.Max(bucket.Context.SeenUpTo(Writer), _lastOwn.Of(Writer, frame.Bucket)) + 1);
        // The news of lost writes and the next writer ID must be one record, without writes under the old one.
        if (_rollback.IsSeen && _record.HasOwn) Cut?.Invoke();
        Merging?.Invoke(frame);
        var applied = Apply(bucket, frame.Cells);
        var seen = bucket.Context.SeenUpTo(frame.Writer);
        // Writes beyond a gap are kept one by one; a frame that claims very many is left to repair, which closes the gap.
        var isTakenIn = frame.Writer != 0 && seen < frame.SeqTo && (frame.SeqFrom <= seen + 1 || frame.SeqTo - frame.SeqFrom < GapSpanMax);
        var advances = isTakenIn && bucket.Context.AddRange(frame.Writer, frame.SeqFrom, frame.SeqTo);
        var learns = frame.Context is not null && bucket.Context.Merge(frame.Context);
        if (applied.Count == 0 && !learns && !advances) return false;
        _record.AddReceived(applied.Count == frame.Cells.Count ? frame : frame with { Cells = applied });
        _unsaved.Add(frame.Bucket);
        return true;
    }

    /// <summary>
    /// Forgets something of a bucket. A removal ends the open record at once. Waiting for the first conflicting cell instead could
    /// split writes that belong together, such as a child and the status of the task that starts it.
    /// </summary>
    public void Forget(Forgetting forgetting)
    {
        foreach (var id in forgetting.SetAside)
        {
            if (Find(id) is { Submission: not null } cells) _quarantinedUses[id] = cells.Created;
        }

        Apply(forgetting);
        _record.AddForgetting(forgetting);
        SetAsideCount += forgetting.SetAside.Count;
        if (_record.HasRemoval) Cut?.Invoke();
    }

    /// <summary>Drops all that was derived from a workflow, as if its cells had just arrived. The log stays as it is.</summary>
    internal void Reload(WorkflowCells workflow)
    {
        var bucket = workflow.Home!;
        var cells = workflow.All.ToList();
        bucket.Take(workflow.Id);
        foreach (var cell in cells) Apply(bucket, cell, isOwn: false);
    }

    /// <summary>True where an earlier use of the workflow's key has been quarantined here since the start.</summary>
    internal bool FollowsQuarantined(WorkflowCells cells) => _quarantinedUses.TryGetValue(cells.Id, out var old) && old != cells.Created;

    /// <summary>True where any use of this ID was quarantined since the start.</summary>
    internal bool HasQuarantined(WorkflowId id) => _quarantinedUses.ContainsKey(id);

    /// <summary>Drops tombstones because workflows with the same IDs are about to be stored.</summary>
    public void DropOutlived(int bucket, IReadOnlyList<WorkflowId> workflows) =>
        Forget(new Forgetting(bucket, HlcTimestamp.Zero, workflows, []));

    /// <summary>
    /// Drops all cells of a bucket and what was seen of it, in the record of this call; others must hold them. Nothing of it may be
    /// part of the record already: see <see cref="CanDrop"/>. The number of this node's last write in it is kept for ever.
    /// </summary>
    public void Drop(int number)
    {
        Invariant.Holds(CanDrop(number), "what a call wrote or received it does not drop");
        if (!_buckets.ContainsKey(number)) return;
        _record.AddDrop(number, Clear(number, 0));
        _unsaved.Add(number);
    }

    /// <summary>True when nothing of the bucket was written or received in this call.</summary>
    public bool CanDrop(int number) => !_record.TellsOf(number);

    /// <summary>True when this node wrote in the bucket before it dropped it, and has not learned of those writes again.</summary>
    public bool HasForgottenWrites(int number) =>
        _lastOwn.Of(Writer, number) > (Find(number)?.Context.SeenUpTo(Writer) ?? 0);

    /// <summary>
    /// Some cells of the bucket are lost, so nothing counts as seen there any more. This node's writes are numbered on, as after a drop.
    /// </summary>
    public void LoseKnowledgeOf(Bucket bucket)
    {
        _lastOwn.Keep(Writer, bucket.Number, bucket.Context.Highest(Writer));
        bucket.LoseKnowledge();
        _unsaved.Add(bucket.Number);
    }

    /// <summary>The next record asks the log for a checkpoint, and is made even if nothing has changed.</summary>
    public void AskForCheckpoint() => _wantsCheckpoint = true;

    /// <summary>Takes note of the history files in a directory; before its log is opened.</summary>
    public void ReadHistoryFrom(IDisk disk)
    {
        var files = new HistoryDisk(disk, Commons.Shares.OfPackCache);
        foreach (var file in files.ReadTables()) History.Add(file);
        Packs = new PackRecovery(Commons, files);
    }

    /// <summary>The damaged buckets whose index the checkpoint did not give, each opened; before <see cref="EndReadingHistory"/>.</summary>
    public IEnumerable<Bucket> OpenUnindexed() => _damaged.Except(Packs.Indexed).Select(Open);

    /// <summary>The log was opened: from now on packs are read by jobs.</summary>
    public void EndReadingHistory()
    {
        Packs = new PackRecovery(Commons, null);
        // The packs that the replay has loaded and not changed leave in a moment. The next start needs them again, until a checkpoint.
        History.FreedBytes += History.Loaded.Where(pack => Find(pack.Address.Bucket)?.IsLoaded(pack) == true).Sum(static pack => pack.HeldBytes);
    }

    /// <summary>Takes in what a checkpoint says of the node.</summary>
    public void RecoverMeta(ReadOnlyMemory<byte> meta)
    {
        var reader = new MessagePackReader(meta);
        var fields = reader.ReadArrayHeader();
        Become(reader.ReadUInt64());
        clock.Restore(new HlcTimestamp(reader.ReadUInt64()));
        for (var left = reader.ReadArrayHeader() / 2; left > 0; left--) _lastOwn.Keep(Writer, reader.ReadInt32(), reader.ReadUInt64());
        if (fields > MetaFields - 2) clock.RestoreBound(new HlcTimestamp(reader.ReadUInt64()));
        if (fields > MetaFields - 1) Roll = VoterRoll.Read(ref reader);
    }

    /// <summary>
    /// What a checkpoint says of the node: <c>[writer, latest stamp, [bucket, last own write, ...], bound of stamps, roll]</c>, the third of the buckets that were
    /// dropped. The stamp of an overwritten cell is nowhere else once the log's files before the checkpoint are gone.
    /// </summary>
    public byte[] EncodeMeta()
    {
        var buffer = new ArrayBufferWriter<byte>(32);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(MetaFields);
        writer.Write(Writer);
        writer.Write(clock.Last.Value);
        _lastOwn.Write(ref writer, Writer);
        writer.Write(clock.Bound.Value);
        Roll.Write(ref writer);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Takes in the state of one bucket from a checkpoint.</summary>
    public void RecoverBlock(ReadOnlyMemory<byte> block)
    {
        var reader = new MessagePackReader(block);
        var frame = DeltaFrameCodec.Read(ref reader);
        foreach (var cell in frame.Cells) clock.Restore(cell.Timestamp);
        var wasUnsaved = _unsaved.Contains(frame.Bucket);
        Merge(IsPossiblyDamaged(frame.Bucket) ? frame with { Context = null } : frame);
        ForgettingCodec.ReadState(ref reader, Open(frame.Bucket).Forgotten, IsPossiblyDamaged(frame.Bucket));
        clock.Restore(Open(frame.Bucket).Forgotten.Floor);
        if (frame.Context is not null) Packs.ReadIndex(ref reader, Open(frame.Bucket));
        EndRecovery();
        if (!wasUnsaved && !IsPossiblyDamaged(frame.Bucket)) _unsaved.Remove(frame.Bucket);
    }

    /// <summary>
    /// State of a bucket on the disk is lost. What the log still tells of it are cells; which writes those complete nobody knows
    /// any more, so its context is empty until a peer gives cells and context together.
    /// </summary>
    public void LoseBlock(int bucket)
    {
        _damaged.Add(bucket);
        _unsaved.Add(bucket);
        Find(bucket)?.LoseKnowledge();
    }

    /// <summary>As above, for every bucket there may be.</summary>
    public void LoseAll()
    {
        _isAllDamaged = true;
        _unsaved.UnionWith(_buckets.Keys);
        foreach (var bucket in _buckets.Values) bucket.LoseKnowledge();
    }

    /// <summary>Takes in one record of the log.</summary>
    public void Recover(ReadOnlyMemory<byte> record)
    {
        var reader = new MessagePackReader(record);
        var fields = reader.ReadArrayHeader();
        Become(reader.ReadUInt64());
        var frames = new List<DeltaFrame>();
        for (var left = reader.ReadArrayHeader(); left > 0; left--) frames.Add(DeltaFrameCodec.Read(ref reader));
        var forgettings = fields > OpenRecord.FieldsMin ? ForgettingCodec.Read(ref reader) : [];
        if (fields > OpenRecord.FieldsMin + 1) RecoverDrops(ref reader);
        if (fields > OpenRecord.FieldsMin + 2) clock.RestoreBound(new HlcTimestamp(reader.ReadUInt64()));
        if (fields > OpenRecord.FieldsMin + 3) Roll = VoterRoll.Read(ref reader);
        foreach (var read in frames) Recover(read);
        foreach (var forgetting in forgettings) Recover(forgetting);
        EndRecovery();
    }

    /// <summary>
    /// Appends the open record, if it changed anything, and gives this node's own frames, to be pushed.
    /// </summary>
    public IReadOnlyList<DeltaFrame> Commit(Outbox outbox)
    {
        if (_record.IsEmpty && !_writerChanged && !_wantsCheckpoint) return [];
        var own = _record.OwnFrames(Writer);
        var record = _record.Close(Writer, own, clock.Bound);
        outbox.Add(_wantsCheckpoint ? record with { WantsCheckpoint = true } : record);
        (_writerChanged, _wantsCheckpoint) = (false, false);
        return own;
    }

    private void Become(ulong writerId) => Writers.Note(Writer = writerId);

    // What the disk itself told of this node's writes is no news from others.
    private void EndRecovery()
    {
        _rollback.Take();
        _record.Clear();
        _flips.Clear();
    }

    private bool IsPossiblyDamaged(int bucket) => _isAllDamaged || _damaged.Contains(bucket);

    // Where the state of a bucket is lost, so is the knowledge that a floor stands for.
    private void Recover(Forgetting forgetting)
    {
        Packs.LoadAt(Find(forgetting.Bucket), forgetting.Dropped.Concat(forgetting.SetAside).Select(static id => id.Place));
        // Otherwise a floor that a wrong clock has raised would lie above this node's next submissions.
        clock.Restore(forgetting.Floor);
        Apply(IsPossiblyDamaged(forgetting.Bucket) ? forgetting with { Floor = HlcTimestamp.Zero } : forgetting);
    }

    private void Apply(Forgetting forgetting)
    {
        var bucket = Open(forgetting.Bucket);
        bucket.Forgotten.Raise(forgetting.Floor);
        foreach (var id in forgetting.Dropped) bucket.DropTombstone(id);
        foreach (var id in forgetting.SetAside)
        {
            if (bucket.Take(id) is { } cells) bucket.Forgotten.SetAside(cells.All);
        }

        // A replay brings back old schedule versions, which would keep their writers from being retired again.
        foreach (var (writer, _) in forgetting.Retired)
        {
            foreach (var cells in bucket.Workflows) FreeOldVersions(cells, writer);
        }

        bucket.Retire(forgetting.Retired);
        _unsaved.Add(forgetting.Bucket);
    }

    private void Recover(DeltaFrame frame)
    {
        foreach (var cell in frame.Cells) clock.Restore(cell.Timestamp);
        Packs.LoadAt(Find(frame.Bucket), PackPlaces.Of(frame.Cells));
        Merge(IsPossiblyDamaged(frame.Bucket) ? DeltaFrame.Repair(frame.Bucket, frame.Cells, null) : frame);
    }

    // Whatever was merged of the bucket so far, from a checkpoint too, is of before, or is told again by a later record.
    private void RecoverDrops(ref MessagePackReader reader)
    {
        for (var left = reader.ReadArrayHeader() / 2; left > 0; left--)
        {
            var number = reader.ReadInt32();
            Clear(number, reader.ReadUInt64());
            _unsaved.Add(number);
        }
    }

    // Gives the number of the last own write of the bucket, or what is known of it otherwise where that is more.
    private ulong Clear(int number, ulong known)
    {
        var bucket = Open(number);
        var last = Math.Max(known, bucket.Context.Highest(Writer));
        _buckets.Remove(number);
        _byNumber[number] = null;
        bucket.Leave();
        // What was found and belongs to nobody is not handed over, and not lost either.
        if (bucket.Forgotten.Aside.Count > 0) Open(number).Forgotten.SetAside(bucket.Forgotten.Aside);
        _changed.Forget(number);
        // Schedules have no follower that would tell their clock.
        foreach (var cells in bucket.Workflows.Where(static cells => ScheduleVersions.IsSchedule(cells.Id))) _changed.Add(cells.Id);
        _lastOwn.Keep(Writer, number, last);
        return _lastOwn.Of(Writer, number);
    }

    // After a drop the numbers go on; until the others tell of the writes before, they lie beyond a gap.
    private Dot NextDot(Bucket bucket)
    {
        Invariant.Holds(Writer != 0, "a node writes only once it has a writer ID");
        if (_lastOwn.Of(Writer, bucket.Number) is var last && last == 0) return bucket.Context.Next(Writer);
        var dot = new Dot(Writer, Math.Max(last, bucket.Context.Highest(Writer)) + 1);
        bucket.Context.Add(dot);
        _lastOwn.Keep(Writer, bucket.Number, dot.Seq);
        return dot;
    }

    private Bucket Open(int number)
    {
        if (_byNumber[number] is { } bucket) return bucket;
        OpenedCount++;
        return _byNumber[number] = _buckets[number] = new Bucket(number, Commons)
        {
            Flipped = (before, after) => _flips.Add((before, after)),
            Opened = number == Swim.Core.Primitives.Buckets.System ? null : Opened,
        };
    }

    // This isn't logged, so a restart needs the memory again until the next checkpoint.
    private void FreeOldVersions(WorkflowCells cells, ulong? writer = null)
    {
        if (ScheduleVersions.CurrentOf(cells) is not { } version) return;
        foreach (var chunk in cells.OfKind(CellKind.Chunk).Where(chunk => ScheduleVersions.IsObsolete(chunk, version)).ToList())
        {
            if (writer is not null && chunk.Dot.Writer != writer) continue;
            cells.Home!.Remove(cells, chunk);
            History.FreedBytes += HeldMemory.Of(chunk);
            _unsaved.Add(cells.Bucket);
        }
    }

    // Those that were news; the same list where all were.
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

    private bool Apply(Bucket bucket, Cell cell, bool isOwn = false)
    {
        if (FreesSchedules && cell.Key.Kind == CellKind.Chunk
            && ScheduleVersions.IsObsolete(cell, ScheduleVersions.CurrentOf(bucket.Find(cell.Key.Workflow)))) return false;
        if (!bucket.Merge(cell, isOwn)) return false;
        if (FreesSchedules && ScheduleVersions.IsVersion(cell)) FreeOldVersions(bucket.Find(cell.Key.Workflow)!);
        Budget.Spend(cell.Payload.Length + CallBudget.OfItem);
        if (bucket.Number != Swim.Core.Primitives.Buckets.System) _changed.Add(cell.Key.Workflow);
        return true;
    }
}
