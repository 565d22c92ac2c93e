namespace Swim.Core.Workflows;

/// <summary>
/// A queue of the tasks whose recorded inputs must be compared with the current results of their dependencies. A merge after a partition
/// can replace a result that a task has already used. <c>RunState</c> adds a task when either side of that comparison may have changed, and
/// the planner takes tasks to apply the workflow's <c>on_winner_change</c> policy. The queue starts with every task that records inputs.
/// </summary>
internal sealed class InputCheckQueue
{
    private readonly WorkflowDefinition _definition;

    // The position of each task in the graph's topological order. Tasks are dequeued in that order, so dependencies come first.
    private readonly int[] _positionByTask;
    private readonly SortedSet<int> _queuedPositions = [];

    public InputCheckQueue(WorkflowDefinition definition)
    {
        (_definition, _positionByTask) = (definition, new int[definition.Tasks.Count]);
        for (var position = 0; position < _positionByTask.Length; position++)
            _positionByTask[definition.TopologicalOrder[position]] = position;
        for (var task = 0; task < _positionByTask.Length; task++) Add(task);
    }

    /// <summary>Queues the task if its attempts record the results that they use. A task is queued at most once.</summary>
    public void Add(int task)
    {
        if (_definition.Tasks[task].RecordsInputs) _queuedPositions.Add(_positionByTask[task]);
    }

    /// <summary>Removes and returns the next task, or returns null if the queue is empty.</summary>
    public TaskDefinition? Take()
    {
        if (_queuedPositions.Count == 0) return null;
        var position = _queuedPositions.Min;
        _queuedPositions.Remove(position);
        return _definition.Tasks[_definition.TopologicalOrder[position]];
    }
}
