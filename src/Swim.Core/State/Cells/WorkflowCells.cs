using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Cells;

/// <summary>The cells of one workflow, ordered by kind and subkey, with its definition read once.</summary>
public sealed partial class WorkflowCells
{
    private const int UnknownLevel = -1;

    private readonly CellList _cells;
    private LastWrite _onlyWrite;

    // It is null while there is exactly one writer.
    private LastWrite[]? _lastWrites = [];
    private DefinitionValue? _definition;
    private WorkflowDefinition? _read;
    private bool _isRead;
    private int _level = UnknownLevel;
    private WorkflowCells? _nextAtPlace;
    private long _heldBytes;
    private bool _isTaken;
    private bool _wasRead;

    internal WorkflowCells(WorkflowId id, CellPages pages, Bucket home) => (_cells, Home) = (new CellList(id, pages), home);

    /// <summary>Whose cells these are.</summary>
    public WorkflowId Id => _cells.Workflow;

    /// <summary>Where they live.</summary>
    public int Bucket => Home!.Number;

    /// <summary>The <see cref="Bucket.Version"/> of its last change.</summary>
    public long Version { get; private set; }

    /// <summary>All cells, ascending by kind and subkey.</summary>
    public IEnumerable<Cell> All => _cells.All;

    /// <summary>The submission; null until it arrived.</summary>
    public DefinitionValue? Submission
    {
        get
        {
            if (_definition is null && (_definition = PeekSubmission()) is not null) Follower?.OnDecoded();
            return _definition;
        }
    }

    /// <summary>The language level that a node must understand to run it; 0 until its definition arrived.</summary>
    public int Level
    {
        get
        {
            if (_level != UnknownLevel) return _level;
            if (Submission is not { } submission || HeadOf(submission.Definition) is not { } head) return 0;
            _level = CanonicalWorkflow.LevelOf(head.Span);
            return _level;
        }
    }

    /// <summary>True once all of the submission arrived.</summary>
    public bool IsComplete =>
        Submission is { } submission && IsWhole(submission.Definition) && IsWhole(submission.Input)
            && (Level == 0 || (Plan is { } plan && IsWhole(plan) && !LacksLineage));

    /// <summary>True for what this node holds for others, complete or not, since it cannot read it.</summary>
    public bool IsAboveThisNode => Level > Commons.Definitions.Level;

    /// <summary>True where it belongs to one of the <see cref="Commons.Offenders"/>.</summary>
    internal bool IsSetAside => Commons.Offenders.Count > 0 && Commons.Offenders.Contains(RootId);

    /// <summary>
    /// The definition to run; null until all of it and of the input arrived, where this version cannot read it, and while it is set aside.
    /// </summary>
    public WorkflowDefinition? Definition
    {
        get
        {
            if (_isRead || !IsComplete || IsSetAside) return _read;
            if (BytesOf(Plan is { Length: > 0 } plan ? plan : Submission!.Definition) is not { } canonical) return null;
            using var holding = TakeInHand();
            Commons.Budget.Spend(canonical.Length);
            var definition = IsAboveThisNode || !DefinitionValue.IsPossibleName(Submission!.Namespace)
                ? null
                : Commons.Definitions.Of(canonical);
            _read = definition is not null && Kinship.Fits(Id, definition, Lineage) ? definition : null;
            _isRead = true;
            _wasRead = true;
            if (_read is { } read && !_isTaken) Commons.Memory.Use(read, canonical.Span);
            return _read;
        }
    }

    /// <summary>What is derived from the cells, if anything.</summary>
    internal ICellFollower? Follower { get; set; }

    /// <summary>Drops what was read of the cells: it is read again when somebody asks.</summary>
    internal void Rest()
    {
        if (_read is { } read && !_isTaken) Commons.Memory.Release(read);
        (_definition, _read, _isRead) = (null, null, false);
        _cells.DropDecoded();
    }

    /// <summary>It is about to be read often.</summary>
    internal void KeepDecoded() => Commons.Decoded.Keep(_cells);

    /// <summary>False where it has no cell of that kind.</summary>
    internal bool MayHave(CellKind kind) => _cells.MayHave(kind);

    /// <summary>The memory that it takes.</summary>
    internal long HeldBytes => _heldBytes;

