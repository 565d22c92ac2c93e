using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Caches whether a workflow has started its work. Of the workflows that share a job key, only one may start, and the planner checks that
/// for every ready task. Without the cache, each check would scan all tasks.
/// </summary>
internal sealed class StartTracker(WorkflowCells cells, WorkflowDefinition definition)
{
    private bool _isCacheValid;
    private TaskDefinition? _startedTask;

    /// <summary>True once a task that does real work has been claimed. A manual retry can make it false again.</summary>
    public bool HasStarted
    {
        get
        {
            if (!_isCacheValid) _startedTask = definition.Tasks.FirstOrDefault(IsStarted);
            _isCacheValid = true;
            return _startedTask is not null;
        }
    }

    /// <summary>
    /// Returns true for the tasks that must wait while another workflow with the same key runs. Waits and cleanup tasks don't, or
    /// superseded workflows would pile up behind a long-running one.
    /// </summary>
    public static bool DoesWork(TaskDefinition task) => task.Tool != ControlTools.Wait && task.Flow.Section == Section.Tasks;

    /// <summary>Updates the cache after the task's status may have changed.</summary>
    public void OnChanged(TaskDefinition task)
    {
        if (IsStarted(task)) _startedTask = task;
        else if (ReferenceEquals(_startedTask, task)) _isCacheValid = false;
    }

    // Between two rounds of `until`, the attempt number is zero again, so the state is checked too.
    private bool IsStarted(TaskDefinition task) =>
        DoesWork(task) && cells.StatusOf(task.Index) is { } status
        // A workflow method's task (`IsReplayed`) gets a new generation for each decision.
        && (status is { Attempt: > 0 } or { State: TaskState.RetryWait } || (task.IsReplayed && status.Generation > 0));
}
