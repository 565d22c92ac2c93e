using System.Linq.Expressions;
using System.Text.Json;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>Represents a typed flow, which is a pipeline of handlers that turns an input into an output.</summary>
/// <typeparam name="TIn">The input type.</typeparam>
/// <typeparam name="TOut">The output type.</typeparam>
/// <remarks>
/// Create flows with the methods of <see cref="Flow"/>. A flow is immutable, and nothing runs until you start it, for example with
/// <see cref="FlowRuns.RunAsync"/>. If you use a flow twice in a larger flow, its steps run twice. See docs/guide/typed-flows.md.
/// </remarks>
public class Flow<TIn, TOut>
{
    private readonly UntypedFlow _untyped;
    private readonly IReadOnlyList<UntypedFlow> _cleanUps = [];

    internal Flow(UntypedFlow untyped) => _untyped = untyped;

    internal Flow(Func<FlowPort, JsonSerializerOptions, FlowPort> apply) => _untyped = new UntypedFlow(apply);

    internal Flow(Flow<TIn, TOut> flow, UntypedFlow cleanUp) => (_untyped, _cleanUps) = (flow._untyped, [.. flow._cleanUps, cleanUp]);

    /// <summary>
    /// Gets the untyped flow, for use in a larger flow. It throws if this flow has cleanup steps, because they would run at the end of the
    /// whole workflow instead of where they are written.
    /// </summary>
    internal UntypedFlow Untyped => _cleanUps.Count == 0 ? _untyped : throw new InvalidOperationException(
        "A flow with Finally cannot be a part of another: its clean-up runs when the workflow ends. Call Finally on the whole flow.");

    /// <summary>Adds a flow that runs after this flow succeeds.</summary>
    /// <typeparam name="TNext">The output type of the new flow.</typeparam>
    /// <param name="next">The flow that receives this flow's output.</param>
    /// <returns>A flow that returns the output of <paramref name="next"/>.</returns>
    public Flow<TIn, TNext> Then<TNext>(Flow<TOut, TNext> next)
    {
        ArgumentNullException.ThrowIfNull(next);
        return new(new UntypedFlow(Untyped, next.Untyped));
    }

    /// <summary>Runs this flow and another flow in parallel, with the same input.</summary>
    /// <typeparam name="TOther">The output type of the other flow.</typeparam>
    /// <param name="other">The flow to run in parallel with this flow.</param>
    /// <returns>A flow that returns both outputs as a pair.</returns>
    public Flow<TIn, (TOut, TOther)> Zip<TOther>(Flow<TIn, TOther> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new((input, json) => FlowPort.Pair<TOut, TOther>(Untyped.Apply(input, json), other.Untyped.Apply(input, json), json));
    }

    /// <summary>Runs this flow and another flow in parallel with the same input, and combines their outputs.</summary>
    /// <typeparam name="TOther">The output type of the other flow.</typeparam>
    /// <typeparam name="TNext">The output type of the new flow.</typeparam>
    /// <param name="other">The flow to run in parallel with this flow.</param>
    /// <param name="combine">A lambda that builds a value from both outputs, with the same restrictions as in <see cref="Select"/>.</param>
    /// <returns>A flow that returns the combined value.</returns>
    /// <exception cref="ArgumentException">The lambda calculates a value from a parameter. Move the calculation to a handler.</exception>
    public Flow<TIn, TNext> Zip<TOther, TNext>(Flow<TIn, TOther> other, Expression<Func<TOut, TOther, TNext>> combine)
    {
        var projection = SelectorReader.Read(combine);
        return Zip(other).Then(new Flow<(TOut, TOther), TNext>((pair, json) =>
        {
            var (first, second) = pair.Split<TOut, TOther>(json);
            return new FlowPort(projection([first.Value, second.Value], json), pair.Dependencies);
        }));
    }