    /// <summary>What a copy of its cells takes beyond that, since it shares nothing with templates.</summary>
    internal int SharedBytes => _cells.SharedBytes;

    /// <summary>The memory that its whole tree takes.</summary>
    internal long TreeBytes => (Lineage is null ? _heldBytes : Home?.Find(RootId)?._heldBytes ?? 0) + Commons.Memory.OfChildren(RootId);

    /// <summary>It takes more memory, or less.</summary>
    internal void Charge(long bytes)
    {
        if (_isTaken) return;
        _heldBytes += bytes;
        Commons.Memory.Add(bytes, Lineage?.Root);
    }

    /// <summary>It is held no longer. Whoever has it may go on reading.</summary>
    internal void OnTaken()
    {
        Commons.Loans.OnTaken(this);
        if (HasReusableKey) Home?.Keys?.Remove(KeyPlace, Id);
        var freedBytes = _heldBytes;
        Charge(-freedBytes);
        if (_read is { } read && !_isTaken) Commons.Memory.Release(read);
        if (!_isTaken) Commons.Memory.SharedBytes -= SharedBytes;
        _isTaken = true;
        Follower?.OnTaken(freedBytes);
    }

    /// <summary>A pass over all workflows is done with this one.</summary>
    internal void NotePassed() => Commons.InHand.Passed++;

    /// <summary>The core works on its tree until the result is disposed of.</summary>
    internal InHand.Holding TakeInHand() => Commons.InHand.Take(new Subject(RootId));

    /// <summary>
    /// Those that share its place: the same namespace and idempotency key with another document or input, submitted where nobody
    /// knew of this one.
    /// </summary>
    public IEnumerable<WorkflowCells> Rivals => _nextAtPlace is null ? [] : AtPlace.Skip(1).Where(IsRival);

    /// <summary>
    /// The rival that has the idempotency key, the one with the least id; null when this one has it, or none was given. Not the first
    /// submitted: copies of one submission have stamps of their own, and parts of a cluster that know different copies would each cancel
    /// another rival, until none was left. Ids never change, so the least is cancelled by nobody.
    /// </summary>
    public WorkflowId? SupersededBy
    {
        get
        {
            if (Entered is { Cause: StopCause.Superseded, By: var by } && by != default) return by;
            if (_nextAtPlace is null) return null;
            // A workflow method that has begun keeps its key, or its rival would repeat its effects.
            var holder = Rivals.Append(this).Min(static one => (!one.HasFirmEntry, one.Id)).Id;
            return holder == Id ? null : holder;
        }
    }

    /// <summary>True if a later call with its key has taken its place. Unlike a rival, that is no result of a partition.</summary>
    internal bool IsReplaced => Lineage is null && Entered is { Cause: StopCause.Superseded };

    /// <summary>True while this node, planning it, last saw it open: its end is still to be told of.</summary>
    internal bool WasSeenOpen { get; set; }

    /// <summary>The last write of each writer in this workflow, overwritten since or not. Changes with the cells: to be copied where it is kept.</summary>
    internal ReadOnlySpan<LastWrite> LastWrites => Writes;

    private Commons Commons => Home!.Commons;

    private Span<LastWrite> Writes => _lastWrites is null ? new Span<LastWrite>(ref _onlyWrite) : _lastWrites;

    /// <summary>When it was submitted.</summary>
    public HlcTimestamp Created => _cells.TimestampOf(CellKind.Definition) ?? HlcTimestamp.Zero;

    /// <summary>The written phase.</summary>
    public WorkflowPhase Phase => Entered?.Phase ?? (Find(CellKind.Phase, default) is { } cell ? CellPayloads.Phase(cell) : default);

    /// <summary>The winning status of a task, or null while none was written.</summary>
    public TaskStatus? StatusOf(int task) => Find(CellKind.Status, new Subkey((ulong)task))?.Status;

    /// <summary>The run's input as JSON; empty where there is none, null while a part is missing.</summary>
    public ReadOnlyMemory<byte>? Input => Submission is null ? null : BytesOf(Submission.Input);

    /// <summary>The winning result of a task as JSON; null where there is none, or while a part is missing.</summary>
    public ReadOnlyMemory<byte>? ResultOf(int task) => WinnerOf(task) is { } cell ? BytesOf(RunPayloads.Result(cell).Output) : null;

