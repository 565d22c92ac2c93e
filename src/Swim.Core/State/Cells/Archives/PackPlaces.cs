namespace Swim.Core.Cells.Packs;

/// <summary>Which places must be in memory before cells are merged.</summary>
internal static class PackPlaces
{
    /// <summary>That of each cell's workflow, and those of a child's parent and root. The cells were checked.</summary>
    public static IEnumerable<ulong> Of(IEnumerable<Cell> cells)
    {
        foreach (var cell in cells)
        {
            yield return cell.Key.Workflow.Place;
            if (cell.Key.Kind != CellKind.Lineage) continue;
            var lineage = CellPayloads.Read(cell, Lineage.Read);
            yield return lineage.Parent.Place;
            yield return lineage.Root.Place;
        }
    }
}
