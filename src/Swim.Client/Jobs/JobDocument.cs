using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Converts a valid <c>EnqueueJob</c> request into a workflow with one task, which is preceded by a wait if the job is delayed. The
/// document refers to the arguments and the due time instead of containing them, so a node can use it as a template for similar jobs.
/// </summary>
internal static class JobDocument
{
    /// <summary>The ID of a job's task, by which nodes and workers recognize a job.</summary>
    public const string TaskId = "swim-job";

    /// <summary>The default number of attempts. With the default backoff, the retries span about four hours.</summary>
    public const int DefaultAttempts = 15;

    private const string WaitId = "delay";

    // The input member that holds the due time.
    private const string DueMember = "swim-due";

    private static readonly TimeSpan DefaultBackoff = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DefaultMaxBackoff = TimeSpan.FromHours(1);
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(30);

    /// <summary>Returns the request that submits the same job as a document. The job's arguments must be a valid JSON object.</summary>
    public static SubmitWorkflowRequest Write(EnqueueJobRequest job) =>
        Write(job, JobArguments.OfNamed(Encoding.UTF8.GetBytes(job.ArgumentsJson), ReservedMemberOf(job)));

    /// <summary>Returns the request that submits a job with these arguments as a document.</summary>
    public static SubmitWorkflowRequest Write(EnqueueJobRequest job, JobArguments arguments) => new()
    {
        Document = TextOf(job, arguments),
        Format = "json",
        InputJson = Encoding.UTF8.GetString(InputOf(job, arguments.Input)),
        Namespace = job.Namespace,
        IdempotencyKey = job.Key,
        IfKeyExists = job.IfKeyExists,
        CallId = job.CallId,
        CallIsNew = job.CallIsNew,
        Aliases = { job.HasKeyRule ? job.Aliases : [] },
        Headers = { job.Headers },
        Labels = { job.Labels },
        After = job.After,
        EvenIfFailed = job.EvenIfFailed,
        EvenIfCancelled = job.EvenIfCancelled,
        MaxDelayMs = job.MaxDelayMs,
        FailureHandler = job.FailureHandler,
        EnqueuedBy = job.EnqueuedBy,
    };

    /// <summary>Returns the job's document, without its labels.</summary>
    public static string TextOf(EnqueueJobRequest job, JobArguments arguments)
    {
        var timeout = job.TimeoutMs == 0 ? (TimeSpan?)null : TimeSpan.FromMilliseconds(job.TimeoutMs);
        var task = new JsonObject { ["id"] = TaskId, ["tool"] = job.Handler, ["arguments"] = arguments.References };
        if (job.IsWorkflow) task["replay"] = true;
        else UseHandlerSettings(task, job.Attempts == 0 ? null : job.Attempts, BackoffOf(job), timeout);
        if (job.Priority.Length > 0) task["priority"] = DocumentSyntax.Of<SwimPriority>(Enum.Parse<SwimPriority>(job.Priority, true));
        if (job.ConcurrencyKey.Length > 0) task["concurrency"] = new JsonObject { ["key"] = DocumentSyntax.AsLiteral(job.ConcurrencyKey) };
        var tasks = WaitFieldOf(job) is { } field ? Delayed(task, field) : [task];
        var document = new JsonObject { ["name"] = job.Handler, ["tasks"] = tasks, ["output"] = $"$OUTPUT[{TaskId}]" }
            .With("consistency", job.NeedsMajority ? "majority" : null)
            .With("timeout", job.IsWorkflow && timeout is { } limit ? DocumentSyntax.Duration(limit) : null);
        return DocumentSyntax.TextOf(document);
    }

    /// <summary>Returns the job's input, which is the JSON object with its arguments and any due time.</summary>
    public static byte[] InputOf(EnqueueJobRequest job, byte[] arguments) =>
        job.AtUnixMs > 0 ? JobArguments.With(arguments, DueMember, $"\"{TextOf(DateTimeOffset.FromUnixTimeMilliseconds(job.AtUnixMs))}\"")
        : job.DelayMs > 0 ? JobArguments.With(arguments, DueMember, string.Create(CultureInfo.InvariantCulture, $"\"{job.DelayMs}ms\""))
        : arguments;

    /// <summary>Returns the field of <c>wait_for</c> in a delayed job, or null if the job is due at once.</summary>
    public static string? WaitFieldOf(EnqueueJobRequest job) => job.AtUnixMs > 0 ? "time" : job.DelayMs > 0 ? "delay" : null;

    /// <summary>Returns the name that <see cref="InputOf"/> adds to the arguments, or null.</summary>
    public static string? ReservedMemberOf(EnqueueJobRequest job) => WaitFieldOf(job) is null ? null : DueMember;

    /// <summary>Returns the job's first and longest retry delay.</summary>
    public static (TimeSpan First, TimeSpan Max) BackoffOf(EnqueueJobRequest job) => BackoffOf(
        job.HasBackoffMs ? TimeSpan.FromMilliseconds(job.BackoffMs) : null,
        job.HasMaxBackoffMs ? TimeSpan.FromMilliseconds(job.MaxBackoffMs) : null);

    /// <summary>Adds a task's own retry policy and timeout. Its other settings and its limits are those that the workers declare.</summary>
    public static JsonObject UseHandlerSettings(JsonObject task, JobOptions options) =>
        UseHandlerSettings(task, options.Attempts, BackoffOf(options.Backoff, options.MaxBackoff), options.Timeout);

    /// <summary>
    /// Adds the retry policy and the timeout to a task without <c>use_handler_settings</c>, such as a compensation. The options take
    /// precedence, then the handler's attribute, and then the defaults for jobs.
    /// </summary>
    public static JsonObject AddAttempts(JsonObject task, JobOptions options, SwimTaskAttribute handler, int defaultAttempts) => AddRetry(
        task, options.Attempts ?? (handler.HasAttempts ? null : defaultAttempts), BackoffOf(options.Backoff, options.MaxBackoff),
        options.Timeout ?? (string.IsNullOrWhiteSpace(handler.Timeout) ? DefaultTimeout : null));

    /// <summary>Returns a due time as it appears in a job's input.</summary>
    public static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static JsonObject UseHandlerSettings(JsonObject task, int? attempts, (TimeSpan, TimeSpan) backoff, TimeSpan? timeout) =>
        AddRetry(task, attempts, backoff, timeout).With("use_handler_settings", true);

    private static JsonObject AddRetry(JsonObject task, int? attempts, (TimeSpan First, TimeSpan Max) backoff, TimeSpan? timeout) => task
        .With("retry", new JsonObject()
            .With("max_attempts", attempts)
            .With("backoff_ms", DocumentSyntax.Milliseconds(backoff.First))
            .With("max_backoff_ms", DocumentSyntax.Milliseconds(backoff.Max)))
        .With("timeout_ms", DocumentSyntax.Milliseconds(timeout));

    // If only one of the two delays is set, the default of the other is adjusted so that they don't conflict.
    private static (TimeSpan First, TimeSpan Max) BackoffOf(TimeSpan? first, TimeSpan? max) => (
        first ?? (max < DefaultBackoff ? max.Value : DefaultBackoff),
        max ?? (first > DefaultMaxBackoff ? first.Value : DefaultMaxBackoff));

    private static JsonArray Delayed(JsonObject task, string field) =>
    [
        new JsonObject { ["id"] = WaitId, ["wait_for"] = new JsonObject { [field] = JobArguments.ReferenceTo(DueMember) } },
        task.With("depends_on", new JsonArray(WaitId)),
    ];
}
