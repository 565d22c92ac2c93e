using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Swim.Client.Flows;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <content>Contains the members for long-lived workflows: signal handlers, conditions and continue-as-new.</content>
public sealed partial class WorkflowContext
{
    /// <summary>Gets a value indicating whether the run is long enough that it should call <see cref="ContinueAs"/>.</summary>
    /// <remarks>
    /// The value is <see langword="true"/> once the run has started 2,000 steps, or has received 2 MiB of results and payloads. It is the
    /// same in a replay.
    /// </remarks>
    public bool IsLong => _run.Steps.IsLong;

    /// <summary>Registers the handler for a signal.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="event">The signal to handle.</param>
    /// <param name="handler">The handler. Like the rest of the workflow method, it must be deterministic.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <remarks>
    /// Handlers run only while the method is in <c>WaitUntilAsync</c>. They run one at a time, in the order in which Swim stored their
    /// signals. If a handler throws <see cref="TaskFailedException"/> or <see cref="StepFailedException"/>, its steps are compensated, the
    /// error is logged, and the method continues. The steps of a successful handler are never compensated. To change these two rules, see
    /// <see cref="SwimWorkflowAttribute.IsolateRequests"/>. Any other exception is thrown from <c>WaitUntilAsync</c>. A second handler for
    /// the same name blocks the run. See docs/guide/entities.md.
    /// </remarks>
    /// <example>
    /// <code>
    /// var total = 0m;
    /// wf.On(new SwimEvent&lt;decimal&gt;("donated"), amount => total += amount);
    /// await wf.WaitUntilAsync(() => total >= 1000);
    /// </code>
    /// </example>
    public void On<T>(SwimEvent<T> @event, Action<T> handler, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(handler);
        On(@event, RunAsync, file, line);

        Task RunAsync(T payload)
        {
            handler(payload);
            return Task.CompletedTask;
        }
    }

    /// <inheritdoc cref="On{T}(SwimEvent{T}, Action{T}, string, int)"/>
    public void On<T>(SwimEvent<T> @event, Func<T, Task> handler, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(@event);
        ArgumentNullException.ThrowIfNull(handler);
        _run.Signals.Add(new SignalHandler<T>(
            @event, new(file, line),
            (payload, run) => run.HasOwnScope ? _run.Replies.HandleSignalAsync(run, handler, payload) : handler(payload)));
    }

    /// <summary>Registers a handler that skips a signal after any exception, even one that would block the run.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="event">The signal to handle.</param>
    /// <param name="handler">The handler. Like the rest of the workflow method, it must be deterministic.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <remarks>
    /// If the handler fails, its steps are compensated, the error is logged, and the method continues with the next signal. If the handler
    /// succeeds, its steps are never compensated, even if the run fails later. That applies even if
    /// <see cref="SwimWorkflowAttribute.IsolateRequests"/> is <see langword="false"/>. See docs/guide/entities.md.
    /// </remarks>
    public void OnIsolated<T>(
        SwimEvent<T> @event, Func<T, Task> handler, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(@event);
        ArgumentNullException.ThrowIfNull(handler);
        _run.Signals.Add(new SignalHandler<T>(
            @event, new(file, line), (payload, run) => _run.Replies.HandleSignalAsync(run, handler, payload))
        {
            HasOwnScope = true,
        });
    }

    /// <summary>Registers the handler for a request. The handler's return value is the reply.</summary>
    /// <typeparam name="TPayload">The type of the request's payload.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to handle.</param>
    /// <param name="handler">The handler. Like the rest of the workflow method, it must be deterministic.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <remarks>
    /// Requests take their turn with signals. If the handler throws <see cref="TaskFailedException"/> or <see cref="StepFailedException"/>,
    /// the sender gets that error and the method continues. For another exception that the method doesn't catch, the sender gets
    /// <c>HANDLER_FAILED</c>. The steps of a failed request are compensated, and those of a successful request never are. To change these
    /// two rules, see <see cref="SwimWorkflowAttribute.IsolateRequests"/>. Swim rejects a payload that is <see langword="null"/> or can't
    /// be deserialized without calling the handler. A reply can have up to 32 KiB of JSON.
    /// </remarks>
    public void On<TPayload, TReply>(
        SwimRequest<TPayload, TReply> request, Func<TPayload, TReply> handler,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(handler);
        On(request, payload => Task.FromResult(handler(payload)), file, line);
    }