    /// <summary>How many bytes <see cref="ResultOf"/> gives, without giving them; null as there.</summary>
    public int? ResultLengthOf(int task) => WinnerOf(task) is { } cell && RunPayloads.Result(cell).Output is var output && IsWhole(output) ? output.Length : null;

    /// <summary>The cell of the winning result of a task, or null.</summary>
    public Cell? WinnerOf(int task) =>
        StatusOf(task) is { State: TaskState.Succeeded } status ? new OrSet(_cells, task).Find(status.Detail.Result) : null;

    /// <summary>The bytes of a blob of this workflow; null while a part is missing.</summary>
    internal ReadOnlyMemory<byte>? BytesOf(Blob blob) =>
        blob.ChunkCount == 0 ? blob.Inline : blob.Assemble(part => Find(CellKind.Chunk, part)?.Payload);

    /// <summary>As <see cref="Submission"/>, but a workflow that rests does not keep it.</summary>
    internal DefinitionValue? PeekSubmission() =>
        _definition ?? (Find(CellKind.Definition, default) is { } cell ? SubmissionIn(cell) : null);

    // Enough to tell the level by.
    internal ReadOnlyMemory<byte>? HeadOf(Blob blob) => blob.ChunkCount == 0 ? BytesOf(blob) : Find(CellKind.Chunk, blob.KeyOf(0))?.Payload;

    // What the document was compiled to; null until it arrived, and where there is none.
    private Blob? Plan => Level > 0 && Find(CellKind.Plan, default) is { } cell ? _flow?.Founding?.Plan ?? CellPayloads.Plan(cell) : null;

    private DefinitionValue SubmissionIn(Cell cell) => _flow?.Founding is { } first
        ? CellPayloads.Definition(cell) with { Namespace = first.Namespace, Definition = first.Definition, Input = first.Input }
        : CellPayloads.Definition(cell);

    // These all follow from the ID. Once they were read they stay, or queues and children would name tasks that are gone.
    private void KeepFounding(Cell next)
    {
        if (next.Key.Kind is not (CellKind.Definition or CellKind.Plan) || next.Key.Subkey != default) return;
        if (!_wasRead) _level = UnknownLevel;
        else if (!next.Payload.Span.SequenceEqual(Find(next.Key.Kind, default) is { } known ? known.Payload.Span : default))
            (_flow ??= new()).Founding ??= new Founding(Submission!.Namespace, Submission.Definition, Submission.Input, Plan);
    }

    internal bool IsWhole(Blob blob) => blob.ChunkCount == 0 || blob.IsWhole(new GSet(_cells, CellKind.Chunk).Contains);

    /// <summary>All cells of a kind, ascending by subkey.</summary>
    public IEnumerable<Cell> OfKind(CellKind kind) => new GSet(_cells, kind).From(default);

    internal bool HasTaskWithTwoResults => _cells.HasTwoOfOneTask(CellKind.Result);

    internal bool HasTwoResults(ulong task) => _cells.HasTwoOfOneTask(CellKind.Result, task, task);

    /// <summary>The results of a task, winner or not, of all its generations.</summary>
    public IEnumerable<Cell> ResultsOf(int task) => new OrSet(_cells, task).Elements;

    /// <summary>All cells of a kind whose subkey begins with the task, of all its generations, ascending.</summary>
    public IEnumerable<Cell> OfTask(CellKind kind, int task) => MayHave(kind) ? From(kind, new Subkey((ulong)task)) : [];

    /// <summary>Bytes of all cells of kind <see cref="CellKind.OutputTail"/>.</summary>
    internal int TailBytes => _flow?.TailBytes ?? 0;

    /// <summary>Bytes of all cells of kind <see cref="CellKind.LogPage"/>.</summary>
    internal int LogBytes { get; private set; }

    /// <summary>The attempts of a task that ended without a result within a generation, ascending.</summary>
    public IEnumerable<(int Attempt, NodeId Executor, AttemptEndValue End)> EndsOf(int task, int generation) =>
        EndCells(task, generation, 0)
            .TakeWhile(cell => cell.Key.Subkey.B >> 32 == (ulong)generation)
            .Select(static cell => ((int)(uint)cell.Key.Subkey.B, new NodeId(cell.Key.Subkey.C), CellPayloads.AttemptEnd(cell)));

