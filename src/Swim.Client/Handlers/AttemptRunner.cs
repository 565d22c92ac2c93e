using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client.Buffers;
using Swim.Client.Enqueueing;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Security;
using Swim.Client.Syntax;
using Swim.Client.Values;
using Swim.Client.Workflows.Serving;
using Swim.V1;

namespace Swim.Client.Handlers;

/// <summary>
/// Runs one attempt in a worker. It creates the dependency injection scope and the log scope, reads the arguments, calls the middleware and
/// the handler, and serializes the result. It converts the handler's result or exception into the outcome message for the node.
/// </summary>
internal sealed class AttemptRunner(
    HandlerTable handlers, IServiceScopeFactory scopes, ILoggerFactory loggers, AttemptLogProvider logs, AttemptTelemetry telemetry,
    EnqueueHooks hooks, WorkflowRunner workflows, IHostApplicationLifetime? application = null, FailureReportMonitor? reports = null,
    ReservedPools? hangfirePools = null)
{
    private const int OutputBytesMax = LargeResultLimiter.BytesMax;

    private static readonly Func<ILogger, string, string, int, string, IDisposable?> LogScope =
        LoggerMessage.DefineScope<string, string, int, string>("Workflow {Workflow}, task {Task}, attempt {Attempt}, node {Node}");

    private readonly ILogger _log = loggers.CreateLogger("Swim.Tasks");
    private readonly IgnoredArgumentLog _ignoredArguments = new(handlers.Json, loggers.CreateLogger("Swim.Tasks"));
    private readonly LargeResultLimiter _largeResults = new(MemoryBudget.HeapLimit, TimeProvider.System);
    private readonly ValueJson _json = new(handlers.Json, loggers.CreateLogger("Swim.Tasks"));

    private bool IsApplicationStopping => application?.ApplicationStopping.IsCancellationRequested == true;

    public async Task<WorkerMessage> RunAsync(Assignment task, string node, AttemptOutbox outbox, CancellationToken stop)
    {
        var startedAt = Stopwatch.GetTimestamp();
        using var span = telemetry.Begin(task);
        var outcome = await RunInSpanAsync(task, node, outbox, span, stop).ConfigureAwait(false);
        telemetry.End(task, span, startedAt, outcome);
        if (reports is not null && IsPartOfReport(task)) reports.OnAttemptEnded(task, outcome, IsReport(task));
        return outcome;
    }

    // Returns true if the task is a failure report, which is a job whose handler takes a `JobFailure` as its only input.
    private bool IsReport(Assignment task) =>
        task.TaskId == JobDocument.TaskId && handlers.Find(task.Tool)?.Inputs.All is [var input]
            && input.ParameterType == typeof(JobFailure);

    private bool IsPartOfReport(Assignment task) => task.Headers.ContainsKey(ReportHeaders.Descendant) || IsReport(task);

    private async ValueTask<WorkerMessage> RunInSpanAsync(
        Assignment task, string node, AttemptOutbox outbox, Activity? span, CancellationToken stop)
    {
        logs.Current.Value = outbox;
        using var scope = LogScope(_log, task.WorkflowId, task.TaskId, task.Attempt, node);
        try
        {
            outbox.Mask = MaskOf(task);
            if (workflows.Handles(task)) return await DecideAsync(task, outbox, stop).ConfigureAwait(false);
            return await CallAsync(task, outbox, stop).ConfigureAwait(false);
        }
        catch (TaskSnoozedException snooze)
        {
            return OutcomeOf(snooze);
        }
        catch (Exception exception)
        {
            outbox.RanOutOfMemory = OutOfMemory.Caused(exception);

            // A handler's exception must fail only its attempt, never the worker.
            var outcome = OutcomeOf(task, exception, outbox, stop.IsCancellationRequested);
            if (outcome.Failure is not null) span?.AddException(MaskingLogger.Hide(exception, outbox.Mask));
            return outcome;
        }
    }

    // The header has the caller's marks. The handler's own marks also cover a job that was enqueued by name.
    private SensitiveMask? MaskOf(Assignment task)
    {
        var declared = handlers.Find(task.Tool)?.Marks.PathsIn(handlers.Json) ?? "";
        var paths = SensitivePaths.Union(declared, SensitiveHeader.PathsIn(task.Headers));
        if (paths.Length == 0) return null;
        var arguments = Encoding.UTF8.GetBytes(task.ArgumentsJson);
        var marked = SensitiveMask.Of(paths, arguments)!;
        return SensitiveHeader.MayHaveCopies(task) ? marked.WithPossibleCopies(arguments) : marked;
    }

    private async ValueTask<WorkerMessage> DecideAsync(Assignment task, AttemptOutbox outbox, CancellationToken stop)
    {
        var decision = DecisionMask.Begin();
        var outcome = await workflows.DecideAsync(task, outbox.ReadJournalAsync, stop).ConfigureAwait(false);
        if (outcome.Failure is { } blocked && decision.Mask is { } mask) blocked.Message = mask.HideInText(blocked.Message);
        return outcome;
    }

    private static TaskFailedException PermanentFailure(string code, string message, Exception? cause = null) =>
        new(code, message, cause) { Retryable = false };

    private static WorkerMessage OutcomeOf(TaskSnoozedException snooze) => new()
    {
        Failure = new AttemptFailure
        {
            Code = "SNOOZED",
            Message = snooze.Message,
            RetryAfterMs = (long)Math.Ceiling(snooze.Delay.TotalMilliseconds),
            Snooze = true,
        },
    };

    // Returns true if an exception during shutdown is an interruption instead of a failure. Any exception other than a
    // `TaskFailedException` is an interruption, because a handler's services stop even before its token is cancelled. Once the token is
    // cancelled (`isStopped`), a `TaskFailedException` is one too. A rejected result is always a failure, because that handler has returned
    // and must not run again.
    private static bool IsInterruption(TaskFailedException? explicitFailure, bool isStopped) =>
        explicitFailure is null
            || (isStopped && explicitFailure.Code is not ("RESULT_TOO_LARGE" or "INVALID_RESULT" or "INVALID_WORKFLOW"));

    // The token decides whether the attempt was stopped, not the exception's type. Libraries react to a cancelled token with their own
    // exceptions, and an `HttpClient` timeout looks like a cancellation but isn't one.
    private WorkerMessage OutcomeOf(Assignment task, Exception exception, AttemptOutbox outbox, bool isStopped)
    {
        var log = MaskingLogger.Wrap(_log, outbox.Mask);
        var explicitFailure = exception as TaskFailedException;
        if (IsApplicationStopping && IsInterruption(explicitFailure, isStopped))
        {
            if (!isStopped || exception is not OperationCanceledException) WorkerLog.Interrupted(log, task.Attempt, task.Tool, exception);
            return new WorkerMessage { Stopped = true };
        }

        if (!isStopped || exception is not OperationCanceledException) WorkerLog.AttemptFailed(log, task.Attempt, task.Tool, exception);
        if (isStopped && explicitFailure is null) return new WorkerMessage { Stopped = true };
        logs.HintIfBypassed(_log, LogLevel.Warning);
        var failure = new AttemptFailure
        {
            Code = AttemptOutbox.Truncate(explicitFailure?.Code ?? exception.GetType().Name),
            Message = outbox.Visible(exception.Message),
            Permanent = explicitFailure is { Retryable: false },
            RetryAfterMs = (long)(explicitFailure?.RetryAfter.TotalMilliseconds ?? 0),
        };
        return new WorkerMessage { Failure = failure };
    }

    private async ValueTask<WorkerMessage> OutcomeOfAsync(Assignment task, ITaskResult result, TaskContext context)
    {
        var (value, type) = result.Content;
        var json = type == typeof(void) ? "" : await SerializeResultAsync(task, value, type, context).ConfigureAwait(false);
        if (DocumentOf(task, result) is not { } document) return new WorkerMessage { OutputJson = json };
        var child = new ChildWorkflow { Document = document, InputJson = json };
        // An oversized message would close the stream that all attempts share.
        return child.CalculateSize() <= OutputBytesMax ? new WorkerMessage { Workflow = child } : throw PermanentFailure(
            "RESULT_TOO_LARGE", $"The workflow and its input have {child.CalculateSize()} bytes, and {OutputBytesMax} are allowed.");
    }

    private string? DocumentOf(Assignment task, ITaskResult result)
    {
        try
        {
            return result.DocumentFor(new FlowOptions { Json = handlers.Json }.For(handlers.Lookup));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The getters of the flow's constants may throw anything. The handler has already had its effect, so it must not run again.
            throw PermanentFailure("INVALID_WORKFLOW", $"The flow that {task.Tool} returned is not valid: {exception.Message}", exception);
        }
    }

    private async ValueTask<WorkerMessage> CallAsync(Assignment task, AttemptOutbox outbox, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var scope = scopes.CreateAsyncScope();
        try
        {
            var context = ContextOf(task, scope.ServiceProvider, outbox, stop);
            using var current = hooks.Enter(context);
            SelfWaitDetector.Enter(task);
            return await CallPipelineAsync(0, task, context).ConfigureAwait(false);
        }
        finally
        {
            await DisposeScopeAsync(scope, task).ConfigureAwait(false);
        }
    }

    private ValueTask<WorkerMessage> CallPipelineAsync(int layer, Assignment task, TaskContext context) =>
        layer < handlers.Middleware.Count ? new(CallMiddlewareAsync(layer, task, context)) : CallHandlerAsync(task, context);

    private Task<WorkerMessage> CallMiddlewareAsync(int layer, Assignment task, TaskContext context) =>
        handlers.Middleware[layer].RunAsync(context, () => CallPipelineAsync(layer + 1, task, context).AsTask());

    // The result is serialized inside the middleware, because the body of an iterator or a query runs only then.
    private async ValueTask<WorkerMessage> CallHandlerAsync(Assignment task, TaskContext context)
    {
        var handler = handlers[task.Tool];
        var inputs = new ArgumentReader(handler, task, _json).Read(_ignoredArguments);
        for (var index = 0; index < inputs.Length; index++)
        {
            if (inputs[index] is JobFailure failure)
                inputs[index] = failure.WithSource(FailureArguments.InCluster(scopes, task.Namespace, failure.Id, _json));
        }

        // Middleware may have read the token, which says nothing about whether the handler can stop early.
        context.WasTokenRead = false;
        var output = await handler.CallAsync(inputs, context).ConfigureAwait(false);
        var success = output is ITaskResult result
            ? await OutcomeOfAsync(task, result, context).ConfigureAwait(false)
            : new() { OutputJson = await SerializeResultAsync(task, output, handler.Output!, context).ConfigureAwait(false) };
        return MayHaveStoppedEarly(task, handler, context) ? AsUnfinished(task, context, success) : success;
    }

    // A Hangfire job that returns has succeeded, as it has in Hangfire.
    private bool MayHaveStoppedEarly(Assignment task, Handler handler, TaskContext context) =>
        context.Stopping.IsCancellationRequested && (handler.TakesToken || context.WasTokenRead)
        && hangfirePools?.HasTool(task.Tool) != true;

    // Only the node knows whether the stop counts as an interruption, a timeout or a cancellation. A returned workflow isn't started.
    private WorkerMessage AsUnfinished(Assignment task, TaskContext context, WorkerMessage success)
    {
        var reason = context.Outbox!.CancelReason ?? (IsApplicationStopping ? "shutdown" : "lease lost");
        WorkerLog.ReturnedAfterCancellation(_log, task.Attempt, task.Tool, reason);
        return new WorkerMessage
        {
            Stopped = true,
            Unfinished = new() { OutputJson = success.OutputJson, CheckpointAdvanced = context.CheckpointJson != task.CheckpointJson },
        };
    }

    // The handler has already had its effect, so an exception from disposing a service doesn't change the outcome.
    private async ValueTask DisposeScopeAsync(AsyncServiceScope scope, Assignment task)
    {
        try
        {
            await scope.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            WorkerLog.NotDisposed(_log, task.Tool, exception);
        }
    }

    private TaskContext ContextOf(Assignment task, IServiceProvider services, AttemptOutbox outbox, CancellationToken stop) => new()
    {
        Services = services,
        Logger = MaskingLogger.Wrap(_log, outbox.Mask),
        Namespace = task.Namespace,
        WorkflowId = task.WorkflowId,
        TaskId = task.TaskId,
        HandlerName = task.Tool,
        HandlerType = handlers.Find(task.Tool)?.Source?.ConcreteType,
        HandlerMethod = handlers.Find(task.Tool)?.Source?.Implementation,
        Headers = LabelsHeader.Strip(SensitiveHeader.Strip(ReportHeaders.Strip(task.Headers))),
        InheritedLabels = task.Headers.GetValueOrDefault(LabelsHeader.Name),
        IsFailureReport = IsReport(task),
        IsPartOfReport = IsPartOfReport(task),
        TraceParent = task.Traceparent,
        Attempt = task.Attempt,
        IsLastAttempt = task.LastAttempt,
        IdempotencyKey = task.IdempotencyKey,
        FencingToken = task.FencingToken,
        CancellationToken = stop,
        Json = _json,
        CheckpointJson = task.CheckpointJson,
        AssignedJob = task.Job,
        Outbox = outbox,
    };

    // Returns the time until the attempt's timeout or heartbeat timeout. Waiting for memory must not exceed it, because the handler would
    // then run again.
    private TimeSpan TimeLeftOf(Assignment task, AttemptOutbox outbox)
    {
        var remaining = task.TimeoutMs > 0 ? TimeSpan.FromMilliseconds(task.TimeoutMs) - outbox.Elapsed : TimeSpan.MaxValue;
        if (handlers[task.Tool].Settings.HeartbeatTimeout is not { } timeout) return remaining;
        var untilHeartbeat = TimeSpan.FromMilliseconds(HandlerValidator.MillisecondsOf(timeout) ?? 0) - outbox.SinceProgress;
        return untilHeartbeat < remaining ? untilHeartbeat : remaining;
    }

    private async ValueTask<string> SerializeResultAsync(Assignment task, object? output, Type type, TaskContext context)
    {
        if (output is null) return "null";
        if (_json.IsSmallScalar(output, type)) return _json.Write(output, type);
        var (lease, stop) = (context.Outbox!.Result, context.Stopping);
        using var turn = lease is null
            ? null
            : await _largeResults.ReserveAsync(task, output, lease, TimeLeftOf(task, context.Outbox), stop).ConfigureAwait(false);
        using var json = new ResultBuffer(OutputBytesMax);
        var tracker = SerializationTracker.Begin();
        try
        {
            var writing = _json.WriteAsync(json, output, type, stop);
            // An asynchronous sequence can take arbitrarily long, and must not hold up other results.
            if (!writing.IsCompleted) turn?.Dispose();
            await writing.ConfigureAwait(false);
            if (lease is not null) _largeResults.OnSerialized(task, json.Length, lease);
            return Encoding.UTF8.GetString(json.ToArray());
        }
        catch (IOException) when (json.IsFull)
        {
            lease?.Release();
            var message = $"The result has more than {OutputBytesMax} bytes: store it elsewhere and return a reference.";
            throw PermanentFailure("RESULT_TOO_LARGE", message);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            lease?.Release();
            // An iterator or a query is part of the handler although it runs only now, so its exception is an ordinary failure.
            if (tracker.FindSequenceException(exception) is { } handlerException) ExceptionDispatchInfo.Throw(handlerException);
            // Getters may throw anything. The handler has had its effect, so it must not run again.
            var reason = exception is LostDataException ? exception.Message : "'swim logs' shows why.";
            var message = $"{task.Tool} returned a {output.GetType().Name}, which cannot be written as JSON. {reason}";
            throw PermanentFailure("INVALID_RESULT", message, exception);
        }
    }
}
