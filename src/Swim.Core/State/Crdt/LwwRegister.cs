using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// A last-writer-wins register CRDT (Shapiro et al. 2011, section 3.2.1), as a view of the cell under one key of a workflow. It stores
/// single values, such as the definition and the status of each task.
/// </summary>
/// <remarks>
/// Merge rule: the greater of two writes stays. Writes are compared by these criteria, until one differs:
/// <list type="number">
/// <item>The value's own rank, if its kind has one: a task's status, a call ID, a committed journal entry's rank, a successor's
/// number, or the last dropped attempt.</item>
/// <item>The hybrid logical timestamp, and then the node ID. The later write wins, except for a definition. A status includes both in its
/// own rank.</item>
/// <item>The dot, which is the write's unique ID. The younger writer ID wins, so that a reissued cell replaces its original.</item>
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
        var position = cells.Locate(kind, subkey);
        var current = cells.At(position);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                current is null || Math.Sign(Compare(current, write)) == -Math.Sign(Compare(write, current)),
                "the same write wins whichever of the two arrives first");
        }

        return current is not null && Compare(current, write) >= 0 ? null : new CellChange(position, current);
    }

    /// <summary>Compares two writes under the same key. The greater write wins a merge.</summary>
    public static int Compare(Cell left, Cell right)
    {
        // A status ranks by its state first. If only time counted, a late RUNNING status would overwrite a result.
        var order = left.Key.Kind == CellKind.Status ? left.Status.CompareTo(right.Status) : CallIdOf(left).CompareTo(CallIdOf(right));
        if (left.Key.Kind == CellKind.CommitMarker) order = CommittedEntry.Of(left).Rank.CompareTo(CommittedEntry.Of(right).Rank);
        if (left.Key.Kind == CellKind.Successor) order = SuccessorLink.Of(left).Number.CompareTo(SuccessorLink.Of(right).Number);
        if (left.Key.Kind == CellKind.DroppedAttempts) order = DroppedAttempts.Of(left).Last.CompareTo(DroppedAttempts.Of(right).Last);
        if (order == 0 && left.Key.Kind != CellKind.Status) order = CompareTimestamps(left, right);
        if (order == 0) order = WriterId.BirthOf(left.Dot.Writer).CompareTo(WriterId.BirthOf(right.Dot.Writer));
        if (order == 0) order = left.Dot.CompareTo(right.Dot);
        return order != 0 ? order : left.Payload.Span.SequenceCompareTo(right.Payload.Span);
    }

    // Returns the ID of the client call that the cell records, if any. The latest call must win, even if another planner has stored an
    // earlier call with a later timestamp.
    private static CallId CallIdOf(Cell cell) => cell.Key.Kind switch
    {
        CellKind.SkippedCall => CellPayloads.Read(cell, CallId.Read),
        CellKind.UnconfirmedCall when cell.Key.Subkey == default => CellPayloads.Read(cell, SubmissionOptions.Read).Call,
        CellKind.Tombstone when CancellationRecord.IsStoredIn(cell) => CellPayloads.Tombstone(cell).Cancellation?.Call ?? default,
        _ => default,
    };

    private static int CompareTimestamps(Cell left, Cell right)
    {
        var order = left.Timestamp.CompareTo(right.Timestamp);
        if (order == 0) return left.Node.CompareTo(right.Node);
        // If the same workflow is submitted twice, the first submission counts.
        return left.Key.Kind == CellKind.Definition ? -order : order;
    }
}
