using System.Linq.Expressions;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers.Lookup;

namespace Swim.Client.Flows;

/// <content>Contains the methods that create steps.</content>
public static partial class Flow
{
    /// <summary>Creates a step that runs the handler, built-in task or MCP tool with the specified name.</summary>
    /// <typeparam name="TIn">The input type. Its properties are the task's arguments.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="tool">The name of the task, such as <c>http:get</c> or <c>billing:charge</c>.</param>
    /// <returns>The new step.</returns>
    /// <exception cref="ArgumentException"><paramref name="tool"/> is empty or white space.</exception>
    /// <remarks>Swim doesn't check that the input and output types match the handler.</remarks>
    public static FlowStep<TIn, TOut> Step<TIn, TOut>(string tool)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(tool);
        return new(new ToolCall(tool));
    }

    /// <summary>Creates a step that runs a handler.</summary>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="call">
    /// A lambda that calls the handler. Each argument can be the step's input, a property of the input or a constant. Swim never executes
    /// the lambda, so pass <c>default!</c> for a <see cref="TaskContext"/> or a cancellation token.
    /// </param>
    /// <returns>A step whose output is the handler's result.</returns>
    /// <exception cref="ArgumentException">
    /// The lambda isn't a single call to a method with one <see cref="SwimTaskAttribute"/>, or an argument isn't supported.
    /// </exception>
    /// <example>
    /// <code>
    /// var addTax = Flow.Step((TaxCalculator c, decimal net) => c.AddTax(net, 0.2m));
    ///
    /// public class TaxCalculator
    /// {
    ///     [SwimTask("tax:add")]
    ///     public decimal AddTax(decimal net, decimal rate) => net * (1 + rate);
    /// }
    /// </code>
    /// </example>
    public static FlowStep<TIn, TOut> Step<TTasks, TIn, TOut>(Expression<Func<TTasks, TIn, TOut>> call) => new(ReadCall(call));

    /// <inheritdoc cref="Step{TTasks, TIn, TOut}(Expression{Func{TTasks, TIn, TOut}})"/>
    public static FlowStep<TIn, TOut> Step<TTasks, TIn, TOut>(Expression<Func<TTasks, TIn, Task<TOut>>> call) => new(ReadCall(call));

    /// <inheritdoc cref="Step{TTasks, TIn, TOut}(Expression{Func{TTasks, TIn, TOut}})"/>
    public static FlowStep<TIn, TOut> Step<TTasks, TIn, TOut>(Expression<Func<TTasks, TIn, ValueTask<TOut>>> call) => new(ReadCall(call));

    /// <summary>Creates a step that runs a handler that has no result.</summary>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <param name="call">
    /// A lambda that calls the handler. Each argument can be the step's input, a property of the input or a constant. Swim never executes
    /// the lambda, so pass <c>default!</c> for a <see cref="TaskContext"/> or a cancellation token.
    /// </param>
    /// <returns>A step whose output is its unchanged input.</returns>
    /// <exception cref="ArgumentException">
    /// The lambda isn't a single call to a method with one <see cref="SwimTaskAttribute"/>, or an argument isn't supported.
    /// </exception>
    public static FlowStep<TIn, TIn> Step<TTasks, TIn>(Expression<Action<TTasks, TIn>> call) =>
        new(ReadCall(call) with { PassesInput = true });

    /// <inheritdoc cref="Step{TTasks, TIn}(Expression{Action{TTasks, TIn}})"/>
    public static FlowStep<TIn, TIn> Step<TTasks, TIn>(Expression<Func<TTasks, TIn, Task>> call) =>
        new(ReadCall(call) with { PassesInput = true });

    /// <inheritdoc cref="Step{TTasks, TIn}(Expression{Action{TTasks, TIn}})"/>
    public static FlowStep<TIn, TIn> Step<TTasks, TIn>(Expression<Func<TTasks, TIn, ValueTask>> call) =>
        new(ReadCall(call) with { PassesInput = true });

    private static ToolCall ReadCall(LambdaExpression call)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (call.Body is not MethodCallExpression body)
            throw new ArgumentException($"'{call.Body}' must be a call of a method that has one [SwimTask].", nameof(call));
        var target = HandlerCall.Of(body, isStep: true);
        var arguments = target.Inputs.All.Select(parameter => body.Arguments[parameter.Position]).ToList();
        if (arguments.Find(input => Lambdas.Uses(input, call.Parameters[0])) is { } invalid)
            throw new ArgumentException($"'{invalid}' cannot be an argument: only the step's input and constants can.", nameof(call));
        var values = arguments.Zip(
            target.Inputs.All,
            (input, parameter) => (input.Type, SelectorReader.ReadArgument(input, call.Parameters[1], parameter.ParameterType)));
        return new ToolCall(target.Task?.Name ?? $"{target}") { Target = target, Arguments = new(target.Inputs, [.. values]) };
    }
}
