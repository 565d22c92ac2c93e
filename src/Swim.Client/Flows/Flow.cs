using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>Provides methods that create and combine typed flows, which are pipelines of handlers that the compiler type-checks.</summary>
/// <remarks>A step can run more than once, so make your handlers idempotent. See docs/guide/typed-flows.md.</remarks>
/// <example>
/// <code>
/// var price = Flow.Step((CakeShop s, string cake) => s.Price(cake));
/// var total = Flow.Step((CakeShop s, IReadOnlyList&lt;decimal&gt; prices) => s.Total(prices));
/// var quote = Flow.Identity&lt;string[]&gt;().Map(price).Then(total);
///
/// decimal amount = await swim.RunAsync(quote, ["apple", "cheese"]);
///
/// public class CakeShop
/// {
///     [SwimTask("cakes:price")]
///     public decimal Price(string cake) => cake == "apple" ? 12 : 15;
///
///     [SwimTask("cakes:total")]
///     public decimal Total(IReadOnlyList&lt;decimal&gt; prices) => prices.Sum();
/// }
/// </code>
/// </example>
public static partial class Flow
{
    /// <summary>Creates a flow that has no steps, as a starting point for a larger flow.</summary>
    /// <typeparam name="T">The input and output type.</typeparam>
    /// <returns>A flow that returns its input unchanged.</returns>
    public static Flow<T, T> Identity<T>() => new(static (input, _) => input);

    /// <summary>Creates a flow in which a handler chooses the next steps at run time.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="decide">A step whose handler returns either a value or a workflow that produces the value.</param>
    /// <returns>A flow that returns the handler's value, or runs the handler's workflow and returns its output.</returns>
    public static Flow<TIn, TOut> Bind<TIn, TOut>(FlowStep<TIn, TaskResult<TOut>> decide)
    {
        ArgumentNullException.ThrowIfNull(decide);
        return new(decide.Call.Apply<TIn, TOut>);
    }

    /// <summary>Creates a flow that wraps its input in an <see cref="Either{TLeft, TRight}"/>.</summary>
    /// <typeparam name="TLeft">The type of the left value.</typeparam>
    /// <typeparam name="TRight">The type of the right value.</typeparam>
    /// <returns>A flow that returns its input as the left value.</returns>
    public static Flow<TLeft, Either<TLeft, TRight>> Left<TLeft, TRight>() =>
        new(static (input, json) => input.AsEither<TLeft, TRight>(isLeft: true, json));

    /// <summary>Creates a flow that wraps its input in an <see cref="Either{TLeft, TRight}"/>.</summary>
    /// <typeparam name="TLeft">The type of the left value.</typeparam>
    /// <typeparam name="TRight">The type of the right value.</typeparam>
    /// <returns>A flow that returns its input as the right value.</returns>
    public static Flow<TRight, Either<TLeft, TRight>> Right<TLeft, TRight>() =>
        new(static (input, json) => input.AsEither<TLeft, TRight>(isLeft: false, json));

    /// <summary>Creates a flow that branches on an <see cref="Either{TLeft, TRight}"/>.</summary>
    /// <typeparam name="TLeft">The type of the left value.</typeparam>
    /// <typeparam name="TRight">The type of the right value.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="left">The flow to run if the input holds the left value.</param>
    /// <param name="right">The flow to run if the input holds the right value.</param>
    /// <returns>A flow that returns the output of the selected branch. The tasks of the other branch are skipped.</returns>
    public static Flow<Either<TLeft, TRight>, TOut> Choose<TLeft, TRight, TOut>(Flow<TLeft, TOut> left, Flow<TRight, TOut> right)
    {
        ArgumentNullException.ThrowIfNull(left);
        ArgumentNullException.ThrowIfNull(right);
        return new((input, json) => BranchCompiler.CompileEither<TLeft, TRight>(input, left.Untyped, right.Untyped, json));
    }

    /// <summary>Swaps the two values of the pair that a flow returns.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TFirst">The type of the pair's first value.</typeparam>
    /// <typeparam name="TSecond">The type of the pair's second value.</typeparam>
    /// <param name="flow">The flow that returns the pair.</param>
    /// <returns>A flow that returns the values in reverse order.</returns>
    public static Flow<TIn, (TSecond, TFirst)> Swap<TIn, TFirst, TSecond>(this Flow<TIn, (TFirst, TSecond)> flow)
    {
        ArgumentNullException.ThrowIfNull(flow);
        return flow.Then(new Flow<(TFirst, TSecond), (TSecond, TFirst)>(static (pair, json) =>
        {
            var (first, second) = pair.Split<TFirst, TSecond>(json);
            return FlowPort.Pair<TSecond, TFirst>(second, first, json);
        }));
    }

