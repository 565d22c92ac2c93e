using Swim.Client.Handlers;
using Swim.Client.Values;
using DecisionCommand = Swim.V1.DecisionCommand;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Converts the outcome of a workflow method's task into the command that finishes its run: a return, a failure or a cancellation.
/// </summary>
internal static class EndCommands
{
    /// <summary>
    /// Returns the command. Rethrows any other exception of the method, because that is a bug, which blocks the run instead of failing it.
    /// </summary>
    public static DecisionCommand Of(Task completed, Handler method, bool isCancelled, ValueJson json)
    {
        try
        {
            completed.GetAwaiter().GetResult();
        }
        catch (OperationCanceledException) when (isCancelled)
        {
            return new DecisionCommand { Kind = Kind.Cancelled };
        }
        catch (Exception exception) when (FailureOf(exception) is { } failure)
        {
            return failure;
        }

        var result = method.ResultOf(completed);
        return new DecisionCommand { Kind = Kind.Return, Json = result is null ? "null" : json.Write(result, method.Output!) };
    }

    /// <summary>
    /// Returns the command that fails the run for a step failure or a <c>TaskFailedException</c>, or null for any other exception.
    /// </summary>
    public static DecisionCommand? FailureOf(Exception exception) => exception switch
    {
        StepFailedException failed => Failure(failed.Code, failed.Message, failed.Step),
        TaskFailedException taskFailed => Failure(taskFailed.Code, taskFailed.Message, 0),
        AggregateException { InnerExceptions: [var first, ..] all } when all.All(static inner => FailureOf(inner) is not null) =>
            FailureOf(first),
        _ => null,
    };

    private static DecisionCommand Failure(string code, string message, int step) => new()
    {
        Kind = Kind.Fail,
        Step = step,
        Code = RunLimits.Truncate(string.IsNullOrEmpty(code) ? nameof(TaskFailedException) : code, RunLimits.CodeLengthMax),
        Message = RunLimits.Truncate(message, RunLimits.MessageLengthMax),
    };
}
