using System.Linq.Expressions;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <content>Contains the methods for compensation, retries and circuit breakers.</content>
public static partial class Flow
{
    /// <summary>Adds a compensation, which runs if this step succeeds and the run later fails or is cancelled.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <typeparam name="TIgnored">The compensation's output type. The output is ignored.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="undo">The compensation. Its input is the output of <paramref name="step"/>.</param>
    /// <returns>A copy of the step with the compensation.</returns>
    /// <exception cref="ArgumentException">
    /// The step already has a compensation, or <paramref name="undo"/> has its own compensation or a circuit breaker.
    /// </exception>
    /// <remarks>
    /// Compensations run in reverse order, and have 10 attempts by default. If the step was attempted but didn't succeed, Swim reports it
    /// without running the compensation. See docs/guide/sagas.md.
    /// </remarks>
    /// <example>
    /// <code>
    /// var book = Flow.Step&lt;RoomRequest, RoomBooking&gt;("hotel:book").Undo(Flow.Step&lt;RoomBooking, bool&gt;("hotel:cancel"));
    ///
    /// public record RoomRequest(string Guest);
    /// public record RoomBooking(string Id);
    /// </code>
    /// </example>
    public static FlowStep<TIn, TOut> Undo<TIn, TOut, TIgnored>(this FlowStep<TIn, TOut> step, FlowStep<TOut, TIgnored> undo)
    {
        ArgumentNullException.ThrowIfNull(step);
        var call = ValidateUndo(step.Call, undo?.Call);
        return new(step.Call with { Undo = (_, output, options) => call.WriteUndo<TOut>(output, options) });
    }

    /// <summary>
    /// Adds a compensation that receives the step's input, output and idempotency key, and that can also run when the step's outcome is
    /// unknown.
    /// </summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <typeparam name="TIgnored">The compensation's output type. The output is ignored.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="undo">The compensation, which runs if the run fails or is cancelled.</param>
    /// <param name="ifUnknown">The action to take if the step was attempted but didn't succeed, such as a charge that timed out.</param>
    /// <returns>A copy of the step with the compensation.</returns>
    /// <exception cref="ArgumentException">
    /// The step already has a compensation, or <paramref name="undo"/> has its own compensation or a circuit breaker.
    /// </exception>
    /// <remarks>With <see cref="FlowIfUnknown.Run"/>, the compensation must do nothing if the step had no effect.</remarks>
    public static FlowStep<TIn, TOut> Undo<TIn, TOut, TIgnored>(
        this FlowStep<TIn, TOut> step, FlowStep<FlowUndo<TIn, TOut>, TIgnored> undo, FlowIfUnknown ifUnknown)
    {
        ArgumentNullException.ThrowIfNull(step);
        var (call, passesInput) = (ValidateUndo(step.Call, undo?.Call), step.Call.PassesInput);
        return new(step.Call with
        {
            Undo = (input, output, options) =>
            {
                var json = options.Json;

                // A step that didn't succeed has no output, so the compensation then receives the output type's default value.
                var defaultOutput = MemberMapper.DefaultOf(typeof(TOut), json)?.ToJsonString();
                var undoInput = new MemberMapper(typeof(FlowUndo<TIn, TOut>), json).Build(
                    (nameof(FlowUndo<,>.Input), input),
                    (nameof(FlowUndo<,>.Output), passesInput || defaultOutput is null || output is not FlowValue.Computed { Text: var text }
                        ? output
                        : new FlowValue.Computed(() => $"($UNDO.succeeded ? {text()} : {defaultOutput})")),
                    (nameof(FlowUndo<,>.Key), new FlowValue.Computed(static () => "$UNDO.key")),
                    (nameof(FlowUndo<,>.HasSucceeded), new FlowValue.Computed(static () => "$UNDO.succeeded")));
                return call.WriteUndo<FlowUndo<TIn, TOut>>(undoInput, options).With(
                    "if_unknown", DocumentSyntax.Of<FlowIfUnknown>(ifUnknown));
            },
        });
    }

