using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Jobs;

namespace Swim.Client.Workflows.Calls;

/// <summary>
/// Converts a workflow method's call into a child workflow with one task, including its retries, limits and compensation. All values go
/// into the child's input, so that similar calls share one document.
/// </summary>
internal sealed class StepDocument(StepCall call, StepOptions options, JsonSerializerOptions json)
{
    public const string TaskId = "swim-step";

    /// <summary>
    /// The member of the input that holds the values for the compensation and the limit keys. A replay doesn't compare it.
    /// </summary>
    public const string Extra = "swim-extra";

    /// <summary>The member of the input that holds a typed flow's own input.</summary>
    public const string FlowInput = "input";

    private const string Output = $"$OUTPUT[{TaskId}]";

    private static readonly Wire Result = new Wire.Computed(static () => Output, IsVariable: true);

    private readonly JsonArray _extra = [];

    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public (string Document, string Input) Write(bool isReplay)
    {
        var task = isReplay ? [] : call.IsOfWorkflow ? OfWorkflow() : OfHandler();
        task.With("compensate", call.Undo is { } undo ? Write(undo) : null);
        var document = new JsonObject { ["name"] = call.Task.Name, ["tasks"] = new JsonArray(task), ["output"] = Output }
            .With("timeout", call.Task.IsWorkflow && options.Timeout is { } timeout ? Spelling.Duration(timeout) : null);
        var input = _extra.Count == 0 ? call.Arguments.Input : call.Arguments.InputWith(Extra, _extra);
        return (Spelling.TextOf(document), Encoding.UTF8.GetString(input));
    }

    private JsonObject OfWorkflow()
    {
        var unsupported = options with { Timeout = null, Priority = null, Cleanup = false, AcceptChanged = false, UndoAttempts = null };
        if (unsupported != StepOptions.Default)
        {
            throw new ArgumentException(
                $"{call.Task.Name} is a workflow, so its call accepts only Timeout, Priority, Cleanup, AcceptChanged and UndoAttempts. "
                + "Set Attempts and the other options on its own steps. To retry the whole child, call it in a loop that catches "
                + "StepFailedException.");
        }

        if (options.Timeout is { } timeout && (timeout.TotalMilliseconds < 1 || timeout > Spelling.WaitMax))
            throw new ArgumentException($"Timeout ({timeout}) must be from 1 ms to {Spelling.WaitMax.Days} days.");
        var task = new JsonObject { ["id"] = TaskId };
        if (call.WriteFlow is { } write)
            return task.With("run", JsonNode.Parse(write(options))).With("input", JobArguments.ReferenceTo(FlowInput));
        return task.With("tool", call.Task.Name).With("arguments", call.Arguments.References).With("replay", true)
            .With("priority", Spelling.Of(options.Priority));
    }

    private JsonObject OfHandler()
    {
        var job = new JobOptions
        {
            Attempts = options.Attempts,
            Backoff = options.Backoff,
            MaxBackoff = options.MaxBackoff,
            Timeout = options.Timeout,
        };
        if ((JobDocument.FaultIn(job) ?? FaultIn(options)) is { } fault) throw new ArgumentException(fault);
        var task = new JsonObject { ["id"] = TaskId, ["tool"] = call.Task.Name, ["arguments"] = call.Arguments.References };
        var declared = call.Inputs is { } inputs ? HandlerLimit.Of(call.Task, inputs, json) : null;
        JobDocument.AddAttempts(task, job, call.Task, options.AtMostOnce ? 1 : JobDocument.UsualAttempts)
            .With("at_most_once", options.AtMostOnce ? true : null)
            .With("priority", Spelling.Of(options.Priority))
            .With("concurrency", ListOf(declared?.WriteConcurrency(InputOf), options.Concurrency is { } max ? LimitOf(max) : null))
            .With("rate", options.Rate is var (count, period) ? ListOf(LimitOf($"{count}/{(int)period.TotalSeconds}s")) : null)
            .With("circuit_breaker", options.CircuitBreaker is { } name ? new JsonObject { ["category"] = Spelling.AsText(name) } : null);
        declared?.AddStartRules(task, InputOf);
        AddPolicy(task["retry"]!.AsObject());
        return task;
    }

