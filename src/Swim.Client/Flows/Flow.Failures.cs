using System.Linq.Expressions;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <content>Answers to failure. Manual: docs/guide/failures.md.</content>
public static partial class Flow
{
    /// <summary>
    /// If the run fails or is cancelled after this step has succeeded, <paramref name="undo"/> runs with what the step gave. Undos run in
    /// reverse order, and have 10 attempts unless they say otherwise. A step that was tried and has no success is only reported.
    /// </summary>
    /// <exception cref="ArgumentException">The step has an undo already; the undo has one, or a circuit breaker.</exception>
    public static FlowStep<TIn, TOut> Undo<TIn, TOut, TIgnored>(this FlowStep<TIn, TOut> step, FlowStep<TOut, TIgnored> undo)
    {
        ArgumentNullException.ThrowIfNull(step);
        var call = UndoCall(step.Call, undo?.Call);
        return new(step.Call with { Undo = (_, output, options) => call.WriteUndo<TOut>(output, options) });
    }

    /// <summary>
    /// The same with an undo that also gets the step's input and idempotency key. With <see cref="FlowIfUnknown.Run"/> it runs for a step
    /// without a success too, such as a charge that timed out. It must then do nothing where the effect is absent.
    /// </summary>
    public static FlowStep<TIn, TOut> Undo<TIn, TOut, TIgnored>(
        this FlowStep<TIn, TOut> step, FlowStep<FlowUndo<TIn, TOut>, TIgnored> undo, FlowIfUnknown ifUnknown)
    {
        ArgumentNullException.ThrowIfNull(step);
        var (call, passesInput) = (UndoCall(step.Call, undo?.Call), step.Call.PassesInput);
        return new(step.Call with
        {
            Undo = (input, output, options) =>
            {
                var json = options.Json;
                var none = Contract.DefaultOf(typeof(TOut), json)?.ToJsonString();
                var given = new Contract(typeof(FlowUndo<TIn, TOut>), json).Build(
                    (nameof(FlowUndo<,>.Input), input),
                    (nameof(FlowUndo<,>.Output), passesInput || none is null || output is not Wire.Computed { Text: var text }
                        ? output
                        : new Wire.Computed(() => $"($UNDO.succeeded ? {text()} : {none})")),
                    (nameof(FlowUndo<,>.Key), new Wire.Computed(static () => "$UNDO.key")),
                    (nameof(FlowUndo<,>.HasSucceeded), new Wire.Computed(static () => "$UNDO.succeeded")));
                return call.WriteUndo<FlowUndo<TIn, TOut>>(given, options).With("if_unknown", Spelling.Of<FlowIfUnknown>(ifUnknown));
            },
        });
    }

    /// <summary>
    /// As <see cref="Map"/>, but each element is a saga of its own. One that fails is undone alone and at once; one that succeeds stays,
    /// whatever happens around it.
    /// </summary>
    public static Flow<TIn, IReadOnlyList<TOut>> MapSagas<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null)
        where TList : IReadOnlyList<TItem>
    {
        var loop = LoopOf(flow, each, maxConcurrency) with { IsOfSagas = true };
        return flow.Then(new Flow<TList, IReadOnlyList<TOut>>((list, json) => FlowDocument.Loop(list, loop, json)));
    }

    /// <summary>As <see cref="ForEach"/>, with elements as in <see cref="MapSagas"/>.</summary>
    public static Flow<TIn, FlowCounts> ForEachSaga<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null, int? tolerate = null, int? toleratePercent = null)
        where TList : IReadOnlyList<TItem>
    {
        var (loop, tolerance) = (LoopOf(flow, each, maxConcurrency) with { IsOfSagas = true }, ToleranceOf(tolerate, toleratePercent));
        return flow.Then(new Flow<TList, FlowCounts>((list, json) => FlowDocument.CountingLoop(list, loop, tolerance, json)));
    }

    /// <summary>As <see cref="FlowStep{TIn, TOut}.WithRetry"/>, with all that a policy can say.</summary>
    public static FlowStep<TIn, TOut> WithRetryPolicy<TIn, TOut>(this FlowStep<TIn, TOut> step, FlowRetry retry)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentNullException.ThrowIfNull(retry);
        ArgumentOutOfRangeException.ThrowIfNegative(retry.JitterPercent);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(retry.JitterPercent, 100);
        return new(step.WithRetry(retry.Attempts, retry.Backoff).Call with { Policy = retry });
    }

    /// <summary>
    /// After so many retryable <paramref name="failures"/> in a row, the steps of this <paramref name="category"/> wait for
    /// <paramref name="reset"/>, without using attempts. Then so many <paramref name="successes"/>, one at a time, let all go on. The
    /// defaults are the step's pool, 5, 2 and 30 s.
    /// </summary>
    public static FlowStep<TIn, TOut> WithCircuitBreaker<TIn, TOut>(
        this FlowStep<TIn, TOut> step, string? category = null, int? failures = null, int? successes = null, TimeSpan? reset = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentOutOfRangeException.ThrowIfLessThan(failures ?? 1, 1, nameof(failures));
        ArgumentOutOfRangeException.ThrowIfLessThan(successes ?? 1, 1, nameof(successes));
        ArgumentOutOfRangeException.ThrowIfLessThan(reset ?? TimeSpan.MaxValue, TimeSpan.FromMilliseconds(1), nameof(reset));
        var breaker = new JsonObject().With("category", category is null ? null : Spelling.AsText(category))
            .With("failures", failures).With("successes", successes).With("reset", reset is { } time ? Spelling.Duration(time) : null);
        return new(step.Call with { Breaker = breaker });
    }

    /// <summary>As <see cref="WithConcurrency"/>, with a limit up to <paramref name="max"/> that falls with retryable failures.</summary>
    public static FlowStep<TIn, TOut> WithAdaptiveConcurrency<TIn, TOut>(
        this FlowStep<TIn, TOut> step, int max, Expression<Func<TIn, object>>? by = null)
    {
        var call = step.WithConcurrency(max, by).Call;
        var limits = call.Concurrency;
        return new(call with { Concurrency = limits.SetItem(limits.Count - 1, limits[^1] with { IsAdaptive = true }) });
    }

    private static ToolCall UndoCall(ToolCall step, ToolCall? undo)
    {
        ArgumentNullException.ThrowIfNull(undo);
        if (step.Undo is not null) throw new ArgumentException($"{step.Tool} has an undo already, and can have only one.", nameof(step));
        return undo is { Undo: null, Breaker: null }
            ? undo
            : throw new ArgumentException($"{undo.Tool} is an undo, so it can have neither an undo nor a circuit breaker.", nameof(undo));
    }
}
