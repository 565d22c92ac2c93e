using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// A node's replica of one bucket, which is the unit of ownership and replication. It stores the cells (replicated values) of the bucket's
/// workflows, the causal context (the set of writes seen), and a digest that is equal on two replicas exactly when their cells are equal.
/// </summary>
/// <remarks>
/// Of two cells with the same key, the greater one stays. A tombstone replaces all cells of its workflow, and counts in neither the digest
/// nor the cell count. A bucket only changes memory: <c>CellStore</c> writes the changes to the log.
/// </remarks>
internal sealed partial class Bucket
{
    private const int PlaceCapacityMin = 8;

    private readonly PagedSet<SortedWorkflow> _workflows = new();

    // One workflow for each placement hash (the first half of a workflow ID). Any others with the same hash are linked to that workflow.
    private readonly Dictionary<ulong, WorkflowCells> _workflowByPlace = [];
    private CellPages _pages;

    // The cached result of `Signature`, with the versions of the cells and the context from which it was computed.
    private (long CellsVersion, long ContextVersion, ulong Hash) _signature = (-1, -1, 0);

    /// <summary>Creates an empty bucket that shares no resources with other buckets.</summary>
    public Bucket(int number) : this(number, new StoreResources())
    {
    }

    internal Bucket(int number, StoreResources resources)
    {
        (Number, Resources, _pages) = (number, resources, new CellPages(resources.Pages));
        resources.Memory.Add(MemoryAccount.PerBucket);
    }

    /// <summary>The bucket's number.</summary>
    public int Number { get; }

    /// <summary>The writes that this replica has seen. The context never contains a write before its cell has been merged.</summary>
    public DotContext Context { get; } = new();

    /// <summary>The workflows that have at least one cell in memory, sorted by ID.</summary>
    public IEnumerable<WorkflowCells> Workflows => _workflows.Select(static item => item.Cells);

    /// <summary>The number of workflows in memory.</summary>
    internal int WorkflowCount => _workflows.Count;

    /// <summary>The number of cells, including archived cells.</summary>
    public int CellCount { get; private set; }

    /// <summary>The estimated memory that the bucket's workflows use.</summary>
    internal long MemoryBytes { get; set; }

    /// <summary>The number of cells for which memory is allocated.</summary>
    internal int RowCount => _pages.RowCount;

    /// <summary>A counter of the changes to the bucket's cells since this node started.</summary>
    public long Version { get; private set; }

    /// <summary>The sum of the cells' 128-bit digests, modulo 2^128. It doesn't depend on the order in which the cells arrived.</summary>
    public UInt128 Digest { get; private set; }

    /// <summary>
    /// Called with the old and the new status cell when a merge replaces a finished task's outcome within the same generation.
    /// </summary>
    internal Action<Cell, Cell>? OutcomeReplaced { get; init; }

    /// <summary>Called for each workflow before its first cell is stored, and when the workflow is unarchived.</summary>
    internal Action<WorkflowCells>? WorkflowOpened { get; init; }

    /// <summary>The caches, memory accounting and other resources that all buckets of the node share.</summary>
    internal StoreResources Resources { get; }

    /// <summary>The current turn's work budget, to which computations on the cells are charged.</summary>
    internal TurnBudget Budget => Resources.Budget;

    /// <summary>
    /// The number of results that were discarded because their task already had <see cref="ResultValue.PerTaskMax"/> better-ranked results.
    /// </summary>
    public long CappedCount { get; private set; }

    /// <summary>All cells in memory except tombstones, sorted by key.</summary>
    public IEnumerable<Cell> Cells => Workflows.SelectMany(static workflow => workflow.All);

    /// <summary>All cells in memory including tombstones, sorted by key.</summary>
    public IEnumerable<Cell> CellsAndTombstones => Tombstones.Count == 0 ? Cells : Tombstones.InterleaveWith(Cells);

    /// <summary>The earliest submission time of any workflow that this instance has had in memory.</summary>
    internal long OldestSubmissionMs { get; private set; } = long.MaxValue;

    /// <summary>The bucket's tombstones, low-water mark and quarantined cells, which keep deleted workflows from coming back.</summary>
    internal TombstoneTable Tombstones { get; } = new();

    /// <summary>The index of reusable job keys, or null until a workflow has such a key.</summary>
    internal KeyIndex? ReusableKeys { get; set; }

