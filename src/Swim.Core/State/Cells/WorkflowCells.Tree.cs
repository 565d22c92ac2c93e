using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <content>Its place in a tree of workflows, its phases and its events.</content>
public sealed partial class WorkflowCells
{
    // One reference for all of it: most workflows have none.
    private FlowCells? _flow;

    /// <summary>The bucket that holds it, and so its whole tree.</summary>
    internal Bucket? Home { get; }

    /// <summary>Null for a top-level workflow.</summary>
    internal Lineage? Lineage => _flow?.Lineage;

    /// <summary>Null for a top-level workflow, while the parent is not all here, and where that cannot have such a child.</summary>
    internal WorkflowCells? Parent =>
        Lineage is { } lineage && Relative(lineage.Parent) is { } parent && Kinship.MayDescend(lineage, parent) ? parent : null;

    /// <summary>The top-level workflow of its tree; null while that is not all here.</summary>
    internal WorkflowCells? Root => Lineage is not { } lineage ? this : Relative(lineage.Root) is { Lineage: null } root ? root : null;

    /// <summary>The ID of that one.</summary>
    internal WorkflowId RootId => Lineage?.Root ?? Id;

    /// <summary>The greatest phase that has a cell of its own; null for none.</summary>
    internal PhaseEntry? Entered => _flow?.Entered;

    /// <summary>Why its tasks are stopped.</summary>
    internal StopCause Cause => Entered?.Cause ?? (Phase == WorkflowPhase.Active ? StopCause.None : StopCause.Cancelled);

    internal int EventCount => _flow?.Events ?? 0;

    /// <summary>True for the run of a workflow method that has begun.</summary>
    internal bool HasFirmEntry => _flow?.HasFirmEntry == true;

    /// <summary>How often it was reopened after its end.</summary>
    internal int Generation => _flow?.Generation ?? 0;

    /// <summary>True where a task of it was retried by hand.</summary>
    internal bool HasRetries => _flow?.HasRetries == true;

    /// <summary>True where an element of it was judged as a saga.</summary>
    internal bool HasVerdicts => _flow?.HasVerdicts == true;

    /// <summary>True while nothing in its tree may start. A cancel or timeout ends the pause, so that <c>finally</c> runs.</summary>
    internal bool IsPaused => _flow is not null && Root is { _flow.IsPaused: true, Phase: WorkflowPhase.Active };

    private bool LacksLineage => Lineage is null && HeadOf(Submission!.Definition) is { } head && CanonicalWorkflow.IsChild(head.Span);

    // A lineage is part of the ID, so no other can be true. What runs keeps its place in the tree, whatever is merged later.
    private bool MayTakeLineage => !_wasRead;

    /// <summary>A workflow of the same bucket; null unless it can be run here.</summary>
    internal WorkflowCells? Relative(WorkflowId id) => Home?.Find(id) is { Definition: not null } cells ? cells : null;

    /// <summary>The cells of a kind from a subkey on, as long as its first number is the same.</summary>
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

    // Cells that came before it count for the tree from now on.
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

    private sealed class FlowCells
    {
        public Lineage? Lineage { get; set; }

        public PhaseEntry? Entered { get; set; }

        /// <summary>It is null unless a cell has come that contradicts what was read.</summary>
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
