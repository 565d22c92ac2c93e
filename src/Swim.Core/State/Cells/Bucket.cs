using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// A node's replica of one bucket, which is the unit of ownership and replication. It stores the cells (replicated values) of the bucket's
/// workflows, the causal context (the set of writes seen), and a digest that is equal on two replicas exactly when their cells are equal.
/// </summary>
/// <remarks>
/// Of two cells with the same key, the greater one stays. A tombstone replaces all cells of its workflow, and counts in neither the digest
/// nor the cell count. A bucket only changes memory: <c>CellStore</c> writes the changes to the log.
/// </remarks>
public sealed partial class Bucket
{
    private const int PlacesKept = 8;

    private readonly PagedSet<Held> _workflows = new();

    // One workflow for each placement hash (the first half of a workflow ID). Any others with the same hash are linked to that workflow.
    private readonly Dictionary<ulong, WorkflowCells> _byPlace = [];
    private CellPages _pages;

    // The cached result of `Signature`, with the versions of the cells and the context from which it was computed.
    private (long Cells, long Context, ulong Hash) _signature = (-1, -1, 0);

    /// <summary>Creates an empty bucket that shares no resources with other buckets.</summary>
    public Bucket(int number) : this(number, new Commons())
    {
    }

    internal Bucket(int number, Commons commons)
    {
        (Number, Commons, _pages) = (number, commons, new CellPages(commons.Pages));
        commons.Memory.Add(HeldMemory.OfBucket);
    }

    /// <summary>The bucket's number.</summary>
    public int Number { get; }

    /// <summary>The writes that this replica has seen. The context never contains a write before its cell has been merged.</summary>
    public DotContext Context { get; } = new();

    /// <summary>The workflows that have at least one cell in memory, sorted by ID.</summary>
    public IEnumerable<WorkflowCells> Workflows => _workflows.Select(static held => held.Cells);

    /// <summary>The number of workflows in memory.</summary>
    internal int WorkflowCount => _workflows.Count;

    /// <summary>The number of cells, including archived cells.</summary>
    public int CellCount { get; private set; }

    /// <summary>The number of cells for which memory is allocated.</summary>
    internal int RowCount => _pages.RowCount;

    /// <summary>A counter of the changes to the bucket's cells since this node started.</summary>
    public long Version { get; private set; }

    /// <summary>The sum of the cells' 128-bit digests, modulo 2^128. It doesn't depend on the order in which the cells arrived.</summary>
    public UInt128 Digest { get; private set; }

    /// <summary>
    /// Called with the old and the new status cell when a merge replaces a finished task's outcome within the same generation.
    /// </summary>
    internal Action<Cell, Cell>? Flipped { get; init; }

    /// <summary>Called for each workflow before its first cell is stored, and when the workflow is unarchived.</summary>
    internal Action<WorkflowCells>? Opened { get; init; }

    /// <summary>The caches, memory accounting and other resources that all buckets of the node share.</summary>
    internal Commons Commons { get; }

    /// <summary>The current turn's work budget, to which computations on the cells are charged.</summary>
    internal CallBudget Budget => Commons.Budget;

    /// <summary>
    /// The number of results that were discarded because their task already had <see cref="ResultValue.PerTaskMax"/> better-ranked results.
    /// </summary>
    public long CappedCount { get; private set; }

    /// <summary>All cells in memory except tombstones, sorted by key.</summary>
    public IEnumerable<Cell> Cells => Workflows.SelectMany(static workflow => workflow.All);

    /// <summary>All cells in memory including tombstones, sorted by key.</summary>
    public IEnumerable<Cell> CellsAndTombstones => Forgotten.TombstoneCount == 0 ? Cells : Forgotten.MergeWith(Cells);

    /// <summary>The earliest submission time of any workflow that this instance has had in memory.</summary>
    internal long OldestMs { get; private set; } = long.MaxValue;

    /// <summary>The bucket's tombstones, low-water mark and quarantined cells, which keep deleted workflows from coming back.</summary>
    internal Forgotten Forgotten { get; } = new();

    /// <summary>The index of reusable job keys, or null until a workflow has such a key.</summary>
    internal KeyIndex? Keys { get; set; }

    /// <summary>
    /// Writer IDs that were superseded up to this time aren't added to the context again, because it had too many writers. The value isn't
    /// persisted.
    /// </summary>
    internal HlcTimestamp RelievedTo { get; set; }

    /// <summary>True if the bucket has any state to compare with other replicas.</summary>
    public bool IsInUse => CellCount > 0 || !Context.IsEmpty || Forgotten.TombstoneCount > 0 || HasSealed;

    /// <summary>True if the bucket has a low-water mark, which its next owners need even if the bucket is empty.</summary>
    internal bool HasMark => Forgotten.Floor != HlcTimestamp.Zero;

