using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// A queue of the tasks whose recorded inputs must be compared with the current results of their dependencies. A merge after a partition
/// can replace a result that a task has already used. <c>RunState</c> adds a task when either side of that comparison may have changed, and
/// the planner takes tasks to apply the workflow's <c>on_winner_change</c> policy. The queue starts with every task that records inputs.
/// </summary>
internal sealed class Comparisons
{
    private readonly WorkflowDefinition _definition;

    // The position of each task in the graph's topological order. Tasks are dequeued in that order, so dependencies come first.
    private readonly int[] _places;
    private readonly SortedSet<int> _due = [];

    public Comparisons(WorkflowDefinition definition)
    {
        (_definition, _places) = (definition, new int[definition.Tasks.Count]);
        for (var place = 0; place < _places.Length; place++) _places[definition.TopologicalOrder[place]] = place;
        for (var task = 0; task < _places.Length; task++) Add(task);
    }

    /// <summary>Queues the task if its attempts record the results that they use. A task is queued at most once.</summary>
    public void Add(int task)
    {
        if (_definition.Tasks[task].RecordsInputs) _due.Add(_places[task]);
    }

    /// <summary>Removes and returns the next task, or returns null if the queue is empty.</summary>
    public TaskDefinition? Take()
    {
        if (_due.Count == 0) return null;
        var place = _due.Min;
        _due.Remove(place);
        return _definition.Tasks[_definition.TopologicalOrder[place]];
    }
}
