using System.Collections.ObjectModel;
using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client.Jobs;

/// <summary>
/// Converts a job into a workflow with one task, which is preceded by a wait if the job is delayed. The document refers to the arguments
/// instead of containing them, so it is cached as a template for the handler's jobs. Nodes of version 0.3 can run it.
/// </summary>
internal static class JobDocument
{
    /// <summary>The ID of a job's task, by which nodes and workers recognize a job.</summary>
    public const string TaskId = "swim-job";

    /// <summary>The default number of attempts. With the default backoff, the retries span about four hours.</summary>
    public const int UsualAttempts = 15;

    /// <summary>
    /// The default for a recurring job. Its retries span only about four minutes, because occurrences are skipped while a run is
    /// unfinished.
    /// </summary>
    public const int ScheduledAttempts = 8;

    private const string WaitId = "delay";

    // The input member that holds the due time. It isn't in the document, so that a node parses and stores only one document for all
    // delayed jobs of a handler.
    private const string Due = "swim-due";

    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan UsualTimeout = TimeSpan.FromMinutes(30);

    /// <summary>Writes a job as a document, to be stored in the outbox or in a schedule.</summary>
    public static Submission Write(
        JobCall call, JobOptions options, ValueJson json, HandlerLookup handlers, int usualAttempts = UsualAttempts)
    {
        var job = Encode(call, options, json, handlers, usualAttempts);
        return job with { Request = job.Request.ToWire() };
    }

    /// <exception cref="ArgumentException">An option is out of range, or an argument cannot be passed as JSON.</exception>
    public static Submission Encode(
        JobCall call, JobOptions options, ValueJson json, HandlerLookup handlers, int usualAttempts = UsualAttempts)
    {
        var handler = handlers.Find(call.Target);
        var isWorkflow = handler.Task.IsWorkflow;
        if ((isWorkflow ? FaultInRun(options) : FaultIn(options)) is { } fault) throw new ArgumentException(fault, nameof(options));
        var wait = WaitOf(options);
        if (isWorkflow && wait is null && options.IfKeyExists == KeyRule.Replace) handlers.Warn(ReplaceWarning(handler.Task.Name));
        var arguments = JobArguments.Of(handler, call.Values, json, wait is null ? null : Due);
        var shape = new JobShape(json.Options, arguments.Form, wait?.Field, usualAttempts)
        {
            Retry = (options.Attempts, options.Backoff, options.MaxBackoff),
            Timeout = options.Timeout,
            Priority = options.Priority,
            IsKeyNumeric = options.ConcurrencyKey?.All(char.IsAsciiDigit),
        };
        var template = handler.Templates.Find(shape) ?? handler.Templates.Keep(shape, TemplateOf(handler, arguments, shape));
        var input = wait is { Value: var due } ? arguments.InputWith(Due, due) : arguments.Input;
        var request = new V1.SubmitWorkflowRequest
        {
            Job = new EncodedJob(template, options.ConcurrencyKey, input),
            Format = "json",
            Namespace = options.Namespace,
            IdempotencyKey = options.Key ?? "",
        };
        foreach (var (name, value) in options.Labels ?? ReadOnlyDictionary<string, string>.Empty) request.Labels.Add(name, value);
        JobRelations.AddTo(request, options, handler.Task.Aliases);
        return new Submission(request)
        {
            Name = handler.Task.Name,
            Aliases = handler.Task.Aliases,
            HasBusinessKey = options is { Key: not null, IfKeyExists: KeyRule.Once },
            Headers = options.Headers,
            OwnsRequest = true,
        };
    }

    /// <summary>
    /// Adds a task's retry policy and timeout. The options take precedence, then the handler's attribute, and then the defaults for jobs.
    /// </summary>
    public static JsonObject AddAttempts(JsonObject task, JobOptions options, SwimTaskAttribute handler, int usualAttempts) => task
        .With("retry", RetryOf(options, options.Attempts ?? (handler.HasAttempts ? null : usualAttempts)))
        .With("timeout_ms", Spelling.Milliseconds(options.Timeout ?? (HasTimeout(handler) ? null : UsualTimeout)));

    // This method doesn't receive the options, so that the template can't depend on an option that is missing from its cache key, the
    // shape.
    private static string TemplateOf(HandlerBinding handler, JobArguments arguments, JobShape shape)
    {
        var (attempts, backoff, maxBackoff) = shape.Retry;
        var settings = new JobOptions { Attempts = attempts, Backoff = backoff, MaxBackoff = maxBackoff, Timeout = shape.Timeout };
        var task = new JsonObject { ["id"] = TaskId, ["tool"] = handler.Task.Name, ["arguments"] = arguments.References };
        if (handler.Task.IsWorkflow) task["replay"] = true;
        else AddAttempts(task, settings, handler.Task, shape.UsualAttempts);
        var limits = HandlerLimit.Of(handler.Task, handler.Inputs, shape.Json);
        limits?.AddStartRules(task, ValueOf);
        task.With("priority", Spelling.Of(shape.Priority)).With("concurrency", ConcurrencyOf(shape, limits?.WriteConcurrency(ValueOf)));
        var tasks = shape.WaitField is { } field ? Delayed(task, field) : [task];
        var document = new JsonObject { ["name"] = handler.Task.Name, ["tasks"] = tasks, ["output"] = $"$OUTPUT[{TaskId}]" }
            .With("consistency", handler.Task.NeedsMajority ? "majority" : null)
            .With("timeout", handler.Task.IsWorkflow && shape.Timeout is { } timeout ? Spelling.Duration(timeout) : null);
        return Spelling.TextOf(document);

        Wire ValueOf(int input, bool isWhole) => arguments.ValueOf(input, isWhole, Due);
    }

