using Swim.Core.Cells.Journals;
using Swim.Core.Contract;

namespace Swim.Core.Cells;

/// <summary>
/// The cell under one key, as a last-writer-wins register (Shapiro et al. 2011 section 3.2.1) with hybrid logical timestamps. The greater
/// write in one total order stays, so replicas choose alike even where clocks tie.
/// </summary>
internal readonly struct LwwRegister(CellList cells, CellKind kind, Subkey subkey)
{
    /// <summary>The winning write; null until there is one.</summary>
    public Cell? Value => cells.MayHave(kind) ? cells.At(cells.Locate(kind, subkey)) : null;

    /// <summary>What a write changes; null where it loses or is known.</summary>
    public CellChange? Merge(Cell write)
    {
        var spot = cells.Locate(kind, subkey);
        var old = cells.At(spot);
        return old is not null && Compare(old, write) >= 0 ? null : new CellChange(spot, old);
    }

    /// <summary>The order of two writes under one key: timestamp, node, dot, bytes.</summary>
    public static int Compare(Cell one, Cell other)
    {
        // A status ranks by its state first: by time alone, a late RUNNING would undo a result.
        var order = one.Key.Kind == CellKind.Status ? one.Status.CompareTo(other.Status) : CallOf(one).CompareTo(CallOf(other));
        if (one.Key.Kind == CellKind.FirmEntry) order = FirmEntry.Of(one).Rank.CompareTo(FirmEntry.Of(other).Rank);
        if (one.Key.Kind == CellKind.Successor) order = SuccessorLink.Of(one).Number.CompareTo(SuccessorLink.Of(other).Number);
        if (order == 0 && one.Key.Kind != CellKind.Status) order = CompareTimes(one, other);
        if (order == 0) order = one.Dot.CompareTo(other.Dot);
        return order != 0 ? order : one.Payload.Span.SequenceCompareTo(other.Payload.Span);
    }

    // The latest call stays, although another planner may have stored an earlier one after it.
    private static CallId CallOf(Cell cell) => cell.Key.Kind switch
    {
        CellKind.SkippedCall => CellPayloads.Read(cell, CallId.Read),
        CellKind.Tombstone when CancelMark.IsIn(cell) => CellPayloads.Tombstone(cell).Mark?.Call ?? default,
        _ => default,
    };

    private static int CompareTimes(Cell one, Cell other)
    {
        var order = one.Timestamp.CompareTo(other.Timestamp);
        if (order == 0) return one.Node.CompareTo(other.Node);
        // A submission made twice counts from the first.
        return one.Key.Kind == CellKind.Definition ? -order : order;
    }
}