    /// <summary>True when that attempt is known to have ended without a result.</summary>
    public bool HasEnded(int task, int generation, int attempt) => MayHave(CellKind.AttemptEnd) &&
        EndCells(task, generation, attempt).FirstOrDefault()?.Key.Subkey.B == CellPayloads.AttemptEndKey(task, generation, attempt, NodeId.None).B;

    /// <summary>Counts the attempts of a task that have ended with a snooze within a generation.</summary>
    internal int SnoozesOf(int task, int generation) => EndsOf(task, generation).Count(static ended => ended.End.IsSnooze);

    /// <summary>Counts the attempts that count toward the retry limit.</summary>
    internal int FailuresOf(int task, int generation) =>
        MayHave(CellKind.AttemptEnd) ? EndsOf(task, generation).Count(static ended => !ended.End.Lost && !ended.End.IsSnooze) : 0;

    /// <summary>True if the attempt that the status names has ended with a snooze.</summary>
    internal bool IsSnoozed(int task, TaskStatus status) =>
        Find(CellKind.AttemptEnd, CellPayloads.AttemptEndKey(task, status.Generation, status.Attempt, status.Detail.Executor)) is { } end
        && CellPayloads.AttemptEnd(end).IsSnooze;

    /// <summary>The cell of that kind and subkey, or null.</summary>
    public Cell? Find(CellKind kind, Subkey subkey) => new LwwRegister(_cells, kind, subkey).Value;

    /// <summary>
    /// How long the task could have run by now: since its last dependency ended, or its retry was due. By the stamps of the cells, so
    /// whoever plans can tell; zero for one that was granted before.
    /// </summary>
    internal TimeSpan WaitOf(TaskDefinition task, Now now)
    {
        var sinceMs = StatusOf(task.Index) switch
        {
            null => ReadySinceMs(task),
            { State: TaskState.RetryWait } waiting => waiting.Detail.RetryAtUnixMs,
            _ => now.WallMs,
        };
        return TimeSpan.FromMilliseconds(Math.Max(0, now.WallMs - Math.Max(0, sinceMs)));
    }

    internal long ReadySinceMs(TaskDefinition task)
    {
        var latestMs = Created.PhysicalMs;
        for (var at = 0; at < task.DependsOn.Count; at++)
            latestMs = Math.Max(latestMs, EndMsOf(task.DependsOn[at]));
        return latestMs;
    }

    // A delay counts as over at its deadline, however late the planner has come to it. Otherwise its job would lose its place in the queue.
    private long EndMsOf(int task)
    {
        if (StatusOf(task) is not { } status) return 0;
        var isDelay = status.Detail.RetryAtUnixMs > 0 && Definition!.Tasks[task] is { Tool: ControlTools.Wait } wait
            && !wait.Arguments.ContainsKey("event");
        var deadlineMs = isDelay ? Math.Max(status.Detail.RetryAtUnixMs, status.Detail.StartedUnixMs) : long.MaxValue;
        return Math.Min(status.Timestamp.PhysicalMs, deadlineMs);
    }

    /// <summary>What merging a cell would change, by the replicated type that its kind belongs to; null for nothing.</summary>
    internal CellChange? ChangeBy(Cell cell) => cell.Key switch
    {
        { Kind: CellKind.Result } key => new OrSet(_cells, (int)key.Subkey.A).Merge(cell),
        { Merge: CellMerge.Presence } key => new GSet(_cells, key.Kind).Merge(cell),
        var key => new LwwRegister(_cells, key.Kind, key.Subkey).Merge(cell),
    };

    /// <summary>Puts a cell where <see cref="ChangeBy"/> said, in the place of the one that is there.</summary>
    internal void Put(CellSpot spot, Cell cell, long version)
    {
        Version = version;
        if (cell.Key.Kind == CellKind.OutputTail) (_flow ??= new()).TailBytes += GrowthBy(spot, cell);
        if (cell.Key.Kind == CellKind.LogPage) LogBytes += GrowthBy(spot, cell);
        KeepFounding(cell);
        NoteFlow(cell, isNew: !spot.IsFound);
        if (HasReusableKey && Home is { } home) (home.Keys ??= new()).Add(KeyPlace, Id);
        PutShared(spot, cell);
        Follower?.OnCell(cell.Key);
        if (cell.Key.Kind == CellKind.Definition) _definition = null;
        Note(cell);
    }

