using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Logs the exceptions of tasks that a workflow method doesn't await. Tasks that its scheduler has run are checked after each decision.
/// Others, such as an async method that throws before its first await, are reported when they are garbage collected.
/// </summary>
internal sealed class UnobservedExceptionTracker(ILogger log, string workflowId)
{
    private const int ReportsMax = 10;
    private const int TasksMax = 1_000;

    private static readonly ConditionalWeakTable<Exception, Action<Exception>> Reporters = Subscribe();

    private readonly Action<Exception> _report = CreateReporter(log, workflowId);
    private readonly List<(Task Task, bool IsStepFailure)> _faulted = [];
    private Exception? _lastThrown;

    public void OnThrown(Exception exception, bool isReplay)
    {
        _lastThrown = exception;
        if (!isReplay && exception is not OperationCanceledException) Reporters.TryAdd(exception, _report);
    }

    // Reading the task's exception would mark it as observed, so the last exception that was thrown stands in for it.
    public void OnFaulted(Task task)
    {
        if (_faulted.Count >= TasksMax) return;
        _faulted.Add((task, _lastThrown is StepFailedException));

        // The task is also collected if its run is evicted from the cache, although a later decision may await it or report it.
        if (_lastThrown is not null) Reporters.Remove(_lastThrown);
    }

    /// <summary>
    /// Logs the unobserved exceptions. A failed step is often awaited later, as in a fan-out, so it is logged only if the run can't
    /// continue.
    /// </summary>
    public void Report(bool isReplay, bool isLast)
    {
        _faulted.RemoveAll(static faulted => !RuntimeInternals.IsUnobserved(faulted.Task));
        foreach (var (task, _) in _faulted.Where(faulted => isLast || !faulted.IsStepFailure))
        {
            // This marks the exception as observed, so it is not reported again.
            var exception = task.Exception!.InnerExceptions[0];
            if (!isReplay) _report(exception);
        }
    }

    // A reporter must not reference the tasks, or a long-lived exception would keep them alive.
    private static Action<Exception> CreateReporter(ILogger log, string workflowId)
    {
        var count = 0;
        return exception =>
        {
            if (Interlocked.Increment(ref count) <= ReportsMax) EscapeLog.UnobservedException(log, workflowId, exception);
        };
    }

    private static ConditionalWeakTable<Exception, Action<Exception>> Subscribe()
    {
        TaskScheduler.UnobservedTaskException += static (_, unobserved) =>
        {
            try
            {
                foreach (var exception in unobserved.Exception.InnerExceptions)
                {
                    if (Reporters.TryGetValue(exception, out var report)) report(exception);
                }
            }
            catch (Exception)
            {
                // The logger may have been disposed, and an exception on the finalizer thread would end the process.
            }
        };
        return [];
    }
}
