using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Stores the cells (replicated values) of one workflow, sorted by kind and subkey, and provides typed access to its submission, task
/// statuses and results. The definition is parsed on first use and then cached. <c>Bucket</c> owns the instances and applies all changes,
/// and the rest of the core reads workflows through this class.
/// </summary>
internal sealed partial class WorkflowCells
{
    private const int UnknownLevel = -1;

    // A reference to a removed workflow keeps the payloads of all workflows in its pages alive, so only small workflows share them.
    private const int SharedPagesBytesMax = 2_048;

    private readonly CellList _cells;
    private LastWrite _onlyWrite;

    // Each writer's last write to this workflow. The array is null while there is exactly one writer, because `_onlyWrite` then holds that
    // writer's entry.
    private LastWrite[]? _lastWrites = [];
    private DefinitionValue? _submission;
    private WorkflowDefinition? _parsedDefinition;

    // True while `_parsedDefinition` is current, even if parsing failed and left it null.
    private bool _isParsed;
    private int _level = UnknownLevel;

    // The next node in a circular list of the workflows that have the same placement hash (the first half of the ID). It is null if there
    // are no others.
    private WorkflowCells? _nextAtPlace;
    private long _memoryBytes;

    // True once the workflow has left its bucket. Its memory is then no longer accounted.
    private bool _isRemoved;

    // Unlike `_isParsed`, this stays true after the cached definition is dropped.
    private bool _wasEverParsed;

    internal WorkflowCells(WorkflowId id, CellPages pages, Bucket bucket) => (_cells, OwningBucket) = (new CellList(id, pages), bucket);

    /// <summary>The workflow's ID.</summary>
    public WorkflowId Id => _cells.Workflow;

    /// <summary>The number of the workflow's bucket.</summary>
    public int Bucket => OwningBucket!.Number;

    /// <summary>The <see cref="Bucket.Version"/> at which the workflow last changed.</summary>
    public long Version { get; private set; }

    /// <summary>All cells, sorted by kind and subkey.</summary>
    public IEnumerable<Cell> All => _cells.All;

    /// <summary>The decoded submission, or null until the definition cell has arrived.</summary>
    public DefinitionValue? Submission
    {
        get
        {
            if (_submission is null && (_submission = PeekSubmission()) is not null) Observer?.OnSubmissionDecoded();
            return _submission;
        }
    }

    /// <summary>The language level that a node must support to run the workflow, or 0 until its definition has arrived.</summary>
    public int Level
    {
        get
        {
            if (_level != UnknownLevel) return _level;
            if (Submission is not { } submission || FirstChunkOf(submission.Definition) is not { } head) return 0;
            _level = CanonicalWorkflow.LevelOf(head.Span);
            return _level;
        }
    }

    /// <summary>True once all cells of the submission have arrived: the definition, the input, and any plan and lineage.</summary>
    public bool IsComplete =>
        Submission is { } submission && HasAllChunks(submission.Definition) && HasAllChunks(submission.Input)
            && (Level == 0 || (Plan is { } plan && HasAllChunks(plan) && !IsMissingLineage));

    /// <summary>
    /// True if the definition cell refers to chunks of its input that aren't here. <see cref="Submission"/> may still have the input of a
    /// cell that was replaced, but only until the workflow leaves memory.
    /// </summary>
    internal bool IsStoredInputIncomplete =>
        Find(CellKind.Definition, default) is { } cell && !HasAllChunks(CellPayloads.Definition(cell).Input);

    /// <summary>
    /// True if the workflow needs a higher language level than this node supports. The node then only stores and replicates it.
    /// </summary>
    public bool IsAboveThisNode => Level > Resources.Definitions.Level;

    /// <summary>
    /// True if the workflow's tree is quarantined because it has crashed or hung this node (see
    /// <see cref="StoreResources.QuarantinedRoots"/>).
    /// </summary>
    internal bool IsQuarantined => Resources.QuarantinedRoots.Count > 0 && Resources.QuarantinedRoots.Contains(RootId);

