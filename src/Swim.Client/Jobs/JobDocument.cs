using System.Collections.ObjectModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Enqueueing;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client.Jobs;

/// <summary>
/// Converts a job into a workflow with one task, which is preceded by a wait if the job is delayed. The document refers to the arguments
/// instead of containing them, so it is cached as a template for the handler's jobs.
/// </summary>
/// <remarks>
/// The client encodes a lambda's call, and copies the handler's settings into the document. A node encodes an <c>EnqueueJob</c> request,
/// whose document has <c>use_handler_settings</c> instead. Everything else is written by the same code.
/// </remarks>
internal static class JobDocument
{
    /// <summary>The ID of a job's task, by which nodes and workers recognize a job.</summary>
    public const string TaskId = "swim-job";

    /// <summary>The default number of attempts. With the default backoff, the retries span about four hours.</summary>
    public const int DefaultAttempts = 15;

    /// <summary>
    /// The default for a recurring job. Its retries span only about four minutes, because occurrences are skipped while a run is
    /// unfinished.
    /// </summary>
    public const int ScheduledAttempts = 8;

    private const string WaitId = "delay";

    // The input member that holds the due time. It isn't in the document, so that a node parses and stores only one document for all
    // delayed jobs of a handler.
    private const string DueMember = "swim-due";

    private static readonly TimeSpan DefaultBackoff = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DefaultMaxBackoff = TimeSpan.FromHours(1);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(30);

    /// <summary>Writes a job as a document, to be stored in the outbox or in a schedule.</summary>
    public static Submission Write(
        JobCall call, JobOptions options, ValueJson json, HandlerLookup handlers, int defaultAttempts = DefaultAttempts)
    {
        var job = Encode(call, options, json, handlers, defaultAttempts);
        return job with { Request = job.Request.ToWire() };
    }

    /// <exception cref="ArgumentException">An option is out of range, or an argument cannot be passed as JSON.</exception>
    public static Submission Encode(
        JobCall call, JobOptions options, ValueJson json, HandlerLookup handlers, int defaultAttempts = DefaultAttempts) =>
        Encode(call, handlers.Find(call.Target), options, json, defaultAttempts);

    /// <summary>Encodes a job whose handler has already been looked up.</summary>
    public static Submission Encode(
        JobCall call, HandlerBinding handler, JobOptions options, ValueJson json, int defaultAttempts = DefaultAttempts)
    {
        var target = new JobTarget(handler.Task.Name, handler.Task.Aliases, handler.Task.IsWorkflow, handler.Task.NeedsMajority);
        if (FindOptionsError(target, options) is { } error) throw new ArgumentException(error, nameof(options));
        var wait = WaitOf(options);
        var arguments = JobArguments.Of(handler, call.Values, json, wait is null ? null : DueMember);
        var shape = ShapeOf(json.Options, arguments, options, wait?.Field, defaultAttempts);
        var template = handler.Templates.Find(shape) ?? handler.Templates.Add(shape, TemplateOf(target, handler, arguments, shape));
        if (handler.Marks.PathsIn(json.Options) is [_, ..] sensitive)
            options = options with { Headers = SensitiveHeader.Add(options.Headers, sensitive) };
        return SubmissionOf(target, template, arguments, options, wait?.Value);
    }

    /// <summary>Encodes a job whose handler is known only by name. <paramref name="json"/> must be a valid JSON object.</summary>
    /// <exception cref="ArgumentException">An option is out of range, or the arguments are too large.</exception>
    public static Submission Encode(JobTarget target, byte[] json, JobOptions options)
    {
        if (FindOptionsError(target, options) is { } error) throw new ArgumentException(error);
        var wait = WaitOf(options);
        var arguments = JobArguments.OfNamed(json, wait is null ? null : DueMember);
        if (!arguments.IsWithinLimit) throw new ArgumentException(JobArguments.DescribeTooLarge(target.Name));
        var template = TemplateOf(target, handler: null, arguments, ShapeOf(json: null, arguments, options, wait?.Field, DefaultAttempts));
        return SubmissionOf(target, template, arguments, options, wait?.Value);
    }

    /// <summary>
    /// Adds a task's retry policy and timeout. The options take precedence, then the handler's attribute, and then the defaults for jobs.
    /// </summary>
    public static JsonObject AddAttempts(JsonObject task, JobOptions options, SwimTaskAttribute handler, int defaultAttempts) => task
        .With("retry", RetryOf(options, options.Attempts ?? (handler.HasAttempts ? null : defaultAttempts)))
        .With("timeout_ms", DocumentSyntax.Milliseconds(options.Timeout ?? (HasTimeout(handler) ? null : DefaultTimeout)));

