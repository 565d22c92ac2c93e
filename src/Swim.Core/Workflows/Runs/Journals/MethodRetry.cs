using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Runs.Journals;

/// <summary>
/// Decides whether a workflow method's run can be retried manually, and which of its child workflows the retry reopens. A retry rewinds the
/// journal to the last decision that made a call. Rewinding further could repeat calls with different arguments.
/// </summary>
internal static class MethodRetry
{
    private const string Anew = "Enqueue a new run, with another key.";

    /// <summary>Returns the reason why a workflow in a method's tree can't be retried with this command, or null if it can.</summary>
    public static Refused? WhyNot(WorkflowCells cells, RetryCommand command) => cells switch
    {
        { Lineage: not null } => Refuse("IS_CHILD", $"A step is retried with its run: swim retry {cells.RootId}"),
        { IsOpen: true } => Refuse("NOTHING_TO_RETRY", "The run has not ended. If it is blocked, it tries again by itself."),
        { NewestRun.Id: var newest } => Refuse("NOTHING_TO_RETRY", $"The run has continued. To retry a later run: swim retry {newest}"),
        { Run.Outcome: WorkflowState.Succeeded } => Refuse("NOTHING_TO_RETRY", "The run has succeeded."),
        _ when command.NewKey || (command.Task.Length > 0 && command.Task != cells.Method!.Task.Id) =>
            Refuse("RETRY_ALL", $"A workflow method is retried as a whole, and with the same keys: swim retry {cells.Id}"),
        { Method.Journal.IsBehind: true } => new(RefusalReason.Unavailable, "INCOMPLETE", "This node lacks a part of the journal. Try again."),
        _ => WhyNot(cells),
    };

    /// <summary>Returns the reason why the journal of a finished run can't be rewound, or null if it can.</summary>
    public static Refused? WhyNot(WorkflowCells run)
    {
        var journal = run.Method!.Journal;
        if (run.Root!.HasFork) return Refuse(Forks.Code, $"Its history has forked. {Anew}");
        if (run.Method!.Chain.LacksFirmEntry) return Refuse("DECISION_LOST", $"One of its decisions is missing. {Anew}");
        if (run.Effects?.WhyBegun(run.SagaId) != StopCause.None) return RetryChoice.RolledBack;
        if (journal.End?.Kind == CommandKind.Return) return Refuse("NOTHING_TO_RETRY", "The method has returned.");
        if (journal.LastReplyIn > journal.LastCallIn)
            return Refuse("RETRY_TOO_LATE", $"{run.Method!.Task.Tool} replied to a request as it finished, which can't be undone. {Anew}");
        if (journal.CancelledIn <= journal.LastCallIn) return TooLate(run, "after it was told to stop");
        if (journal.FindStep(journal.End?.Step ?? 0) is { } fatal)
        {
            var named = $"{MethodWords.PathOf(fatal.Number)}{MethodWords.Where(fatal)}";
            if (fatal.ClosedIn <= journal.LastCallIn) return TooLate(run, $"after {named} had failed");
            if (fatal.Child is null && fatal.OpenedBy.Number <= journal.LastCallIn) return TooLate(run, $"during the expired wait {named}");
        }

        return ChildrenToReopen(run).Select(static child => child.Method is null ? ChoiceOf(child).Choose() : WhyNot(child))
            .FirstOrDefault(static refusal => refusal is not null);
    }

    /// <summary>
    /// Returns the children that finished without success, and whose outcome the method hadn't yet received when it made its last call.
    /// </summary>
    public static IEnumerable<WorkflowCells> ChildrenToReopen(WorkflowCells run)
    {
        var journal = run.Method!.Journal;
        return from step in journal.Steps
               where step.ClosedIn > journal.LastCallIn && step.State != StepState.Succeeded
               let child = step.Child is { } id ? run.Child(id) : null
               where child is { IsOpen: false, Run.Outcome: not WorkflowState.Succeeded }
               select child;
    }

    public static RetryChoice ChoiceOf(WorkflowCells child) => new(child, new RetryCommand("", child.Id));

    private static Refused TooLate(WorkflowCells run, string when)
    {
        var journal = run.Method!.Journal;
        var act = journal.LastReplyIn == journal.LastCallIn ? "replied to a request" : "made a call";
        return Refuse("RETRY_TOO_LATE", $"{run.Method!.Task.Tool} has {act} {when}, and cannot go back behind that. {Anew}");
    }

    private static Refused Refuse(string code, string message) => new(RefusalReason.FailedPrecondition, code, message);
}
