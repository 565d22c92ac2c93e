using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Keeps a running estimate of the memory that a node's workflows use, from which the node decides when to archive, throttle or reject
/// work. The constants are estimated sizes in bytes, and a test checks them against the real heap. See docs/internals/state.md.
/// </summary>
/// <remarks>
/// Memory is counted instead of measured, because the heap also contains garbage and the application's objects, and because the simulator
/// must be able to reproduce every decision.
/// </remarks>
internal sealed class MemoryAccount
{
    /// <summary>A bucket, with its causal context and its partly used page.</summary>
    public const int PerBucket = 2_500;

    /// <summary>An idle workflow, excluding its cells.</summary>
    public const int PerWorkflow = 720;

    /// <summary>The derived state of a workflow that is running or being read.</summary>
    public const int PerRun = 1_500;

    /// <summary>Each task in that derived state, including its entry in the planner's queue.</summary>
    public const int PerTask = 400;

    /// <summary>The derived state of a workflow method's run, excluding its journal entries, steps and signals.</summary>
    public const int PerJournal = 2_500;

    /// <summary>A job's entry in the queues of its concurrency and rate limits.</summary>
    public const int PerPermitRequest = 1_900;

    /// <summary>A label in the summary of a waiting job, excluding its characters.</summary>
    public const int PerSummaryLabel = 300;

    public const int PerJournalEntry = 220;

    /// <summary>A step of a workflow method's run, excluding its strings.</summary>
    public const int PerStep = 400;

    public const int PerJournalEvent = 250;

    public const int PerTombstone = 350;

    /// <summary>A workflow's entry in the index of reusable keys.</summary>
    public const int PerKeyEntry = 200;

    /// <summary>A page of the archive index, excluding its entries.</summary>
    public const int PerIndexPage = 72;

    // Includes the file's set of buckets, but not its list of blocks.
    private const int PerHistoryFile = 1_200;

    // These three measure what a variant (a definition that differs from a shared one only in labels and keys) adds, excluding the
    // characters of those strings.
    private const int PerVariant = 250;
    private const int PerLabel = 32;
    private const int PerKeyedTask = 330;

    private const int PerRow = 104;
    private const int PerLongPayload = 40;

    private readonly Dictionary<WorkflowId, long> _descendantBytesByRoot = [];
    private readonly Dictionary<WorkflowDefinition, (int Users, long Bytes)> _usageByDefinition = new(ReferenceEqualityComparer.Instance);

    public long Bytes { get; private set; }

    /// <summary>
    /// The memory that is saved by storing payloads as differences from templates (see <c>PayloadTemplates</c>). A restart chooses other
    /// templates, and may then need this much more.
    /// </summary>
    public long TemplateSavedBytes { get; set; }

    /// <summary>Returns the size of a cell that doesn't use a template.</summary>
    public static int SizeOf(Cell cell) => PerRow + SizeOfPayload(cell.Payload.Length);

    public static int SizeOfPayload(int length) => length > CellRow.PayloadBytesMax ? PerLongPayload + length : 0;

    /// <summary>Returns the size of a history file's table of contents, plus one bit for each archive entry.</summary>
    public static int SizeOf(HistoryTable? table) => PerHistoryFile + (table is null ? 0
        : (table.EntryCount / 8) + (table.FirstOrdinals.Length * sizeof(int))
            + ((table.BlockEnds.Count + table.Sections.Sum(static section => section.NewestByBlock.Count)) * sizeof(long)));

    /// <summary>Returns the memory that all descendants of a top-level workflow use.</summary>
    public long DescendantBytesOf(WorkflowId root) => _descendantBytesByRoot.GetValueOrDefault(root);

    /// <summary>
    /// Adds to the total, or subtracts a negative value. Pass <paramref name="root"/> if the memory belongs to a child workflow.
    /// </summary>
    public void Add(long bytes, WorkflowId? root = null)
    {
        Bytes += bytes;
        if (root is not { } id) return;
        var sum = DescendantBytesOf(id) + bytes;
        if (sum == 0) _descendantBytesByRoot.Remove(id);
        else _descendantBytesByRoot[id] = sum;
    }

    /// <summary>
    /// Counts one more user of a parsed definition. Workflows with the same document share the definition, so its memory is counted once.
    /// </summary>
    public void Retain(WorkflowDefinition definition, ReadOnlySpan<byte> canonical)
    {
        if (definition.Shared is { } shared) Retain(shared, canonical);
        if (!_usageByDefinition.TryGetValue(definition, out var usage))
            Bytes += usage.Bytes = definition.Shared is null ? JsonSize.InMemory(canonical) : SizeOfVariant(definition);
        _usageByDefinition[definition] = usage with { Users = usage.Users + 1 };
    }

    public void Release(WorkflowDefinition definition)
    {
        if (definition.Shared is { } shared) Release(shared);
        _usageByDefinition.Remove(definition, out var usage);
        if (usage.Users > 1) _usageByDefinition[definition] = usage with { Users = usage.Users - 1 };
        else Bytes -= usage.Bytes;
    }

    private static int SizeOfVariant(WorkflowDefinition variant)
    {
        var bytes = PerVariant + variant.Labels.Sum(static label => PerLabel + (sizeof(char) * label.Length));
        for (var index = 0; index < variant.Tasks.Count; index++)
        {
            if (ReferenceEquals(variant.Tasks[index], variant.Shared!.Tasks[index])) continue;
            var keysLength = variant.Tasks[index].Scheduling.Limits.Sum(static limit => limit.Key.Length);
            bytes += PerKeyedTask + (sizeof(long) * variant.Tasks.Count) + (sizeof(char) * keysLength);
        }

        return bytes;
    }
}