    /// <summary>Moves the cells to other pages.</summary>
    internal void MoveTo(CellPages pages) => _cells.MoveTo(pages);

    /// <inheritdoc cref="CellList.Detach"/>
    internal void Detach() => _cells.Detach();

    /// <summary>Takes out a result, or a chunk of a schedule.</summary>
    internal void Remove(Cell cell, long version)
    {
        Invariant.Holds(cell.Key.Kind is CellKind.Result or CellKind.Chunk, "only results and chunks are removed singly");
        Version = version;
        _cells.Remove(_cells.Locate(cell.Key.Kind, cell.Key.Subkey));
        Follower?.OnCell(cell.Key);
    }

    /// <summary>This one and the others at its place.</summary>
    internal IEnumerable<WorkflowCells> AtPlace
    {
        get
        {
            yield return this;
            for (var other = _nextAtPlace; other is not null && other != this; other = other._nextAtPlace) yield return other;
        }
    }

    /// <summary>True if the context has all its writes, and no gap before them.</summary>
    internal bool IsSeenBy(DotContext context)
    {
        foreach (var write in LastWrites)
        {
            if (write.Seq > context.SeenUpTo(write.Writer)) return false;
        }

        return true;
    }

    internal bool SharesPlace => _nextAtPlace is not null;

    internal WorkflowCells? FindAtPlace(WorkflowId id) => AtPlace.FirstOrDefault(other => other.Id == id);

    /// <summary>The number of a writer's first write in it; 0 where it has none.</summary>
    internal ulong FirstWriteOf(ulong writer) => Array.Find(Writes.ToArray(), write => write.Writer == writer).FirstSeq;

    /// <summary>Joins the ring of those at one place.</summary>
    internal void ShareWith(WorkflowCells other) => (_nextAtPlace, other._nextAtPlace) = (other._nextAtPlace ?? other, this);

    private void PutShared(CellSpot spot, Cell cell)
    {
        var before = SharedBytes;
        _cells.Put(spot, cell, mayShare: Commons.Memory.SharedBytes < Commons.Shares.OfSharing);
        if (SharedBytes == before || _isTaken) return;
        Charge(before - SharedBytes);
        Commons.Memory.SharedBytes += SharedBytes - before;
    }

    // Few writers write in one workflow. One that comes late is news all the same: who held all that was here before may lack it.
    private void Note(Cell cell)
    {
        var seq = cell.Dot.Seq;
        foreach (ref var known in Writes)
        {
            if (known.Writer != cell.Dot.Writer) continue;
            known = known with { FirstSeq = Math.Min(known.FirstSeq, seq), Seq = Math.Max(known.Seq, seq), Version = Version };
            return;
        }

        var write = new LastWrite(cell.Dot.Writer, seq, cell.Node, Version);
        if (Writes.IsEmpty) (_onlyWrite, _lastWrites) = (write, null);
        else _lastWrites = [.. Writes, write];
    }

    // Those of one task from an attempt on, ascending by generation, attempt and executor.
    private IEnumerable<Cell> EndCells(int task, int generation, int attempt) => new GSet(_cells, CellKind.AttemptEnd)
        .From(CellPayloads.AttemptEndKey(task, generation, attempt, NodeId.None))
        .TakeWhile(cell => cell.Key.Subkey.A == (ulong)task);

    /// <summary>Leaves the ring of those at one place; gives one that stays, or null.</summary>
    internal WorkflowCells? LeavePlace()
    {
        if (_nextAtPlace is not { } next) return null;
        var before = AtPlace.Last();
        before._nextAtPlace = next == before ? null : next;
        _nextAtPlace = null;
        return next;
    }

    private int GrowthBy(CellSpot spot, Cell cell) => cell.Payload.Length - (_cells.At(spot)?.Payload.Length ?? 0);

    private bool IsRival(WorkflowCells other) =>
        Submission is { Key.Length: > 0 } mine && other.Submission is { } its && its.Key == mine.Key && its.Namespace == mine.Namespace;

    private sealed record Founding(string Namespace, Blob Definition, Blob Input, Blob? Plan);
}