    private static string ReplaceWarning(string method) =>
        $"KeyRule.Replace doesn't stop a run of {method} that has started, even while it sleeps: the new run waits behind it. "
        + "To stop the old run, call CancelByKeyAsync before you enqueue.";

    private static bool HasTimeout(SwimTaskAttribute task) => !string.IsNullOrWhiteSpace(task.Timeout);

    private static JsonNode? ConcurrencyOf(JobShape shape, JsonObject? ofHandler)
    {
        if (shape.IsKeyNumeric is not { } isNumeric) return ofHandler;
        var own = new JsonObject { ["key"] = EncodedJob.KeyPlaceholder };
        if (ofHandler is not null) return new JsonArray(ofHandler, own);
        // A node rejects a key of only digits in the short form, because the digits could be meant as the limit.
        return isNumeric ? own : EncodedJob.KeyPlaceholder;
    }

    // If only one of the two backoffs is set, the default of the other is adjusted so that they don't conflict.
    private static JsonObject RetryOf(JobOptions options, int? attempts) => new JsonObject()
        .With("max_attempts", attempts)
        .With("backoff_ms", Spelling.Milliseconds(options.Backoff ?? (options.MaxBackoff < FirstWait ? options.MaxBackoff : FirstWait)))
        .With("max_backoff_ms", Spelling.Milliseconds(
            options.MaxBackoff ?? (options.Backoff > LongestWait ? options.Backoff : LongestWait)));

    private static JsonArray Delayed(JsonObject task, string field) =>
    [
        new JsonObject { ["id"] = WaitId, ["wait_for"] = new JsonObject { [field] = JobArguments.ReferenceTo(Due) } },
        task.With("depends_on", new JsonArray(WaitId)),
    ];

    private static (string Field, string Value)? WaitOf(JobOptions options) => options switch
    {
        { At: { } time } when time > DateTimeOffset.UnixEpoch =>
            ("time", time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)),
        { Delay: { TotalMilliseconds: >= 1 } delay } => ("delay", Spelling.Duration(delay)),
        _ => null,
    };

    private static string? FaultInRun(JobOptions options) => options switch
    {
        { Attempts: not null } or { Backoff: not null } or { MaxBackoff: not null } =>
            "A workflow method is not retried as a whole. Set Attempts, Backoff and MaxBackoff in the StepOptions of its calls.",
        { ConcurrencyKey: not null } =>
            "A workflow method cannot have a ConcurrencyKey. Limit its calls, or use a Key with IfKeyExists for one open run at a time.",
        { Timeout: { } timeout } when timeout.TotalMilliseconds < 1 || timeout > Spelling.WaitMax =>
            $"Timeout ({timeout}) must be from 1 ms to {Spelling.WaitMax.Days} days.",
        _ => FaultIn(options with { Timeout = null }),
    };

    /// <summary>Returns an error message if a job's options are invalid, or null.</summary>
    public static string? FaultIn(JobOptions options) => options switch
    {
        { Delay: not null, At: not null } => "Set Delay or At, not both.",
        { Delay: { } delay } when delay > Spelling.WaitMax => $"Delay ({delay}) can be up to {Spelling.WaitMax.Days} days.",
        { Attempts: < 1 or > HandlerRules.AttemptsMax } => $"Attempts ({options.Attempts}) must be 1 to {HandlerRules.AttemptsMax}.",
        { Timeout: { } timeout } when timeout.TotalMilliseconds < 1 || timeout > HandlerRules.TimeoutMax =>
            $"Timeout ({timeout}) must be from 1 ms to {HandlerRules.TimeoutMax.Days} days.",
        { Backoff: { } first } when first < TimeSpan.Zero || first > BackoffMax => $"Backoff ({first}) must be from zero to one day.",
        { MaxBackoff: { } last } when last < TimeSpan.Zero || last > BackoffMax => $"MaxBackoff ({last}) must be from zero to one day.",
        { Backoff: { } first, MaxBackoff: { } last } when last < first =>
            $"MaxBackoff ({last}) is less than Backoff ({first}), the first wait. Raise it, or lower Backoff.",
        { ConcurrencyKey: "" } => "ConcurrencyKey is empty: give a text, or null for none.",
        _ => Submission.FaultInKey(options.Key) ?? JobRelations.FaultIn(options),
    };
}