    /// <summary>The index of the job keys of the continuations in memory, or null until there is one.</summary>
    internal KeyIndex? ContinuationKeys { get; set; }

    /// <summary>
    /// The cutoff for writer IDs that were removed because the causal context had too many. An ID that its node replaced at or before this
    /// time isn't added to the context again. The value isn't persisted.
    /// </summary>
    internal HlcTimestamp WritersRetiredUpTo { get; set; }

    /// <summary>True if the bucket has any state to compare with other replicas.</summary>
    public bool IsInUse => CellCount > 0 || !Context.IsEmpty || Tombstones.Count > 0 || HasArchivedEntries;

    /// <summary>True if the bucket has a low-water mark, which its next owners need even if the bucket is empty.</summary>
    internal bool HasLowWaterMark => Tombstones.LowWaterMark != HlcTimestamp.Zero;

    /// <summary>Returns a hash of the cells and the causal context. Two replicas with the same signature need no repair.</summary>
    public ulong Signature()
    {
        // The context's version is checked too, because a gap in the context can close without a new cell.
        if (_signature.CellsVersion == Version && _signature.ContextVersion == Context.Version) return _signature.Hash;
        var hash = StableHash.Of((ulong)Digest, (ulong)(Digest >> 64), (ulong)CellCount);
        foreach (var (writerId, seq) in Context.Vector) hash = StableHash.Of(writerId, seq, hash);
        foreach (var dot in Context.Cloud) hash = StableHash.Of(dot.Writer, dot.Seq, hash + 1);
        _signature = (Version, Context.Version, hash);
        return hash;
    }

    /// <summary>Returns the cells of a workflow, or null if the workflow isn't in memory.</summary>
    public WorkflowCells? Find(WorkflowId workflow) =>
        !_workflowByPlace.TryGetValue(workflow.Place, out var candidate)
            ? null
            : candidate.Id == workflow ? candidate : candidate.FindAtPlace(workflow);

    /// <summary>Returns <see cref="CellsAndTombstones"/> without the workflows whose writes are all in the given context.</summary>
    internal IEnumerable<Cell> CellsNotSeenBy(DotContext seen)
    {
        var cells = Workflows.Where(workflow => !workflow.IsSeenBy(seen)).SelectMany(static workflow => workflow.All);
        return Tombstones.Count == 0 ? cells : Tombstones.InterleaveWith(cells);
    }

    /// <summary>Merges one cell. Returns true if this replica changed.</summary>
    public bool Merge(Cell cell) => Merge(cell, isLocal: false);

    /// <summary>
    /// Merges one cell. For a local write, the workflow's decoded cells are cached, because the planner will soon read them again.
    /// </summary>
    internal bool Merge(Cell cell, bool isLocal)
    {
        if (cell.Key.Kind == CellKind.Tombstone) return ApplyTombstone(cell);
        if (Tombstones.Find(cell.Key.Workflow) is not null) return false;
        var workflow = Find(cell.Key.Workflow) ?? AddWorkflow(cell.Key.Workflow);
        if (isLocal) workflow.CacheDecodedCells();
        using var scope = workflow.BeginWorkScope();
        if (DroppedAttempts.Covers(workflow, cell.Key)) return false;

        // The result is null if the stored cell wins. `removed` is a task result that must go because the task has too many.
        if (workflow.ComputeMerge(cell) is not var (position, replaced, removed)) return false;
        if (removed is not null) CappedCount++;

        // The cell is a result that ranks too low to be stored.
        if (ReferenceEquals(removed, cell)) return false;
        UnarchiveAffectedBy(cell);
        if (replaced is not null && replaced.Key.Kind == CellKind.Status && ResultOrder.ReplacesOutcome(replaced.Status, cell.Status))
            OutcomeReplaced?.Invoke(replaced, cell);
        if (cell.Key.Kind == CellKind.Definition) OldestSubmissionMs = Math.Min(OldestSubmissionMs, cell.Timestamp.PhysicalMs);
        if (replaced is null) CellCount++;
        else Digest = unchecked(Digest - replaced.WideDigest);
        Digest = unchecked(Digest + cell.WideDigest);
        workflow.ChargeMemory(MemoryAccount.SizeOf(cell) - (replaced is null ? 0 : MemoryAccount.SizeOf(replaced)));
        workflow.Put(position, cell, NextVersion());
        if (removed is not null) RemoveCell(workflow, removed);
        if (cell.Key.Kind == CellKind.DroppedAttempts)
        {
            foreach (var covered in DroppedAttempts.FindCovered(workflow, cell)) RemoveCell(workflow, covered);
        }

        return true;
    }

