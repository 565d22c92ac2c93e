using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Decides whether a workflow method's run can be retried manually, and which of its child workflows the retry reopens. A retry rewinds the
/// journal to the last decision that made a call. Rewinding further could repeat calls with different arguments.
/// </summary>
internal static class MethodRetry
{
    private const string NewRunAdvice = "Enqueue a new run, with another key.";

    /// <summary>Returns the reason why a workflow in a method's tree can't be retried with this command, or null if it can.</summary>
    public static Refused? Validate(WorkflowCells cells, RetryCommand command) => cells switch
    {
        { Lineage: not null } => Reject("IS_CHILD", $"A step is retried with its run: swim retry {cells.RootId}"),
        { IsOpen: true } => Reject("NOTHING_TO_RETRY", "The run has not ended. If it is blocked, it tries again by itself."),
        // This pattern matches only if the run has continued as a new run, because `NewestRun` is null otherwise.
        { NewestRun.Id: var newest } => Reject("NOTHING_TO_RETRY", $"The run has continued. To retry a later run: swim retry {newest}"),
        { Run.Outcome: WorkflowState.Succeeded } => Reject("NOTHING_TO_RETRY", "The run has succeeded."),
        _ when command.NewKey || (command.Task.Length > 0 && command.Task != cells.Method!.Task.Id) =>
            Reject("RETRY_ALL", $"A workflow method is retried as a whole, and with the same keys: swim retry {cells.Id}"),
        { Method.Journal.IsBehind: true } =>
            new(RefusalReason.Unavailable, "INCOMPLETE", "This node lacks a part of the journal. Try again."),
        _ => ValidateRewind(cells),
    };

    /// <summary>Returns the reason why the journal of a finished run can't be rewound, or null if it can.</summary>
    public static Refused? ValidateRewind(WorkflowCells run)
    {
        var journal = run.Method!.Journal;
        if (run.Root!.HasFork) return Reject(Forks.Code, $"Its history has forked. {NewRunAdvice}");

        // Error: DECISION_LOST (retry). Part of the workflow method's journal is missing.
        // Remedy: Check which steps ran, and start a new run.
        if (run.Method!.Chain.IsMissingCommittedEntry) return Reject("DECISION_LOST", $"One of its decisions is missing. {NewRunAdvice}");
        if (run.Effects?.RollbackCauseOf(run.SagaId) != StopCause.None) return RetrySelection.RolledBack;

        // The retry would resume a request's handler although its steps have been compensated.
        var unanswered = journal.Scopes.Where(static scope => scope.Wait.ReplyEntry == 0);
        if (unanswered.Any(scope => run.Effects!.RollbackCauseOf(scope.Saga) != StopCause.None)) return RetrySelection.RolledBack;
        if (journal.FinalCommand?.Kind == CommandKind.Return) return Reject("NOTHING_TO_RETRY", "The method has returned.");

        // Error: RETRY_TOO_LATE (retry). The workflow method made another call after its failure or cancellation, or replied to a request
        // as it finished, so it [can't be retried](docs/guide/workflow-methods.md#retry-a-failed-run).
        // Remedy: Start a new run.
        if (journal.LastReplyEntry > journal.LastCallEntry)
            return Reject(
                "RETRY_TOO_LATE", $"{run.Method!.Task.Tool} replied to a request as it finished, which can't be undone. {NewRunAdvice}");
        if (journal.LastMessageEntry > journal.LastCallEntry)
            return Reject(
                "RETRY_TOO_LATE", $"{run.Method!.Task.Tool} sent a message as it finished, which can't be undone. {NewRunAdvice}");

        // A rewind stops at the last call, so it can't undo a cancellation, a failure or an expired wait that the method had received by
        // then.
        if (journal.CancelEntry <= journal.LastCallEntry) return TooLate(run, "after it was told to stop");
        if (journal.FindStep(journal.FinalCommand?.Step ?? 0) is { } fatalStep)
        {
            var stepName = $"{MethodRunText.PathOf(fatalStep.Number)}{MethodRunText.SourceSuffixOf(fatalStep)}";
            if (fatalStep.ClosedIn <= journal.LastCallEntry) return TooLate(run, $"after {stepName} had failed");
            if (fatalStep.IsWait && fatalStep.OpenedBy.Number <= journal.LastCallEntry)
                return TooLate(run, $"during the expired wait {stepName}");
        }

        // The inner `Select()` isn't LINQ. It returns the reason why a child that isn't a method can't be retried, or null.
        return ChildrenToReopen(run).Select(static child => child.Method is null ? SelectionFor(child).Select() : ValidateRewind(child))
            .FirstOrDefault(static rejection => rejection is not null);
    }

    /// <summary>
    /// Returns the children that finished without success, and whose outcome the method hadn't yet received when it made its last call.
    /// </summary>
    public static IEnumerable<WorkflowCells> ChildrenToReopen(WorkflowCells run)
    {
        var journal = run.Method!.Journal;
        return from step in journal.Steps
               where step.ClosedIn > journal.LastCallEntry && step.State != StepState.Succeeded
               let child = step.Child is { } id ? run.Child(id) : null
               where child is { IsOpen: false, Run.Outcome: not WorkflowState.Succeeded }
               select child;
    }

    public static RetrySelection SelectionFor(WorkflowCells child) => new(child, new RetryCommand("", child.Id));

    private static Refused TooLate(WorkflowCells run, string when)
    {
        var journal = run.Method!.Journal;
        var action = journal.LastReplyEntry == journal.LastCallEntry ? "replied to a request" : "made a call";
        return Reject("RETRY_TOO_LATE", $"{run.Method!.Task.Tool} has {action} {when}, and cannot go back behind that. {NewRunAdvice}");
    }

    private static Refused Reject(string code, string message) => new(RefusalReason.FailedPrecondition, code, message);
}
