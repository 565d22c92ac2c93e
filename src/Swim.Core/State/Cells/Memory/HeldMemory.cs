using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Cells;

/// <summary>
/// Keeps a running estimate of the memory that a node's workflows use, from which the node decides when to archive, throttle or reject
/// work. The constants are estimated sizes in bytes, and a test checks them against the real heap. See docs/internals/state.md.
/// </summary>
/// <remarks>
/// Memory is counted instead of measured, because the heap also contains garbage and the application's objects, and because the simulator
/// must be able to reproduce every decision.
/// </remarks>
internal sealed class HeldMemory
{
    /// <summary>A bucket, with its causal context and its partly used page.</summary>
    public const int OfBucket = 2_500;

    /// <summary>An idle workflow, excluding its cells.</summary>
    public const int OfWorkflow = 720;

    /// <summary>The derived state of a workflow that is running or being read.</summary>
    public const int OfRun = 1_500;

    /// <summary>Each task in that derived state, including its entry in the planner's queue.</summary>
    public const int OfTask = 400;

    /// <summary>The derived state of a workflow method's run, excluding its journal entries, steps and signals.</summary>
    public const int OfJournal = 2_500;

    /// <summary>A job's entry in the queues of its concurrency and rate limits.</summary>
    public const int OfPassage = 1_900;

    /// <summary>A label in the summary of a waiting job, excluding its characters.</summary>
    public const int OfSummaryLabel = 300;

    public const int OfJournalEntry = 220;

    /// <summary>A step of a workflow method's run, excluding its strings.</summary>
    public const int OfStep = 400;

    public const int OfJournalEvent = 250;

    public const int OfTombstone = 350;

    /// <summary>A workflow's entry in the index of reusable keys.</summary>
    public const int OfKeyEntry = 200;

    /// <summary>A page of the archive index, excluding its entries.</summary>
    public const int OfIndexPage = 72;

    // Includes the file's set of buckets, but not its list of blocks.
    private const int OfHistoryFile = 1_200;

    // These three measure what a variant (a definition that differs from a shared one only in labels and keys) adds, excluding the
    // characters of those strings.
    private const int OfVariant = 250;
    private const int OfLabel = 32;
    private const int OfKeyedTask = 330;

    private const int OfRow = 104;
    private const int OfLongPayload = 40;

    private readonly Dictionary<WorkflowId, long> _ofChildren = [];
    private readonly Dictionary<WorkflowDefinition, (int Users, long Bytes)> _definitions = new(ReferenceEqualityComparer.Instance);

    public long Bytes { get; private set; }

    /// <summary>The memory that payload templates save. A restart chooses other templates, and may then need this much more.</summary>
    public long SharedBytes { get; set; }

    /// <summary>Returns the size of a cell that doesn't use a template.</summary>
    public static int Of(Cell cell) => OfRow + OfPayload(cell.Payload.Length);

    public static int OfPayload(int length) => length > CellRow.PayloadBytesMax ? OfLongPayload + length : 0;

    /// <summary>Returns the size of a history file's table of contents, plus one bit for each archive entry.</summary>
    public static int Of(HistoryTable? table) => OfHistoryFile + (table is null ? 0
        : (table.Packs / 8) + (table.FirstPacks.Length * sizeof(int))
            + ((table.BlockEnds.Count + table.Sections.Sum(static section => section.Newest.Count)) * sizeof(long)));

    /// <summary>Returns the memory that all descendants of a top-level workflow use.</summary>
    public long OfChildren(WorkflowId root) => _ofChildren.GetValueOrDefault(root);

    /// <summary>
    /// Adds to the total, or subtracts a negative value. Pass <paramref name="root"/> if the memory belongs to a child workflow.
    /// </summary>
    public void Add(long bytes, WorkflowId? root = null)
    {
        Bytes += bytes;
        if (root is not { } id) return;
        var sum = OfChildren(id) + bytes;
        if (sum == 0) _ofChildren.Remove(id);
        else _ofChildren[id] = sum;
    }

    /// <summary>
    /// Counts one more user of a parsed definition. Workflows with the same document share the definition, so its memory is counted once.
    /// </summary>
    public void Use(WorkflowDefinition definition, ReadOnlySpan<byte> canonical)
    {
        if (definition.Shared is { } shared) Use(shared, canonical);
        if (!_definitions.TryGetValue(definition, out var known))
            Bytes += known.Bytes = definition.Shared is null ? JsonSize.InMemory(canonical) : OwnBytesOf(definition);
        _definitions[definition] = known with { Users = known.Users + 1 };
    }

    public void Release(WorkflowDefinition definition)
    {
        if (definition.Shared is { } shared) Release(shared);
        _definitions.Remove(definition, out var known);
        if (known.Users > 1) _definitions[definition] = known with { Users = known.Users - 1 };
        else Bytes -= known.Bytes;
    }

    private static int OwnBytesOf(WorkflowDefinition variant)
    {
        var bytes = OfVariant + variant.Labels.Sum(static label => OfLabel + (sizeof(char) * label.Length));
        for (var at = 0; at < variant.Tasks.Count; at++)
        {
            if (ReferenceEquals(variant.Tasks[at], variant.Shared!.Tasks[at])) continue;
            var keysLength = variant.Tasks[at].Scheduling.Limits.Sum(static limit => limit.Key.Length);
            bytes += OfKeyedTask + (sizeof(long) * variant.Tasks.Count) + (sizeof(char) * keysLength);
        }

        return bytes;
    }
}
