using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

// This part of `Explainer` explains why the runs of workflow methods and their steps are waiting. A step is a call or a wait that a method
// has started, and `IsReplayed` marks the task that runs the method itself.
internal sealed partial class Explainer
{
    private const int StatusBytesMax = 200;
    private const int ErrorBytesMax = 512;

    // Adds the open steps of a workflow method to an explanation, and the stopped steps that later calls or the run's end wait for.
    private Explained WithSteps(WorkflowCells run, Explained explanation)
    {
        if (run.Method?.Journal is not { } journal) return explanation;
        var stopping = journal.Calls is { } calls ? UnfinishedStopsOf(journal, calls) : [];
        var shown = journal.OpenSteps.Concat(stopping).Take(ListedMax).Select(step => ExplainStep(run, step)).ToList();
        return explanation with
        {
            Tasks = [.. explanation.Tasks, .. shown],
            More = explanation.More + journal.OpenCount + stopping.Count - shown.Count,
        };
    }

    private static List<Step> UnfinishedStopsOf(Journal journal, CallTracker calls) =>
    [
        .. calls.AwaitedStops.Select(awaitedStop => journal.FindStep(awaitedStop.Step)!),
        .. calls.Stopping.Concat(calls.Compensating.Keys).Order().Select(number => journal.FindStep(number)!)
            .Where(static step => step is { State: StepState.Stopped, CleansUpInBackground: true, WaitsForStop: false }),
        .. calls.Undelivered.Select(number => journal.FindStep(number)!).Where(static step => step.State == StepState.Stopped),
    ];

    private TaskExplanation ExplainStep(WorkflowCells run, Step step)
    {
        var path = MethodRunText.PathOf(step.Number);
        var awaited = MethodRunText.DescribeAwaited(step) + MethodRunText.SourceSuffixOf(step);
        if (step.Child is { } id && run.Child(id) is { } child)
        {
            var childExplanation = ExplainTasks(run, child, [child.Definition!.Tasks[0]]).Tasks[0];
            return childExplanation with
            {
                Task = path,
                Text = $"{awaited}{(child.IsCalledWorkflow ? $", child {id}" : "")}. {childExplanation.Text}",
            };
        }

        return step switch
        {
            { IsMessage: true } when run.Method!.Journal.Calls?.FindBlocker(step) is null => ExplainMessage(run, step, awaited),
            { IsWait: true, Scope.Outcome: SagaVerdict.Due } when run.Method!.Journal.Calls?.IsSettling(step) == true =>
                new(path, TaskState.Running, WaitReason.Child, $"The request '{step.Name}' has failed, and is being compensated.", 0, 0),
            { State: StepState.Stopped, IsMessage: false } =>
                new(path, TaskState.Cancelled, WaitReason.Ended, $"The method has given up {awaited}.", 0, 0),
            { IsWait: false } when run.Method!.Journal.Calls?.FindBlocker(step) is { } stopped =>
                new(path, TaskState.Pending, WaitReason.Child, $"{awaited}. {DescribeBlockingStep(run.Method!.Journal.FindStep(stopped)!)}",
                    0, 0),
            { Child: not null } => new(path, TaskState.Pending, WaitReason.Nothing, $"{awaited}. It is being started. Ask again.", 0, 0),
            { State: StepState.Open } =>
                new(path, TaskState.Running, WaitReason.Event, $"It waits for {awaited}.", 0, step.DeadlineMs) { Event = step.Name },
            _ => new(path, TaskState.Succeeded, WaitReason.Ended, $"The wait for {awaited} is over.", 0, 0),
        };
    }

    private static TaskExplanation ExplainMessage(WorkflowCells run, Step step, string awaited)
    {
        var record = DeliveryRecord.FindCell(run, step.Key) is { } cell ? DeliveryRecord.Of(cell) : null;
        var (state, reason, text) = record switch
        {
            { Outcome: { Code.Length: > 0 } error } when step.State != StepState.Open =>
                (TaskState.Failed, WaitReason.Ended, $"It has failed with {error.Code}: {CellPayloads.Clip(error.Message, ErrorBytesMax)}"),
            { Stage: > DeliveryStage.Addressed } when step.State != StepState.Open =>
                (TaskState.Succeeded, WaitReason.Ended, $"It was delivered to {record.Run}."),
            _ when step.DeliveryError is { } error =>
                (TaskState.RetryWait, WaitReason.Retry,
                    $"Swim keeps retrying its delivery. The last error was {error.Code}: {error.Message}"),
            { Stage: DeliveryStage.Addressed } when record.Run != default =>
                (TaskState.Running, WaitReason.Event, $"It waits for its recipient. More: swim explain {record.Run}"),
            _ => (TaskState.Pending, WaitReason.Nothing, "It is being sent, after any earlier messages to the same recipient."),
        };
        return new TaskExplanation(MethodRunText.PathOf(step.Number), state, reason, $"{awaited}. {text}", 0, 0);
    }

    private static string DescribeBlockingStep(Step stopped) => stopped.IsWait
        ? $"It starts when the failed request '{stopped.Name}' ({MethodRunText.PathOf(stopped.Number)}) has been compensated."
        : $"It starts when the cancelled {MethodRunText.PathOf(stopped.Number)}, {stopped.Name}{MethodRunText.SourceSuffixOf(stopped)}, "
        + $"has finished stopping and compensating. More: swim explain {stopped.Child}";

    // Returns null for a task that waits for the same reasons as it would in any other workflow.
    private TaskExplanation? ExplainInMethod(WorkflowCells cells, TaskDefinition task, TaskState state)
    {
        if (cells.MethodRoot is not { } run || (state == TaskState.Running && !task.IsReplayed)) return null;
        if (cells.IsHaltedByFork)
            return NewExplanation(task, state, WaitReason.Retry, $"Blocked by {MethodRunText.DescribeBlock(Forks.BlockReasonOf(run))}");
        if ((agreement.FindStallReason(run) ?? agreement.FindStallReason(cells.NearestRun ?? run)) is { } reason)
            return NewExplanation(task, state, WaitReason.Majority, $"Waits for a quorum. {reason}");
        if (!task.IsReplayed || cells.StatusOf(task.Index) is not { } status) return null;
        if (cells.Method!.BlockReason is not { } block || status.Detail.RetryAtUnixMs <= turn.Now.WallMs) return null;
        var dueMs = status.Detail.RetryAtUnixMs;
        var text = $"Blocked by {MethodRunText.DescribeBlock(block, cells.Id)} "
            + $"The next attempt starts in {FormatSeconds(dueMs - turn.Now.WallMs)} at the latest.";
        return NewExplanation(task, state, WaitReason.Retry, text, status.Timestamp.PhysicalMs, dueMs);
    }

    private static string DescribeRun(Journal journal)
    {
        var unreceived = journal.Inbox.Unreceived.Take(ListedMax).Select(static cell => CellPayloads.Read(cell, EventValue.Read).Name)
            .Distinct();
        string?[] sentences =
        [
            $"Runs a workflow method: {MethodRunText.ProgressOf(journal).Message}.",
            journal is { IsCancelled: true, FinalCommand: null } ? "It was told to stop, and cleans up." : null,
            journal.Status.IsEmpty
                ? null
                : $"Its status is {CellPayloads.Clip(Encoding.UTF8.GetString(journal.Status.Span), StatusBytesMax)}.",
            journal.Inbox.UnreceivedCount is > 0 and var count ? $"Events not received: {count} ({string.Join(", ", unreceived)})." : null,
            MethodRunText.SizeWarningOf(journal),
        ];
        return string.Join(' ', sentences.OfType<string>());
    }
}
