using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// The cells of one bucket, the writes seen, and a digest that is equal on two replicas exactly when their cells are. Cells merge
/// to the greater; a tombstone takes the place of all cells of its workflow, and counts in neither digest nor number.
/// </summary>
public sealed partial class Bucket
{
    private const int PlacesKept = 8;

    private readonly PagedSet<Held> _workflows = new();
    private readonly Dictionary<ulong, WorkflowCells> _byPlace = [];
    private CellPages _pages;
    private (long Cells, long Context, ulong Hash) _signature = (-1, -1, 0);

    /// <summary>An empty bucket that shares no memory with others.</summary>
    public Bucket(int number) : this(number, new Commons())
    {
    }

    internal Bucket(int number, Commons commons)
    {
        (Number, Commons, _pages) = (number, commons, new CellPages(commons.Pages));
        commons.Memory.Add(HeldMemory.OfBucket);
    }

    /// <summary>Its number on the ring.</summary>
    public int Number { get; }

    /// <summary>The writes seen: never ahead of the cells.</summary>
    public DotContext Context { get; } = new();

    /// <summary>The workflows with at least one cell in memory, ascending.</summary>
    public IEnumerable<WorkflowCells> Workflows => _workflows.Select(static held => held.Cells);

    /// <summary>How many of those there are.</summary>
    internal int WorkflowCount => _workflows.Count;

    /// <summary>How many cells there are, sealed ones too.</summary>
    public int CellCount { get; private set; }

    /// <summary>For how many cells there is room in memory.</summary>
    internal int RowCount => _pages.RowCount;

    /// <summary>Counts the changes of its cells since this node started.</summary>
    public long Version { get; private set; }

    /// <summary>The sum of the cells' wide digests modulo 2^128: independent of the order in which they came.</summary>
    public UInt128 Digest { get; private set; }

    /// <summary>Told of each ended task whose winner another end displaces within its generation: the old cell and the new.</summary>
    internal Action<Cell, Cell>? Flipped { get; init; }

    /// <summary>Told of each workflow before its first cell is put, and when it thaws.</summary>
    internal Action<WorkflowCells>? Opened { get; init; }

    /// <summary>What it shares with the other buckets of its node.</summary>
    internal Commons Commons { get; }

    /// <summary>Pays for what is computed from its cells.</summary>
    internal CallBudget Budget => Commons.Budget;

    /// <summary>How many results did not stay, since their task had <see cref="ResultValue.PerTaskMax"/> that come before them.</summary>
    public long CappedCount { get; private set; }

    /// <summary>All cells but tombstones, ascending by key.</summary>
    public IEnumerable<Cell> Cells => Workflows.SelectMany(static workflow => workflow.All);

    /// <summary>All cells, ascending by key.</summary>
    public IEnumerable<Cell> CellsAndTombstones => Forgotten.TombstoneCount == 0 ? Cells : Forgotten.MergeWith(Cells);

    /// <summary>No workflow that was ever in memory here was submitted earlier.</summary>
    internal long OldestMs { get; private set; } = long.MaxValue;

    /// <summary>What was forgotten here, and what must not come back.</summary>
    internal Forgotten Forgotten { get; } = new();

    /// <summary>Null until it has a workflow with a reusable key.</summary>
    internal KeyIndex? Keys { get; set; }

    /// <summary>Entries of writers that were given up until then are not learned: there were too many. Kept in memory.</summary>
    internal HlcTimestamp RelievedTo { get; set; }

    /// <summary>True when there is something to compare with other replicas.</summary>
    public bool IsInUse => CellCount > 0 || !Context.IsEmpty || Forgotten.TombstoneCount > 0 || HasSealed;

    /// <summary>True where it has a low-water mark, which its next owners need even if it is empty.</summary>
    internal bool HasMark => Forgotten.Floor != HlcTimestamp.Zero;

    /// <summary>A signature of cells and writes seen: equal when there is nothing to repair.</summary>
    public ulong Signature()
    {
        // A gap in the context can close without a new cell.
        if (_signature.Cells == Version && _signature.Context == Context.Version) return _signature.Hash;
        var hash = StableHash.Of((ulong)Digest, (ulong)(Digest >> 64), (ulong)CellCount);
        foreach (var (writerId, seq) in Context.Vector) hash = StableHash.Of(writerId, seq, hash);
        foreach (var dot in Context.Cloud) hash = StableHash.Of(dot.Writer, dot.Seq, hash + 1);
        _signature = (Version, Context.Version, hash);
        return hash;
    }

    /// <summary>The cells of a workflow, or null.</summary>
    public WorkflowCells? Find(WorkflowId workflow) =>
        !_byPlace.TryGetValue(workflow.Place, out var one) ? null : one.Id == workflow ? one : one.FindAtPlace(workflow);

    /// <summary>As <see cref="CellsAndTombstones"/>, without the workflows whose writes are all in that context.</summary>
    internal IEnumerable<Cell> CellsBeyond(DotContext seen)
    {
        var cells = Workflows.Where(workflow => !workflow.IsSeenBy(seen)).SelectMany(static workflow => workflow.All);
        return Forgotten.TombstoneCount == 0 ? cells : Forgotten.MergeWith(cells);
    }

    /// <summary>Merges one cell; true when it inflated this replica.</summary>
    public bool Merge(Cell cell) => Merge(cell, isOwn: false);