    /// <summary>
    /// Returns the workflow that holds an idempotency key, or null. That can be a deleted workflow, because a key stays taken while its
    /// tombstone exists. <paramref name="place"/> is the key's placement hash.
    /// </summary>
    public WorkflowId? HolderOf(ulong place, string @namespace, string key)
    {
        var candidate =
            _workflowByPlace.GetValueOrDefault(place)?.AllAtPlace.FirstOrDefault(
                cells => cells.Submission is { } submission && submission.Key == key && submission.Namespace == @namespace
                    && !cells.HasReleasedKey);

        // If conflicting workflows were submitted with the key, `SupersededBy` names the winner.
        return (candidate?.IsReplaced == false ? candidate.SupersededBy : null) ?? candidate?.Id ?? Tombstones.KeyHolderAt(place);
    }

    /// <summary>
    /// Releases the memory of a bucket that the store has dropped. Its pages are reused, but existing references to its workflows stay
    /// readable.
    /// </summary>
    internal void OnDropped()
    {
        DropArchive();
        foreach (var workflow in Workflows) workflow.Detach();
        _pages.Release();
        _pages = new CellPages(new CellPagePool());
        foreach (var workflow in Workflows) workflow.OnRemoved();
        Resources.Memory.Add(-MemoryAccount.PerBucket - ((long)Tombstones.Count * MemoryAccount.PerTombstone));
    }

    /// <summary>Removes a workflow's tombstone, if there is one.</summary>
    internal void DropTombstone(WorkflowId workflow)
    {
        if (Tombstones.Find(workflow) is null) return;
        Unarchive(workflow.Place);
        EvictTombstone(workflow);
    }

    /// <summary>
    /// Clears the causal context and the low-water mark after some of the bucket's data was lost. Both would otherwise claim that this
    /// replica has cells that it no longer has.
    /// </summary>
    internal void ResetAfterDataLoss()
    {
        Context.Clear();
        Tombstones.ResetLowWaterMark();
    }

    /// <summary>
    /// Returns every writer ID that a cell or tombstone refers to: in its own dot, as the result of a status, or as an attempt's input.
    /// </summary>
    internal HashSet<ulong> ReferencedWriters()
    {
        var referenced = ReferencedWriters(CellsAndTombstones);
        if (Archive is not null) referenced.UnionWith(Archive.Totals.Writers);
        return referenced;
    }

    /// <summary>Returns every writer ID that these validated cells refer to.</summary>
    internal static HashSet<ulong> ReferencedWriters(IEnumerable<Cell> cells)
    {
        var referenced = new HashSet<ulong>();
        foreach (var cell in cells) AddReferencedWriters(cell, referenced);
        return referenced;
    }

    /// <summary>Adds the writer IDs that a validated cell refers to.</summary>
    internal static void AddReferencedWriters(Cell cell, ICollection<ulong> referenced)
    {
        referenced.Add(cell.Dot.Writer);
        if (cell.IsReissued) return;
        if (cell.Key.Kind == CellKind.Status) referenced.Add(cell.Status.Detail.Result.Writer);
        if (cell.Key.Kind != CellKind.Inputs) return;
        foreach (var input in RunPayloads.Inputs(cell).Inputs) referenced.Add(input.Dot.Writer);
    }

    /// <summary>
    /// Removes writers from the causal context. A writer stays if a cell refers to it, or if a write later than <c>UpTo</c> has been seen.
    /// </summary>
    internal void RetireWriters(IReadOnlyList<(ulong Writer, ulong UpTo)> entries)
    {
        if (entries.Count == 0) return;
        var referenced = ReferencedWriters();
        foreach (var (writer, upTo) in entries.Where(entry => !referenced.Contains(entry.Writer))) Context.Retire(writer, upTo);
    }

