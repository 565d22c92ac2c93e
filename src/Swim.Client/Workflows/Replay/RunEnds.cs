using Swim.Client.Handlers;
using Swim.Client.Values;
using DecisionCommand = Swim.V1.DecisionCommand;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>Turns the end of a workflow method into the command that ends its run.</summary>
internal static class RunEnds
{
    /// <summary>Returns the command, or throws the method's exception if that is a bug and no outcome.</summary>
    public static DecisionCommand Of(Task ended, Handler method, bool isCancelled, ValueJson json)
    {
        try
        {
            ended.GetAwaiter().GetResult();
        }
        catch (OperationCanceledException) when (isCancelled)
        {
            return new DecisionCommand { Kind = Kind.Cancelled };
        }
        catch (Exception fault) when (FailureOf(fault) is { } failure)
        {
            return failure;
        }

        var result = method.ResultOf(ended);
        return new DecisionCommand { Kind = Kind.Return, Json = result is null ? "null" : json.Write(result, method.Output!) };
    }

    /// <summary>Returns null for an exception that does not fail a run.</summary>
    public static DecisionCommand? FailureOf(Exception fault) => fault switch
    {
        StepFailedException failed => Failure(failed.Code, failed.Message, failed.Step),
        TaskFailedException own => Failure(own.Code, own.Message, 0),
        AggregateException { InnerExceptions: [var first, ..] all } when all.All(static one => FailureOf(one) is not null) =>
            FailureOf(first),
        _ => null,
    };

    private static DecisionCommand Failure(string code, string message, int step) => new()
    {
        Kind = Kind.Fail,
        Step = step,
        Code = RunLimits.Cut(string.IsNullOrEmpty(code) ? nameof(TaskFailedException) : code, RunLimits.CodeLengthMax),
        Message = RunLimits.Cut(message, RunLimits.MessageLengthMax),
    };
}
