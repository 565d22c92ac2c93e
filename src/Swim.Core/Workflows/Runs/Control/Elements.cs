using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Control;

/// <summary>
/// Tracks the outcomes of a workflow's elements. In a loop, an element is one iteration, whose tasks have consecutive indexes. In any other
/// workflow, each task is an element. If a loop has <c>max_concurrency</c>, only its admitted elements may start.
/// </summary>
internal sealed class Elements
{
    private readonly Tally[] _tasks;
    private readonly int _width;
    private readonly ElementAdmission? _admission;
    private Tally _all;

    public Elements(WorkflowDefinition definition)
    {
        (_width, _tasks) = (definition.Width, new Tally[definition.Tasks.Count / definition.Width]);
        var most = definition.Template?.MaxConcurrency ?? 0;
        if (most > 0) _admission = new ElementAdmission(Count, _width, most);
    }

    public int Count => _tasks.Length;

    /// <summary>The number of elements with each outcome.</summary>
    public Tally All => _all;

    public Ending this[int element] => _tasks[element].Of(_width);

    public bool Admits(int task) => _admission?.Admits(task / _width) ?? true;

    /// <summary>Returns true if a retry has resumed the task with its child, but the task's element isn't admitted yet.</summary>
    public bool HoldsChildOf(int task) => _admission?.HoldsChildOf(task) ?? false;

    public IEnumerable<int> TasksOf(int element) => Enumerable.Range(element * _width, _width);

    /// <summary>Records a task's state. Returns the element that is newly admitted as a result, or null.</summary>
    public int? Admit(int task, TaskState state, int generation, ulong? resumedAt) => _admission?.Set(task, state, generation, resumedAt);

    public void Move(int task, Ending before, Ending after)
    {
        var element = task / _width;
        var was = this[element];
        _tasks[element].Move(before, after);
        _all.Move(was, this[element]);
    }
}