    /// <summary>
    /// Removes a workflow and returns its cells, or returns null if it isn't in memory. Its writes stay in the causal context.
    /// </summary>
    internal WorkflowCells? RemoveWorkflow(WorkflowId id)
    {
        if (Find(id) is not { } workflow) return null;
        Unarchive(id.Place);
        Version++;
        SubtractFromTotals(workflow);
        EvictWorkflow(workflow);
        return workflow;
    }

    private void SubtractFromTotals(WorkflowCells workflow)
    {
        foreach (var cell in workflow.All)
        {
            Digest = unchecked(Digest - cell.WideDigest);
            CellCount--;
        }
    }

    // Removes a workflow from memory. Unlike `RemoveWorkflow`, this neither unarchives its entry nor changes the version and the totals.
    private void EvictWorkflow(WorkflowCells workflow)
    {
        var id = workflow.Id;
        _workflows.Remove(new SortedWorkflow(id.Place, workflow));

        // If the dictionary points to this workflow, another workflow with the same placement hash takes over its dictionary entry.
        if (_workflowByPlace[id.Place] == workflow && workflow.LeavePlace() is { } other) _workflowByPlace[id.Place] = other;
        else if (_workflowByPlace[id.Place] == workflow) _workflowByPlace.Remove(id.Place);
        else workflow.LeavePlace();
        // When a bucket is copied, its whole history passes through this dictionary. Without trimming, the capacity would grow with the
        // history.
        if (_workflowByPlace.Capacity > Math.Max(PlaceCapacityMin, 4 * _workflowByPlace.Count)) _workflowByPlace.TrimExcess();
        // The workflow's rows are about to be reused, so it moves to detached pages where existing references can still read it.
        workflow.Detach();
        if (_pages.IsSparse) MoveToNewPages();
        workflow.OnRemoved();
    }

    private void EvictTombstone(WorkflowId workflow)
    {
        Resources.Memory.Add(-MemoryAccount.PerTombstone);
        Tombstones.Drop(workflow);
    }

    /// <summary>Compacts the cells into new pages, and returns the old pages to the pool.</summary>
    internal void MoveToNewPages()
    {
        var pages = _pages.CreateEmpty();
        foreach (var workflow in Workflows) workflow.MoveTo(pages);
        _pages.Release();
        _pages = pages;
    }

    private bool ApplyTombstone(Cell tombstone)
    {
        if (Tombstones.Find(tombstone.Key.Workflow) is null) Resources.Memory.Add(MemoryAccount.PerTombstone);
        if (!Tombstones.TryAdd(tombstone, _isLoading ? Archive!.Version : Version + 1)) return false;
        if (_isLoading) return true;
        Unarchive(tombstone.Key.Workflow.Place);
        if (CancellationRecord.CancelledKeyOf(tombstone) is { } keyPlace) TryWakeAt(keyPlace);
        Version++;
        RemoveWorkflow(tombstone.Key.Workflow);
        if (Assertions.Enabled) Assertions.Check(Find(tombstone.Key.Workflow) is null, "a tombstone replaces all cells of its workflow");
        return true;
    }

    /// <summary>Removes one cell. Its write stays in the causal context.</summary>
    internal void RemoveCell(WorkflowCells workflow, Cell cell)
    {
        workflow.Remove(cell, NextVersion());
        workflow.ChargeMemory(-MemoryAccount.SizeOf(cell));
        CellCount--;
        Digest = unchecked(Digest - cell.WideDigest);
    }

    private WorkflowCells AddWorkflow(WorkflowId id)
    {
        Unarchive(id.Place);
        var workflow = new WorkflowCells(id, _pages, this);
        _workflows.Put(new SortedWorkflow(id.Place, workflow));
        workflow.ChargeMemory(MemoryAccount.PerWorkflow);
        if (!_isLoading) WorkflowOpened?.Invoke(workflow);
        if (!_workflowByPlace.TryAdd(id.Place, workflow)) workflow.JoinPlace(_workflowByPlace[id.Place]);
        return workflow;
    }

    // Storing the placement hash inline lets nearly every comparison finish without dereferencing the workflow.
    private readonly record struct SortedWorkflow(ulong Place, WorkflowCells Cells) : IComparable<SortedWorkflow>
    {
        public int CompareTo(SortedWorkflow other) =>
            Place != other.Place ? Place.CompareTo(other.Place) : Cells.Id.CompareTo(other.Cells.Id);
    }
}
