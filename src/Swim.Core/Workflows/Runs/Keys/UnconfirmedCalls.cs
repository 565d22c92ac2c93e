using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Leads from the ID with which a minority has acknowledged a call to the job that runs for that call (see
/// <c>UnconfirmedCallResolver</c>). Waits, cancellations and continuations follow it.
/// </summary>
internal static class UnconfirmedCalls
{
    /// <summary>Returns the job that runs for the call in place of the workflow with this ID, or null.</summary>
    /// <remarks>A workflow that has been retried manually stands for itself again.</remarks>
    public static WorkflowId? FindJob(CellStore store, WorkflowId id) =>
        RecordHolderOf(store, id) is { Phase: not WorkflowPhase.Active, Settlement: { } settlement }
            ? CellPayloads.Read(settlement, static (ref reader) => reader.ReadId()).OrNull()
            : null;

    /// <summary>Returns true if the workflow has finished or was deleted, but a planner may still store a job for the call.</summary>
    public static bool IsPending(CellStore store, WorkflowId id) => RecordHolderOf(store, id) is { } job && (job.Id == id
        ? job.HasUnsettledCall && job.Run?.Outcome.IsTerminal() == true
        : job.HasUnsettledCall || job is { Settlement: null, AwaitsKey: true, Phase: WorkflowPhase.Active });

    // Returns the workflow that has the record of the call, which is the spare proposal once the original has been deleted.
    private static WorkflowCells? RecordHolderOf(CellStore store, WorkflowId id) =>
        (store.Find(id) ?? store.Find(id.Spare)) is { } job && job.MayHave(CellKind.UnconfirmedCall) && job.UnconfirmedCall is not null
            ? job
            : null;
}