    /// <summary>Returns a hash of the cells and the causal context. Two replicas with the same signature need no repair.</summary>
    public ulong Signature()
    {
        // The context's version is checked too, because a gap in the context can close without a new cell.
        if (_signature.Cells == Version && _signature.Context == Context.Version) return _signature.Hash;
        var hash = StableHash.Of((ulong)Digest, (ulong)(Digest >> 64), (ulong)CellCount);
        foreach (var (writerId, seq) in Context.Vector) hash = StableHash.Of(writerId, seq, hash);
        foreach (var dot in Context.Cloud) hash = StableHash.Of(dot.Writer, dot.Seq, hash + 1);
        _signature = (Version, Context.Version, hash);
        return hash;
    }

    /// <summary>Returns the cells of a workflow, or null if the workflow isn't in memory.</summary>
    public WorkflowCells? Find(WorkflowId workflow) =>
        !_byPlace.TryGetValue(workflow.Place, out var one) ? null : one.Id == workflow ? one : one.FindAtPlace(workflow);

    /// <summary>Returns <see cref="CellsAndTombstones"/> without the workflows whose writes are all in the given context.</summary>
    internal IEnumerable<Cell> CellsBeyond(DotContext seen)
    {
        var cells = Workflows.Where(workflow => !workflow.IsSeenBy(seen)).SelectMany(static workflow => workflow.All);
        return Forgotten.TombstoneCount == 0 ? cells : Forgotten.MergeWith(cells);
    }

    /// <summary>Merges one cell. Returns true if this replica changed.</summary>
    public bool Merge(Cell cell) => Merge(cell, isOwn: false);

    /// <summary>
    /// Merges one cell. For a local write, the workflow's decoded cells are cached, because the planner will soon read them again.
    /// </summary>
    internal bool Merge(Cell cell, bool isOwn)
    {
        if (cell.Key.Kind == CellKind.Tombstone) return Bury(cell);
        if (Forgotten.Find(cell.Key.Workflow) is not null) return false;
        var workflow = Find(cell.Key.Workflow) ?? Open(cell.Key.Workflow);
        if (isOwn) workflow.KeepDecoded();
        using var holding = workflow.TakeInHand();
        if (workflow.ChangeBy(cell) is not var (spot, old, removed)) return false;
        if (removed is not null) CappedCount++;

        // The cell is a result that ranks too low to be stored.
        if (ReferenceEquals(removed, cell)) return false;
        ThawFor(cell);
        if (old is not null && old.Key.Kind == CellKind.Status && RunOrder.IsFlip(old.Status, cell.Status)) Flipped?.Invoke(old, cell);
        if (cell.Key.Kind == CellKind.Definition) OldestMs = Math.Min(OldestMs, cell.Timestamp.PhysicalMs);
        if (old is null) CellCount++;
        else Digest = unchecked(Digest - old.WideDigest);
        Digest = unchecked(Digest + cell.WideDigest);
        workflow.Charge(HeldMemory.Of(cell) - (old is null ? 0 : HeldMemory.Of(old)));
        workflow.Put(spot, cell, NextVersion());
        if (removed is not null) Remove(workflow, removed);
        return true;
    }

    /// <summary>
    /// Returns the workflow that holds an idempotency key, or null. <paramref name="place"/> is the key's placement hash.
    /// </summary>
    public WorkflowId? HolderOf(ulong place, string @namespace, string key)
    {
        var one = _byPlace.GetValueOrDefault(place)?.AtPlace.FirstOrDefault(cells => cells.Submission is { } its && its.Key == key && its.Namespace == @namespace);
        return (one?.IsReplaced == false ? one.SupersededBy : null) ?? one?.Id ?? Forgotten.FirstAt(place);
    }

    /// <summary>
    /// Releases the memory of a bucket that the store has dropped. Its pages are reused, but existing references to its workflows stay
    /// readable.
    /// </summary>
    internal void Leave()
    {
        DropPacks();
        foreach (var workflow in Workflows) workflow.Detach();
        _pages.Release();
        _pages = new CellPages(new PageSource());
        foreach (var workflow in Workflows) workflow.OnTaken();
        Commons.Memory.Add(-HeldMemory.OfBucket - ((long)Forgotten.TombstoneCount * HeldMemory.OfTombstone));
    }

    /// <summary>Removes a workflow's tombstone, if there is one.</summary>
    internal void DropTombstone(WorkflowId workflow)
    {
        if (Forgotten.Find(workflow) is null) return;
        Thaw(workflow.Place);
        TakeOutTombstone(workflow);
    }

    /// <summary>
    /// Clears the causal context and the low-water mark after some of the bucket's data was lost. Both would otherwise claim that this
    /// replica has cells that it no longer has.
    /// </summary>
    internal void LoseKnowledge()
    {
        Context.Clear();
        Forgotten.LoseFloor();
    }

    /// <summary>
    /// Returns every writer ID that a cell or tombstone refers to: in its own dot, as the result of a status, or as an attempt's input.
    /// </summary>
    internal HashSet<ulong> NamedWriters()
    {
        var named = NamedWriters(CellsAndTombstones);
        if (Sealed is not null) named.UnionWith(Sealed.Sums.Writers);
        return named;
    }

