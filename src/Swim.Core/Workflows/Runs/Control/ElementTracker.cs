using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Tracks the outcomes of a workflow's elements. In a loop, an element is one iteration, whose tasks have consecutive indexes. In any other
/// workflow, each task is an element. If a loop has <c>max_concurrency</c>, only its admitted elements may start.
/// </summary>
internal sealed class ElementTracker
{
    private readonly OutcomeCounts[] _taskCountsByElement;
    private readonly int _tasksPerElement;
    private readonly ElementAdmission? _admission;
    private OutcomeCounts _elementCounts;

    public ElementTracker(WorkflowDefinition definition)
    {
        (_tasksPerElement, _taskCountsByElement) =
            (definition.TasksPerElement, new OutcomeCounts[definition.Tasks.Count / definition.TasksPerElement]);
        var maxConcurrency = definition.Template?.MaxConcurrency ?? 0;
        if (maxConcurrency > 0) _admission = new ElementAdmission(Count, _tasksPerElement, maxConcurrency);
    }

    public int Count => _taskCountsByElement.Length;

    /// <summary>The number of elements with each outcome.</summary>
    public OutcomeCounts All => _elementCounts;

    /// <summary>The combined outcome of the element's tasks.</summary>
    public FlowOutcome this[int element] => _taskCountsByElement[element].Combine(_tasksPerElement);

    /// <summary>Returns true if the loop's concurrency limit, if any, lets the task's element run.</summary>
    public bool Admits(int task) => _admission?.Admits(task / _tasksPerElement) ?? true;

    /// <summary>Returns true if a retry has resumed the task with its child, but the task's element isn't admitted yet.</summary>
    public bool BlocksChildOf(int task) => _admission?.BlocksChildOf(task) ?? false;

    public IEnumerable<int> TasksOf(int element) => Enumerable.Range(element * _tasksPerElement, _tasksPerElement);

    /// <summary>Records a task's state. Returns the element that is newly admitted as a result, or null.</summary>
    public int? Admit(int task, TaskState state, int generation, ulong? resumedAt) => _admission?.Set(task, state, generation, resumedAt);

    public void OnOutcomeChanged(int task, FlowOutcome before, FlowOutcome after)
    {
        var element = task / _tasksPerElement;
        var previous = this[element];
        _taskCountsByElement[element].Move(before, after);
        _elementCounts.Move(previous, this[element]);
    }
}