    /// <summary>
    /// The parsed definition. It is null while the submission is incomplete, if this version can't parse it, and while the workflow is
    /// quarantined.
    /// </summary>
    public WorkflowDefinition? Definition
    {
        get
        {
            if (_isParsed || !IsComplete || IsQuarantined) return _parsedDefinition;
            if (CanonicalDefinition is not { } canonical) return null;
            using var scope = BeginWorkScope();
            Resources.Budget.Spend(canonical.Length);
            var definition = IsAboveThisNode || !DefinitionValue.IsPossibleName(Submission!.Namespace)
                ? null
                : Resources.Definitions.GetOrParse(canonical);
            _parsedDefinition = definition is not null && LineageValidator.IsConsistent(Id, definition, Lineage) ? definition : null;
            _isParsed = true;
            _wasEverParsed = true;
            if (_parsedDefinition is { } parsed && !_isRemoved) Resources.Memory.Retain(parsed, canonical.Span);
            return _parsedDefinition;
        }
    }

    /// <summary>Returns <see cref="Definition"/> without caching it. Call this only if that property has had a value.</summary>
    internal WorkflowDefinition PeekDefinition()
    {
        if (_parsedDefinition is not null) return _parsedDefinition;
        using var scope = BeginWorkScope();
        var canonical = CanonicalDefinition!.Value;
        Resources.Budget.Spend(canonical.Length);
        return Resources.Definitions.GetOrParse(canonical)!;
    }

    /// <summary>The derived state that is notified of each change, if there is any.</summary>
    internal ICellObserver? Observer { get; set; }

    /// <summary>Frees the cached submission, definition and decoded cells. They are decoded again on demand.</summary>
    internal void DropDecodedState()
    {
        if (_parsedDefinition is { } parsed && !_isRemoved) Resources.Memory.Release(parsed);
        (_submission, _parsedDefinition, _isParsed) = (null, null, false);
        _cells.DropDecoded();
    }

    /// <summary>Caches the workflow's cells as objects, because they are about to be read often.</summary>
    internal void CacheDecodedCells() => Resources.DecodedCells.Add(_cells);

    /// <summary>Returns false if the workflow certainly has no cell of that kind.</summary>
    internal bool MayHave(CellKind kind) => _cells.MayHave(kind);

    /// <summary>The estimated memory that the workflow uses.</summary>
    internal long MemoryBytes => _memoryBytes;

    /// <summary>
    /// The memory that the workflow saves by storing payloads as differences from templates. A copy of its cells needs that much more.
    /// </summary>
    internal int TemplateSavedBytes => _cells.TemplateSavedBytes;

    /// <summary>The estimated memory that the workflow's whole tree uses.</summary>
    internal long TreeBytes =>
        (Lineage is null ? _memoryBytes : OwningBucket?.Find(RootId)?._memoryBytes ?? 0) + Resources.Memory.DescendantBytesOf(RootId);

    /// <summary>Adds to the memory that is accounted to the workflow. A negative value releases memory.</summary>
    internal void ChargeMemory(long bytes)
    {
        if (_isRemoved) return;
        _memoryBytes += bytes;
        OwningBucket?.MemoryBytes += bytes;
        Resources.Memory.Add(bytes, Lineage?.Root);
    }

    /// <summary>
    /// Releases the workflow's memory accounting after it has left its bucket. Existing references can still read its cells.
    /// </summary>
    internal void OnRemoved()
    {
        Resources.PinnedPayloads.OnRemoved(this);
        if (HasReusableKey) OwningBucket?.ReusableKeys?.Remove(KeyPlace, Id);
        if (_extras is { ContinuationKey: not 0 and var keyPlace }) OwningBucket?.ContinuationKeys?.Remove(keyPlace, Id);
        var freedBytes = _memoryBytes;
        ChargeMemory(-freedBytes);
        if (_parsedDefinition is { } parsed && !_isRemoved) Resources.Memory.Release(parsed);
        if (!_isRemoved) Resources.Memory.TemplateSavedBytes -= TemplateSavedBytes;
        _isRemoved = true;
        Observer?.OnRemoved(freedBytes);
        ForgetLastSubmission();
    }

    /// <summary>
    /// Reports that a scan of all workflows has processed this one, so that the host doesn't mistake a long scan for a hang.
    /// </summary>
    internal void ReportScanProgress() => Resources.CurrentWork.Passed++;