    /// <inheritdoc cref="On{TPayload, TReply}(SwimRequest{TPayload, TReply}, Func{TPayload, TReply}, string, int)"/>
    [OverloadResolutionPriority(1)]
    public void On<TPayload, TReply>(
        SwimRequest<TPayload, TReply> request, Func<TPayload, Task<TReply>> handler,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(handler);
        OnRequest(request.Signal, handler, new(file, line));
    }

    /// <summary>Registers the handler for a request that has no payload. The handler's return value is the reply.</summary>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to handle.</param>
    /// <param name="handler">The handler. Like the rest of the workflow method, it must be deterministic.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <remarks>The rules for requests with a payload also apply to this method.</remarks>
    public void On<TReply>(
        SwimRequest<TReply> request, Func<TReply> handler, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(handler);
        On(request, () => Task.FromResult(handler()), file, line);
    }

    /// <inheritdoc cref="On{TReply}(SwimRequest{TReply}, Func{TReply}, string, int)"/>
    [OverloadResolutionPriority(1)]
    public void On<TReply>(
        SwimRequest<TReply> request, Func<Task<TReply>> handler, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(handler);
        OnRequest(request.Signal, _ => handler(), new(file, line));
    }

    /// <summary>Handles signals and requests until a condition is true.</summary>
    /// <param name="condition">A function that reads the method's state, and must not change it or start a step.</param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the condition is true and no handler is running.</returns>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    /// <remarks>
    /// Swim evaluates the condition immediately, after each handler, and whenever a step finishes while no handler is running. Calling this
    /// method from a handler blocks the run.
    /// </remarks>
    public Task WaitUntilAsync(
        Func<bool> condition, CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        WaitUntilAsync(condition, TimeSpan.MaxValue, cancel, file, line);

    /// <summary>Handles signals and requests until a condition is true or a timeout expires.</summary>
    /// <param name="condition">A function that reads the method's state, and must not change it or start a step.</param>
    /// <param name="timeout">
    /// The time to wait, measured from <see cref="Now"/>. Signals don't extend it, and every signal from before it expires is handled. Use
    /// <see cref="TimeSpan.Zero"/> to handle only the signals that are already stored.
    /// </param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task whose result is <see langword="false"/> if the timeout expired before the condition became true.</returns>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    public Task<bool> WaitUntilAsync(
        Func<bool> condition, TimeSpan timeout,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(condition);
        var location = new SourceLine(file, line);
        return _run.Signals.WaitUntil(
            new Condition(condition, DeadlineAfter(timeout, location), IsPoll: timeout == TimeSpan.Zero, location, cancel));
    }

    /// <summary>Handles signals and requests until a condition is true or a deadline has passed.</summary>
    /// <param name="condition">A function that reads the method's state, and must not change it or start a step.</param>
    /// <param name="deadline">The time before which Swim must have stored a signal for it to be handled. It can be in the past.</param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task whose result is <see langword="false"/> if the deadline passed before the condition became true.</returns>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    public Task<bool> WaitUntilAsync(
        Func<bool> condition, DateTimeOffset deadline,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return _run.Signals.WaitUntil(new Condition(condition, deadline, IsPoll: false, new(file, line), cancel));
    }

    /// <summary>Continues the workflow in a new run, with an empty journal and the current code, when the method returns.</summary>
    /// <typeparam name="TWorkflow">The class or interface that declares the workflow method of the new run.</typeparam>
    /// <param name="call">
    /// A lambda that calls the workflow method. Swim evaluates its arguments when the method returns, but never executes the lambda.
    /// </param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <remarks>
    /// The new run keeps the job key, and inherits the signals that this run hasn't received. This call has no effect if the method throws,
    /// or if the run is cancelled or times out. If you call it more than once, the last call counts. Calling it in a child workflow blocks
    /// the run, as does a member of the arguments that can't be carried over. See docs/guide/entities.md.
    /// </remarks>
    public void ContinueAs<TWorkflow>(
        Expression<Func<TWorkflow, Task>> call, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(call);
        _run.ContinueAs(call, new(file, line));
    }

    private void OnRequest<TPayload, TReply>(SwimEvent<TPayload> signal, Func<TPayload, Task<TReply>> handler, SourceLine location) =>
        _run.Signals.Add(new SignalHandler<TPayload>(
            signal, location, (payload, run) => _run.Replies.HandleAsync(run, () => handler(payload)))
        {
            IsRequest = true,
            HasOwnScope = !_run.Method.Settings.KeepsRequestsInRun,
        });
}
