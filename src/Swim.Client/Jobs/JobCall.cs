using System.Linq.Expressions;
using Swim.Client.Handlers.Lookup;

namespace Swim.Client.Jobs;

/// <summary>What the lambda of a job says: which handler to call, and with which values.</summary>
/// <param name="Target">The method that it names.</param>
/// <param name="Values">One for each input; <see cref="Tick"/> where the run has to fill it in.</param>
internal sealed record JobCall(HandlerCall Target, IReadOnlyList<object?> Values)
{
    /// <summary>In place of a value: the time of a schedule's tick.</summary>
    public static readonly object Tick = new();

    /// <summary>Evaluates the arguments now, each as <paramref name="rewrite"/> leaves it.</summary>
    /// <exception cref="ArgumentException">The lambda is not one call of a handler.</exception>
    public static JobCall Read(LambdaExpression call, Func<Expression, Expression>? rewrite = null)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (call.Parameters is not [var handlers]) throw Unusable(call, "must have one parameter, whose type is the handler's class");
        if (call.Body is not MethodCallExpression body || !IsOn(body.Object, handlers))
            throw Unusable(call, $"must be one call of a method of {handlers.Type.Name}, such as '{handlers} => {handlers}.Send(7)'");
        var target = HandlerCall.Of(body);
        var inputs = target.Inputs.All;
        // The property Arguments would allocate a list.
        IArgumentProvider arguments = body;
        for (var at = 0; at < inputs.Count; at++)
        {
            var argument = arguments.GetArgument(inputs[at].Position);
            if (Lambdas.IsCaptured(argument) || !Lambdas.Uses(argument, handlers)) continue;
            throw Unusable(call, $"cannot use '{handlers}' in '{argument}': arguments are evaluated now, and the handler is made later");
        }

        var values = new object?[inputs.Count];
        for (var at = 0; at < values.Length; at++)
        {
            var argument = arguments.GetArgument(inputs[at].Position);
            values[at] = Lambdas.Evaluate(rewrite?.Invoke(argument) ?? argument);
        }

        return new JobCall(target, values);
    }

    /// <summary>The same for a schedule, where <see cref="SwimJob.Tick"/> may be an argument.</summary>
    public static JobCall ReadScheduled(LambdaExpression call) =>
        Read(call, static argument => IsTick(argument) ? Expression.Constant(Tick) : argument);

    private static ArgumentException Unusable(LambdaExpression call, string why) => new($"'{call}' {why}.", nameof(call));

    private static bool IsOn(Expression? target, ParameterExpression handlers) => target is null || Lambdas.Unwrap(target) == handlers;

    private static bool IsTick(Expression argument) =>
        Lambdas.Unwrap(argument) is MemberExpression { Member: var member } && member.DeclaringType == typeof(SwimJob);
}