    /// <summary>Runs this flow on the first value of a pair, and another flow on the second value.</summary>
    /// <typeparam name="TOtherIn">The input type of the other flow.</typeparam>
    /// <typeparam name="TOtherOut">The output type of the other flow.</typeparam>
    /// <param name="other">The flow to run in parallel with this flow.</param>
    /// <returns>A flow that takes a pair of inputs and returns a pair of outputs.</returns>
    /// <remarks>Each flow starts as soon as its own input is available.</remarks>
    public Flow<(TIn, TOtherIn), (TOut, TOtherOut)> Beside<TOtherIn, TOtherOut>(Flow<TOtherIn, TOtherOut> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new((pair, json) =>
        {
            var (first, second) = pair.Split<TIn, TOtherIn>(json);
            return FlowPort.Pair<TOut, TOtherOut>(Untyped.Apply(first, json), other.Untyped.Apply(second, json), json);
        });
    }

    /// <summary>Reshapes this flow's output without running a task.</summary>
    /// <typeparam name="TNext">The output type of the new flow.</typeparam>
    /// <param name="selector">
    /// A lambda that only reads properties and constructs records or arrays. Any part that doesn't use the lambda's parameter is evaluated
    /// immediately, and becomes a constant.
    /// </param>
    /// <returns>A flow that returns the selected value.</returns>
    /// <exception cref="ArgumentException">The lambda calculates a value from a parameter. Move the calculation to a handler.</exception>
    public Flow<TIn, TNext> Select<TNext>(Expression<Func<TOut, TNext>> selector)
    {
        var projection = SelectorReader.Read(selector);
        return Then(new Flow<TOut, TNext>((input, json) => new FlowPort(projection([input.Value], json), input.Dependencies)));
    }

    /// <summary>Passes this flow's output to one of two flows, depending on a condition.</summary>
    /// <typeparam name="TNext">The output type of the new flow.</typeparam>
    /// <param name="condition">A lambda that selects a Boolean property, with the same restrictions as in <see cref="Select"/>.</param>
    /// <param name="then">The flow to run if the condition is <see langword="true"/>.</param>
    /// <param name="otherwise">The flow to run if the condition is <see langword="false"/>.</param>
    /// <returns>A flow that returns the output of the selected branch.</returns>
    /// <exception cref="ArgumentException">The lambda calculates a value from a parameter. Move the calculation to a handler.</exception>
    public Flow<TIn, TNext> If<TNext>(Expression<Func<TOut, bool>> condition, Flow<TOut, TNext> then, Flow<TOut, TNext> otherwise)
    {
        ArgumentNullException.ThrowIfNull(then);
        ArgumentNullException.ThrowIfNull(otherwise);
        var projection = SelectorReader.Read(condition);
        return Then(new Flow<TOut, TNext>((input, json) =>
            BranchCompiler.Compile(projection([input.Value], json), (then.Untyped, input), (otherwise.Untyped, input), json)));
    }

    /// <summary>Passes this flow's output to a handler that chooses the next steps at run time.</summary>
    /// <typeparam name="TNext">The output type of the new flow.</typeparam>
    /// <param name="decide">A step whose handler returns either a value or a workflow that produces the value.</param>
    /// <returns>A flow that returns the handler's value, or runs the handler's workflow and returns its output.</returns>
    public Flow<TIn, TNext> Bind<TNext>(FlowStep<TOut, TaskResult<TNext>> decide) => Then(Flow.Bind(decide));

    /// <summary>Converts this flow to a workflow document, without running it.</summary>
    /// <param name="options">The flow's options, or <see langword="null"/> to use the defaults.</param>
    /// <returns>The document as a JSON string.</returns>
    /// <exception cref="InvalidOperationException">
    /// A value can't be passed between steps as JSON. The message identifies the value.
    /// </exception>
    public string ToDocument(FlowOptions? options = null) => FlowDocument.Write(_untyped, _cleanUps, options ?? FlowOptions.Default);
}