    /// <summary>
    /// Marks this workflow's tree as the core's current work until the result is disposed of, so that a hang or crash can be attributed to
    /// it.
    /// </summary>
    internal InHand.Scope BeginWorkScope() => Resources.CurrentWork.BeginScope(new Subject(RootId));

    /// <summary>
    /// The conflicting workflows that have the same namespace and idempotency key, but a different document or input. Each was accepted by
    /// a node that didn't know of the others, such as during a partition.
    /// </summary>
    public IEnumerable<WorkflowCells> Rivals => _nextAtPlace is null || HasReleasedKey ? [] : AllAtPlace.Skip(1).Where(HasSameKey);

    /// <summary>
    /// The workflow that holds this workflow's idempotency key instead of it. It is null if this workflow holds the key, or has no key.
    /// </summary>
    /// <remarks>
    /// Among conflicting workflows of equal standing, the lowest ID wins, not the earliest submission. Copies of one submission have
    /// different timestamps, so nodes that know different copies could each cancel a different workflow until none is left. IDs never
    /// change, so no node cancels the lowest one.
    /// </remarks>
    public WorkflowId? SupersededBy =>
        EnteredPhase is { Cause: StopCause.Superseded, SupersededBy: var by } && by != default ? by : RivalHolder;

    /// <summary>
    /// True if a later submission with the same job key has replaced this workflow. Unlike a conflict, a replacement isn't caused by a
    /// partition.
    /// </summary>
    internal bool IsReplaced => Lineage is null && EnteredPhase is { Cause: StopCause.Superseded };

    /// <summary>
    /// True if this node plans the workflow and last saw it unfinished, so it still has to report when the workflow finishes.
    /// </summary>
    internal bool WasSeenOpen { get; set; }

    /// <summary>
    /// Each writer's last write to this workflow, even if it has been overwritten since. The span changes with the cells, so copy it to
    /// keep it.
    /// </summary>
    internal ReadOnlySpan<LastWrite> LastWrites => Writes;

    private StoreResources Resources => OwningBucket!.Resources;

    private Span<LastWrite> Writes => _lastWrites is null ? new Span<LastWrite>(ref _onlyWrite) : _lastWrites;

    /// <summary>When the workflow was submitted.</summary>
    public HlcTimestamp Created => _cells.TimestampOf(CellKind.Definition) ?? HlcTimestamp.Zero;

    /// <summary>The stored phase.</summary>
    public WorkflowPhase Phase => EnteredPhase?.Phase ?? (Find(CellKind.Phase, default) is { } cell ? CellPayloads.Phase(cell) : default);

    /// <summary>Returns a task's winning status, or null if none has been written.</summary>
    public TaskStatus? StatusOf(int task) => Find(CellKind.Status, new Subkey((ulong)task))?.Status;

    /// <summary>The input as JSON. It is empty if the workflow has no input, and null while a part of it is missing.</summary>
    public ReadOnlyMemory<byte>? Input => Submission is null ? null : BytesOf(Submission.Input);

    /// <summary>Returns a task's winning result as JSON, or null if there is none or a part of it is missing.</summary>
    public ReadOnlyMemory<byte>? ResultOf(int task) => WinnerOf(task) is { } cell ? BytesOf(RunPayloads.Result(cell).Output) : null;

    /// <summary>Returns the length of the value that <see cref="ResultOf"/> would return, without assembling that value.</summary>
    public int? ResultLengthOf(int task) =>
        WinnerOf(task) is { } cell && RunPayloads.Result(cell).Output is var output && HasAllChunks(output) ? output.Length : null;

    /// <summary>Returns the cell that holds a task's winning result, or null.</summary>
    public Cell? WinnerOf(int task) =>
        StatusOf(task) is { State: TaskState.Succeeded } status ? new OrSet(_cells, task).Find(status.Detail.Result) : null;

    /// <summary>Assembles one of this workflow's blobs. Returns null while a chunk is missing.</summary>
    internal ReadOnlyMemory<byte>? BytesOf(Blob blob) =>
        blob.ChunkCount == 0 ? blob.Inline : blob.Assemble(part => Find(CellKind.Chunk, part)?.Payload);

