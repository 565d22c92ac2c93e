using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// The rejections that an owner sends if it can't serve a command right now. Their reason is Unavailable, which makes the forwarding node
/// try the next owner.
/// </summary>
internal static class OwnerRejections
{
    public static readonly Refused NotOwner =
        new(RefusalReason.Unavailable, "NOT_OWNER", "The owners of this data have just changed. Try again.");

    public static readonly Refused NotPlanner =
        new(RefusalReason.Unavailable, "NOT_OWNER", "Only the planner serves this, and another owner is the planner now. Try again.");

    public static readonly Refused NotYet =
        new(RefusalReason.Unavailable, "NOT_YET_HERE", "This node is still copying the workflow's data. Try again.");

    /// <summary>Returns the reason why this node can't change a workflow that it stores, or null if it can.</summary>
    public static Refused? CheckCanChange(TurnContext turn, WorkflowCells cells)
    {
        if (!turn.Placement.Acts(cells.Bucket)) return NotOwner;
        return cells.Root is null ? NotYet : null;
    }
}
