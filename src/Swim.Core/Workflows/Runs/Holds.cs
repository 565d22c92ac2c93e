using Swim.Core.Cells;
using Swim.Core.Runs.Keys;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>Why a ready task may not start. If several reasons apply, the planner acts on the first in this list.</summary>
internal enum HoldReason
{
    None,
    OwnerMemoryFull,
    MethodBlocked,
    KeyInUse,
    WorkflowPaused,
    ClusterPaused,
    PoolPaused,
}

internal static class Holds
{
    /// <summary>Returns the hold that every owner derives from the cells, for one task or for the workflow as a whole.</summary>
    public static HoldReason Of(WorkflowCells cells, TaskDefinition? task = null)
    {
        if (cells.HasReusableKey && (task is null || StartWatch.DoesWork(task)) && cells.Predecessor is not null)
            return HoldReason.KeyInUse;
        return cells.IsPaused ? HoldReason.WorkflowPaused : HoldReason.None;
    }
}
