using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Rejects a signal that would answer an approval in a document with neither a yes nor a no, or that contradicts the answer that stands.
/// The planner would ignore such a signal, and its sender would never know.
/// </summary>
internal static class ApprovalSignalCheck
{
    // Error: UNCLEAR_ANSWER (workflow state). The signal answers an [approval](docs/reference/documents.md#approvals), but its payload is
    // neither a clear yes nor a clear no. The approval is still open.
    // Remedy: Send `true` or `false`. If the event isn't an approval, set `approval: false` on its wait.
    private const string UnclearAnswer = "UNCLEAR_ANSWER";

    // Error: ALREADY_ANSWERED (workflow state). The [approval](docs/reference/documents.md#approvals) already has the opposite answer,
    // which stands. The signal wasn't stored.
    // Remedy: To stop approved work, cancel the run. To ask again after a rejection, retry the task, and then send the new answer.
    private const string AlreadyAnswered = "ALREADY_ANSWERED";

    public static Refused? Validate(WorkflowCells mailbox, EventValue signal) =>
        NeedsAnswer(mailbox, signal.Name) && ApprovalAnswer.Of(signal.Payload) is null
            ? new Refused(
                RefusalReason.FailedPrecondition, UnclearAnswer,
                $"'{signal.Name}' is an approval, and this payload is neither a clear yes nor a clear no. {ApprovalAnswer.Examples}")
            : CheckContradiction(mailbox, signal);

    private static Refused? CheckContradiction(WorkflowCells mailbox, EventValue signal) =>
        mailbox.Method is null && ApprovalAnswer.Of(signal.Payload) is { } isYes && StandingAnswer.Contradicts(mailbox, signal.Name, isYes)
            ? new Refused(RefusalReason.FailedPrecondition, AlreadyAnswered, isYes
                ? $"'{signal.Name}' was already rejected, and that answer stands. To ask again, retry the task once it has failed."
                : $"'{signal.Name}' was already approved, and that answer stands. To stop the work, cancel the run.")
            : null;

    private static bool NeedsAnswer(WorkflowCells mailbox, string name)
    {
        // The planner knows the exact names of the waits that have started.
        if (mailbox.Run is { HasCache: true } run && run.Cache.Listeners.TryGetValue(StableHash.Of(name), out var listeners))
        {
            return listeners.Any(listener => mailbox.FindRelative(listener.Workflow) is { } cells
                && WaitTerms.NeedsAnswer(cells.Definition!.Tasks[listener.Task], name));
        }

        // A workflow method interprets its signals itself.
        if (mailbox.Method is not null) return false;

        // If no wait matches, the signal is for a workflow that a handler has yet to return, so only its name can tell.
        return mailbox.Tree().Select(cells => cells.Definition!.EventWaits.NeedsAnswer(name))
            .FirstOrDefault(static need => need is not null) ?? WaitTerms.SuggestsApproval(name);
    }
}
