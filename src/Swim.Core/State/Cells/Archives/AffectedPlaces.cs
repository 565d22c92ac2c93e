namespace Swim.Core.State;

/// <summary>
/// Determines which archived workflows must be loaded into memory before some cells are merged. Workflows are archived and loaded by their
/// placement hash (<c>WorkflowId.Place</c>), which is the first half of the ID.
/// </summary>
internal static class AffectedPlaces
{
    /// <summary>
    /// Returns the placement hash of each cell's workflow and, for a child's lineage cell, those of its parent and root. A key's
    /// cancellation also affects the dormant runs with that key. The cells must have been validated.
    /// </summary>
    public static IEnumerable<ulong> Of(IEnumerable<Cell> cells)
    {
        foreach (var cell in cells)
        {
            yield return cell.Key.Workflow.Place;
            if (CancellationRecord.CancelledKeyOf(cell) is { } keyPlace) yield return keyPlace;
            if (cell.Key.Kind != CellKind.Lineage) continue;
            var lineage = CellPayloads.Read(cell, Lineage.Read);
            yield return lineage.Parent.Place;
            yield return lineage.Root.Place;
        }
    }
}
