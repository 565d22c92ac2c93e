using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <summary>What all buckets of a node share.</summary>
internal sealed class Commons(int level = LanguageLevel.Spoken, long memoryBytes = MemoryShares.Unbounded, IndexLimits? index = null)
{
    public MemoryShares Shares { get; } = new(memoryBytes);

    public PageSource Pages { get; } = new();

    public SharedDefinitions Definitions { get; init; } = new(level, new MemoryShares(memoryBytes).OfDefinitions);

    public ParsedValues Parsed { get; } = new(new MemoryShares(memoryBytes).OfBuffer);

    public DecodedCells Decoded { get; } = new();

    /// <summary>Pays for what is computed from the cells.</summary>
    public CallBudget Budget { get; } = new();

    public HeldMemory Memory { get; } = new();

    public HistoryFiles History => field ??= new(Memory);

    public Loans Loans => field ??= new(this);

    public IndexPages Index => field ??= new(Memory, index ?? new IndexLimits(Shares.OfIndex));

    public MemoryPressure Pressure => Shares.PressureAt(Memory.Bytes);

    public MemoryUse Use => new(Shares, Memory.Bytes, History.ReadBytes, History.FreedBytes);

    /// <summary>True while nothing is to be kept that can be made again.</summary>
    public bool IsTight => Pressure >= MemoryPressure.Full;

    public InHand InHand { get; } = new();

    /// <summary>
    /// The top-level workflows and schedules that are set aside because they stopped this node. Their cells are stored and passed on, and
    /// nothing is made of them.
    /// </summary>
    public SortedSet<WorkflowId> Offenders { get; } = [];

    /// <summary>Counts cells that are in memory outside the buckets for a moment, or counts them no longer.</summary>
    public void HoldOutside(long bytes)
    {
        Memory.Add(bytes);
        History.ReadBytes += bytes;
    }
}
