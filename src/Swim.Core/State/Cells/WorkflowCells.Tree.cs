using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <content>
/// The part of <c>WorkflowCells</c> that tracks the workflow's position in a tree of parent and child workflows, its phase, and its
/// signals. These values are cached as the cells arrive.
/// </content>
public sealed partial class WorkflowCells
{
    // Most workflows need none of this state, so it costs them only one null reference.
    private FlowCells? _flow;

    /// <summary>The bucket that stores this workflow, and therefore its whole tree.</summary>
    internal Bucket? Home { get; }

    /// <summary>The links to the parent and the root, or null for a top-level workflow.</summary>
    internal Lineage? Lineage => _flow?.Lineage;

    /// <summary>
    /// The parent workflow. It is null for a top-level workflow, while the parent's submission is incomplete on this node, and if the
    /// lineage is invalid.
    /// </summary>
    internal WorkflowCells? Parent =>
        Lineage is { } lineage && Relative(lineage.Parent) is { } parent && Kinship.MayDescend(lineage, parent) ? parent : null;

    /// <summary>The top-level workflow of the tree, or null while its submission is incomplete on this node.</summary>
    internal WorkflowCells? Root => Lineage is not { } lineage ? this : Relative(lineage.Root) is { Lineage: null } root ? root : null;

    /// <summary>The ID of the tree's top-level workflow.</summary>
    internal WorkflowId RootId => Lineage?.Root ?? Id;

    /// <summary>The highest-ranked of the workflow's <c>PhaseEntered</c> cells, or null if it has none.</summary>
    internal PhaseEntry? Entered => _flow?.Entered;

    /// <summary>Why the workflow's tasks are being stopped, or <c>None</c>.</summary>
    internal StopCause Cause => Entered?.Cause ?? (Phase == WorkflowPhase.Active ? StopCause.None : StopCause.Cancelled);

    internal int EventCount => _flow?.Events ?? 0;

    /// <summary>
    /// True if this is a run of a workflow method that has started, which means that a quorum has confirmed a journal entry.
    /// </summary>
    internal bool HasFirmEntry => _flow?.HasFirmEntry == true;

    /// <summary>How many times the workflow has been reopened after it finished.</summary>
    internal int Generation => _flow?.Generation ?? 0;

    /// <summary>True if any task of the workflow has been retried manually.</summary>
    internal bool HasRetries => _flow?.HasRetries == true;

    /// <summary>True if a planner has stored a decision about a saga nested in this workflow.</summary>
    internal bool HasVerdicts => _flow?.HasVerdicts == true;

    /// <summary>
    /// True while nothing in the workflow's tree may start. A cancellation or timeout ends the pause, so that <c>finally</c> tasks can run.
    /// </summary>
    internal bool IsPaused => _flow is not null && Root is { _flow.IsPaused: true, Phase: WorkflowPhase.Active };

    // True if the definition is a child's, and the lineage cell hasn't arrived yet.
    private bool LacksLineage => Lineage is null && HeadOf(Submission!.Definition) is { } head && CanonicalWorkflow.IsChild(head.Span);

    // The ID is derived from the lineage, so a different lineage can't be valid. Once the definition has been parsed, the workflow keeps
    // its position in the tree, whatever is merged later.
    private bool MayTakeLineage => !_wasRead;

    /// <summary>Returns another workflow in the same bucket, or null unless this node has and can parse its definition.</summary>
    internal WorkflowCells? Relative(WorkflowId id) => Home?.Find(id) is { Definition: not null } cells ? cells : null;

    /// <summary>Returns the cells of a kind, starting at <paramref name="first"/>, whose subkeys have the same first number.</summary>
    internal IEnumerable<Cell> From(CellKind kind, Subkey first) =>
        new GSet(_cells, kind).From(first).TakeWhile(cell => cell.Key.Subkey.A == first.A);

    private void NoteFlow(Cell cell, bool isNew)
    {
        switch (cell.Key.Kind)
        {
            case CellKind.Definition: NoteTerms(cell); break;
            case CellKind.Released: (_flow ??= new()).IsReleased = true; break;
            case CellKind.Lineage when MayTakeLineage: Descend(CellPayloads.Read(cell, Lineage.Read)); break;
            case CellKind.Event when isNew: (_flow ??= new()).Events++; break;
            case CellKind.PhaseEntered: Enter(EntryIn(cell)); break;
            case CellKind.FirmEntry: (_flow ??= new()).HasFirmEntry = true; break;
            case CellKind.SagaVerdict: (_flow ??= new()).HasVerdicts = true; break;
            case CellKind.Reopened: (_flow ??= new()).HasRetries = true; break;
            case CellKind.Paused: (_flow ??= new()).IsPaused = CellPayloads.Read(cell, static (ref from) => from.ReadBoolean()); break;
            default: break;
        }
    }

    private static PhaseEntry EntryIn(Cell cell) => CellPayloads.Read(cell, (ref from) => PhaseEntry.Read(cell, ref from));

    // Cells that arrived before the lineage are charged again, so that they count toward the tree's memory.
    private void Descend(Lineage lineage)
    {
        var bytes = _heldBytes;
        Charge(-bytes);
        (_flow ??= new()).Lineage = lineage;
        Charge(bytes);
    }

    private void Enter(PhaseEntry entry)
    {
        _flow ??= new();
        _flow.Generation = Math.Max(_flow.Generation, entry.Generation);
        if (Entered is null || entry.Rank.CompareTo(Entered.Rank) >= 0) _flow.Entered = entry;
    }

    // The cached state that only some workflows have.
    private sealed class FlowCells
    {
        public Lineage? Lineage { get; set; }

        public PhaseEntry? Entered { get; set; }

        /// <summary>The submission as it was first parsed. It is null unless a later cell has contradicted it.</summary>
        public Founding? Founding { get; set; }

        public int TailBytes { get; set; }

        public int Generation { get; set; }

        public int Events { get; set; }

        public bool HasFirmEntry { get; set; }

        public bool HasVerdicts { get; set; }

        public bool HasRetries { get; set; }

        public bool IsPaused { get; set; }

        public ulong? ReusableKey { get; set; }

        public bool IsContinuation { get; set; }

        public bool IsReleased { get; set; }

        public bool IsSuccessor { get; set; }

        public bool HasFailureHandler { get; set; }
    }
}
