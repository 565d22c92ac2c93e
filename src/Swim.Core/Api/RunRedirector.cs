using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Redirects a command for a workflow method's run that has continued as a new run. The redirect is a rejection that names the run at which
/// to repeat the command. A command that arrives during the handover to the new run waits until the handover is complete. See
/// docs/internals/entities.md.
/// </summary>
internal sealed class RunRedirector(TurnContext turn, CellStore store, ParkedCommandTable parked)
{
    /// <summary>
    /// Redirects a command that is safe to repeat to the newest run. If the run hasn't continued, this serves the command instead.
    /// </summary>
    public Reply? RedirectOrServe(CommandOrigin caller, WorkflowCells run, Func<Reply?> serve)
    {
        if (run is not { Lineage: null, Method: { } method }) return serve();
        if (run.NextRun is null && !run.IsOpen && run.Run!.Outcome != WorkflowState.Succeeded) return serve();
        if (run.NextRun is null && method.Journal.Successor is null)
            return method.IsFinalDecisionMissing ? OwnerRejections.NotYet : serve();
        return AfterHandover(caller, run, static continued => RedirectTo(continued.NewestRun));
    }

    /// <summary>Redirects a signal that the run didn't receive before it decided to continue as a new run.</summary>
    public Reply? Redirect(CommandOrigin caller, WorkflowCells run, SignalCommand signal) =>
        AfterHandover(caller, run, continued => RedirectOf(continued, signal));

    /// <summary>Returns the redirect for such a signal, or null during the handover.</summary>
    public Refused? RedirectOf(WorkflowCells run, SignalCommand signal) =>
        RedirectTo(run.NextRun is { } next && signal.MaySkipRuns && !MayHaveCopied(run, next, signal) ? run.NewestRun : run.NextRun);

    /// <summary>Returns the rejection that sends the caller on to a later run.</summary>
    public static Refused RedirectTo(WorkflowId later) => new(
        RefusalReason.FailedPrecondition, "WORKFLOW_ENDED", $"This run has continued as a new run. Repeat the request with the ID {later}.")
    {
        Successor = later,
    };

    private static Refused? RedirectTo(SuccessorLink? link) => link is null ? null : RedirectTo(link.Id);

    private Reply? AfterHandover(CommandOrigin caller, WorkflowCells run, Func<WorkflowCells, Reply?> redirect) =>
        parked.Park(caller, run, turn.Settings.AckTimeout, redirect, OwnerRejections.NotYet);

    // Returns true if the handover may have copied this signal to the next run. A redirect past that run would then deliver the signal
    // twice. This owner may be missing the signal's cell, so it must prove that it has all copied signals. Either their hash matches, or
    // the handover is older than the horizon, up to which this node has received every write.
    private bool MayHaveCopied(WorkflowCells run, SuccessorLink next, SignalCommand signal)
    {
        var inbox = run.Method!.Journal.Inbox;
        var isBeforeHorizon = run.Find(CellKind.Successor, SuccessorLink.Next)!.Timestamp < store.Writers.Horizon;
        return inbox.IsPending(signal.Name, signal.EventId) || (inbox.UnreceivedHash != next.SignalsHash && !isBeforeHorizon);
    }
}
