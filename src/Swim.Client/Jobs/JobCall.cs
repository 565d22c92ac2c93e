using System.Linq.Expressions;
using Swim.Client.Handlers.Lookup;

namespace Swim.Client.Jobs;

/// <summary>
/// Holds the contents of a job's lambda, such as <c>m =&gt; m.Send(7)</c>: the method to call, and the evaluated arguments.
/// </summary>
/// <param name="Target">The method that the lambda calls.</param>
/// <param name="Values">
/// A value for each of the handler's inputs, or <see cref="OccurrencePlaceholder"/> for a value that each run of a schedule fills in.
/// </param>
internal sealed record JobCall(HandlerCall Target, IReadOnlyList<object?> Values)
{
    /// <summary>The placeholder for <c>SwimJob.Tick</c>, which is the scheduled time of an occurrence.</summary>
    public static readonly object OccurrencePlaceholder = new();

    /// <summary>
    /// Parses a lambda and evaluates its arguments immediately. <paramref name="rewrite"/> can replace each argument's expression first.
    /// </summary>
    /// <exception cref="ArgumentException">The lambda is not one call of a handler.</exception>
    public static JobCall Read(LambdaExpression call, Func<Expression, Expression>? rewrite = null)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (call.Parameters is not [var instance]) throw InvalidLambda(call, "must have one parameter, whose type is the handler's class");
        if (call.Body is not MethodCallExpression body || !IsOn(body.Object, instance))
            throw InvalidLambda(call, $"must be one call of a method of {instance.Type.Name}, such as '{instance} => {instance}.Send(7)'");
        var target = HandlerCall.Of(body);
        var inputs = target.Inputs.All;
        // The `Arguments` property would allocate a list.
        IArgumentProvider arguments = body;
        for (var index = 0; index < inputs.Count; index++)
        {
            var argument = arguments.GetArgument(inputs[index].Position);
            if (Lambdas.IsCaptured(argument) || !Lambdas.Uses(argument, instance)) continue;
            throw InvalidLambda(
                call, $"cannot use '{instance}' in '{argument}': arguments are evaluated now, and the handler is made later");
        }

        var values = new object?[inputs.Count];
        for (var index = 0; index < values.Length; index++)
        {
            var argument = arguments.GetArgument(inputs[index].Position);
            values[index] = Lambdas.Evaluate(rewrite?.Invoke(argument) ?? argument);
        }

        return new JobCall(target, values);
    }

    /// <summary>Parses the lambda of a schedule, in which <see cref="SwimJob.Tick"/> can be an argument.</summary>
    public static JobCall ReadScheduled(LambdaExpression call) =>
        Read(call, static argument => IsTick(argument) ? Expression.Constant(OccurrencePlaceholder) : argument);

    private static ArgumentException InvalidLambda(LambdaExpression call, string reason) => new($"'{call}' {reason}.", nameof(call));

    private static bool IsOn(Expression? target, ParameterExpression instance) => target is null || Lambdas.Unwrap(target) == instance;

    private static bool IsTick(Expression argument) =>
        Lambdas.Unwrap(argument) is MemberExpression { Member: var member } && member.DeclaringType == typeof(SwimJob);
}
