using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Claims;
using Swim.Core.Runs.Control;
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
    public static Reply Of(WorkflowCells top, InputCommand command)
    {
        if (command.Task.Length > 0) return OfTask(new TaskSearch(top, command.Task), command.Attempt);
        return top.Input is { } input && top.BytesOf(top.Submission!.Definition) is { } definition
            ? new InputShown(input, definition, default, 0) { Headers = top.Headers }
            : OwnerRefusals.NotYet;
    }

    private static Reply OfTask(TaskSearch search, int asked)
    {
        if (search.Only is not var (cells, task)) return search.Refusal();
        var status = cells.StatusOf(task.Index);
        var (generation, latest) = (status?.Generation ?? 0, status?.Attempt ?? 0);
        if (asked > latest) return NotKnown($"Task '{task.Id}' has no attempt {asked}: it has had {latest}.");
        var attempt = asked == 0 ? latest : asked;
        return CallArguments.ToShow(cells, task, generation, Math.Max(1, attempt)) switch
        {
            null => NotKnown($"The arguments of '{task.Id}' need the outputs of other tasks, and it has not started."),
            { Failure: null } arguments =>
                new InputShown(default, default, arguments.Json, attempt) { Checkpoint = PublicCheckpointOf(cells, task, generation) },
            { Failure: var failure } when failure == FlowCodes.NotHereYet => OwnerRefusals.NotYet,
            { Failure: var failure } => NotKnown($"The arguments of '{task.Id}' cannot be made. {failure.Message}"),
        };
    }

    private static ReadOnlyMemory<byte> PublicCheckpointOf(WorkflowCells cells, TaskDefinition task, int generation) =>
        Dispatches.CheckpointOf(cells, task, new AttemptId(cells.Id, task.Index, generation, 0, 0))?.Json is { } json
        && json.Span.StartsWith(Jobs.PublicCheckpoint) ? json : default;

    private static Refused NotKnown(string why) => new(RefusalReason.FailedPrecondition, "ARGUMENTS_NOT_KNOWN", why);
}
