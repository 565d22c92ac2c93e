using Swim.Core.Primitives;

namespace Swim.Core.Runs.Control;

/// <summary>
/// Decides which elements (iterations) of a loop may run under the loop's <c>max_concurrency</c>. Elements that are in progress stay
/// admitted, and the remaining capacity goes to the first open elements. An element that a manual retry reopens therefore waits for free
/// capacity. Elements that a retry resumes with their existing children are admitted in the order of the retries, so that a later retry
/// displaces none of them.
/// </summary>
internal sealed class ElementAdmission
{
    private readonly int _width;
    private readonly int _most;
    private readonly Step[] _steps;
    private readonly Counts[] _counts;

    // Each unfinished element is in exactly one of these sets, under its `PriorityOf`. A lower value has the higher priority.
    private readonly SortedSet<(int Rank, ulong ResumedAt, int Element)> _admitted = [];
    private readonly SortedSet<(int Rank, ulong ResumedAt, int Element)> _held = [];

    // For each resumed task, the timestamp at which it was resumed. The array is null until a task is resumed.
    private ulong?[]? _resumedAt;

    public ElementAdmission(int elements, int width, int most)
    {
        (_width, _most) = (width, most);
        _steps = new Step[elements * width];
        _counts = new Counts[elements];
        for (var element = 0; element < elements; element++) (element < most ? _admitted : _held).Add(KeyOf(element));
    }

    private enum Step : byte
    {
        Pending,
        Reopened,
        Resumed,
        Active,
        Done,
        Skipped,
    }

    public bool Admits(int element) => _admitted.Contains(KeyOf(element));

    /// <summary>Returns true if a retry has resumed the task with its child, but the task's element isn't admitted yet.</summary>
    public bool HoldsChildOf(int task) => _steps[task] == Step.Resumed && !Admits(task / _width);

    /// <summary>Records a task's state. Returns the element that is newly admitted as a result, or null.</summary>
    public int? Set(int task, TaskState state, int generation, ulong? resumedAt)
    {
        var (element, step) = (task / _width, resumedAt is null ? StepOf(state, generation) : Step.Resumed);
        if (_steps[task] == step && _resumedAt?[task] == resumedAt) return null;
        var wasAdmitted = _admitted.Remove(KeyOf(element));
        _held.Remove(KeyOf(element));
        _counts[element].Add(_steps[task], -1);
        _counts[element].Add(step, 1);
        _steps[task] = step;
        if (resumedAt is not null) _resumedAt ??= new ulong?[_steps.Length];
        _resumedAt?[task] = resumedAt;
        if (_counts[element].Ended < _width) _held.Add(KeyOf(element));
        var next = AdmitNext();
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _admitted.Count <= _most && (_held.Count == 0 || _admitted.Count == _most),
                "a loop stays within its concurrency limit, and elements wait only at that limit");
        }
        return wasAdmitted && next == element ? null : next;
    }

    private static Step StepOf(TaskState state, int generation) => state switch
    {
        TaskState.Pending => generation > 0 ? Step.Reopened : Step.Pending,
        TaskState.Skipped or TaskState.Cancelled => Step.Skipped,
        TaskState.Succeeded or TaskState.Failed => Step.Done,
        _ => Step.Active,
    };

    // Only one element has changed, so at most one element needs to be admitted.
    private int? AdmitNext()
    {
        if (_held.Count == 0) return null;
        var next = _held.Min;
        if (_admitted.Count == _most)
        {
            var last = _admitted.Max;
            if (last.CompareTo(next) < 0) return null;
            _admitted.Remove(last);
            _held.Add(last);
        }

        _held.Remove(next);
        _admitted.Add(next);
        return next.Element;
    }

    // An element that is between two tasks ranks below those with an active task, because a merge can create any number of such elements.
    private (int Rank, ulong ResumedAt, int Element) KeyOf(int element) => _counts[element] switch
    {
        { Active: > 0 } => (0, 0, element),
        { Resumed: > 0 } => (1, FirstResumedAt(element), element),
        { Done: > 0, Reopened: 0 } => (2, 0, element),
        _ => (3, 0, element),
    };

    private ulong FirstResumedAt(int element) => new ArraySegment<ulong?>(_resumedAt!, element * _width, _width).Min()!.Value;

    private record struct Counts(int Reopened, int Resumed, int Active, int Done, int Ended)
    {
        public void Add(Step step, int count)
        {
            if (step == Step.Reopened) Reopened += count;
            if (step == Step.Resumed) Resumed += count;
            if (step == Step.Active) Active += count;
            if (step == Step.Done) Done += count;
            if (step is Step.Done or Step.Skipped) Ended += count;
        }
    }
}