    /// <summary>Returns every writer ID that these validated cells refer to.</summary>
    internal static HashSet<ulong> NamedWriters(IEnumerable<Cell> cells)
    {
        var named = new HashSet<ulong>();
        foreach (var cell in cells) AddNamedWriters(cell, named);
        return named;
    }

    /// <summary>Adds the writer IDs that a validated cell refers to.</summary>
    internal static void AddNamedWriters(Cell cell, HashSet<ulong> named)
    {
        named.Add(cell.Dot.Writer);
        if (cell.Key.Kind == CellKind.Status) named.Add(cell.Status.Detail.Result.Writer);
        if (cell.Key.Kind == CellKind.Inputs) named.UnionWith(RunPayloads.Inputs(cell).Inputs.Select(static input => input.Dot.Writer));
    }

    /// <summary>
    /// Removes writers from the causal context. A writer stays if a cell refers to it, or if a write later than <c>UpTo</c> has been seen.
    /// </summary>
    internal void Retire(IReadOnlyList<(ulong Writer, ulong UpTo)> entries)
    {
        if (entries.Count == 0) return;
        var named = NamedWriters();
        foreach (var (writer, upTo) in entries.Where(entry => !named.Contains(entry.Writer))) Context.Retire(writer, upTo);
    }

    /// <summary>
    /// Removes a workflow and returns its cells, or returns null if it isn't in memory. Its writes stay in the causal context.
    /// </summary>
    internal WorkflowCells? Take(WorkflowId id)
    {
        if (Find(id) is null) return null;
        Thaw(id.Place);
        Version++;
        return TakeOut(id);
    }

    // Removes a workflow from memory. Unlike `RemoveWorkflow`, this neither unarchives its entry nor counts as a change.
    private WorkflowCells? TakeOut(WorkflowId id)
    {
        if (Find(id) is not { } workflow) return null;
        _workflows.Remove(new Held(id.Place, workflow));
        foreach (var cell in workflow.All)
        {
            Digest = unchecked(Digest - cell.WideDigest);
            CellCount--;
        }

        // If the dictionary points to this workflow, another workflow with the same placement hash takes over its dictionary entry.
        if (_byPlace[id.Place] == workflow && workflow.LeavePlace() is { } other) _byPlace[id.Place] = other;
        else if (_byPlace[id.Place] == workflow) _byPlace.Remove(id.Place);
        else workflow.LeavePlace();
        // When a bucket is copied, its whole history passes through this dictionary. Without trimming, the capacity would grow with the
        // history.
        if (_byPlace.Capacity > Math.Max(PlacesKept, 4 * _byPlace.Count)) _byPlace.TrimExcess();
        // The workflow's rows are about to be reused, so it moves to private pages where existing references can still read it.
        workflow.Detach();
        if (_pages.IsSparse) MoveToNewPages();
        workflow.OnTaken();
        return workflow;
    }

    private void TakeOutTombstone(WorkflowId workflow)
    {
        Commons.Memory.Add(-HeldMemory.OfTombstone);
        Forgotten.Drop(workflow);
    }

    /// <summary>Compacts the cells into new pages, and returns the old pages to the pool.</summary>
    internal void MoveToNewPages()
    {
        var pages = _pages.Another();
        foreach (var workflow in Workflows) workflow.MoveTo(pages);
        _pages.Release();
        _pages = pages;
    }

    private bool Bury(Cell tombstone)
    {
        if (Forgotten.Find(tombstone.Key.Workflow) is null) Commons.Memory.Add(HeldMemory.OfTombstone);
        if (!Forgotten.TryBury(tombstone, _isLoading ? Sealed!.Version : Version + 1)) return false;
        if (_isLoading) return true;
        Thaw(tombstone.Key.Workflow.Place);
        Version++;
        Take(tombstone.Key.Workflow);
        if (Assertions.Enabled) Assertions.Check(Find(tombstone.Key.Workflow) is null, "a tombstone replaces all cells of its workflow");
        return true;
    }

    /// <summary>Removes one cell. Its write stays in the causal context.</summary>
    internal void Remove(WorkflowCells workflow, Cell cell)
    {
        workflow.Remove(cell, NextVersion());
        workflow.Charge(-HeldMemory.Of(cell));
        CellCount--;
        Digest = unchecked(Digest - cell.WideDigest);
    }

    private WorkflowCells Open(WorkflowId id)
    {
        Thaw(id.Place);
        var workflow = new WorkflowCells(id, _pages, this);
        _workflows.Put(new Held(id.Place, workflow));
        workflow.Charge(HeldMemory.OfWorkflow);
        if (!_isLoading) Opened?.Invoke(workflow);
        if (!_byPlace.TryAdd(id.Place, workflow)) workflow.ShareWith(_byPlace[id.Place]);
        return workflow;
    }

    // Storing the placement hash inline lets nearly every comparison finish without dereferencing the workflow.
    private readonly record struct Held(ulong Place, WorkflowCells Cells) : IComparable<Held>
    {
        public int CompareTo(Held other) => Place != other.Place ? Place.CompareTo(other.Place) : Cells.Id.CompareTo(other.Cells.Id);
    }
}
