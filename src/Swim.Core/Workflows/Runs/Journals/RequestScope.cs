using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The calls with compensations that a workflow method has made to serve one request. They form a saga of their own, which is kept if the
/// request succeeds, and rolled back if it gets an error or the method finishes without replying. See docs/internals/entities.md.
/// </summary>
internal sealed class RequestScope(Step wait, ulong saga)
{
    /// <summary>The wait that received the request.</summary>
    public Step Wait => wait;

    /// <summary>The ID of the saga.</summary>
    public ulong Saga => saga;

    public List<Step> Calls { get; } = [];

    /// <summary>What the journal says about the request: it is still <c>Open</c>, or its effects are <c>Kept</c> or <c>Due</c>.</summary>
    public SagaVerdict Outcome { get; set; }

    /// <summary>The number of the journal entry that decided the outcome, or 0.</summary>
    public int DecidedIn { get; set; }

    /// <summary>Returns the verdict for the saga. A rollback is due only after the request's calls have stopped.</summary>
    public SagaVerdict VerdictIn(WorkflowCells run) => Outcome == SagaVerdict.Due && HasRunningCall(run) ? SagaVerdict.Open : Outcome;

    /// <summary>Returns true from the failure of the request until its compensations have finished.</summary>
    public bool IsRollingBack(WorkflowCells run) =>
        Outcome == SagaVerdict.Due && (HasRunningCall(run) || run.Effects?.IsCompensating(saga) == true);

    // The search starts at the end, because later calls tend to finish later.
    private bool HasRunningCall(WorkflowCells run) =>
        Calls.FindLast(call =>
            call.State is StepState.Open or StepState.Stopped && run.Child(call.Child!.Value)?.IsOpen == true) is not null;
}
