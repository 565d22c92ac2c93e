using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The running attempts in a set of slots that can be stopped for a task with a higher priority. It chooses the attempt to preempt: the
/// youngest one with the lowest priority.
/// </summary>
internal sealed class PreemptibleSet
{
    // An attempt's token is the timestamp of its assignment, so the youngest attempt comes last. Stopping that one loses the least work.
    private readonly SortedList<Priority, SortedSet<(ulong Token, AttemptId Id)>> _runningByPriority = [];
    private readonly Dictionary<AttemptId, Priority> _priorities = [];
    private readonly HashSet<AttemptId> _stopping = [];

    /// <summary>The lowest running priority and its number of attempts, as reported to planners.</summary>
    public SlotLoad Load =>
        new(0, _runningByPriority.Keys.LastOrDefault(), _runningByPriority.Values.LastOrDefault()?.Count ?? 0,
            IsPreempting: _stopping.Count > 0);

    /// <summary>Adds an attempt that has started, if it is preemptible.</summary>
    public void Add(Dispatch dispatch)
    {
        if (dispatch.Preemptible is not { } priority || !_priorities.TryAdd(dispatch.Attempt, priority)) return;
        if (!_runningByPriority.TryGetValue(priority, out var attempts)) _runningByPriority[priority] = attempts = [];
        attempts.Add((dispatch.Attempt.Token, dispatch.Attempt));
    }

    /// <summary>Removes an attempt that has finished. Returns true if it was preempted.</summary>
    public bool Remove(AttemptId attempt)
    {
        if (!_priorities.Remove(attempt, out var priority)) return _stopping.Remove(attempt);
        _runningByPriority[priority].Remove((attempt.Token, attempt));
        if (_runningByPriority[priority].Count == 0) _runningByPriority.Remove(priority);
        return false;
    }

    /// <summary>
    /// Chooses an attempt to stop for a task with the given priority, and marks it as stopping. Returns null if no attempt has a lower
    /// priority.
    /// </summary>
    public AttemptId? TakeBelow(Priority priority)
    {
        if (!Load.YieldsTo(priority)) return null;
        var attempt = _runningByPriority.Values[^1].Max.Id;

        // A higher `Priority` value means a lower priority.
        if (Assertions.Enabled) Assertions.Check(_priorities[attempt] > priority, "only an attempt with a lower priority is preempted");
        Remove(attempt);
        _stopping.Add(attempt);
        return attempt;
    }
}
