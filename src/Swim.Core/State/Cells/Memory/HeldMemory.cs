using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Cells;

/// <summary>
/// How much memory the workflows of a node take. It is counted, not measured: the heap also has garbage and an application's objects,
/// and the simulator must replay the decisions. A test holds the prices to the real heap. Design: docs/internals/state.md.
/// </summary>
internal sealed class HeldMemory
{
    /// <summary>A bucket with its context and its partly used page.</summary>
    public const int OfBucket = 2_500;

    /// <summary>A workflow at rest, beside its cells.</summary>
    public const int OfWorkflow = 720;

    /// <summary>The derived state of a workflow that runs, or that somebody looks at.</summary>
    public const int OfRun = 1_500;

    /// <summary>Each task of such a workflow, with its place in the planner's queue.</summary>
    public const int OfTask = 400;

    /// <summary>What is derived and kept for the run of a workflow method, beside its entries, steps and events.</summary>
    public const int OfJournal = 2_500;

    /// <summary>The place of a job in the lines of its limits.</summary>
    public const int OfPassage = 1_900;

    /// <summary>A label that the summary of a waiting job keeps, beside its characters.</summary>
    public const int OfSummaryLabel = 300;

    public const int OfJournalEntry = 220;

    /// <summary>A step of such a run, beside its texts.</summary>
    public const int OfStep = 400;

    public const int OfJournalEvent = 250;

    public const int OfTombstone = 350;

    /// <summary>The entry of a workflow in the index of reusable keys.</summary>
    public const int OfKeyEntry = 200;

    /// <summary>A page of the index of packs, beside its entries.</summary>
    public const int OfIndexPage = 72;

    // With the set of its buckets, and without its blocks.
    private const int OfHistoryFile = 1_200;

    // These are what a definition has beside the one that it shares, without the characters of its labels and keys.
    private const int OfVariant = 250;
    private const int OfLabel = 32;
    private const int OfKeyedTask = 330;

    private const int OfRow = 104;
    private const int OfLongPayload = 40;

    private readonly Dictionary<WorkflowId, long> _ofChildren = [];
    private readonly Dictionary<WorkflowDefinition, (int Users, long Bytes)> _definitions = new(ReferenceEqualityComparer.Instance);

    public long Bytes { get; private set; }

    /// <summary>What templates save. A restart chooses other templates, and may then need this much more.</summary>
    public long SharedBytes { get; set; }

    /// <summary>A cell that shares nothing with a template.</summary>
    public static int Of(Cell cell) => OfRow + OfPayload(cell.Payload.Length);

    public static int OfPayload(int length) => length > CellRow.PayloadBytesMax ? OfLongPayload + length : 0;

    /// <summary>A history file's table, and a bit for each pack.</summary>
    public static int Of(HistoryTable? table) => OfHistoryFile + (table is null ? 0
        : (table.Packs / 8) + (table.FirstPacks.Length * sizeof(int))
            + ((table.BlockEnds.Count + table.Sections.Sum(static section => section.Newest.Count)) * sizeof(long)));

    /// <summary>What the children of a top-level workflow take, and theirs.</summary>
    public long OfChildren(WorkflowId root) => _ofChildren.GetValueOrDefault(root);

    /// <summary>More is held, or less. <paramref name="root"/> is given for what belongs to a child.</summary>
    public void Add(long bytes, WorkflowId? root = null)
    {
        Bytes += bytes;
        if (root is not { } id) return;
        var sum = OfChildren(id) + bytes;
        if (sum == 0) _ofChildren.Remove(id);
        else _ofChildren[id] = sum;
    }

    /// <summary>One more workflow uses a definition. Those of one document share it, and it counts once.</summary>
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
