using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Keys;

/// <summary>Remembers whether a workflow has started, because the question is asked for each of its ready tasks.</summary>
internal sealed class StartWatch(WorkflowCells cells, WorkflowDefinition definition)
{
    private bool _isKnown;
    private TaskDefinition? _started;

    /// <summary>True once a task that does its work has been claimed. A retry by hand takes that back.</summary>
    public bool HasStarted
    {
        get
        {
            if (!_isKnown) _started = definition.Tasks.FirstOrDefault(IsStarted);
            _isKnown = true;
            return _started is not null;
        }
    }

    /// <summary>
    /// True for the tasks that wait while another workflow of the key runs. If clean-up tasks waited too, superseded workflows would pile
    /// up behind a long one.
    /// </summary>
    public static bool DoesWork(TaskDefinition task) => task.Tool != ControlTools.Wait && task.Flow.Section == Section.Tasks;

    /// <summary>The status of that task may have changed.</summary>
    public void OnChanged(TaskDefinition task)
    {
        if (IsStarted(task)) _started = task;
        else if (ReferenceEquals(_started, task)) _isKnown = false;
    }

    // Between two rounds of 'until' the attempt is zero again.
    private bool IsStarted(TaskDefinition task) =>
        DoesWork(task) && cells.StatusOf(task.Index) is { } status
        && (status is { Attempt: > 0 } or { State: TaskState.RetryWait } || (task.IsReplayed && status.Generation > 0));
}
