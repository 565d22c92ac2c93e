using DecisionCommand = Swim.V1.DecisionCommand;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Names a signal that a decision must drop instead of handling it. If the decision delivers the signal, its handler never starts.
/// Otherwise, the running handler is aborted before it receives any further input. Either way, the faulty code never runs in a replay, so a
/// fix can be deployed without a guard.
/// </summary>
/// <param name="Step">The number of the wait that receives or has received the signal.</param>
/// <param name="Reply">The error for the sender.</param>
internal sealed record RejectedSignal(int Step, DecisionCommand Reply)
{
    public bool IsDiscarded { get; private init; }

    /// <summary>Rejects a request whose handler has thrown an exception that the workflow method didn't catch.</summary>
    public static RejectedSignal Failed(Step wait, Exception exception) => new(wait.Number, new DecisionCommand
    {
        Code = SwimErrorCodes.HandlerFailed,
        Message = $"The handler threw {exception.GetType().Name}. The log of the workflow's worker has the details.",
    });

    /// <summary>Rejects a signal that an operator has discarded after the method had received it.</summary>
    public static RejectedSignal Discarded(int step) => new(step, new DecisionCommand
    {
        Code = SwimErrorCodes.NoReply,
        Message = "An operator has discarded this request while it was being handled. It may have taken effect in part.",
    })
    {
        IsDiscarded = true,
    };
}