    private static JobShape ShapeOf(
        JsonSerializerOptions? json, JobArguments arguments, JobOptions options, string? waitField, int defaultAttempts) =>
        new(json, arguments.CacheKey, waitField, defaultAttempts)
        {
            Retry = (options.Attempts, options.Backoff, options.MaxBackoff),
            Timeout = options.Timeout,
            Priority = options.Priority,
            IsKeyNumeric = options.ConcurrencyKey?.All(char.IsAsciiDigit),
        };

    private static Submission SubmissionOf(JobTarget target, string template, JobArguments arguments, JobOptions options, string? due)
    {
        var request = new V1.SubmitWorkflowRequest
        {
            Job = new EncodedJob(template, options.ConcurrencyKey, due is null ? arguments.Input : arguments.InputWith(DueMember, due)),
            Format = "json",
            Namespace = options.Namespace,
            IdempotencyKey = options.Key ?? "",
        };
        foreach (var (name, value) in options.Labels ?? ReadOnlyDictionary<string, string>.Empty) request.Labels.Add(name, value);
        JobRelations.AddTo(request, options, target.Aliases);
        return new Submission(request)
        {
            Name = target.Name,
            Aliases = target.Aliases,
            HasBusinessKey = options is { Key: not null, IfKeyExists: KeyRule.Once },
            Headers = options.Headers,
            OwnsRequest = true,
        };
    }

    // This method doesn't receive the options, so that the template can't depend on an option that is missing from its cache key, the
    // shape. Without a handler to copy settings from, the task takes them from the workers' declarations.
    private static string TemplateOf(JobTarget target, HandlerBinding? handler, JobArguments arguments, JobShape shape)
    {
        var (attempts, backoff, maxBackoff) = shape.Retry;
        var settings = new JobOptions { Attempts = attempts, Backoff = backoff, MaxBackoff = maxBackoff, Timeout = shape.Timeout };
        var task = new JsonObject { ["id"] = TaskId, ["tool"] = target.Name, ["arguments"] = arguments.References };
        if (target.IsWorkflow) task["replay"] = true;
        else if (handler is null) UseHandlerSettings(task, settings);
        else AddAttempts(task, settings, handler.Task, shape.DefaultAttempts);
        var limits = handler is null ? null : HandlerLimit.Of(handler.Task, handler.Inputs, shape.Json!);
        limits?.AddStartRules(task, ValueOf);
        task.With("priority", DocumentSyntax.Of(shape.Priority)).With(
            "concurrency", ConcurrencyOf(shape, limits?.WriteConcurrency(ValueOf)));
        var tasks = shape.WaitField is { } field ? Delayed(task, field) : [task];
        var document = new JsonObject { ["name"] = target.Name, ["tasks"] = tasks, ["output"] = $"$OUTPUT[{TaskId}]" }
            .With("consistency", target.NeedsMajority ? "majority" : null)
            .With("timeout", target.IsWorkflow && shape.Timeout is { } timeout ? DocumentSyntax.Duration(timeout) : null);
        return DocumentSyntax.TextOf(document);

        FlowValue ValueOf(int input, bool isWhole) => arguments.ValueOf(input, isWhole, DueMember);
    }

    private static void UseHandlerSettings(JsonObject task, JobOptions options) => task
        .With("retry", RetryOf(options, options.Attempts))
        .With("timeout_ms", DocumentSyntax.Milliseconds(options.Timeout))
        .With("use_handler_settings", true);

    private static bool HasTimeout(SwimTaskAttribute task) => !string.IsNullOrWhiteSpace(task.Timeout);

    private static JsonNode? ConcurrencyOf(JobShape shape, JsonObject? handlerLimit)
    {
        if (shape.IsKeyNumeric is not { } isNumeric) return handlerLimit;
        var jobLimit = new JsonObject { ["key"] = EncodedJob.KeyPlaceholder };
        if (handlerLimit is not null) return new JsonArray(handlerLimit, jobLimit);
        // A node rejects a key of only digits in the short form, because the digits could be meant as the limit.
        return isNumeric ? jobLimit : EncodedJob.KeyPlaceholder;
    }