    /// <summary>Runs a flow as an independent saga for each element of a list, and collects the results.</summary>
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
    /// If an element fails, Swim immediately compensates the steps of that element only. An element that succeeds isn't compensated
    /// automatically, even if the run fails. In other respects, this method works like <see cref="Map"/>.
    /// </remarks>
    public static Flow<TIn, IReadOnlyList<TOut>> MapSagas<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null)
        where TList : IReadOnlyList<TItem>
    {
        var loop = LoopOf(flow, each, maxConcurrency) with { IsOfSagas = true };
        return flow.Then(new Flow<TList, IReadOnlyList<TOut>>((list, json) => FlowDocument.Loop(list, loop, json)));
    }

    /// <summary>Runs a flow as an independent saga for each element of a list, and counts the outcomes.</summary>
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
    /// <remarks>Elements are compensated as they are in <see cref="MapSagas"/>.</remarks>
    public static Flow<TIn, FlowCounts> ForEachSaga<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null, int? tolerate = null, int? toleratePercent = null)
        where TList : IReadOnlyList<TItem>
    {
        var (loop, tolerance) = (LoopOf(flow, each, maxConcurrency) with { IsOfSagas = true }, ToleranceOf(tolerate, toleratePercent));
        return flow.Then(new Flow<TList, FlowCounts>((list, json) => FlowDocument.CountingLoop(list, loop, tolerance, json)));
    }

    /// <summary>Sets the step's complete retry policy, including backoff, jitter and non-retryable errors.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="retry">The policy, which replaces any earlier retry settings of the step.</param>
    /// <returns>A copy of the step with the retry policy.</returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The policy has fewer than one attempt, a negative backoff, or a jitter outside the range 0 to 100.
    /// </exception>
    public static FlowStep<TIn, TOut> WithRetryPolicy<TIn, TOut>(this FlowStep<TIn, TOut> step, FlowRetry retry)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentNullException.ThrowIfNull(retry);
        ArgumentOutOfRangeException.ThrowIfNegative(retry.JitterPercent);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(retry.JitterPercent, 100);
        return new(step.WithRetry(retry.Attempts, retry.Backoff).Call with { Policy = retry });
    }

    /// <summary>Adds a circuit breaker, which pauses the steps of a category after repeated failures.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="category">
    /// The name that steps use to share the breaker. The default is the step's pool, which is the part of the handler's name before the
    /// colon.
    /// </param>
    /// <param name="failures">The number of consecutive retryable failures that open the breaker. The default is 5.</param>
    /// <param name="successes">
    /// The number of trial attempts, run one at a time, that must succeed to close the breaker. The default is 2.
    /// </param>
    /// <param name="reset">The time that the breaker stays open before the trial attempts start. The default is 30 seconds.</param>
    /// <returns>A copy of the step with the circuit breaker.</returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// A count is less than 1, or <paramref name="reset"/> is less than 1 millisecond.
    /// </exception>
    /// <remarks>Waiting for the breaker doesn't count toward a step's retry limit. See docs/guide/circuit-breakers.md.</remarks>
    public static FlowStep<TIn, TOut> WithCircuitBreaker<TIn, TOut>(
        this FlowStep<TIn, TOut> step, string? category = null, int? failures = null, int? successes = null, TimeSpan? reset = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentOutOfRangeException.ThrowIfLessThan(failures ?? 1, 1, nameof(failures));
        ArgumentOutOfRangeException.ThrowIfLessThan(successes ?? 1, 1, nameof(successes));
        ArgumentOutOfRangeException.ThrowIfLessThan(reset ?? TimeSpan.MaxValue, TimeSpan.FromMilliseconds(1), nameof(reset));
        var breaker = new JsonObject().With("category", category is null ? null : DocumentSyntax.AsLiteral(category))
            .With("failures", failures).With("successes", successes).With("reset", reset is { } time
                ? DocumentSyntax.Duration(time)
                : null);
        return new(step.Call with { Breaker = breaker });
    }

    /// <summary>Adds a concurrency limit that Swim lowers automatically when attempts fail with retryable errors.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="max">The highest value of the limit, from 1 to 100,000.</param>
    /// <param name="by">
    /// A lambda that selects a string, integer or <see cref="Guid"/> from the input, so that each value has its own limit. By default, the
    /// limit applies to the handler as a whole.
    /// </param>
    /// <returns>A copy of the step with the limit.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="max"/> is out of range.</exception>
    /// <remarks>In other respects, this method works like <see cref="WithConcurrency"/>.</remarks>
    public static FlowStep<TIn, TOut> WithAdaptiveConcurrency<TIn, TOut>(
        this FlowStep<TIn, TOut> step, int max, Expression<Func<TIn, object>>? by = null)
    {
        var call = step.WithConcurrency(max, by).Call;
        var limits = call.Concurrency;
        return new(call with { Concurrency = limits.SetItem(limits.Count - 1, limits[^1] with { IsAdaptive = true }) });
    }

    private static ToolCall ValidateUndo(ToolCall step, ToolCall? undo)
    {
        ArgumentNullException.ThrowIfNull(undo);
        if (step.Undo is not null) throw new ArgumentException($"{step.Tool} has an undo already, and can have only one.", nameof(step));
        return undo is { Undo: null, Breaker: null }
            ? undo
            : throw new ArgumentException($"{undo.Tool} is an undo, so it can have neither an undo nor a circuit breaker.", nameof(undo));
    }
}
