using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// The rules for calls with a job key that the planner applies after the call was answered. Each method returns false if it can't decide
/// yet. If a read from the archive was the reason, it calls <c>onLoaded</c> afterward.
/// </summary>
internal interface IKeyCallRules
{
    /// <summary>Applies the rule of a reusable key to a held job that is about to get that key.</summary>
    bool TryResolveHeldCall(WorkflowCells job);

    /// <summary>
    /// Stores a copy of a job that has lost its plain key or was cancelled, if it stands for a call that follows the cancellation of the
    /// key's holder. The copy supersedes the job, unless that has already stopped.
    /// </summary>
    bool TrySettleUnconfirmedCall(WorkflowCells job, Action onLoaded);

    /// <summary>Stores a copy of a job for a call that a minority has skipped, unless the job has yet to start.</summary>
    bool TrySettleHeldSkip(WorkflowCells job, Action onLoaded);

    /// <summary>Keeps a renewed key taken for as long as its finished job is retained.</summary>
    bool TryRetainRenewedKey(WorkflowCells job, Action onLoaded);
}