    // If only one of the two backoffs is set, the default of the other is adjusted so that they don't conflict.
    private static JsonObject RetryOf(JobOptions options, int? attempts) => new JsonObject()
        .With("max_attempts", attempts)
        .With("backoff_ms",
            DocumentSyntax.Milliseconds(options.Backoff ?? (options.MaxBackoff < DefaultBackoff ? options.MaxBackoff : DefaultBackoff)))
        .With("max_backoff_ms", DocumentSyntax.Milliseconds(
            options.MaxBackoff ?? (options.Backoff > DefaultMaxBackoff ? options.Backoff : DefaultMaxBackoff)));

    private static JsonArray Delayed(JsonObject task, string field) =>
    [
        new JsonObject { ["id"] = WaitId, ["wait_for"] = new JsonObject { [field] = JobArguments.ReferenceTo(DueMember) } },
        task.With("depends_on", new JsonArray(WaitId)),
    ];

    private static (string Field, string Value)? WaitOf(JobOptions options) => options switch
    {
        { At: { } time } when time > DateTimeOffset.UnixEpoch => ("time", TextOf(time)),
        { Delay: { TotalMilliseconds: >= 1 } delay } => ("delay", DocumentSyntax.Duration(delay)),
        _ => null,
    };

    private static string? FindOptionsError(JobTarget target, JobOptions options) =>
        target.IsWorkflow ? FindWorkflowOptionsError(options) : FindOptionsError(options);

    private static string? FindWorkflowOptionsError(JobOptions options) => options switch
    {
        { Attempts: not null } or { Backoff: not null } or { MaxBackoff: not null } =>
            "A workflow method is not retried as a whole. Set Attempts, Backoff and MaxBackoff in the StepOptions of its calls.",
        { ConcurrencyKey: not null } =>
            "A workflow method cannot have a ConcurrencyKey. Limit its calls, or use a Key with IfKeyExists for one open run at a time.",
        { Timeout: { } timeout } when timeout.TotalMilliseconds < 1 || timeout > DocumentSyntax.WaitMax =>
            $"Timeout ({timeout}) must be from 1 ms to {DocumentSyntax.WaitMax.Days} days.",
        _ => FindOptionsError(options with { Timeout = null }),
    };

    /// <summary>
    /// Returns an error message if <see cref="JobOptions.At"/> is too far ahead, or null. Only new calls are checked, because outbox rows,
    /// journals and Hangfire jobs may hold any time.
    /// </summary>
    public static string? FindTimeError(JobOptions options, DateTimeOffset now) => options.At - now > DocumentSyntax.WaitMax
        ? $"At ({TextOf(options.At.GetValueOrDefault())}) is too far ahead. A job can wait for up to {DocumentSyntax.WaitMax.Days} days."
        : null;

    /// <exception cref="ArgumentException"><see cref="JobOptions.At"/> is too far ahead.</exception>
    public static void ValidateTime(JobOptions options, TimeProvider time)
    {
        if (options.At is not null && FindTimeError(options, time.GetUtcNow()) is { } error)
            throw new ArgumentException(error, nameof(options));
    }

    /// <summary>Returns a due time as it appears in a job's input.</summary>
    public static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Returns an error message if a job's options are invalid, or null.</summary>
    public static string? FindOptionsError(JobOptions options) => options switch
    {
        { Delay: not null, At: not null } => "Set Delay or At, not both.",
        { Delay: { } delay } when delay > DocumentSyntax.WaitMax => $"Delay ({delay}) can be up to {DocumentSyntax.WaitMax.Days} days.",
        { Attempts: < 1 or > HandlerValidator.AttemptsMax } =>
            $"Attempts ({options.Attempts}) must be 1 to {HandlerValidator.AttemptsMax}.",
        { Timeout: { } timeout } when timeout.TotalMilliseconds < 1 || timeout > HandlerValidator.TimeoutMax =>
            $"Timeout ({timeout}) must be from 1 ms to {HandlerValidator.TimeoutMax.Days} days.",
        { Backoff: { } first } when first < TimeSpan.Zero || first > BackoffMax => $"Backoff ({first}) must be from zero to one day.",
        { MaxBackoff: { } last } when last < TimeSpan.Zero || last > BackoffMax => $"MaxBackoff ({last}) must be from zero to one day.",
        { Backoff: { } first, MaxBackoff: { } last } when last < first =>
            $"MaxBackoff ({last}) is less than Backoff ({first}), the first wait. Raise it, or lower Backoff.",
        { ConcurrencyKey: "" } => "ConcurrencyKey is empty: give a text, or null for none.",
        _ => Submission.FindKeyError(options.Key) ?? JobRelations.FindOptionsError(options),
    };
}
