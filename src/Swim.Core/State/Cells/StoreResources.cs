using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The caches, memory accounting, work budget and history catalog that all buckets of a node share. <c>CellStore</c> has one instance, and
/// passes it to each bucket.
/// </summary>
internal sealed class StoreResources(
    int level = ClusterVersion.Latest, long memoryBytes = MemoryShares.Unbounded, IndexLimits? indexLimits = null)
{
    /// <summary>The node's memory limit, divided into size limits and pressure thresholds.</summary>
    public MemoryShares Shares { get; } = new(memoryBytes);

    public CellPagePool Pages { get; } = new();

    public DefinitionCache Definitions { get; init; } = new(level, new MemoryShares(memoryBytes).DefinitionCacheMax);

    public ParsedValueCache ParsedValues { get; } = new(new MemoryShares(memoryBytes).OfBuffer);

    /// <summary>The workflows that currently cache their cells as objects.</summary>
    public DecodedCellCache DecodedCells { get; } = new();

    /// <summary>The submission that was decoded last, and its workflow. A summary row needs it several times.</summary>
    public (WorkflowCells? Workflow, DefinitionValue? Value) LastSubmission { get; set; }

    /// <summary>The current turn's work budget, to which computations on the cells are charged.</summary>
    public TurnBudget Budget { get; } = new();

    public MemoryAccount Memory { get; } = new();

    public HistoryCatalog History => field ??= new(Memory);

    public RemovalTracker Removals { get; } = new();

    /// <summary>The sensitive paths that workers have declared, or null if the store's system bucket isn't in use.</summary>
    public DeclaredMarkTable? Marks { get; set; }

    public PinnedPayloads PinnedPayloads => field ??= new(this);

    public IndexPageStore IndexPages => field ??= new(Memory, indexLimits ?? new IndexLimits(Shares.ArchiveIndexMax));

    public MemoryPressure Pressure => Shares.PressureAt(Memory.Bytes);

    public MemoryUsage Usage => new(Shares, Memory.Bytes, History.TransientBytes, History.FreedBytes);

    /// <summary>True if memory is so short that nothing should be cached that can be recomputed.</summary>
    public bool IsMemoryFull => Pressure >= MemoryPressure.Full;

    /// <summary>Tracks the workflow that the core is working on, so that a hang or crash can be attributed to it.</summary>
    public InHand CurrentWork { get; } = new();

    /// <summary>
    /// The top-level workflows and schedules that are quarantined because they have crashed or hung this node. Their cells are still stored
    /// and replicated, but the node derives nothing from them.
    /// </summary>
    public SortedSet<WorkflowId> QuarantinedRoots { get; } = [];

    /// <summary>Accounts for cells that are temporarily in memory outside the buckets. A negative value releases them.</summary>
    public void ChargeTransient(long bytes)
    {
        Memory.Add(bytes);
        History.TransientBytes += bytes;
    }
}
