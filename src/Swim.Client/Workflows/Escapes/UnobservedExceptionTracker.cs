using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Workflows.Escapes;

/// <summary>Holds a failed task of a workflow method with its exception, which can't be read from the task without observing it.</summary>
internal sealed record TaskFault(Task Task, Exception Exception)
{
    /// <summary>Gets whether the method was waiting for the task. If it is still unobserved, that wait was a <c>Task.WhenAny</c>.</summary>
    public bool HasWonRace { get; init; }

    public bool IsLogged { get; set; }
}

/// <summary>
/// Tracks the exceptions of tasks that a workflow method doesn't await. Tasks that its scheduler has run are checked after each decision,
/// and when the method returns. Others, such as an async method that throws before its first await, are logged when they are garbage
/// collected.
/// </summary>
internal sealed class UnobservedExceptionTracker(ILogger log, string workflowId)
{
    private const int ReportsMax = 10;
    private const int TasksMax = 1_000;

    private static readonly ConditionalWeakTable<Exception, Action<Exception>> Reporters = Subscribe();

    private readonly Action<Exception> _report = CreateReporter(log, workflowId);
    private readonly List<TaskFault> _faults = [];
    private Exception? _lastThrown;

    /// <summary>Gets the failed tasks that the method hasn't awaited or read so far.</summary>
    public IEnumerable<TaskFault> Unobserved => _faults.Where(static fault => RuntimeInternals.IsUnobserved(fault.Task));

    public void OnThrown(Exception exception, bool isReplay)
    {
        _lastThrown = exception;
        if (!isReplay && exception is not OperationCanceledException) Reporters.TryAdd(exception, _report);
    }

    // Reading the task's exception would mark it as observed, so the last exception that was thrown stands in for it.
    public void OnFaulted(Task task)
    {
        if (_lastThrown is not null) OnFaulted(new TaskFault(task, _lastThrown));
    }

    public void OnFaulted(TaskFault fault)
    {
        if (_faults.Count >= TasksMax) return;
        _faults.Add(fault);

        // The task is also collected if its run is evicted from the cache, although a later decision may await it or report it.
        Reporters.Remove(fault.Exception);
    }

    /// <summary>
    /// Logs the unobserved exceptions. A failed step is often awaited later, as in a fan-out, so it is logged only if the run can't
    /// continue.
    /// </summary>
    public void Report(bool isReplay, bool isLast)
    {
        _faults.RemoveAll(static fault => !RuntimeInternals.IsUnobserved(fault.Task));
        foreach (var fault in _faults.Where(fault => !fault.IsLogged && (isLast || fault.Exception is not StepFailedException)))
        {
            fault.IsLogged = true;
            if (!isReplay && !fault.HasWonRace) _report(fault.Exception);
        }

        // This marks the exceptions as observed, so that the runtime doesn't report them again.
        if (isLast) _faults.ForEach(static fault => _ = fault.Task.Exception);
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