    /// <summary>The same. Who has written a cell itself will soon read the workflow again.</summary>
    internal bool Merge(Cell cell, bool isOwn)
    {
        if (cell.Key.Kind == CellKind.Tombstone) return Bury(cell);
        if (Forgotten.Find(cell.Key.Workflow) is not null) return false;
        var workflow = Find(cell.Key.Workflow) ?? Open(cell.Key.Workflow);
        if (isOwn) workflow.KeepDecoded();
        using var holding = workflow.TakeInHand();
        if (workflow.ChangeBy(cell) is not var (spot, old, removed)) return false;
        if (removed is not null) CappedCount++;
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

    /// <summary>The workflow that has an idempotency key, or null; <paramref name="place"/> is the key's.</summary>
    public WorkflowId? HolderOf(ulong place, string @namespace, string key)
    {
        var one = _byPlace.GetValueOrDefault(place)?.AtPlace.FirstOrDefault(cells => cells.Submission is { } its && its.Key == key && its.Namespace == @namespace);
        return (one?.IsReplaced == false ? one.SupersededBy : null) ?? one?.Id ?? Forgotten.FirstAt(place);
    }

    /// <summary>It is dropped: its pages are for others, and whoever has it goes on reading.</summary>
    internal void Leave()
    {
        DropPacks();
        foreach (var workflow in Workflows) workflow.Detach();
        _pages.Release();
        _pages = new CellPages(new PageSource());
        foreach (var workflow in Workflows) workflow.OnTaken();
        Commons.Memory.Add(-HeldMemory.OfBucket - ((long)Forgotten.TombstoneCount * HeldMemory.OfTombstone));
    }

    /// <summary>Drops a tombstone; nothing happens where there is none.</summary>
    internal void DropTombstone(WorkflowId workflow)
    {
        if (Forgotten.Find(workflow) is null) return;
        Thaw(workflow.Place);
        TakeOutTombstone(workflow);
    }

    /// <summary>Some of it was lost: nobody knows any more which writes the cells complete, nor that all below the floor is known.</summary>
    internal void LoseKnowledge()
    {
        Context.Clear();
        Forgotten.LoseFloor();
    }

    /// <summary>Every writer that a cell or tombstone here names: of its own write, of the result of a status, of what an attempt was given.</summary>
    internal HashSet<ulong> NamedWriters()
    {
        var named = NamedWriters(CellsAndTombstones);
        if (Sealed is not null) named.UnionWith(Sealed.Sums.Writers);
        return named;
    }

    /// <summary>As above, of some cells that were checked.</summary>
    internal static HashSet<ulong> NamedWriters(IEnumerable<Cell> cells)
    {
        var named = new HashSet<ulong>();
        foreach (var cell in cells) AddNamedWriters(cell, named);
        return named;
    }

    /// <summary>As above, of one such cell.</summary>
    internal static void AddNamedWriters(Cell cell, HashSet<ulong> named)
    {
        named.Add(cell.Dot.Writer);
        if (cell.Key.Kind == CellKind.Status) named.Add(cell.Status.Detail.Result.Writer);
        if (cell.Key.Kind == CellKind.Inputs) named.UnionWith(RunPayloads.Inputs(cell).Inputs.Select(static input => input.Dot.Writer));
    }

    /// <summary>Forgets writers of whom nothing beyond a number was seen and no cell here names a write.</summary>
    internal void Retire(IReadOnlyList<(ulong Writer, ulong UpTo)> entries)
    {
        if (entries.Count == 0) return;
        var named = NamedWriters();
        foreach (var (writer, upTo) in entries.Where(entry => !named.Contains(entry.Writer))) Context.Retire(writer, upTo);
    }

    /// <summary>Takes a workflow out, or gives null where there is none. What its writes were stays seen.</summary>
    internal WorkflowCells? Take(WorkflowId id)
    {
        if (Find(id) is null) return null;
        Thaw(id.Place);
        Version++;
        return TakeOut(id);
    }

    private WorkflowCells? TakeOut(WorkflowId id)
    {
        if (Find(id) is not { } workflow) return null;
        _workflows.Remove(new Held(id.Place, workflow));
        foreach (var cell in workflow.All)
        {
            Digest = unchecked(Digest - cell.WideDigest);
            CellCount--;
        }

        if (_byPlace[id.Place] == workflow && workflow.LeavePlace() is { } other) _byPlace[id.Place] = other;
        else if (_byPlace[id.Place] == workflow) _byPlace.Remove(id.Place);
        else workflow.LeavePlace();
        // While a history is copied, all of it passes through here. Room for that in every bucket would grow with the history.
        if (_byPlace.Capacity > Math.Max(PlacesKept, 4 * _byPlace.Count)) _byPlace.TrimExcess();
        // Its rows are given to others, and whoever has it goes on reading.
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

    /// <summary>Packs its cells into new pages, and returns the old pages to their source.</summary>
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
        return true;
    }

    /// <summary>Takes out one cell. Its write stays seen.</summary>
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

    // The place saves a look into the workflow for nearly every comparison.
    private readonly record struct Held(ulong Place, WorkflowCells Cells) : IComparable<Held>
    {
        public int CompareTo(Held other) => Place != other.Place ? Place.CompareTo(other.Place) : Cells.Id.CompareTo(other.Cells.Id);
    }
}
