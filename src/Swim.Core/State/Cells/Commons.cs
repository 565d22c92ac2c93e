using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <summary>
/// The caches, memory accounting, work budget and history catalog that all buckets of a node share. <c>CellStore</c> has one instance, and
/// passes it to each bucket.
/// </summary>
internal sealed class Commons(int level = LanguageLevel.Spoken, long memoryBytes = MemoryShares.Unbounded, IndexLimits? index = null)
{
    /// <summary>The node's memory limit, divided into size limits and pressure thresholds.</summary>
    public MemoryShares Shares { get; } = new(memoryBytes);

    public PageSource Pages { get; } = new();

    public SharedDefinitions Definitions { get; init; } = new(level, new MemoryShares(memoryBytes).OfDefinitions);

    public ParsedValues Parsed { get; } = new(new MemoryShares(memoryBytes).OfBuffer);

    /// <summary>The workflows that currently cache their cells as objects.</summary>
    public DecodedCells Decoded { get; } = new();

    /// <summary>The current turn's work budget, to which computations on the cells are charged.</summary>
    public CallBudget Budget { get; } = new();

    public HeldMemory Memory { get; } = new();

    public HistoryFiles History => field ??= new(Memory);

    public Loans Loans => field ??= new(this);

    public IndexPages Index => field ??= new(Memory, index ?? new IndexLimits(Shares.OfIndex));

    public MemoryPressure Pressure => Shares.PressureAt(Memory.Bytes);

    public MemoryUse Use => new(Shares, Memory.Bytes, History.ReadBytes, History.FreedBytes);

    /// <summary>True if memory is so short that nothing should be cached that can be recomputed.</summary>
    public bool IsTight => Pressure >= MemoryPressure.Full;

    public InHand InHand { get; } = new();

    /// <summary>
    /// The top-level workflows and schedules that are quarantined because they have crashed or hung this node. Their cells are still stored
    /// and replicated, but the node derives nothing from them.
    /// </summary>
    public SortedSet<WorkflowId> Offenders { get; } = [];

    /// <summary>Accounts for cells that are temporarily in memory outside the buckets. A negative value releases them.</summary>
    public void HoldOutside(long bytes)
    {
        Memory.Add(bytes);
        History.ReadBytes += bytes;
    }
}
