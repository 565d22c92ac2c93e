using System.Linq.Expressions;
using System.Reflection;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <content>Flows of one task.</content>
public static partial class Flow
{
    /// <summary>Any tool by its name. The properties of the input are its arguments. Nothing checks that it has these types.</summary>
    public static FlowStep<TIn, TOut> Step<TIn, TOut>(string tool)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(tool);
        return new(new ToolCall(tool));
    }

    /// <summary>
    /// The handler that the lambda names, as in <c>(Billing billing, Charge charge) => billing.Charge(charge)</c>. The lambda is never
    /// run: write <c>default!</c> for a context or a token.
    /// </summary>
    /// <exception cref="ArgumentException">It is not one call of a method with one <see cref="SwimTaskAttribute"/>.</exception>
    public static FlowStep<TIn, TOut> Step<TTasks, TIn, TOut>(Expression<Func<TTasks, TIn, TOut>> call) => new(CallIn(call));

    /// <summary>The asynchronous handler that the lambda names.</summary>
    public static FlowStep<TIn, TOut> Step<TTasks, TIn, TOut>(Expression<Func<TTasks, TIn, Task<TOut>>> call) => new(CallIn(call));

    /// <summary>The asynchronous handler that the lambda names.</summary>
    public static FlowStep<TIn, TOut> Step<TTasks, TIn, TOut>(Expression<Func<TTasks, TIn, ValueTask<TOut>>> call) => new(CallIn(call));

    /// <summary>A handler that returns nothing. The step passes its input on.</summary>
    public static FlowStep<TIn, TIn> Step<TTasks, TIn>(Expression<Action<TTasks, TIn>> call) =>
        new(CallIn(call) with { PassesInput = true });

    /// <summary>A handler that returns nothing. The step passes its input on.</summary>
    public static FlowStep<TIn, TIn> Step<TTasks, TIn>(Expression<Func<TTasks, TIn, Task>> call) =>
        new(CallIn(call) with { PassesInput = true });

    /// <summary>A handler that returns nothing. The step passes its input on.</summary>
    public static FlowStep<TIn, TIn> Step<TTasks, TIn>(Expression<Func<TTasks, TIn, ValueTask>> call) =>
        new(CallIn(call) with { PassesInput = true });

    private static ToolCall CallIn(LambdaExpression call)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (call.Body is not MethodCallExpression body || body.Method.GetCustomAttributes<SwimTaskAttribute>().ToList() is not [var task])
            throw new ArgumentException($"'{call.Body}' must be a call of a method that has one [SwimTask].", nameof(call));
        var inputs = body.Arguments.Where(static one => one.Type != typeof(TaskContext) && one.Type != typeof(CancellationToken)).ToList();
        return inputs.TrueForAll(input => input == call.Parameters[1])
            ? new ToolCall(task.Name) { TakesInput = inputs.Count > 0 }
            : throw new ArgumentException($"'{body}' must pass its input as it is. Change it before the step, with Select.", nameof(call));
    }
}
