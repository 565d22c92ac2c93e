using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Handlers;

namespace Swim.Client.Flows.Compiling;

/// <summary>The tool of a step, with its settings.</summary>
internal sealed record ToolCall(string Tool)
{
    public bool TakesInput { get; init; } = true;

    /// <summary>
    /// For a handler with plain parameters: each with its value. Null where the properties of the input are the arguments.
    /// </summary>
    public IReadOnlyList<(ParameterInfo Parameter, Shape Value)>? Parameters { get; init; }

    public bool PassesInput { get; init; }

    public int? Attempts { get; init; }

    public TimeSpan? Backoff { get; init; }

    public TimeSpan? Timeout { get; init; }

    public bool IsAtMostOnce { get; init; }

    public SwimPriority? Priority { get; init; }

    public ImmutableList<StepLimit> Concurrency { get; init; } = [];

    public ImmutableList<StepLimit> Rates { get; init; } = [];

    public FlowRetry? Policy { get; init; }

    public JsonObject? Breaker { get; init; }

    /// <summary>Writes <c>compensate</c>, given the input of the step and what it passes on. Null for none.</summary>
    public Func<Wire, Wire, JsonSerializerOptions, JsonObject>? Undo { get; init; }

    public Port Apply<TIn, TOut>(Port input, JsonSerializerOptions json)
    {
        if (typeof(TOut).IsAssignableTo(typeof(ITaskResult)))
            throw new InvalidOperationException($"{Tool} returns a TaskResult: put it into the flow with Bind.");
        var arguments = TakesInput ? ArgumentsOf<TIn>(input.Value, json) : null;
        Port? output = null;
        var task = new PlannedTask(Spelling.NameOf(Tool), input.After, document =>
        {
            document.NoteUndo(Undo is not null);
            return Write(arguments, input.Value, json).With("compensate", Undo?.Invoke(input.Value, output!.Value, json));
        });
        return output = PassesInput ? new Port(input.Value, [task]) : task.Output;
    }

    /// <summary>Its fields as an undo, once the tasks that <paramref name="input"/> names have their IDs.</summary>
    public JsonObject Write<TIn>(Wire input, JsonSerializerOptions json) =>
        Write(TakesInput ? ArgumentsOfUndo<TIn>(input, json) : null, input, json);

    private Wire ArgumentsOfUndo<TIn>(Wire input, JsonSerializerOptions json)
    {
        var takesNull = Parameters is [var (only, _)] && HandlerInputs.IsNullable(only)
            && new HandlerInputs([only]).RecordFor(json) is not null;
        return takesNull && input is not Wire.Members
            ? new Contract(Nullable.GetUnderlyingType(typeof(TIn)) ?? typeof(TIn), json).AsNullableArguments(input, Tool)
            : ArgumentsOf<TIn>(input, json);
    }

    private Wire ArgumentsOf<TIn>(Wire input, JsonSerializerOptions json) =>
        Parameters is { } all && new HandlerInputs(all.Select(static one => one.Parameter)).RecordFor(json) is null
            ? new Wire.Members(all.ToDictionary(one => HandlerInputs.NameOf(one.Parameter, json), one => one.Value([input], json)))
            : new Contract(typeof(TIn), json).AsArguments(input, Tool);

    // The key begins with the tool, or steps that are limited by the same customer would block each other.
    private JsonArray? Write(ImmutableList<StepLimit> limits, Wire input, JsonSerializerOptions json) => limits.IsEmpty ? null : new(
    [
        .. limits.Select(limit =>
            new JsonObject { ["key"] = Subjects.Join(Tool, limit.By?.Invoke([input], json)), ["max"] = limit.Max.DeepClone() }
                .With("adaptive", limit.IsAdaptive ? true : null)),
    ]);

    private JsonObject Write(Wire? arguments, Wire input, JsonSerializerOptions json) => new JsonObject { ["tool"] = Tool }
        .With("arguments", arguments?.Write())
        .With("retry", Attempts is null ? null : WriteRetry())
        .With("timeout_ms", Spelling.Milliseconds(Timeout))
        .With("at_most_once", IsAtMostOnce ? true : null)
        .With("priority", Spelling.Of(Priority))
        .With("concurrency", Write(Concurrency, input, json))
        .With("rate", Write(Rates, input, json))
        .With("circuit_breaker", Breaker?.DeepClone());

    private JsonObject WriteRetry() => new JsonObject { ["max_attempts"] = Attempts }
        .With("backoff_ms", Spelling.Milliseconds(Backoff))
        .With("max_backoff_ms", Spelling.Milliseconds(Policy?.MaxBackoff))
        .With("policy", Spelling.Of(Policy?.Policy))
        .With("jitter", Policy is { JitterPercent: > 0 and var percent } ? FormattableString.Invariant($"{percent}%") : null)
        .With("non_retryable", Policy is { NonRetryable: [_, ..] codes } ? new JsonArray([.. codes.Select(code => (JsonNode)code)]) : null);
}

/// <summary>A limit of a step: a number at once or a rate, for its tool as a whole or for each subject.</summary>
internal sealed record StepLimit(JsonNode Max, Shape? By, bool IsAdaptive = false);
