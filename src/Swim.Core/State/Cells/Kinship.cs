using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Cells;

/// <summary>
/// Whether a lineage can be true. One that cannot is merged all the same, so that replicas converge, but nothing follows it. So every walk
/// through a tree ends, and finds the tasks that it is told of.
/// </summary>
internal static class Kinship
{
    /// <summary>More than documents and returned workflows can nest together, and far less than a stack holds.</summary>
    public const int DepthMax = 256;

    /// <summary>True where a workflow with that ID and definition can have that lineage, or none.</summary>
    public static bool Fits(WorkflowId id, WorkflowDefinition definition, Lineage? lineage) => lineage is null
        ? definition.Group is null
        : definition.Group is { } group
            && (group.Kind == GroupKind.Undo) == (lineage.Covers != 0)
            && id.Place == Lineage.PlaceOf(lineage.Parent, lineage.Task, lineage.Round);

    /// <summary>True where the parent has the task, stands in the same tree, and is not its own ancestor.</summary>
    public static bool MayDescend(Lineage lineage, WorkflowCells parent) =>
        lineage.Task < parent.Definition!.Tasks.Count && lineage.Root == parent.RootId && !IsTooDeep(parent);

    /// <summary>True where it has more ancestors than can be, as in a circle. Reads no definition.</summary>
    public static bool IsTooDeep(WorkflowCells? cells)
    {
        for (var depth = 1; cells?.Lineage is { } lineage; depth++)
        {
            if (depth == DepthMax) return true;
            cells = cells.Home!.Find(lineage.Parent);
        }

        return false;
    }
}