    /// <summary>Returns <see cref="Submission"/> without caching it, so that an idle workflow stays small.</summary>
    internal DefinitionValue? PeekSubmission()
    {
        if (_submission is not null) return _submission;
        if (Resources.LastSubmission.Workflow != this)
            Resources.LastSubmission = (this, Find(CellKind.Definition, default) is { } cell ? DecodeSubmission(cell) : null);
        return Resources.LastSubmission.Value;
    }

    // Returns the encoded submission if that contains the key, the headers and the whole input. Otherwise, returns an empty span.
    internal ReadOnlySpan<byte> PeekInlineSubmission(Span<byte> buffer) =>
        _extras?.Original is null && !MayHave(CellKind.Chunk) ? _cells.PayloadOf(CellKind.Definition, buffer) : default;

    // Returns the first part of a blob, which is enough to determine a definition's language level.
    internal ReadOnlyMemory<byte>? FirstChunkOf(Blob blob) =>
        blob.ChunkCount == 0 ? BytesOf(blob) : Find(CellKind.Chunk, blob.KeyOf(0))?.Payload;

    // The plan to which the document was compiled. It is null until it has arrived, and for workflows that have none.
    private Blob? Plan => Level > 0 && Find(CellKind.Plan, default) is { } cell ? _extras?.Original?.Plan ?? CellPayloads.Plan(cell) : null;

    private ReadOnlyMemory<byte>? CanonicalDefinition => BytesOf(Plan is { Length: > 0 } plan ? plan : PeekSubmission()!.Definition);

    private void ForgetLastSubmission()
    {
        if (Resources.LastSubmission.Workflow == this) Resources.LastSubmission = default;
    }

    private DefinitionValue DecodeSubmission(Cell cell) => _extras?.Original is { } original
        ? CellPayloads.Definition(cell) with { Namespace = original.Namespace, Definition = original.Definition, Input = original.Input }
        : CellPayloads.Definition(cell);

    // The ID determines the namespace, definition, plan and input, except for the input's spelling. Once they have been parsed, a
    // contradicting cell must not change them, or queues and children would refer to tasks that no longer exist.
    private void PreserveOriginal(Cell incoming)
    {
        if (incoming.Key.Kind is not (CellKind.Definition or CellKind.Plan) || incoming.Key.Subkey != default) return;

        // Before the first parse, the new cell simply takes effect, so the level must be read again.
        if (!_wasEverParsed) _level = UnknownLevel;
        else if (!incoming.Payload.Span.SequenceEqual(Find(incoming.Key.Kind, default) is { } existing ? existing.Payload.Span : default))
            (_extras ??= new()).Original ??= new OriginalSubmission(Submission!.Namespace, Submission.Definition, Submission.Input, Plan);
    }

    internal bool HasAllChunks(Blob blob) => blob.ChunkCount == 0 || blob.IsWhole(new GSet(_cells, CellKind.Chunk).Contains);

    /// <summary>Returns all cells of a kind, sorted by subkey.</summary>
    public IEnumerable<Cell> OfKind(CellKind kind) => new GSet(_cells, kind).From(default);

    internal bool HasTaskWithTwoResults => _cells.HasTwoOfOneTask(CellKind.Result);

    internal bool HasTwoResults(ulong task) => _cells.HasTwoOfOneTask(CellKind.Result, task, task);

    /// <summary>Returns all results of a task from all generations, including those that lost.</summary>
    public IEnumerable<Cell> ResultsOf(int task) => new OrSet(_cells, task).Elements;

    /// <summary>Returns the cells of a kind whose subkey begins with the task's index, from all generations, in ascending order.</summary>
    public IEnumerable<Cell> OfTask(CellKind kind, int task) => MayHave(kind) ? CellsFrom(kind, new Subkey((ulong)task)) : [];

    /// <summary>
    /// Returns the subkeys of a task's cells of a kind whose second number is less than <paramref name="end"/>, in descending order. No
    /// cell is decoded, and the first subkey takes one search however many there are.
    /// </summary>
    internal IEnumerable<Subkey> LatestSubkeysOf(CellKind kind, int task, ulong end = ulong.MaxValue) =>
        MayHave(kind) ? _cells.SubkeysBefore(kind, new Subkey((ulong)task, end)).TakeWhile(key => key.A == (ulong)task) : [];

