using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Values;

namespace Swim.Client;

/// <summary>
/// Provides a handler with information about the current attempt, and with methods to save checkpoints and report progress.
/// </summary>
/// <remarks>
/// To receive the context, add a parameter of this type to your handler. You can use the context from any thread, and its methods don't
/// wait for the network. In a unit test, create one with an object initializer. See docs/guide/handlers.md.
/// </remarks>
/// <example>
/// <code>
/// public class PageImporter(HttpClient http)
/// {
///     [SwimTask("pages:import")]
///     public async Task ImportAsync(int pageCount, TaskContext task)
///     {
///         for (var page = task.LastCheckpoint&lt;int&gt;(); page &lt; pageCount; page++)
///         {
///             var text = await http.GetStringAsync($"pages/{page}", task.CancellationToken);
///             await File.WriteAllTextAsync($"/mnt/pages/{page}.txt", text, task.CancellationToken);
///             task.Checkpoint(page + 1);
///             task.ReportProgress((page + 1.0) / pageCount);
///         }
///     }
/// }
/// </code>
/// </example>
public sealed class TaskContext
{
    private const int CheckpointBytesMax = 32 * 1024;

    private static readonly TimeSpan SnoozeMax = TimeSpan.FromDays(366);

    /// <summary>Gets the service provider of the attempt's dependency injection scope.</summary>
    public IServiceProvider Services { get; init; } = new NoServices();

    /// <summary>Gets a logger that writes to both the application's log and the attempt's log, as an injected logger does.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Gets the namespace of the current job or workflow.</summary>
    public string Namespace { get; init; } = "default";

    /// <summary>Gets the ID of the current job or workflow. For a job, this is the ID that <c>EnqueueAsync</c> returned.</summary>
    /// <remarks>Each call in a workflow method runs as a child workflow, so its handler gets the child's ID, not the run's ID.</remarks>
    public string WorkflowId { get; init; } = "";

    /// <summary>Gets the ID of the task within its workflow. For a job, the value is <c>swim-job</c>.</summary>
    public string TaskId { get; init; } = "";

    /// <summary>Gets the name or alias by which the handler was called, such as <c>mail:welcome</c>.</summary>
    public string HandlerName { get; init; } = "";

    /// <summary>Gets the handler's class, or <see langword="null"/> if the handler is a delegate.</summary>
    /// <remarks>
    /// For a handler that is registered through an interface, this is the class that the interface resolved to at startup. If the service
    /// can't be created without your middleware, it is the interface itself.
    /// </remarks>
    public Type? HandlerType { get; init; }

    /// <summary>Gets the method of <see cref="HandlerType"/> that runs, or <see langword="null"/> if the handler is a delegate.</summary>
    public MethodInfo? HandlerMethod { get; init; }

    /// <summary>
    /// Gets the headers of the current job or workflow. A workflow passes its headers to all of its steps, child workflows and
    /// compensations.
    /// </summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = HeaderRules.None;

    /// <summary>
    /// Gets a value indicating whether this is a failure report: a job whose handler takes a <see cref="Jobs.JobFailure"/> as its only
    /// input.
    /// </summary>
    /// <remarks>
    /// A report has the failed job's headers. If your middleware rejects jobs by header, let reports through so that you are still
    /// notified.
    /// </remarks>
    public bool IsFailureReport { get; init; }

    /// <summary>
    /// Gets the attempt number, starting at 1. The number also increases after a snooze or an interrupted attempt, and starts again at 1
    /// after a manual retry.
    /// </summary>
    /// <remarks>To reject writes from an outdated attempt, use <see cref="FencingToken"/> instead.</remarks>
    public int Attempt { get; init; } = 1;

    /// <summary>Gets a value indicating whether the task has no retries left, so that it fails permanently if this attempt fails.</summary>
    /// <remarks>
    /// Snoozed and interrupted attempts don't count toward the retry limit, so the value can be <see langword="true"/> more than once.
    /// </remarks>
    public bool IsLastAttempt { get; init; }

    /// <summary>Gets an idempotency key that is the same for every attempt of the task.</summary>
    /// <remarks>
    /// Pass this value to a service that detects duplicates, such as a payment API, so that a retry doesn't repeat a side effect.
    /// </remarks>
    public string IdempotencyKey { get; init; } = "";

    /// <summary>Gets a number that increases each time the task is assigned, even after a manual retry.</summary>
    /// <remarks>
    /// To reject writes from an outdated attempt, store this number with your data and refuse writes that have a lower number.
    /// </remarks>
    public ulong FencingToken { get; init; }

    /// <summary>Gets a token that signals that the attempt should stop.</summary>
    /// <remarks>
    /// <para>
    /// The token is cancelled when the job or workflow is cancelled, the attempt times out, the process loses its lease on the task, or a
    /// shutdown interrupts the attempt.
    /// </para>
    /// <para>
    /// If a handler has read this property and returns after the token was cancelled, its work may be incomplete, so the attempt doesn't
    /// succeed. See docs/guide/handlers.md.
    /// </para>
    /// </remarks>
    public CancellationToken CancellationToken
    {
        get
        {
            WasTokenRead = true;
            return Stopping;
        }

        init => Stopping = value;
    }

