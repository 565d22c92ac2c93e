using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Rejects a signal whose name a document doesn't wait for. Otherwise, a misspelled name would be accepted, and nothing would happen.
/// </summary>
/// <remarks>
/// A handler that hasn't finished may still return a workflow that waits for any name, so other signals are accepted until then. A yes or a
/// no is the exception if the document has approvals. Nearly every approval is followed by a handler, so its name would never be checked.
/// </remarks>
internal static class SignalNameCheck
{
    private const int ListedMax = 10;

    public static Refused? Validate(WorkflowCells mailbox, EventValue signal)
    {
        if (mailbox.Tree().Any(cells => cells.Method is not null || cells.Definition!.EventWaits.WaitsFor(signal.Name).Any())) return null;
        var waits = mailbox.Tree().Select(static cells => cells.Definition!.EventWaits).Distinct().ToList();
        var isMisdirectedAnswer = waits.Exists(static index => index.HasApproval) && ApprovalAnswer.Of(signal.Payload) is not null;
        if (!isMisdirectedAnswer && mailbox.Tree().Any(MayGetMoreWaits)) return null;

        var names = new SortedSet<string>(waits.SelectMany(static index => index.Names), StringComparer.Ordinal);
        var listed = string.Join(", ", names.Take(ListedMax).Select(static name => $"'{name}'"));
        var known = names.Count == 0 ? "It has no 'wait_for' with an event."
            : names.Count > ListedMax ? $"It waits for {listed} and {names.Count - ListedMax} more."
            : $"It waits for {listed}.";
        return new Refused(RefusalReason.FailedPrecondition, "UNKNOWN_EVENT",
            $"No task of the workflow waits for '{signal.Name}'. {known}{NearestName.Suggest(signal.Name, names)}");
    }

    private static bool MayGetMoreWaits(WorkflowCells cells) => cells.Definition!.Tasks.Any(task => HasHandler(task.Compensation)
        || (!cells.Run![task.Index].IsTerminal() && (HasHandler(task.Flow.Body) || MayReturnWorkflow(cells, task))));

    // With `until`, the handler is called again after the workflow that it has returned.
    private static bool MayReturnWorkflow(WorkflowCells cells, TaskDefinition task) =>
        task.Need.IsForWorker && (task.Flow.Until is not null || cells.ChildOf(task.Index) is null);

    private static bool HasHandler(WorkflowDefinition? body) => body?.AllTasks.Any(static task => task.Need.IsForWorker) == true;
}
