using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Determines whether a workflow's failure still has to be reported to its failure handler. The planner reports a failure by enqueuing a
/// job for that handler, and records this in a <c>FailureReported</c> cell.
/// </summary>
internal static class FailureReports
{
    /// <summary>
    /// Returns true if the workflow has failed and no report is recorded yet. A workflow that was stopped on purpose can also finish as
    /// Failed, if its last attempt fails, but that isn't reported.
    /// </summary>
    public static bool IsPending(WorkflowCells cells, RunState run) => cells.HasFailureHandler
        && run.Outcome is WorkflowState.Failed or WorkflowState.Partial
        && cells.Cause is StopCause.None or StopCause.Timeout or StopCause.Failed or StopCause.ParentGone
        && cells.Find(CellKind.FailureReported, KeyOf(cells)) is null;

    /// <summary>
    /// Returns the subkey of the cell that records the report. Each manual retry starts a new generation, whose failure is reported
    /// separately.
    /// </summary>
    public static Subkey KeyOf(WorkflowCells cells) => new((ulong)cells.Generation);
}
