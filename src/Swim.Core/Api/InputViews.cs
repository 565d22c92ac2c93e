using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Serves <c>InputCommand</c>, which returns the input of a workflow or the arguments of an attempt. Arguments aren't stored, so they are
/// rebuilt from the results that the attempt used.
/// </summary>
internal static class InputViews
{
    /// <summary>
    /// Returns the workflow's input, or a task's arguments if the command names a task. The workflow's definition must have arrived.
    /// </summary>
    public static Reply Of(WorkflowCells workflow, InputCommand command)
    {
        if (command.MaskedTask is { } masked) return ForMask(workflow, masked);
        if (command.Task.Length > 0) return OfTask(new TaskSearch(workflow, command.Task), command.Attempt);
        return workflow.Input is { } input && workflow.BytesOf(workflow.Submission!.Definition) is { } definition
            ? new InputShown(input, definition, default, 0) { Headers = workflow.Headers }
            : OwnerRejections.NotYet;
    }

    private static InputShown ForMask(WorkflowCells workflow, string task)
    {
        var cells = task.Length == 0 ? workflow : new TaskSearch(workflow, task).Match?.Cells ?? workflow;
        var paths = RunMasks.PathsWithDescendants(cells);
        var values = paths.Length == 0 ? [] : RunMasks.ValuesWithDescendants(cells, paths);
        return new InputShown(values, default, default, 0)
        {
            Headers = StepHeaders.WithSensitive(default, values is null ? SensitivePaths.All : paths),
        };
    }

    private static Reply OfTask(TaskSearch search, int requestedAttempt)
    {
        if (search.Match is not var (cells, task)) return search.ToRejection();
        var status = cells.StatusOf(task.Index);
        var (generation, latestAttempt) = (status?.Generation ?? 0, status?.Attempt ?? 0);
        if (requestedAttempt > latestAttempt)
            return NotKnown($"Task '{task.Id}' has no attempt {requestedAttempt}: it has had {latestAttempt}.");
        var attempt = requestedAttempt == 0 ? latestAttempt : requestedAttempt;
        return CallArguments.ForDisplay(cells, task, generation, Math.Max(1, attempt)) switch
        {
            null => NotKnown($"The arguments of '{task.Id}' need the outputs of other tasks, and it has not started."),
            { Failure: null } arguments =>
                new InputShown(default, default, arguments.Json, attempt) { Checkpoint = PublicCheckpointOf(cells, task, generation) },
            { Failure: var failure } when failure == FlowCodes.NotHereYet => OwnerRejections.NotYet,
            { Failure: var failure } => NotKnown(
                $"The arguments of '{task.Id}' cannot be made. "
                + (RunMasks.OfAllValues(cells)?.HideInText(failure.Message) ?? failure.Message)),
        };
    }

    private static ReadOnlyMemory<byte> PublicCheckpointOf(WorkflowCells cells, TaskDefinition task, int generation) =>
        DispatchBuilder.CheckpointOf(cells, task, new AttemptId(cells.Id, task.Index, generation, 0, 0))?.Json is { } json
        && json.Span.StartsWith(JobConventions.PublicCheckpointPrefix) ? json : default;

    private static Refused NotKnown(string message) => new(RefusalReason.FailedPrecondition, "ARGUMENTS_NOT_KNOWN", message);
}
