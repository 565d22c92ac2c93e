using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <content>
/// The part of <c>WorkflowCells</c> that tracks the workflow's position in a tree of parent and child workflows, its phase, and its
/// signals. These values are cached as the cells arrive.
/// </content>
internal sealed partial class WorkflowCells
{
    // Most workflows need none of this state, so it costs them only one null reference.
    private ExtraState? _extras;

    /// <summary>The bucket that stores this workflow, and therefore its whole tree.</summary>
    internal Bucket? OwningBucket { get; }

    /// <summary>The links to the parent and the root, or null for a top-level workflow.</summary>
    internal Lineage? Lineage => _extras?.Lineage;

    /// <summary>
    /// The parent workflow. It is null for a top-level workflow, while the parent's submission is incomplete on this node, and if the
    /// lineage is invalid.
    /// </summary>
    internal WorkflowCells? Parent =>
        Lineage is { } lineage && FindRelative(lineage.Parent) is { } parent && LineageValidator.IsValidParent(lineage, parent)
            ? parent
            : null;

    /// <summary>The top-level workflow of the tree, or null while its submission is incomplete on this node.</summary>
    internal WorkflowCells? Root => Lineage is not { } lineage ? this : FindRelative(lineage.Root) is { Lineage: null } root ? root : null;

    /// <summary>The ID of the tree's top-level workflow.</summary>
    internal WorkflowId RootId => Lineage?.Root ?? Id;

    /// <summary>The highest-ranked of the workflow's <c>PhaseEntered</c> cells, or null if it has none.</summary>
    internal PhaseEntry? EnteredPhase => _extras?.EnteredPhase;

    /// <summary>Why the workflow's tasks are being stopped, or <c>None</c>.</summary>
    internal StopCause Cause => EnteredPhase?.Cause ?? (Phase == WorkflowPhase.Active ? StopCause.None : StopCause.Cancelled);

    internal int EventCount => _extras?.EventCount ?? 0;

    /// <summary>
    /// True if this is a run of a workflow method that has started, which means that a quorum has confirmed a journal entry.
    /// </summary>
    internal bool HasCommittedEntry => _extras?.HasCommittedEntry == true;

    /// <summary>How many times the workflow has been reopened after it finished.</summary>
    internal int Generation => _extras?.Generation ?? 0;

    /// <summary>True if any task of the workflow has been retried manually.</summary>
    internal bool HasRetries => _extras?.HasRetries == true;

    /// <summary>True if a planner has stored whether a saga nested in this workflow is kept or rolled back.</summary>
    internal bool HasSagaVerdicts => _extras?.HasSagaVerdicts == true;

    /// <summary>
    /// True while nothing in the workflow's tree may start. A cancellation or timeout ends the pause, so that <c>finally</c> tasks can run.
    /// </summary>
    internal bool IsPaused => _extras is not null && Root is { _extras.IsPaused: true, Phase: WorkflowPhase.Active };

    // True if the definition is a child's, and the lineage cell hasn't arrived yet.
    private bool IsMissingLineage =>
        Lineage is null && FirstChunkOf(Submission!.Definition) is { } head && CanonicalWorkflow.IsChild(head.Span);

    // The ID is derived from the lineage, so a different lineage can't be valid. Once the definition has been parsed, the workflow keeps
    // its position in the tree, whatever is merged later.
    private bool CanSetLineage => !_wasEverParsed;

    /// <summary>Returns another workflow in the same bucket, or null unless this node has and can parse its definition.</summary>
    internal WorkflowCells? FindRelative(WorkflowId id) => OwningBucket?.Find(id) is { Definition: not null } cells ? cells : null;

    /// <summary>Returns the cells of a kind, starting at <paramref name="first"/>, whose subkeys have the same first number.</summary>
    internal IEnumerable<Cell> CellsFrom(CellKind kind, Subkey first) =>
        new GSet(_cells, kind).From(first).TakeWhile(cell => cell.Key.Subkey.A == first.A);

    private void UpdateExtras(Cell cell, bool isNew)
    {
        switch (cell.Key.Kind)
        {
            case CellKind.Definition: CacheOptions(cell); break;
            case CellKind.Released: (_extras ??= new()).IsReleased = true; break;
            case CellKind.Lineage when CanSetLineage: SetLineage(CellPayloads.Read(cell, Lineage.Read)); break;
            case CellKind.Event when isNew: (_extras ??= new()).EventCount++; break;
            case CellKind.PhaseEntered: EnterPhase(ReadPhaseEntry(cell)); break;
            case CellKind.CommitMarker: (_extras ??= new()).HasCommittedEntry = true; break;
            case CellKind.SagaVerdict: (_extras ??= new()).HasSagaVerdicts = true; break;
            case CellKind.Reopened: (_extras ??= new()).HasRetries = true; break;
            case CellKind.Paused:
                (_extras ??= new()).IsPaused =
                CellPayloads.Read(cell, static (ref reader) => reader.ReadBoolean()); break;
            default: break;
        }
    }

    private static PhaseEntry ReadPhaseEntry(Cell cell) => CellPayloads.Read(cell, (ref reader) => PhaseEntry.Read(cell, ref reader));

    // Cells that arrived before the lineage are charged again, so that they count toward the tree's memory.
    private void SetLineage(Lineage lineage)
    {
        var bytes = _memoryBytes;
        ChargeMemory(-bytes);
        (_extras ??= new()).Lineage = lineage;
        ChargeMemory(bytes);
    }

    private void EnterPhase(PhaseEntry entry)
    {
        _extras ??= new();
        _extras.Generation = Math.Max(_extras.Generation, entry.Generation);
        if (EnteredPhase is null || entry.Rank.CompareTo(EnteredPhase.Rank) >= 0) _extras.EnteredPhase = entry;
    }

    // The cached state that only some workflows have.
    private sealed class ExtraState
    {
        public Lineage? Lineage { get; set; }

        public PhaseEntry? EnteredPhase { get; set; }

        /// <summary>The submission as it was first parsed. It is null unless a later cell has contradicted it.</summary>
        public OriginalSubmission? Original { get; set; }

        public int OutputTailBytes { get; set; }

        public int Generation { get; set; }

        public int EventCount { get; set; }

        public bool HasCommittedEntry { get; set; }

        public bool HasSagaVerdicts { get; set; }

        public bool HasRetries { get; set; }

        public bool IsPaused { get; set; }

        /// <summary>The placement hash of the workflow's job key if that key is reusable, and otherwise null.</summary>
        public ulong? ReusableKey { get; set; }

        /// <summary>The placement hash of a continuation's job key, and otherwise 0.</summary>
        public ulong ContinuationKey { get; set; }

        public bool IsContinuation { get; set; }

        /// <summary>True once a continuation no longer waits for its parent.</summary>
        public bool IsReleased { get; set; }

        public bool IsSuccessor { get; set; }

        public bool HasFailureHandler { get; set; }

        public bool IsKeyGuarded { get; set; }
    }
}
