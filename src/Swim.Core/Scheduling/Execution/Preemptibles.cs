using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Workflows;

namespace Swim.Core.Execution;

/// <summary>The attempts in some slots that may be stopped for a task of a higher priority.</summary>
internal sealed class Preemptibles
{
    // Tokens are times: the youngest attempt is the last, and loses the least work.
    private readonly SortedList<Priority, SortedSet<(ulong Token, AttemptId Id)>> _running = [];
    private readonly Dictionary<AttemptId, Priority> _priorities = [];
    private readonly HashSet<AttemptId> _stopping = [];

    /// <summary>Those of the lowest priority.</summary>
    public SlotLoad Load =>
        new(0, _running.Keys.LastOrDefault(), _running.Values.LastOrDefault()?.Count ?? 0, IsPreempting: _stopping.Count > 0);

    /// <summary>An attempt has begun.</summary>
    public void Add(Dispatch dispatch)
    {
        if (dispatch.Preemptible is not { } priority || !_priorities.TryAdd(dispatch.Attempt, priority)) return;
        if (!_running.TryGetValue(priority, out var attempts)) _running[priority] = attempts = [];
        attempts.Add((dispatch.Attempt.Token, dispatch.Attempt));
    }

    /// <summary>An attempt has ended; true where it was preempted.</summary>
    public bool Remove(AttemptId attempt)
    {
        if (!_priorities.Remove(attempt, out var priority)) return _stopping.Remove(attempt);
        _running[priority].Remove((attempt.Token, attempt));
        if (_running[priority].Count == 0) _running.Remove(priority);
        return false;
    }

    /// <summary>Takes out the one to stop for a task of that priority; null where there is none.</summary>
    public AttemptId? TakeBelow(Priority priority)
    {
        if (!Load.YieldsTo(priority)) return null;
        var attempt = _running.Values[^1].Max.Id;
        Remove(attempt);
        _stopping.Add(attempt);
        return attempt;
    }
}
