using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Control;

/// <summary>How the elements of a workflow stand. With <c>max_concurrency</c>, only the first open ones of a loop may start.</summary>
internal sealed class Elements
{
    private readonly Tally[] _tasks;
    private readonly int _width;
    private readonly int _most;
    private readonly SortedSet<int> _admitted = [];
    private readonly SortedSet<int> _held = [];
    private Tally _all;

    public Elements(WorkflowDefinition definition)
    {
        (_width, _tasks) = (definition.Width, new Tally[definition.Tasks.Count / definition.Width]);
        _most = InjectedBugs.Is(Mutant.LoopsWithoutLimit) ? 0 : definition.Template?.MaxConcurrency ?? 0;
        for (var element = 0; _most > 0 && element < Count; element++) Open(element);
    }

    public int Count => _tasks.Length;

    public Tally All => _all;

    public Ending this[int element] => _tasks[element].Of(_width);

    public bool Admits(int task) => _most == 0 || _admitted.Contains(task / _width);

    public IEnumerable<int> TasksOf(int element) => Enumerable.Range(element * _width, _width);

    /// <summary>A task moved. Gives the tasks that are admitted because of it.</summary>
    public IEnumerable<int> Move(int task, Ending before, Ending after)
    {
        var element = task / _width;
        var was = this[element];
        _tasks[element].Move(before, after);
        _all.Move(was, this[element]);
        if (_most == 0 || (was == Ending.Open) == (this[element] == Ending.Open)) return [];
        if (was == Ending.Open) return Close(element);
        Open(element);
        return [];
    }

    private void Open(int element)
    {
        _admitted.Add(element);
        if (_admitted.Count <= _most) return;
        _held.Add(_admitted.Max);
        _admitted.Remove(_admitted.Max);
    }

    private IEnumerable<int> Close(int element)
    {
        _held.Remove(element);
        if (!_admitted.Remove(element) || _held.Count == 0) return [];
        var next = _held.Min;
        _held.Remove(next);
        _admitted.Add(next);
        return TasksOf(next);
    }
}
