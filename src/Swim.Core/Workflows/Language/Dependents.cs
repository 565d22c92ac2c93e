namespace Swim.Core.Workflows;

/// <summary>
/// The reverse of a workflow's dependency graph, which finds the tasks that depend on a given task. To save memory, the whole graph is
/// stored in two arrays (compressed sparse row format).
/// </summary>
internal sealed class Dependents
{
    // The dependents of task i are the entries of _dependents from _offsets[i] up to, but not including, _offsets[i + 1].
    private readonly int[] _from;
    private readonly int[] _tasks;

    public Dependents(WorkflowDefinition definition)
    {
        _from = new int[definition.Tasks.Count + 1];
        foreach (var task in definition.Tasks)
        {
            foreach (var dependency in task.DependsOn) _from[dependency + 1]++;
        }

        for (var i = 1; i < _from.Length; i++) _from[i] += _from[i - 1];
        _tasks = new int[_from[^1]];
        var next = _from.AsSpan(0, definition.Tasks.Count).ToArray();
        foreach (var task in definition.Tasks)
        {
            foreach (var dependency in task.DependsOn) _tasks[next[dependency]++] = task.Index;
        }
    }

    /// <summary>Returns the indexes of the tasks that depend on the task, in ascending order.</summary>
    public ReadOnlySpan<int> Of(int task) => _tasks.AsSpan(_from[task], _from[task + 1] - _from[task]);
}
