using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Swim.Client.Flows;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <summary>Lets a workflow method call handlers, wait for timers and receive signals in a way that Swim can replay.</summary>
/// <remarks>
/// <para>
/// Each run has its own context, which Swim passes to the constructor of the workflow class. Use the context only in the workflow method
/// and the methods that it calls, and never from another thread.
/// </para>
/// <para>
/// Invalid use, such as a step option that is out of range, blocks the run: the run keeps its state, and waits until you deploy a fix. See
/// docs/guide/workflow-methods.md.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// public class ExpenseReview(WorkflowContext wf)
/// {
///     public static readonly SwimEvent&lt;bool&gt; Approved = new("approval");
///
///     [SwimWorkflow("expense-review")]
///     public async Task RunAsync(int expenseId)
///     {
///         wf.SetStatus("Waiting for approval");
///         if (await wf.WaitForAsync(Approved, TimeSpan.FromDays(3)))
///             await wf.CallAsync("payroll:reimburse", new { expenseId });
///     }
/// }
/// </code>
/// </example>
public sealed partial class WorkflowContext
{
    private readonly WorkflowInstance _run;

    internal WorkflowContext(WorkflowInstance run, ILogger log)
    {
        _run = run;
        Logger = new ReplayLogger(run, log);
    }

    /// <summary>Gets the ID of the current run.</summary>
    public string WorkflowId => _run.Key.WorkflowId;

    /// <summary>Gets the namespace that contains the current run.</summary>
    public string Namespace => _run.Key.Namespace;

    /// <summary>Gets the headers that were set when the run was enqueued. Swim also passes them to every step and compensation.</summary>
    public IReadOnlyDictionary<string, string> Headers => _run.Headers;

    /// <summary>Gets the UTC time at which the workflow method last resumed. Use it instead of the system clock.</summary>
    /// <remarks>The value is the same in a replay. It doesn't change between awaits, and it never decreases.</remarks>
    public DateTimeOffset Now => _run.Now;

    /// <summary>Gets a token that is cancelled when the run is cancelled or times out.</summary>
    /// <remarks>You don't need to pass this token to steps. Swim cancels them automatically, except for cleanup steps.</remarks>
    public CancellationToken CancellationToken => _run.Steps.Cancelled;

    /// <summary>Gets a logger that writes nothing during a replay. A message can still be logged twice after a crash.</summary>
    public ILogger Logger { get; }

    /// <summary>Creates a GUID that is safe to use in a workflow method.</summary>
    /// <returns>A value that differs for each call and each run, but is the same in a replay.</returns>
    /// <remarks>The value is predictable, so don't use it as a secret.</remarks>
    public Guid NewGuid() => _run.NewGuid();

