using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Decides which elements (iterations) of a loop may run under the loop's <c>max_concurrency</c>. Elements that are in progress stay
/// admitted, and the remaining capacity goes to the first open elements. An element that a manual retry reopens therefore waits for free
/// capacity. Elements that a retry resumes with their existing children are admitted in the order of the retries, so that a later retry
/// displaces none of them.
/// </summary>
internal sealed class ElementAdmission
{
    private readonly int _tasksPerElement;
    private readonly int _maxConcurrency;
    private readonly TaskStage[] _taskStages;
    private readonly StageCounts[] _counts;

    // Each unfinished element is in exactly one of these sets, under its `PriorityOf`. A lower value has the higher priority.
    private readonly SortedSet<(int Rank, ulong ResumedAt, int Element)> _admitted = [];
    private readonly SortedSet<(int Rank, ulong ResumedAt, int Element)> _waiting = [];

    // For each resumed task, the timestamp at which it was resumed. The array is null until a task is resumed.
    private ulong?[]? _resumedAt;

    public ElementAdmission(int elementCount, int tasksPerElement, int maxConcurrency)
    {
        (_tasksPerElement, _maxConcurrency) = (tasksPerElement, maxConcurrency);
        _taskStages = new TaskStage[elementCount * tasksPerElement];
        _counts = new StageCounts[elementCount];
        for (var element = 0; element < elementCount; element++) (element < maxConcurrency ? _admitted : _waiting).Add(PriorityOf(element));
    }

    private enum TaskStage : byte
    {
        /// <summary>The task hasn't started.</summary>
        Pending,

        /// <summary>The task is pending again in a later generation, for example after a manual retry.</summary>
        Reopened,

        /// <summary>A manual retry has resumed the task with its existing child workflow.</summary>
        Resumed,

        /// <summary>The task is claimed, running or waiting for a retry.</summary>
        Active,

        /// <summary>The task has succeeded or failed.</summary>
        Done,

        /// <summary>The task was skipped or cancelled.</summary>
        Skipped,
    }

    public bool Admits(int element) => _admitted.Contains(PriorityOf(element));

    /// <summary>Returns true if a retry has resumed the task with its child, but the task's element isn't admitted yet.</summary>
    public bool BlocksChildOf(int task) => _taskStages[task] == TaskStage.Resumed && !Admits(task / _tasksPerElement);

    /// <summary>Records a task's state. Returns the element that is newly admitted as a result, or null.</summary>
    public int? Set(int task, TaskState state, int generation, ulong? resumedAt)
    {
        var (element, stage) = (task / _tasksPerElement, resumedAt is null ? StageOf(state, generation) : TaskStage.Resumed);
        if (_taskStages[task] == stage && _resumedAt?[task] == resumedAt) return null;
        var wasAdmitted = _admitted.Remove(PriorityOf(element));
        _waiting.Remove(PriorityOf(element));
        _counts[element].Add(_taskStages[task], -1);
        _counts[element].Add(stage, 1);
        _taskStages[task] = stage;
        if (resumedAt is not null) _resumedAt ??= new ulong?[_taskStages.Length];
        _resumedAt?[task] = resumedAt;
        if (_counts[element].Ended < _tasksPerElement) _waiting.Add(PriorityOf(element));
        var next = AdmitNext();
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _admitted.Count <= _maxConcurrency && (_waiting.Count == 0 || _admitted.Count == _maxConcurrency),
                "a loop stays within its concurrency limit, and elements wait only at that limit");
        }

        return wasAdmitted && next == element ? null : next;
    }

    private static TaskStage StageOf(TaskState state, int generation) => state switch
    {
        TaskState.Pending => generation > 0 ? TaskStage.Reopened : TaskStage.Pending,
        TaskState.Skipped or TaskState.Cancelled => TaskStage.Skipped,
        TaskState.Succeeded or TaskState.Failed => TaskStage.Done,
        _ => TaskStage.Active,
    };

    // Only one element has changed, so at most one element needs to be admitted.
    private int? AdmitNext()
    {
        if (_waiting.Count == 0) return null;
        var next = _waiting.Min;
        if (_admitted.Count == _maxConcurrency)
        {
            var lowest = _admitted.Max;
            if (lowest.CompareTo(next) < 0) return null;
            _admitted.Remove(lowest);
            _waiting.Add(lowest);
        }

        _waiting.Remove(next);
        _admitted.Add(next);
        return next.Element;
    }

    // An element that is between two tasks ranks below those with an active task, because a merge can create any number of such elements.
    private (int Rank, ulong ResumedAt, int Element) PriorityOf(int element) => _counts[element] switch
    {
        { Active: > 0 } => (0, 0, element),
        { Resumed: > 0 } => (1, FirstResumedAt(element), element),
        { Done: > 0, Reopened: 0 } => (2, 0, element),
        _ => (3, 0, element),
    };

    private ulong FirstResumedAt(int element) =>
        new ArraySegment<ulong?>(_resumedAt!, element * _tasksPerElement, _tasksPerElement).Min()!.Value;

    /// <summary>The number of an element's tasks in each stage. <c>Ended</c> counts those that are done or skipped.</summary>
    private record struct StageCounts(int Reopened, int Resumed, int Active, int Done, int Ended)
    {
        public void Add(TaskStage stage, int count)
        {
            if (stage == TaskStage.Reopened) Reopened += count;
            if (stage == TaskStage.Resumed) Resumed += count;
            if (stage == TaskStage.Active) Active += count;
            if (stage == TaskStage.Done) Done += count;
            if (stage is TaskStage.Done or TaskStage.Skipped) Ended += count;
        }
    }
}