    /// <summary>Runs a flow for each element of a list in parallel, and collects the results.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TList">The type of the list.</typeparam>
    /// <typeparam name="TItem">The type of the list's elements.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="flow">The flow that returns the list.</param>
    /// <param name="each">The flow to run for each element.</param>
    /// <param name="maxConcurrency">
    /// The maximum number of elements in progress at once (at least 1), or <see langword="null"/> to use the workflow's limit.
    /// </param>
    /// <returns>A flow that returns the results in the order of the list.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="maxConcurrency"/> is less than 1.</exception>
    /// <remarks>
    /// A step can receive at most 2 MiB of results in total. For more data, have each element store its own result, and use
    /// <see cref="ForEach"/>.
    /// </remarks>
    public static Flow<TIn, IReadOnlyList<TOut>> Map<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null)
        where TList : IReadOnlyList<TItem>
    {
        var loop = LoopOf(flow, each, maxConcurrency);
        return flow.Then(new Flow<TList, IReadOnlyList<TOut>>((list, json) => FlowDocument.Loop(list, loop, json)));
    }

    /// <summary>Runs a flow for each element of a list in parallel, and counts the outcomes instead of collecting the results.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TList">The type of the list.</typeparam>
    /// <typeparam name="TItem">The type of the list's elements.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="flow">The flow that returns the list.</param>
    /// <param name="each">The flow to run for each element.</param>
    /// <param name="maxConcurrency">
    /// The maximum number of elements in progress at once (at least 1), or <see langword="null"/> to use the workflow's limit.
    /// </param>
    /// <param name="tolerate">
    /// The number of elements that can fail without failing the loop. By default, any failure fails the loop.
    /// </param>
    /// <param name="toleratePercent">The percentage of elements that can fail without failing the loop, from 0 to 100.</param>
    /// <returns>A flow that returns the numbers of elements that succeeded and failed.</returns>
    /// <exception cref="ArgumentException">
    /// A number is out of range, or both <paramref name="tolerate"/> and <paramref name="toleratePercent"/> are set.
    /// </exception>
    public static Flow<TIn, FlowCounts> ForEach<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null, int? tolerate = null, int? toleratePercent = null)
        where TList : IReadOnlyList<TItem>
    {
        var loop = LoopOf(flow, each, maxConcurrency);
        var tolerance = ToleranceOf(tolerate, toleratePercent);
        return flow.Then(new Flow<TList, FlowCounts>((list, json) => FlowDocument.CountingLoop(list, loop, tolerance, json)));
    }

    /// <summary>Adds cleanup steps that run when a flow finishes, even after a failure, timeout or cancellation.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <typeparam name="TIgnored">The cleanup flow's output type. The output is ignored.</typeparam>
    /// <param name="flow">The main flow.</param>
    /// <param name="cleanUp">The cleanup flow, which receives the input of the main flow.</param>
    /// <returns>A flow that returns the output of the main flow.</returns>
    /// <remarks>
    /// Call this method last. You can add another <c>Finally</c> to the result, but using the result in a larger flow causes an
    /// <see cref="InvalidOperationException"/>.
    /// </remarks>
    public static Flow<TIn, TOut> Finally<TIn, TOut, TIgnored>(this Flow<TIn, TOut> flow, Flow<TIn, TIgnored> cleanUp)
    {
        ArgumentNullException.ThrowIfNull(flow);
        ArgumentNullException.ThrowIfNull(cleanUp);
        return new(flow, cleanUp.Untyped);
    }

    private static LoopBody LoopOf<TIn, TList, TItem, TOut>(Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency)
    {
        ArgumentNullException.ThrowIfNull(flow);
        ArgumentNullException.ThrowIfNull(each);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxConcurrency ?? 1, 1, nameof(maxConcurrency));
        return new LoopBody(each.Untyped, maxConcurrency);
    }

    private static JsonNode? ToleranceOf(int? tolerate, int? toleratePercent)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(tolerate ?? 0, nameof(tolerate));
        ArgumentOutOfRangeException.ThrowIfNegative(toleratePercent ?? 0, nameof(toleratePercent));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(toleratePercent ?? 0, 100, nameof(toleratePercent));
        if (toleratePercent is null) return tolerate;
        return tolerate is null
            ? FormattableString.Invariant($"{toleratePercent}%")
            : throw new ArgumentException("Give tolerate or toleratePercent, not both.", nameof(tolerate));
    }
}