    /// <summary>Determines whether this run should execute code that was introduced in the specified version.</summary>
    /// <param name="version">
    /// The version that introduced the change, from 2 to the method's <see cref="SwimWorkflowAttribute.Version"/>. Any other value blocks
    /// the run.
    /// </param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>
    /// <see langword="true"/> if the run should execute the new code; <see langword="false"/> if it already passed this point with an older
    /// version.
    /// </returns>
    /// <remarks>
    /// The first result for a version applies to the rest of the run. After a result of <see langword="true"/>, workers with an older
    /// version of the method can't continue the run. See docs/guide/changing-workflows.md.
    /// </remarks>
    /// <example>
    /// <code>
    /// // In a method marked with [SwimWorkflow("checkout", Version = 2)]:
    /// if (wf.Since(2)) await wf.CallAsync("fraud:check", new { orderId = 42 });
    /// </code>
    /// </example>
    public bool Since(int version, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        _run.Versions.Since(version, new(file, line));

    /// <summary>Publishes a status value that clients can read with <see cref="WorkflowHandle.StatusAsync{T}"/>.</summary>
    /// <typeparam name="T">The type of the status value.</typeparam>
    /// <param name="status">The value, which replaces the previous status. If its JSON exceeds 32 KiB, the run is blocked.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    public void SetStatus<T>(T status, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        _run.SetStatus(status, typeof(T), new(file, line));

    /// <summary>Waits on a durable timer that keeps running after the run is cancelled or times out.</summary>
    /// <param name="delay">
    /// The time to wait, measured from <see cref="Now"/>. To wait until cancellation, use <see cref="TimeSpan.MaxValue"/>, not
    /// <c>Timeout.InfiniteTimeSpan</c>.
    /// </param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the delay has elapsed.</returns>
    /// <exception cref="OperationCanceledException"><paramref name="cancel"/> was cancelled.</exception>
    /// <remarks>Use this method instead of <see cref="DelayAsync"/> in a <c>finally</c> block.</remarks>
    public Task CleanupDelayAsync(
        TimeSpan delay, CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        _run.Steps.Delay(DeadlineAfter(delay, new(file, line)) ?? DateTimeOffset.MaxValue, isCleanup: true, new(file, line), cancel);

    /// <summary>Waits for the specified duration on a timer that survives restarts. Use this method instead of <c>Task.Delay</c>.</summary>
    /// <param name="delay">
    /// The time to wait, measured from <see cref="Now"/>. To wait until cancellation, use <see cref="TimeSpan.MaxValue"/>, not
    /// <c>Timeout.InfiniteTimeSpan</c>.
    /// </param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the delay has elapsed.</returns>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    /// <example>
    /// <code>
    /// await wf.DelayAsync(TimeSpan.FromDays(3));
    /// </code>
    /// </example>
    public Task DelayAsync(
        TimeSpan delay, CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        DelayUntilAsync(DeadlineAfter(delay, new(file, line)) ?? DateTimeOffset.MaxValue, cancel, file, line);

    /// <summary>Waits until the specified time on a timer that survives restarts.</summary>
    /// <param name="time">The time at which to continue. It can be in the past.</param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the time has been reached.</returns>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    public Task DelayUntilAsync(
        DateTimeOffset time, CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        _run.Steps.Delay(time, isCleanup: false, new(file, line), cancel);

    /// <summary>Waits for a signal, and returns its payload.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="event">The signal to wait for.</param>
    /// <param name="timeout">The time to wait, measured from <see cref="Now"/>, or <see langword="null"/> to wait indefinitely.</param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task whose result is the payload of the oldest signal with this name that the run hasn't received yet.</returns>
    /// <exception cref="StepFailedException">The timeout expired. The error code is <c>TIMEOUT</c>.</exception>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    /// <remarks>
    /// Swim keeps a signal that arrives before the wait starts. A run can have only one open wait for each signal name, and a second wait
    /// blocks the run. See docs/guide/signals.md.
    /// </remarks>
    /// <example>
    /// <code>
    /// var trackingNumber = await wf.WaitForAsync(new SwimEvent&lt;string&gt;("shipped"), TimeSpan.FromDays(3));
    /// </code>
    /// </example>
    public Task<T> WaitForAsync<T>(
        SwimEvent<T> @event, TimeSpan? timeout = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(@event);
        var deadline = DeadlineAfter(timeout ?? TimeSpan.MaxValue, new(file, line));
        return _run.Steps.Wait(@event, deadline, isPoll: timeout == TimeSpan.Zero, new(file, line), cancel);
    }

    /// <summary>
    /// Converts a duration into a deadline, measured from <c>Now</c>. Returns null if the deadline is too far ahead to represent.
    /// </summary>
    private DateTimeOffset? DeadlineAfter(TimeSpan time, SourceLine location)
    {
        // A value of -1 ms is either `Timeout.InfiniteTimeSpan` or a computed remaining time, so it blocks the run. A computed time differs
        // at the next attempt, so only the constant keeps the run blocked.
        if (time == Timeout.InfiniteTimeSpan && !_run.Steps.Draft.IsReplay) _run.Scheduler.Block(BlockReason.AmbiguousTime(location));
        if (time > DateTimeOffset.MaxValue - Now) return null;

        // A negative duration is kept, because it stands for a deadline that has passed, and signals from after that deadline must not
        // count.
        return time < DateTimeOffset.UnixEpoch - Now ? DateTimeOffset.UnixEpoch : Now + time;
    }
}
