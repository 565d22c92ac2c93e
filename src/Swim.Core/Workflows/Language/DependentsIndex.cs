namespace Swim.Core.Workflows;

/// <summary>
/// The reverse of a workflow's dependency graph, which finds the tasks that depend on a given task. To save memory, the whole graph is
/// stored in two arrays (compressed sparse row format).
/// </summary>
internal sealed class DependentsIndex
{
    // The dependents of task i are the entries of _dependents from _offsets[i] up to, but not including, _offsets[i + 1].
    private readonly int[] _offsets;
    private readonly int[] _dependents;

    public DependentsIndex(WorkflowDefinition definition)
    {
        _offsets = new int[definition.Tasks.Count + 1];
        foreach (var task in definition.Tasks)
        {
            foreach (var dependency in task.DependsOn) _offsets[dependency + 1]++;
        }

        for (var i = 1; i < _offsets.Length; i++) _offsets[i] += _offsets[i - 1];
        _dependents = new int[_offsets[^1]];
        var next = _offsets.AsSpan(0, definition.Tasks.Count).ToArray();
        foreach (var task in definition.Tasks)
        {
            foreach (var dependency in task.DependsOn) _dependents[next[dependency]++] = task.Index;
        }
    }

    /// <summary>Returns the indexes of the tasks that depend on the task, in ascending order.</summary>
    public ReadOnlySpan<int> Of(int task) => _dependents.AsSpan(_offsets[task], _offsets[task + 1] - _offsets[task]);
}
