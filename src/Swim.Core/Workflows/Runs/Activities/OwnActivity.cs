using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Activities;

/// <summary>What the tasks of one open workflow are doing, without its children. It does not depend on the time, so it is kept.</summary>
internal sealed class OwnActivity
{
    private const long Never = long.MaxValue;

    private List<WorkflowId>? _children;
    private bool _isRunning;
    private long _queuedMs = Never;
    private long _retryingMs = Never;
    private long _scheduledMs = Never;

    /// <summary>The children that it follows. Some are missing once an attempt runs, since they then change nothing.</summary>
    public IReadOnlyList<WorkflowId> Children => _children ?? (IReadOnlyList<WorkflowId>)[];

    /// <summary>The index of the task whose backoff ends first, or null.</summary>
    public int? RetryingTask { get; private set; }

    public static OwnActivity Of(RestingJob job, long dueMs) => job.Activity switch
    {
        RunActivity.Queued => new() { _queuedMs = dueMs },
        RunActivity.Retrying => new() { _retryingMs = dueMs, RetryingTask = job.Summary.Ended },
        RunActivity.Scheduled => new() { _scheduledMs = dueMs },
        _ => new() { _isRunning = job.Activity == RunActivity.Running },
    };

    public static OwnActivity Of(WorkflowCells cells, RunState run)
    {
        var own = new OwnActivity();
        for (var task = 0; task < run.Definition.Tasks.Count && !own._isRunning; task++)
        {
            // Only an attempt outranks a queued task, so the thousands that may be pending behind it need no look.
            var isOutranked = own._queuedMs != Never && run[task] == TaskState.Pending;
            if (!isOutranked && !run[task].IsTerminal()) own.Take(cells, run, run.Definition.Tasks[task]);
        }

        return own;
    }

    /// <summary>What one open task is doing by its cells alone. Every activity is decided here.</summary>
    public static DueActivity OfTask(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var status = cells.StatusOf(task.Index);
        return run[task.Index] switch
        {
            TaskState.Claimed or TaskState.Running => cells.FollowedBy(task.Index, status) switch
            {
                null => DueActivity.Running,
                FollowedWait wait when !task.Arguments.ContainsKey("event") => new(RunActivity.Scheduled, wait.DeadlineMs),
                FollowedSteps when run.Method!.Journal.Timers.FirstOrDefault(static timer => !timer.AwaitsEvent) is { } delay =>
                    new(RunActivity.Scheduled, delay.DeadlineMs),
                _ => DueActivity.Waiting,
            },
            _ when !run.IsReadyByOwnCells(task) => DueActivity.Waiting,
            // Between two rounds of 'until', and after a snooze, no attempt has failed.
            TaskState.RetryWait when status!.Attempt == 0 || cells.IsSnoozed(task.Index, status) =>
                new(RunActivity.Scheduled, status.Detail.RetryAtUnixMs),
            TaskState.RetryWait => new(RunActivity.Retrying, status.Detail.RetryAtUnixMs),
            _ => new(RunActivity.Queued, status?.Timestamp.PhysicalMs ?? cells.ReadySinceMs(task)),
        };
    }

    /// <summary>What has become due is queued, unless a pause holds it back.</summary>
    public DueActivity At(long nowMs, bool isPaused)
    {
        if (_isRunning) return DueActivity.Running;
        var firstMs = Math.Min(_queuedMs, Math.Min(_retryingMs, _scheduledMs));
        if (_queuedMs != Never || firstMs <= nowMs) return isPaused ? DueActivity.Waiting : new(RunActivity.Queued, firstMs);
        if (_retryingMs != Never) return new(RunActivity.Retrying, _retryingMs);
        return _scheduledMs != Never ? new(RunActivity.Scheduled, _scheduledMs) : DueActivity.Waiting;
    }

    private void Take(WorkflowCells cells, RunState run, TaskDefinition task)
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
