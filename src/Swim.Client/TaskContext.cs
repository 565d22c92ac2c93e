using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Values;

namespace Swim.Client;

/// <summary>
/// One attempt of a task, as its handler sees it. Any thread may use it, and no method waits for the network. A test makes its own:
/// <c>new TaskContext { Attempt = 2 }</c>.
/// </summary>
public sealed class TaskContext
{
    private const int CheckpointBytesMax = 32 * 1024;

    private static readonly TimeSpan SnoozeMax = TimeSpan.FromDays(366);

    /// <summary>The services of this attempt's scope.</summary>
    public IServiceProvider Services { get; init; } = new NoServices();

    /// <summary>Writes to the application's log and to that of the attempt, like any logger that a handler uses.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The workflow's namespace.</summary>
    public string Namespace { get; init; } = "default";

    /// <summary>The workflow's ID.</summary>
    public string WorkflowId { get; init; } = "";

    /// <summary>The task's ID within its workflow.</summary>
    public string TaskId { get; init; } = "";

    /// <summary>Gets the name under which the handler was called, such as <c>mail:send</c>.</summary>
    public string HandlerName { get; init; } = "";

    /// <summary>Gets the headers that the job or flow was enqueued with. Its steps, children and undos all have the same.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = HeaderRules.None;

    /// <summary>
    /// Gets a value indicating whether the handler's only argument is a <see cref="Jobs.JobFailure"/>. A report has the failed job's
    /// headers, so middleware that rejects a tenant should let it through.
    /// </summary>
    public bool IsFailureReport { get; init; }

    /// <summary>From 1.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>The same for every attempt of the task. Pass it to whatever must not happen twice.</summary>
    public string IdempotencyKey { get; init; } = "";

    /// <summary>Grows with each assignment of the task, so a store can refuse the writes of an outdated attempt.</summary>
    public ulong FencingToken { get; init; }

    /// <summary>Cancelled when the workflow is, after a timeout, when the lease is lost, and when the application stops.</summary>
    public CancellationToken CancellationToken { get; init; }

    internal ValueJson Json { get => field ??= new ValueJson(ValueJson.Complete(new SwimWorkerOptions().Json), Logger); init; }

    internal string CheckpointJson { get; set; } = "";

    internal AttemptOutbox? Outbox { get; init; }

    /// <summary>Gets a value indicating whether this is a failure report, or was enqueued by one directly or indirectly.</summary>
    internal bool IsPartOfReport { get; init; }

    internal string TraceParent { get; init; } = "";

    /// <summary>
    /// The latest checkpoint of this attempt or an earlier one, wherever that ran; the type's default where there is none.
    /// </summary>
    public T? LastCheckpoint<T>() => CheckpointJson is { Length: > 0 } json ? Json.Read<T>(json) : default;

    /// <summary>Saves where another attempt can continue. The latest is stored every 5 s at most, and when the attempt ends.</summary>
    /// <exception cref="TaskFailedException">It has more than 32 KiB as JSON.</exception>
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

    /// <summary>Shows how far the attempt is, from 0 to 1, to whoever follows the workflow. It is not stored.</summary>
    public void ReportProgress(double fraction, string? message = null) => Outbox?.Progress(fraction, message ?? "");

    /// <summary>Lets the attempt run for at least so long from now, up to 7 days. Never shortens its time.</summary>
    public void ExtendDeadline(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        Outbox?.Extend(time);
    }

    /// <summary>
    /// Returns an exception that ends the attempt without a failure, so that the task runs again after <paramref name="delay"/>. Throw it:
    /// <c>throw task.Snooze(TimeSpan.FromMinutes(5))</c>. A negative delay counts as zero.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The delay is longer than 366 days.</exception>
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
