using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Finds the answer that decides an approval in a document, whatever is sent after it. A wait takes the earliest answer, so a later one
/// matters only to a wait that repeats or was retried. Only cells are read, because any owner may store a signal.
/// </summary>
internal static class StandingAnswer
{
    /// <summary>Returns true if the opposite answer has decided the approval, and no wait could still use this one.</summary>
    public static bool Contradicts(WorkflowCells mailbox, string name, bool answer)
    {
        // The first test spares almost all signals the search of the tree.
        if (!AnswersFor(mailbox, name, new WaitTarget(0, 0)).Contains(!answer) || !MayBeApproval(mailbox, name)) return false;
        if (MayAskAgain(mailbox, name, repeats: false)) return false;
        var started = StartedWaits(mailbox, name).ToList();
        if (started.Count > 0 && !started.Exists(wait => WaitTerms.IsApproval(wait.Task, name))) return false;
        var answers = started.ConvertAll(wait => (wait.Status, Answer: AnswerOf(wait.Cells, wait.Task, wait.Status, name)));
        if (answers.Exists(static wait => wait.Answer is null && !wait.Status.State.IsTerminal())) return false;
        var standing = answers.Select(static wait => wait.Answer).OfType<bool>().ToList();
        return standing.Count > 0 ? !standing.Contains(answer) : NextAnswer(mailbox, name) == !answer;
    }

    private static IEnumerable<bool?> AnswersFor(WorkflowCells mailbox, string name, WaitTarget wait) =>
        EventMatcher.EventsFor(mailbox, name, wait)
            .Select(static sent => ApprovalAnswer.HasRejection(sent.Payload) ? false : ApprovalAnswer.Of(sent.Payload))
            .Where(static answer => answer is not null);

    private static bool MayBeApproval(WorkflowCells mailbox, string name) =>
        mailbox.Tree().Any(cells => cells.Definition!.EventWaits.WaitsFor(name).Any(wait => WaitTerms.IsApproval(wait, name)));

    // Returns true if a wait that can have this name may get another round, from its own `until` or from that of a task around it.
    private static bool MayAskAgain(WorkflowCells cells, string name, bool repeats) => cells.Definition!.Tasks.Any(task =>
        (repeats || cells.Run?[task.Index].IsTerminal() != true) && (cells.ChildOf(task.Index) is { } child
            ? MayAskAgain(child, name, repeats || Repeats(task))
            : MayAskAgain(task, name, repeats || Repeats(task))));

    private static bool MayAskAgain(TaskDefinition task, string name, bool repeats) => task.Flow.Body is { } body
        ? body.Tasks.Any(inner => MayAskAgain(inner, name, repeats || Repeats(inner)))
        : repeats && EventWaitIndex.MayWaitFor(task, name);

    private static bool Repeats(TaskDefinition task) => WaitTerms.FilterOf(task) is not null;

    private static IEnumerable<(WorkflowCells Cells, TaskDefinition Task, TaskStatus Status)> StartedWaits(
        WorkflowCells mailbox, string name) =>
        from cells in mailbox.Tree()
        from task in cells.Definition!.Tasks
        where task.Tool == ControlTools.Wait
        let status = cells.StatusOf(task.Index)
        where status is { IsControl: true } && EventMatcher.NameOf(cells, task, status) == name
        select (cells, task, status);

    private static bool? AnswerOf(WorkflowCells cells, TaskDefinition wait, TaskStatus status, string name) => status.State switch
    {
        TaskState.Succeeded when wait.Flow.Until is null => true,
        TaskState.Succeeded => ApprovalAnswer.Of(cells.ResultOf(wait.Index).GetValueOrDefault().Span),
        TaskState.Failed when status.Detail.Failure.Code == FlowCodes.Rejected => false,
        TaskState.Running => AnswersFor(cells.Mailbox!, name, (WaitTarget)cells.TargetOf(wait.Index, status)!).FirstOrDefault(),
        _ => null,
    };

    // Returns the answer for a wait that has yet to start, or to start again: the earliest after the last one that a wait has used.
    private static bool? NextAnswer(WorkflowCells mailbox, string name) =>
        AnswersFor(mailbox, name, new WaitTarget(EventMatcher.LastUsedTimestamp(mailbox, name), 0)).FirstOrDefault();
}
