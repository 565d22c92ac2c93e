using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Handlers;

namespace Swim.Client.Flows.Compiling;

/// <summary>The tool of a step, with its settings.</summary>
internal sealed record ToolCall(string Tool)
{
    public bool TakesInput { get; init; } = true;

    public bool PassesInput { get; init; }

    public int? Attempts { get; init; }

    public TimeSpan? Backoff { get; init; }

    public TimeSpan? Timeout { get; init; }

    public bool IsAtMostOnce { get; init; }

    public Port Apply<TIn, TOut>(Port input, JsonSerializerOptions json)
    {
        if (typeof(TOut).IsAssignableTo(typeof(ITaskResult)))
            throw new InvalidOperationException($"{Tool} returns a TaskResult: put it into the flow with Bind.");
        var arguments = TakesInput ? new Contract(typeof(TIn), json).AsArguments(input.Value, Tool) : null;
        var task = new PlannedTask(Spelling.NameOf(Tool), input.After, _ => Write(arguments));
        return PassesInput ? new Port(input.Value, [task]) : task.Output;
    }

    private JsonObject Write(Wire? arguments) => new JsonObject { ["tool"] = Tool }
        .With("arguments", arguments?.Write())
        .With("retry", Attempts is null ? null : WriteRetry())
        .With("timeout_ms", Spelling.Milliseconds(Timeout))
        .With("at_most_once", IsAtMostOnce ? true : null);

    private JsonObject WriteRetry() => new JsonObject { ["max_attempts"] = Attempts }.With("backoff_ms", Spelling.Milliseconds(Backoff));
}
