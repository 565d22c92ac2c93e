using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads the record of a held skip: a call that a minority has skipped for one of its held jobs. The majority may have run that job
/// already, because a client or an outbox can send its call to both sides. So a planner must settle the skip (<c>HeldSkipResolver</c>).
/// </summary>
internal static class HeldSkips
{
    /// <summary>The subkey of the <see cref="CellKind.SkippedCall"/> cell with the latest such call.</summary>
    public static readonly Subkey Recorded = new(1);

    /// <summary>The subkey of the <see cref="CellKind.SkippedCall"/> cell with the latest call that a planner has settled.</summary>
    public static readonly Subkey Settled = new(2);

    /// <summary>Returns the call in the cell with this subkey, or zero.</summary>
    public static CallId Read(WorkflowCells job, Subkey subkey) =>
        job.Find(CellKind.SkippedCall, subkey) is { } cell ? CellPayloads.Read(cell, CallId.Read) : default;

    /// <summary>Returns true if the job has a held skip that must still be settled.</summary>
    public static bool IsUnsettled(WorkflowCells job) => job.MayHave(CellKind.SkippedCall)
        && job.Find(CellKind.SkippedCall, Recorded) is { } record && Read(job, Settled) < Read(job, Recorded)
        && !WasOvertaken(job, record.Timestamp);

    // A later cancellation, replacement or manual retry of the job applies to the skipped call too.
    private static bool WasOvertaken(WorkflowCells job, HlcTimestamp skipped) =>
        job.Find(CellKind.Phase, default) is { } phase && phase.Timestamp > skipped && job.RivalHolder is null
        && job is { Phase: WorkflowPhase.Active }
            or { Cause: StopCause.Cancelled or StopCause.KeepEffects or StopCause.RolledBack or StopCause.Superseded };
}
