using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Checks that a child workflow's lineage (its links to its parent and root) is plausible. An invalid lineage is still merged, so that
/// replicas converge, but its links are never followed. Every traversal of a workflow tree therefore terminates, and finds the tasks that
/// the links name.
/// </summary>
internal static class LineageValidator
{
    /// <summary>
    /// The maximum depth of a tree. It is more than documents and returned workflows can nest together, and far less than would overflow
    /// the stack.
    /// </summary>
    public const int DepthMax = 256;

    /// <summary>
    /// Returns true if a workflow with this ID and definition can have this lineage. A definition has a <c>Group</c> only if it is a
    /// child's, a lineage has <c>Covers</c> only if the child is a compensation, and a child's ID is derived from its parent's.
    /// </summary>
    public static bool IsConsistent(WorkflowId id, WorkflowDefinition definition, Lineage? lineage) => lineage is null
        ? definition.Group is null
        : definition.Group is { } group
            && (group.Kind == GroupKind.Undo) == (lineage.Covers != 0)
            && id.Place == Lineage.PlaceOf(lineage.Parent, lineage.Task, lineage.Round);

    /// <summary>Returns true if the parent has the task that the lineage names, is in the same tree, and isn't its own ancestor.</summary>
    public static bool IsValidParent(Lineage lineage, WorkflowCells parent) =>
        lineage.Task < parent.Definition!.Tasks.Count && lineage.Root == parent.RootId && !IsTooDeep(parent);

    /// <summary>
    /// Returns true if the workflow has more ancestors than is possible, which happens if they form a cycle. This method parses no
    /// definition.
    /// </summary>
    public static bool IsTooDeep(WorkflowCells? cells)
    {
        for (var depth = 1; cells?.Lineage is { } lineage; depth++)
        {
            if (depth == DepthMax) return true;
            cells = cells.OwningBucket!.Find(lineage.Parent);
        }

        return false;
    }
}