    /// <summary>The total size of the cells of kind <see cref="CellKind.OutputTail"/>.</summary>
    internal int OutputTailBytes => _extras?.OutputTailBytes ?? 0;

    /// <summary>The total size of the cells of kind <see cref="CellKind.LogPage"/>.</summary>
    internal int LogBytes { get; private set; }

    /// <summary>
    /// Returns a task's attempts in one generation that finished without a result, in ascending order, except for those that were dropped.
    /// </summary>
    public IEnumerable<(int Attempt, NodeId Executor, AttemptEndValue End)> EndsOf(int task, int generation) =>
        AttemptEndCells(task, generation, 0)
            // The subkey has the generation in the upper half of `B`, the attempt in its lower half, and the executor in `C`.
            .TakeWhile(cell => cell.Key.Subkey.B >> 32 == (ulong)generation)
            .Select(static cell => ((int)(uint)cell.Key.Subkey.B, new NodeId(cell.Key.Subkey.C), CellPayloads.AttemptEnd(cell)));

    /// <summary>Returns true if the attempt is known to have finished without a result.</summary>
    public bool HasEnded(int task, int generation, int attempt)
    {
        if (DroppedAttempts.Of(this, task, generation).Contains(attempt)) return true;
        if (!MayHave(CellKind.AttemptEnd)) return false;
        var number = CellPayloads.AttemptEndKey(task, generation, attempt, NodeId.None).B;
        return AttemptEndCells(task, generation, attempt).TakeWhile(end => end.Key.Subkey.B == number)
            .Any(end => !HasMovedSince(end, task, generation, attempt));
    }

    // A node that is cut off reports its worker as lost, although the worker has reconnected to another node. An ordinary task then runs
    // again, but an `at_most_once` task would fail.
    private bool HasMovedSince(Cell end, int task, int generation, int attempt) =>
        Definition?.Tasks.ElementAtOrDefault(task)?.AtMostOnce == true
        && StatusOf(task) is { State: TaskState.Running } status && (status.Generation, status.Attempt) == (generation, attempt)
        && status.Detail.Executor.Value != end.Key.Subkey.C && CellPayloads.AttemptEnd(end).Failure.Code == AttemptEndValue.WorkerLost;

    /// <summary>
    /// Counts a task's attempts in one generation that have ended with a snooze, which means that the handler postponed its work without
    /// failing.
    /// </summary>
    internal int CountSnoozes(int task, int generation) =>
        DroppedAttempts.Of(this, task, generation).Snoozes + EndsOf(task, generation).Count(static ended => ended.End.IsSnooze);

    /// <summary>Counts the attempts that count toward the retry limit.</summary>
    internal int CountFailures(int task, int generation) => DroppedAttempts.Of(this, task, generation).Failures
        + (MayHave(CellKind.AttemptEnd) ? EndsOf(task, generation).Count(static ended => ended.End.IsFailure) : 0);

    /// <summary>True if the attempt that the status names has ended with a snooze.</summary>
    internal bool IsSnoozed(int task, TaskStatus status) =>
        Find(CellKind.AttemptEnd, CellPayloads.AttemptEndKey(task, status.Generation, status.Attempt, status.Detail.Executor)) is { } end
        && CellPayloads.AttemptEnd(end).IsSnooze;

    /// <summary>Returns the cell with that kind and subkey, or null.</summary>
    public Cell? Find(CellKind kind, Subkey subkey) => new LwwRegister(_cells, kind, subkey).Value;