    private static string? FaultIn(StepOptions options) => options switch
    {
        { JitterPercent: < 0 or > 100 } => $"JitterPercent ({options.JitterPercent}) must be 0 to 100.",
        { Concurrency: < 1 or > HandlerLimit.CountMax } => $"Concurrency ({options.Concurrency}) must be 1 to {HandlerLimit.CountMax}.",
        { Rate.Max: < 1 or > HandlerLimit.CountMax } => $"A Rate allows 1 to {HandlerLimit.CountMax} attempts.",
        { Rate.Period: var period } when period.TotalDays is <= 0 or > 1 || period.Ticks % TimeSpan.TicksPerSecond != 0 =>
            "The period of a Rate has whole seconds, from one to a day.",
        { LimitBy: not null, Concurrency: null, Rate: null } => "LimitBy needs a limit. Set Concurrency or Rate.",
        _ => null,
    };

    private static JsonArray? ListOf(params JsonObject?[] limits) =>
        limits.OfType<JsonNode>().ToArray() is [_, ..] given ? new JsonArray(given) : null;

    private static bool IsConstant(Wire value) => value switch
    {
        Wire.Members map => map.ByName.Values.All(IsConstant),
        Wire.Items list => list.InOrder.All(IsConstant),
        _ => value is Wire.Constant,
    };

    private static JsonNode? ValueOf(Wire constant) => constant switch
    {
        Wire.Members map => new JsonObject(map.ByName.Select(static one => KeyValuePair.Create(one.Key, ValueOf(one.Value)))),
        Wire.Items list => new JsonArray([.. list.InOrder.Select(ValueOf)]),
        _ => ((Wire.Constant)constant).Value?.DeepClone(),
    };

    private void AddPolicy(JsonObject retry) => retry
        .With("policy", Spelling.Of(options.BackoffPolicy))
        .With("jitter", options.JitterPercent > 0 ? $"{options.JitterPercent}%" : null)
        .With("non_retryable", options.NonRetryable is [_, ..] codes ? new JsonArray([.. codes.Select(code => (JsonNode)code)]) : null);

    private Wire InputOf(int index, bool isWhole) => call.Arguments.ValueOf(index, isWhole, Extra);

    private JsonObject LimitOf(JsonNode max) =>
        new() { ["key"] = Subjects.Join(call.Task.Name, options.LimitBy is { } by ? MoveToInput(Wire.Of(by)) : null), ["max"] = max };

    private JsonObject Write(UndoCall undo)
    {
        if (options.UndoAttempts is < 1 or > HandlerRules.AttemptsMax)
            throw new ArgumentException($"UndoAttempts ({options.UndoAttempts}) must be 1 to {HandlerRules.AttemptsMax}.");
        var arguments = (Wire.Members?)undo.Arguments.Of(Result, undo.Task.Name, json, passesNull: true);
        var limit = HandlerLimit.Of(undo.Task, undo.Arguments.Inputs, json);
        var task = new JsonObject { ["tool"] = undo.Task.Name }
            .With("arguments", arguments is null ? null : MoveMembers(arguments).Write())
            .With("concurrency", ListOf(limit?.WriteConcurrency(UndoInputOf)));
        limit?.AddStartRules(task, UndoInputOf, isUndo: true);
        return JobDocument.AddAttempts(task, new JobOptions { Attempts = options.UndoAttempts }, undo.Task, JobDocument.UsualAttempts);

        Wire UndoInputOf(int index, bool isWhole) => MoveToInput(undo.Arguments.Values[index].Shape([Result], json));
    }

    private Wire.Members MoveMembers(Wire.Members map) =>
        new(map.ByName.ToDictionary(static one => one.Key, one => MoveToInput(one.Value)));

    // Replaces each constant part of the value with a reference to the input, and adds the constant there.
    private Wire MoveToInput(Wire value) => value switch
    {
        _ when IsConstant(value) => AddExtra(ValueOf(value)),
        Wire.Members map => MoveMembers(map),
        Wire.Items list => new Wire.Items([.. list.InOrder.Select(MoveToInput)]),
        _ => value,
    };

    private Wire.Computed AddExtra(JsonNode? value)
    {
        var path = $"$INPUT['{Extra}'][{_extra.Count}]";
        _extra.Add(value);
        return new Wire.Computed(() => path);
    }
}
