using System.Linq.Expressions;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers.Lookup;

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
    /// run: write <c>default!</c> for a context or a token. Plain parameters pick from the input: <c>m.Send(order.Id, "de")</c>.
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
        if (call.Body is not MethodCallExpression body)
            throw new ArgumentException($"'{call.Body}' must be a call of a method that has one [SwimTask].", nameof(call));
        var target = HandlerCall.Of(body, isStep: true);
        var given = target.Inputs.All.Select(parameter => body.Arguments[parameter.Position]).ToList();
        if (given.Find(input => Lambdas.Uses(input, call.Parameters[0])) is { } late)
            throw new ArgumentException($"'{late}' cannot be an argument: only the step's input and constants can.", nameof(call));
        var values = given.Zip(
            target.Inputs.All, (input, to) => (input.Type, Selector.ReadArgument(input, call.Parameters[1], to.ParameterType)));
        return new ToolCall(target.Task?.Name ?? $"{target}") { Target = target, Arguments = new(target.Inputs, [.. values]) };
    }
}