    /// <summary>Gets <see cref="CancellationToken"/> for Swim's own use, without setting <see cref="WasTokenRead"/>.</summary>
    internal CancellationToken Stopping { get; private init; }

    /// <summary>Gets or sets whether <see cref="CancellationToken"/> has been read since the handler was called.</summary>
    internal bool WasTokenRead { get; set; }

    internal ValueJson Json { get => field ??= new ValueJson(ValueJson.Complete(new SwimWorkerOptions().Json), Logger); init; }

    internal string CheckpointJson { get; set; } = "";

    internal V1.AssignedJob? AssignedJob { get; init; }

    internal AttemptOutbox? Outbox { get; init; }

    /// <summary>Gets a value indicating whether this is a failure report, or was enqueued by one directly or indirectly.</summary>
    internal bool IsPartOfReport { get; init; }

    /// <summary>Gets the labels that the work which this attempt enqueues inherits, in the node's format, or null.</summary>
    internal string? InheritedLabels { get; init; }

    internal string TraceParent { get; init; } = "";

    /// <summary>Gets the latest checkpoint of this attempt or an earlier attempt, even one that ran on another instance.</summary>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <returns>The checkpoint, or the default value of <typeparamref name="T"/> if there is none.</returns>
    /// <exception cref="System.Text.Json.JsonException">The checkpoint can't be deserialized as <typeparamref name="T"/>.</exception>
    public T? LastCheckpoint<T>() => CheckpointJson is { Length: > 0 } json ? Json.Read<T>(json) : default;

    /// <summary>Records a checkpoint from which a later attempt can resume.</summary>
    /// <remarks>
    /// The latest checkpoint is stored at most once every 5 seconds, and when the attempt finishes. After a crash, the work since the last
    /// stored checkpoint is repeated. See docs/guide/long-running-jobs.md.
    /// </remarks>
    /// <typeparam name="T">The type of the checkpoint.</typeparam>
    /// <param name="value">The position to resume from.</param>
    /// <exception cref="TaskFailedException">
    /// <paramref name="value"/> exceeds 32 KiB as JSON (<c>CHECKPOINT_TOO_LARGE</c>). This error isn't retried.
    /// </exception>
    public void Checkpoint<T>(T value)
    {
        var json = Json.Write(value, typeof(T));
        if (Encoding.UTF8.GetByteCount(json) is > CheckpointBytesMax and var bytes)
        {
            var message = $"The checkpoint has {bytes} bytes, and {CheckpointBytesMax} are allowed: save a position, not the data.";
            throw new TaskFailedException("CHECKPOINT_TOO_LARGE", message) { Retryable = false };
        }

        CheckpointJson = json;
        Outbox?.Checkpoint(json);
    }

    /// <summary>Reports the attempt's progress to clients. Progress isn't stored, so it is available only while the attempt runs.</summary>
    /// <param name="fraction">The completed fraction of the work, from 0 to 1.</param>
    /// <param name="message">An optional description of the progress.</param>
    public void ReportProgress(double fraction, string? message = null) => Outbox?.Progress(fraction, message ?? "");

    /// <summary>Extends the attempt's time limit. This method never shortens the time that is left.</summary>
    /// <param name="time">The minimum time from now for which the attempt can keep running, up to 7 days.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is negative.</exception>
    public void ExtendDeadline(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        Outbox?.Extend(time);
    }

    /// <summary>Creates an exception that you throw to postpone the task without failing it.</summary>
    /// <remarks>
    /// The handler runs again from the beginning after the delay. The first 1,000 snoozes don't count toward the retry limit.
    /// </remarks>
    /// <param name="delay">The delay before the next attempt, up to 366 days. A negative value is treated as zero.</param>
    /// <returns>The exception to throw.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="delay"/> is longer than 366 days.</exception>
    /// <example>
    /// <code>
    /// [SwimTask("files:read")]
    /// public string Read(string path, TaskContext task)
    /// {
    ///     if (!File.Exists(path)) throw task.Snooze(TimeSpan.FromMinutes(5));
    ///     return File.ReadAllText(path);
    /// }
    /// </code>
    /// </example>
    [SuppressMessage("Performance", "CA1822", Justification = "It belongs to an attempt, where handlers look for it.")]
    public TaskSnoozedException Snooze(TimeSpan delay) => delay <= SnoozeMax
        ? new TaskSnoozedException(delay < TimeSpan.Zero ? TimeSpan.Zero : delay)
        : throw new ArgumentOutOfRangeException(
            nameof(delay), delay, $"A snooze lasts at most {SnoozeMax.Days} days. For a longer wait, enqueue a job with At.");

    private sealed class NoServices : IServiceProvider
    {
        public object? GetService(Type serviceType) => null;
    }
}
