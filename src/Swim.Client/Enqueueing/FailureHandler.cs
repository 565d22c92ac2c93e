using System.Linq.Expressions;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Represents the application's failure handler, which is registered with <c>OnFailedForGood</c>. When a job fails permanently, the cluster
/// enqueues a failure report, which is a job that calls this handler.
/// </summary>
internal sealed record FailureHandler(HandlerCall Target)
{
    /// <exception cref="ArgumentException">The lambda is not one call of a handler that takes only the failure.</exception>
    public static FailureHandler Read(LambdaExpression call)
    {
        ArgumentNullException.ThrowIfNull(call);
        var handlers = call.Parameters[0];
        var failure = call.Parameters[1];
        if (call.Body is MethodCallExpression body && (body.Object is null || Lambdas.Unwrap(body.Object) == handlers)
            && HandlerCall.Of(body) is { Inputs.All: [var input] } target
            && input.ParameterType == typeof(JobFailure) && body.Arguments[input.Position] == failure)
        {
            return new FailureHandler(target);
        }

        throw new ArgumentException(
            $"'{call}' must be one call of a handler whose only argument is the JobFailure, such as '({handlers}, {failure}) => "
            + $"{handlers}.Send({failure})'. The lambda is never run: the cluster calls that handler as a job.", nameof(call));
    }

    /// <summary>
    /// Resolves the handler, and returns its name and settings. Throws if it has a setting that a failure report can't honor.
    /// </summary>
    public SwimTaskAttribute SettingsIn(HandlerLookup handlers)
    {
        var task = handlers.Find(Target).AsHandler("a failure handler").Task;
        // The node creates the report's job, and knows only the concurrency limit that `ReportHeaders` carries.
        return !task.HasStartRules && HandlerKey.HeaderIn(task.ConcurrencyBy) is null ? task : throw new ArgumentException(
            $"The failure handler '{task.Name}' can't have Rate, FairnessBy, CircuitBreaker, NeedsMajority or a limit by a header. "
            + "Move the setting to a job that it enqueues.");
    }
}
