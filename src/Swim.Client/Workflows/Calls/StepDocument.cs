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
    public const string ExtraMember = "swim-extra";

    /// <summary>The member of the input that holds a typed flow's own input.</summary>
    public const string FlowInput = "input";

    private const string Output = $"$OUTPUT[{TaskId}]";

    private static readonly FlowValue Result = new FlowValue.Computed(static () => Output, IsVariable: true);

    private readonly JsonArray _extra = [];

    // The limit of the child workflow. A called workflow has no attempts, so its `Timeout` also limits the whole call.
    private TimeSpan? CallTimeout => call.IsWorkflowCall ? new[] { options.Timeout, options.TotalTimeout }.Min() : options.TotalTimeout;

    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public (string Document, string Input) Write(bool isReplay)
    {
        var task = isReplay ? [] : call.IsWorkflowCall ? WriteWorkflowTask() : WriteHandlerTask();
        task.With("compensate", call.Undo is { } undo ? WriteUndo(undo) : null);

        // A flow has its timeout in its own document.
        var document = new JsonObject { ["name"] = call.Task.Name, ["tasks"] = new JsonArray(task), ["output"] = Output }
            .With("timeout", call.WriteFlow is null && CallTimeout is { } timeout ? DocumentSyntax.Duration(timeout) : null);
        var input = _extra.Count == 0 ? call.Arguments.Input : call.Arguments.InputWith(ExtraMember, _extra);
        return (DocumentSyntax.TextOf(document), Encoding.UTF8.GetString(input));
    }

    private JsonObject WriteWorkflowTask()
    {
        var unsupported = options with
        {
            Timeout = null,
            TotalTimeout = null,
            Priority = null,
            Cleanup = false,
            BackgroundCleanup = false,
            AcceptChanged = false,
            UndoAttempts = null,
        };
        if (unsupported != StepOptions.Default)
        {
            throw new ArgumentException(
                $"{call.Task.Name} is a workflow, so its call accepts only Timeout, TotalTimeout, Priority, Cleanup, BackgroundCleanup, "
                + "AcceptChanged and UndoAttempts. Set Attempts and the other options on its own steps. To retry the whole child, call it "
                + "in a loop that catches StepFailedException.");
        }

        ValidateCallTimeout(nameof(options.Timeout), options.Timeout);
        ValidateCallTimeout(nameof(options.TotalTimeout), options.TotalTimeout);
        var task = new JsonObject { ["id"] = TaskId };
        if (call.WriteFlow is { } write)
        {
            var flow = JsonNode.Parse(write(options with { Timeout = CallTimeout }));
            return task.With("run", flow).With("input", JobArguments.ReferenceTo(FlowInput));
        }

        return task.With("tool", call.Task.Name).With("arguments", call.Arguments.References).With("replay", true)
            .With("priority", DocumentSyntax.Of(options.Priority));
    }

    private JsonObject WriteHandlerTask()
    {
        var job = new JobOptions
        {
            Attempts = options.Attempts,
            Backoff = options.Backoff,
            MaxBackoff = options.MaxBackoff,
            Timeout = options.Timeout,
        };
        if (call.IsRemote) job = JobEncoder.WithSettingsOf(call.Task, job);
        if (options.AtMostOnce && !call.Task.HasAttempts) job = job with { Attempts = job.Attempts ?? 1 };
        if ((JobOptionRules.CSharp.FindError(job) ?? FindOptionsError(options)) is { } error) throw new ArgumentException(error);
        ValidateCallTimeout(nameof(options.TotalTimeout), options.TotalTimeout);
        var task = new JsonObject { ["id"] = TaskId, ["tool"] = call.Task.Name, ["arguments"] = call.Arguments.References };

        // Nodes ignore `use_handler_settings` for a built-in tool, so its task must contain the defaults of a step.
        if (Syntax.WorkerTool.Is(call.Task.Name)) JobDocument.UseHandlerSettings(task, job);
        else JobDocument.AddAttempts(task, job, call.Task, JobDocument.DefaultAttempts);
        task.With("at_most_once", options.AtMostOnce ? true : null)
            .With("priority", DocumentSyntax.Of(options.Priority))
            .With("concurrency", options.Concurrency is { } max ? ListOf(LimitOf(max)) : null)
            .With("rate", options.Rate is var (count, period) ? ListOf(LimitOf($"{count}/{(int)period.TotalSeconds}s")) : null)
            .With("circuit_breaker", options.CircuitBreaker is { } name
                ? new JsonObject { ["category"] = DocumentSyntax.AsLiteral(name) }
                : null);
        AddPolicy(task["retry"]!.AsObject());
        return task;
    }

    private static void ValidateCallTimeout(string option, TimeSpan? timeout)
    {
        if (timeout?.TotalMilliseconds < 1 || timeout > DocumentSyntax.WaitMax)
            throw new ArgumentException($"{option} ({timeout}) must be from 1 ms to {DocumentSyntax.WaitMax.Days} days.");
    }

    private static string? FindOptionsError(StepOptions options) => options switch
    {
        { JitterPercent: < 0 or > 100 } => $"JitterPercent ({options.JitterPercent}) must be 0 to 100.",
        { Concurrency: < 1 or > HandlerLimit.CountMax } => $"Concurrency ({options.Concurrency}) must be 1 to {HandlerLimit.CountMax}.",
        { Rate.Max: < 1 or > HandlerLimit.CountMax } => $"A Rate allows 1 to {HandlerLimit.CountMax} attempts.",
        { Rate.Period: var period } when period.TotalDays is <= 0 or > 1 || period.Ticks % TimeSpan.TicksPerSecond != 0 =>
            "The period of a Rate has whole seconds, from one to a day.",
        { LimitBy: not null, Concurrency: null, Rate: null } => "LimitBy needs a limit. Set Concurrency or Rate.",
        _ => null,
    };

    private static JsonArray? ListOf(JsonObject? limit) => limit is null ? null : new JsonArray(limit);

    private static bool IsConstant(FlowValue value) => value switch
    {
        FlowValue.Members map => map.ByName.Values.All(IsConstant),
        FlowValue.Items list => list.InOrder.All(IsConstant),
        _ => value is FlowValue.Constant,
    };

    private static JsonNode? ValueOf(FlowValue constant) => constant switch
    {
        FlowValue.Members map => new JsonObject(map.ByName.Select(static member => KeyValuePair.Create(member.Key, ValueOf(member.Value)))),
        FlowValue.Items list => new JsonArray([.. list.InOrder.Select(ValueOf)]),
        _ => ((FlowValue.Constant)constant).Value?.DeepClone(),
    };

    private void AddPolicy(JsonObject retry) => retry
        .With("policy", DocumentSyntax.Of(options.BackoffPolicy))
        .With("jitter", options.JitterPercent > 0 ? $"{options.JitterPercent}%" : null)
        .With("non_retryable", options.NonRetryable is [_, ..] codes ? new JsonArray([.. codes.Select(code => (JsonNode)code)]) : null);

    private JsonObject LimitOf(JsonNode max) =>
        new()
        {
            ["key"] = SubjectNames.Join(call.Task.Name, options.LimitBy is { } by ? MoveToInput(FlowValue.Of(by)) : null),
            ["max"] = max,
        };

    private JsonObject WriteUndo(UndoCall undo)
    {
        if (options.UndoAttempts is < 1 or > HandlerValidator.AttemptsMax)
            throw new ArgumentException($"UndoAttempts ({options.UndoAttempts}) must be 1 to {HandlerValidator.AttemptsMax}.");
        var arguments = (FlowValue.Members?)undo.Arguments.Build(Result, undo.Task.Name, json, passesNull: true);
        var limit = HandlerLimit.Of(undo.Task, undo.Arguments.Inputs, json);
        var task = new JsonObject { ["tool"] = undo.Task.Name }
            .With("arguments", arguments is null ? null : MoveMembers(arguments).Write())
            .With("concurrency", ListOf(limit?.WriteConcurrency(UndoInputOf)));
        limit?.AddStartRules(task, UndoInputOf, isUndo: true);
        return JobDocument.AddAttempts(task, new JobOptions { Attempts = options.UndoAttempts }, undo.Task, JobDocument.DefaultAttempts);

        FlowValue UndoInputOf(int index, bool isWhole) => MoveToInput(undo.Arguments.Values[index].Projection([Result], json));
    }

    private FlowValue.Members MoveMembers(FlowValue.Members map) =>
        new(map.ByName.ToDictionary(static member => member.Key, member => MoveToInput(member.Value)));

    // Replaces each constant part of the value with a reference to the input, and adds the constant there.
    private FlowValue MoveToInput(FlowValue value) => value switch
    {
        _ when IsConstant(value) => AddExtra(ValueOf(value)),
        FlowValue.Members map => MoveMembers(map),
        FlowValue.Items list => new FlowValue.Items([.. list.InOrder.Select(MoveToInput)]),
        _ => value,
    };

    private FlowValue.Computed AddExtra(JsonNode? value)
    {
        var path = $"$INPUT['{ExtraMember}'][{_extra.Count}]";
        _extra.Add(value);
        return new FlowValue.Computed(() => path);
    }
}
