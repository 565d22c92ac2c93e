using System.Text;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

// This part of `Explainer` explains why the runs of workflow methods and their steps are waiting.
internal sealed partial class Explainer
{
    private const int StatusBytesMax = 200;

    // Adds the open steps of a workflow method to an explanation, and the stopped steps that block later calls.
    private Explained WithSteps(WorkflowCells root, Explained answer)
    {
        if (root.Method?.Journal is not { } journal) return answer;
        var stopping = journal.Work?.Awaited.Select(one => journal.FindStep(one.Step)!).ToList() ?? [];
        var shown = journal.OpenSteps.Concat(stopping).Take(NamedMax).Select(step => OfStep(root, step)).ToList();
        return answer with { Tasks = [.. answer.Tasks, .. shown], More = answer.More + journal.OpenCount + stopping.Count - shown.Count };
    }

    private TaskExplanation OfStep(WorkflowCells root, Step step)
    {
        var path = MethodWords.PathOf(step.Number);
        var awaited = MethodWords.Awaited(step) + MethodWords.Where(step);
        if (step.Child is { } id && root.Child(id) is { } child)
        {
            var told = Answer(root, child, [child.Definition!.Tasks[0]]).Tasks[0];
            return told with { Task = path, Text = $"{awaited}{(child.IsCalledWorkflow ? $", child {id}" : "")}. {told.Text}" };
        }

        return step switch
        {
            { State: StepState.Stopped } => new(path, TaskState.Cancelled, WaitReason.Ended, $"The method has given up {awaited}.", 0, 0),
            { Child: not null } when root.Method!.Journal.Work?.FindBlocker(step) is { } stopped =>
                new(path, TaskState.Pending, WaitReason.Child, $"{awaited}. {WhyHeld(root.Method!.Journal.FindStep(stopped)!)}", 0, 0),
            { Child: not null } => new(path, TaskState.Pending, WaitReason.Nothing, $"{awaited}. It is being started. Ask again.", 0, 0),
            { State: StepState.Open } =>
                new(path, TaskState.Running, WaitReason.Event, $"It waits for {awaited}.", 0, step.DeadlineMs) { Event = step.Name },
            _ => new(path, TaskState.Succeeded, WaitReason.Ended, $"The wait for {awaited} is over.", 0, 0),
        };
    }

    private static string WhyHeld(Step stopped) =>
        $"It starts when the cancelled {MethodWords.PathOf(stopped.Number)}, {stopped.Name}{MethodWords.Where(stopped)}, has finished "
        + $"stopping and compensating. More: swim explain {stopped.Child}";

    // Returns null for a task that waits for the same reasons as it would in any other workflow.
    private TaskExplanation? InMethod(WorkflowCells cells, TaskDefinition task, TaskState current)
    {
        if (cells.MethodRoot is not { } root || (current == TaskState.Running && !task.IsReplayed)) return null;
        if (cells.IsHaltedByFork) return Of(task, current, WaitReason.Retry, $"Blocked by {MethodWords.OfBlock(Forks.BlockOf(root))}");
        if ((agreement.WhyStalled(root) ?? agreement.WhyStalled(cells.NearestRun ?? root)) is { } why)
            return Of(task, current, WaitReason.Majority, $"Waits for a quorum. {why}");
        if (!task.IsReplayed || cells.StatusOf(task.Index) is not { } status) return null;
        if (cells.Method!.Block is not { } block || status.Detail.RetryAtUnixMs <= call.Now.WallMs) return null;
        var dueMs = status.Detail.RetryAtUnixMs;
        var text = $"Blocked by {MethodWords.OfBlock(block)} The next attempt starts in {Time(dueMs - call.Now.WallMs)} at the latest.";
        return Of(task, current, WaitReason.Retry, text, status.Timestamp.PhysicalMs, dueMs);
    }

    private static string BetweenDecisions(Journal journal)
    {
        var unreceived = journal.Inbox.Unreceived.Take(NamedMax).Select(static cell => CellPayloads.Read(cell, EventValue.Read).Name).Distinct();
        string?[] sentences =
        [
            $"Runs a workflow method: {MethodWords.ProgressOf(journal).Message}.",
            journal is { IsCancelled: true, End: null } ? "It was told to stop, and cleans up." : null,
            journal.Status.IsEmpty ? null : $"Its status is {CellPayloads.Clip(Encoding.UTF8.GetString(journal.Status.Span), StatusBytesMax)}.",
            journal.Inbox.UnreceivedCount is > 0 and var count ? $"Events not received: {count} ({string.Join(", ", unreceived)})." : null,
            MethodWords.OfSize(journal),
        ];
        return string.Join(' ', sentences.OfType<string>());
    }
}
