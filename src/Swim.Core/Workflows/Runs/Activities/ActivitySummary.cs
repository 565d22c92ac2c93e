using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Summarizes what the tasks of one open workflow are doing, excluding its child workflows. The activities rank in this order: running,
/// queued, retrying, scheduled and waiting. <c>TreeActivity</c> combines these summaries into the activity that lists show. A summary
/// doesn't depend on the current time, so it is cached until a cell changes.
/// </summary>
internal sealed class ActivitySummary
{
    private const long Never = long.MaxValue;

    private List<WorkflowId>? _children;
    private bool _isRunning;

    // The earliest time among the examined tasks with each activity, in Unix milliseconds, or `Never` if there is none. `Of` skips pending
    // tasks once one is queued, so `_queuedMs` may not be the earliest of all queued tasks.
    private long _queuedMs = Never;
    private long _retryingMs = Never;
    private long _scheduledMs = Never;

    /// <summary>
    /// The child workflows that the tasks are waiting for. The list is incomplete if an attempt is running, because no child can outrank
    /// that.
    /// </summary>
    public IReadOnlyList<WorkflowId> Children => _children ?? (IReadOnlyList<WorkflowId>)[];

    /// <summary>The index of the task whose retry delay ends first, or null.</summary>
    public int? RetryingTask { get; private set; }

    public static ActivitySummary Of(IdleJob job, long dueMs) => job.Activity switch
    {
        RunActivity.Queued => new() { _queuedMs = dueMs },
        // A job's tasks run in order, so the number of finished tasks is the index of the current one.
        RunActivity.Retrying => new() { _retryingMs = dueMs, RetryingTask = job.Summary.Ended },
        RunActivity.Scheduled => new() { _scheduledMs = dueMs },
        _ => new() { _isRunning = job.Activity == RunActivity.Running },
    };

    /// <summary>Returns the activity of an idle job at the given time, without creating its summary.</summary>
    public static DueActivity At(IdleJob job, long dueMs, long nowMs) => job.Activity switch
    {
        RunActivity.Running => DueActivity.Running,
        RunActivity.Queued or RunActivity.Retrying or RunActivity.Scheduled when dueMs != Never =>
            new(dueMs <= nowMs ? RunActivity.Queued : job.Activity, dueMs),
        _ => DueActivity.Waiting,
    };

    public static ActivitySummary Of(WorkflowCells cells, RunState run)
    {
        var summary = new ActivitySummary();
        for (var task = 0; task < run.Definition.Tasks.Count && !summary._isRunning; task++)
        {
            // Only a running attempt outranks a queued task, so further pending tasks, of which there may be thousands, are skipped.
            var isOutranked = summary._queuedMs != Never && run[task] == TaskState.Pending;
            if (!isOutranked && !run[task].IsTerminal()) summary.AddTask(cells, run, run.Definition.Tasks[task]);
        }

        return summary;
    }

    /// <summary>
    /// Returns what one open task is doing, according to its workflow's cells alone. <c>At</c> applies the current time and a pause.
    /// </summary>
    public static DueActivity OfTask(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var status = cells.StatusOf(task.Index);
        return run[task.Index] switch
        {
            TaskState.Claimed or TaskState.Running => cells.TargetOf(task.Index, status) switch
            {
                // `TargetOf` is null for an ordinary attempt. Any other task waits for a time, an event, a child or the steps of a method.
                null => DueActivity.Running,
                WaitTarget wait when !task.Arguments.ContainsKey("event") => new(RunActivity.Scheduled, wait.DeadlineMs),
                // The task runs a workflow method. A timer without an event is a delay.
                StepsTarget when run.Method!.Journal.Timers.FirstOrDefault(static timer => !timer.AwaitsEvent) is { } delay =>
                    new(RunActivity.Scheduled, delay.DeadlineMs),
                _ => DueActivity.Waiting,
            },
            _ when !run.IsReadyByOwnCells(task) => DueActivity.Waiting,
            // A pause between two rounds of `until`, or after a snooze, isn't a retry, because no attempt has failed.
            TaskState.RetryWait when status!.Attempt == 0 || cells.IsSnoozed(task.Index, status) =>
                new(RunActivity.Scheduled, status.Detail.RetryAtUnixMs),
            TaskState.RetryWait => new(RunActivity.Retrying, status.Detail.RetryAtUnixMs),
            _ => new(RunActivity.Queued, status?.Timestamp.PhysicalMs ?? cells.ReadySinceMs(task)),
        };
    }

    /// <summary>
    /// Returns the activity at the given time. A task that has become due counts as queued, or as waiting if the workflow is paused.
    /// </summary>
    public DueActivity At(long nowMs, bool isPaused)
    {
        if (_isRunning) return DueActivity.Running;
        var earliestMs = Math.Min(_queuedMs, Math.Min(_retryingMs, _scheduledMs));
        if (_queuedMs != Never || earliestMs <= nowMs) return isPaused ? DueActivity.Waiting : new(RunActivity.Queued, earliestMs);
        if (_retryingMs != Never) return new(RunActivity.Retrying, _retryingMs);
        return _scheduledMs != Never ? new(RunActivity.Scheduled, _scheduledMs) : DueActivity.Waiting;
    }

    private void AddTask(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var (activity, dueMs) = OfTask(cells, run, task);
        switch (activity)
        {
            case RunActivity.Running:
                _isRunning = true;
                break;
            case RunActivity.Queued:
                _queuedMs = Math.Min(_queuedMs, dueMs);
                break;
            case RunActivity.Retrying when dueMs < _retryingMs:
                _retryingMs = dueMs;
                RetryingTask = task.Index;
                break;
            case RunActivity.Scheduled:
                _scheduledMs = Math.Min(_scheduledMs, dueMs);
                break;
            case RunActivity.Waiting when run[task.Index] == TaskState.Running && cells.ChildIdOf(task.Index) is { } child:
                (_children ??= []).Add(child);
                break;
            default:
                break;
        }
    }
}
