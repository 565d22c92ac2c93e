using Swim.Core.Cells.Journals;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// A last-writer-wins register CRDT (Shapiro et al. 2011, section 3.2.1), as a view of the cell under one key of a workflow. It stores
/// single values, such as the definition and the status of each task.
/// </summary>
/// <remarks>
/// Merge rule: the greater of two writes stays. Writes are compared by these criteria, until one differs:
/// <list type="number">
/// <item>The value's own rank, if its kind has one: a task's status, a call ID, a committed journal entry's rank, or a successor's
/// number.</item>
/// <item>The hybrid logical timestamp, and then the node ID. The later write wins, except for a definition. A status includes both in its
/// own rank.</item>
/// <item>The dot, which is the write's unique ID.</item>
/// <item>The payload's bytes.</item>
/// </list>
/// <para>The order is total, so replicas choose the same winner even if timestamps are equal. Taking the maximum of a total order obeys
/// these laws:</para>
/// <list type="bullet">
/// <item>Commutativity: the order in which writes arrive doesn't matter.</item>
/// <item>Associativity: it doesn't matter how writes are grouped into messages.</item>
/// <item>Idempotence: merging a write again changes nothing.</item>
/// </list>
/// </remarks>
internal readonly struct LwwRegister(CellList cells, CellKind kind, Subkey subkey)
{
    /// <summary>The winning write, or null if the register has never been written.</summary>
    public Cell? Value => cells.MayHave(kind) ? cells.At(cells.Locate(kind, subkey)) : null;

    /// <summary>Returns the change that the write would make, or null if the write loses or is already stored.</summary>
    public CellChange? Merge(Cell write)
    {
        var spot = cells.Locate(kind, subkey);
        var old = cells.At(spot);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                old is null || Math.Sign(Compare(old, write)) == -Math.Sign(Compare(write, old)),
                "the same write wins whichever of the two arrives first");
        }
        return old is not null && Compare(old, write) >= 0 ? null : new CellChange(spot, old);
    }

    /// <summary>Compares two writes under the same key. The greater write wins a merge.</summary>
    public static int Compare(Cell one, Cell other)
    {
        // A status ranks by its state first. If only time counted, a late RUNNING status would overwrite a result.
        var order = one.Key.Kind == CellKind.Status ? one.Status.CompareTo(other.Status) : CallOf(one).CompareTo(CallOf(other));
        if (one.Key.Kind == CellKind.FirmEntry) order = FirmEntry.Of(one).Rank.CompareTo(FirmEntry.Of(other).Rank);
        if (one.Key.Kind == CellKind.Successor) order = SuccessorLink.Of(one).Number.CompareTo(SuccessorLink.Of(other).Number);
        if (order == 0 && one.Key.Kind != CellKind.Status) order = CompareTimes(one, other);
        if (order == 0) order = one.Dot.CompareTo(other.Dot);
        return order != 0 ? order : one.Payload.Span.SequenceCompareTo(other.Payload.Span);
    }

    // Returns the ID of the client call that the cell records, if any. The latest call must win, even if another planner has stored an
    // earlier call with a later timestamp.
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
        // If the same workflow is submitted twice, the first submission counts.
        return one.Key.Kind == CellKind.Definition ? -order : order;
    }
}
