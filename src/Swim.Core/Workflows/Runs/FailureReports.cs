using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Runs;

/// <summary>Says whether the failure of a workflow still has to be told to its failure handler.</summary>
internal static class FailureReports
{
    /// <summary>A workflow that somebody has stopped may also end as FAILED, if its last attempt fails. That is not reported.</summary>
    public static bool IsOwed(WorkflowCells cells, RunState run) => cells.HasFailureHandler
        && run.Outcome is WorkflowState.Failed or WorkflowState.Partial
        && cells.Cause is StopCause.None or StopCause.Timeout or StopCause.Failed or StopCause.ParentGone
        && cells.Find(CellKind.FailureReported, KeyOf(cells)) is null;

    /// <summary>Each retry by hand may fail again, and is reported anew.</summary>
    public static Subkey KeyOf(WorkflowCells cells) => new((ulong)cells.Generation);
}