    /// <summary>
    /// Returns how long the task has been ready to run: since its last dependency finished, or since its retry became due. The value comes
    /// from the cells' timestamps, so any planner can compute it. It is zero if the task has already been assigned.
    /// </summary>
    internal TimeSpan QueueTimeOf(TaskDefinition task, Now now)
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
        for (var index = 0; index < task.DependsOn.Count; index++)
            latestMs = Math.Max(latestMs, FinishedMsOf(task.DependsOn[index]));
        return latestMs;
    }

    // A delay counts as finished at its deadline, however late the planner processed it. Otherwise, the delayed job would lose its position
    // in the queue.
    private long FinishedMsOf(int task)
    {
        if (StatusOf(task) is not { } status) return 0;

        // A wait task stores its deadline in `RetryAtUnixMs`, and is a plain delay unless it waits for an event.
        var isDelay = status.Detail.RetryAtUnixMs > 0 && Definition!.Tasks[task] is { Tool: ControlTools.Wait } wait
            && !wait.Arguments.ContainsKey("event");
        var deadlineMs = isDelay ? Math.Max(status.Detail.RetryAtUnixMs, status.Detail.StartedUnixMs) : long.MaxValue;
        return Math.Min(status.Timestamp.PhysicalMs, deadlineMs);
    }

    /// <summary>
    /// Returns the change that merging a cell would make according to the CRDT of its kind, or null if nothing would change.
    /// </summary>
    internal CellChange? ComputeMerge(Cell cell) => cell.Key switch
    {
        { Kind: CellKind.Result } key => new OrSet(_cells, (int)key.Subkey.A).Merge(cell),
        { Merge: CellMerge.Presence } key => new GSet(_cells, key.Kind).Merge(cell),
        var key => new LwwRegister(_cells, key.Kind, key.Subkey).Merge(cell),
    };

    /// <summary>Stores a cell at the position that <see cref="ComputeMerge"/> returned, replacing any cell that is there.</summary>
    internal void Put(CellPosition position, Cell cell, long version)
    {
        Version = version;
        if (cell.Key.Kind == CellKind.OutputTail) (_extras ??= new()).OutputTailBytes += GrowthBy(position, cell);
        if (cell.Key.Kind == CellKind.LogPage) LogBytes += GrowthBy(position, cell);

        // A reissued cell changes only the dot, so nothing that is derived from it may be applied a second time.
        var isCopy = position.IsFound && cell.IsReissued && _cells.At(position)!.HasSameContent(cell);
        PreserveOriginal(cell);
        UpdateExtras(cell, isNew: !position.IsFound);
        if (HasReusableKey && OwningBucket is { } bucket) (bucket.ReusableKeys ??= new()).Add(KeyPlace, Id);
        if (_extras is { ContinuationKey: not 0 and var keyPlace } && OwningBucket is { } owner)
            (owner.ContinuationKeys ??= new()).Add(keyPlace, Id);
        PutWithTemplate(position, cell);
        ForgetLastSubmission();
        if (!isCopy) Observer?.OnCellChanged(cell.Key);
        if (cell.Key.Kind == CellKind.Definition) _submission = null;

        // A replica that had all earlier writes has the content of a copy too, so a copy must not lower the workflow's durability level.
        TrackLastWrite(cell, isCopy ? Writes.ToArray().Max(static write => write.Version) : version);
    }

    /// <summary>Moves the cells to other pages.</summary>
    internal void MoveTo(CellPages pages) => _cells.MoveTo(pages);

    /// <inheritdoc cref="CellList.Detach"/>
    internal void Detach() => _cells.Detach(mayShare: _memoryBytes <= SharedPagesBytesMax);

    /// <summary>Removes a result, a chunk of an old version of a schedule, or a cell of a dropped attempt.</summary>
    internal void Remove(Cell cell, long version)
    {
        Invariant.Holds(
            cell.Key.Kind is CellKind.Result or CellKind.Chunk || DroppedAttempts.Covers(this, cell.Key),
            "only results, chunks and the cells of dropped attempts are removed singly");
        Version = version;
        if (cell.Key.Kind == CellKind.OutputTail) _extras!.OutputTailBytes -= cell.Payload.Length;
        if (cell.Key.Kind == CellKind.LogPage) LogBytes -= cell.Payload.Length;
        var savedBefore = TemplateSavedBytes;
        _cells.Remove(_cells.Locate(cell.Key.Kind, cell.Key.Subkey));
        AccountTemplateSavings(savedBefore);
        Observer?.OnCellChanged(cell.Key);
    }

    /// <summary>This workflow, followed by the other workflows that have the same placement hash.</summary>
    internal IEnumerable<WorkflowCells> AllAtPlace
    {
        get
        {
            yield return this;
            for (var other = _nextAtPlace; other is not null && other != this; other = other._nextAtPlace) yield return other;
        }
    }

    /// <summary>Returns true if the context contains all of the workflow's writes, with no gap before them.</summary>
    internal bool IsSeenBy(DotContext context)
    {
        foreach (var write in LastWrites)
        {
            if (write.Seq > context.SeenUpTo(write.Writer)) return false;
        }

        return true;
    }

    internal bool SharesPlace => _nextAtPlace is not null;

    internal WorkflowCells? FindAtPlace(WorkflowId id) => AllAtPlace.FirstOrDefault(other => other.Id == id);

    /// <summary>Returns the sequence number of a writer's first write to this workflow, or 0 if there is none.</summary>
    internal ulong FirstWriteOf(ulong writer) => Array.Find(Writes.ToArray(), write => write.Writer == writer).FirstSeq;

    /// <summary>Links this workflow into the circular list of the workflows that have the same placement hash.</summary>
    internal void JoinPlace(WorkflowCells other) => (_nextAtPlace, other._nextAtPlace) = (other._nextAtPlace ?? other, this);

    // Stores a cell, as a difference from a template if possible, and accounts for the memory that this saves.
    private void PutWithTemplate(CellPosition position, Cell cell)
    {
        var savedBefore = TemplateSavedBytes;
        _cells.Put(position, cell, mayUseTemplate: Resources.Memory.TemplateSavedBytes < Resources.Shares.TemplateSavingsMax);
        AccountTemplateSavings(savedBefore);
    }

    private void AccountTemplateSavings(int savedBefore)
    {
        if (TemplateSavedBytes == savedBefore || _isRemoved) return;
        ChargeMemory(savedBefore - TemplateSavedBytes);
        Resources.Memory.TemplateSavedBytes += TemplateSavedBytes - savedBefore;
    }

    // A linear search is enough, because a workflow has few writers. A write that arrives out of order also updates the version, because a
    // replica that had all earlier cells may be missing that write.
    private void TrackLastWrite(Cell cell, long version)
    {
        var seq = cell.Dot.Seq;
        foreach (ref var existing in Writes)
        {
            if (existing.Writer != cell.Dot.Writer) continue;
            existing = existing with { FirstSeq = Math.Min(existing.FirstSeq, seq), Seq = Math.Max(existing.Seq, seq), Version = version };

            // A reissued cell names the node that first wrote it, and that node may not have this writer's new cells.
            if (existing.Node != cell.Node && !cell.IsReissued) existing = existing with { Node = cell.Node };
            return;
        }

        var write = new LastWrite(cell.Dot.Writer, seq, cell.Node, version);
        if (Writes.IsEmpty) (_onlyWrite, _lastWrites) = (write, null);
        else _lastWrites = [.. Writes, write];
    }

    // Returns a task's attempt-end cells from the given attempt on, sorted by generation, attempt and executor.
    private IEnumerable<Cell> AttemptEndCells(int task, int generation, int attempt) => new GSet(_cells, CellKind.AttemptEnd)
        .From(CellPayloads.AttemptEndKey(task, generation, attempt, NodeId.None))
        .TakeWhile(cell => cell.Key.Subkey.A == (ulong)task);

    /// <summary>
    /// Unlinks this workflow from the workflows that have the same placement hash. Returns one of those, or null if there are none.
    /// </summary>
    internal WorkflowCells? LeavePlace()
    {
        if (_nextAtPlace is not { } next) return null;
        var previous = AllAtPlace.Last();
        previous._nextAtPlace = next == previous ? null : next;
        _nextAtPlace = null;
        return next;
    }

    // Returns how many payload bytes the cell adds, after subtracting the cell that it replaces.
    private int GrowthBy(CellPosition position, Cell cell) => cell.Payload.Length - (_cells.At(position)?.Payload.Length ?? 0);

    private bool HasSameKey(WorkflowCells other) =>
        Submission is { Key.Length: > 0 } submission && other.Submission is { } otherSubmission && otherSubmission.Key == submission.Key
            && otherSubmission.Namespace == submission.Namespace && !other.HasReleasedKey;

    private sealed record OriginalSubmission(string Namespace, Blob Definition, Blob Input, Blob? Plan);
}
