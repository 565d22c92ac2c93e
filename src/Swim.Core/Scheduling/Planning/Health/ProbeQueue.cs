namespace Swim.Core.Scheduling;

/// <summary>
/// The tasks that one circuit breaker is blocking, and the choice of its next probe, the one task that is let through to test the service.
/// A breaker can't tell an outage from a bad input, so it prefers the tasks with the fewest attempts, which are the least likely to have a
/// bad input.
/// </summary>
internal sealed class ProbeQueue
{
    // A good task may have used up attempts during a real outage. After this many probes it gets its chance, so that new bad tasks can't
    // starve it.
    private const int PassedOverMax = 2;

    private readonly SortedSet<BlockedTask> _byAttempt = new(
        Comparer<BlockedTask>.Create(static (left, right) => (left.Attempt, left.Arrival).CompareTo((right.Attempt, right.Arrival))));

    private readonly SortedSet<BlockedTask> _byArrival = new(
        Comparer<BlockedTask>.Create(static (left, right) => left.Arrival.CompareTo(right.Arrival)));

    private long _arrivals;
    private int _passedOver;
    private bool _prefersNewest = true;

    public int Count => _byAttempt.Count;

    /// <summary>The oldest of the tasks with the fewest attempts, or null if the queue is empty.</summary>
    public BlockedTask? First => _byAttempt.Min;

    /// <summary>
    /// Returns the oldest or newest of the tasks with the fewest attempts, or occasionally the oldest task of all. The queue must not be
    /// empty.
    /// </summary>
    public BlockedTask ChooseProbe()
    {
        if (_byArrival.Min!.Attempt > First!.Attempt && ++_passedOver > PassedOverMax)
        {
            _passedOver = 0;
            return _byArrival.Min;
        }

        return _prefersNewest ? _byAttempt.GetViewBetween(First, First with { Arrival = long.MaxValue }).Max! : First;
    }

    public BlockedTask Add(TaskRef task, int attempt)
    {
        var blocked = new BlockedTask(task, attempt, ++_arrivals);
        _byAttempt.Add(blocked);
        _byArrival.Add(blocked);
        return blocked;
    }

    public void Remove(BlockedTask blocked)
    {
        _byAttempt.Remove(blocked);
        _byArrival.Remove(blocked);
    }

    /// <summary>Switches between the oldest and the newest task after a failed probe, because bad inputs tend to arrive together.</summary>
    public void OnOpened() => _prefersNewest = !_prefersNewest;
}

/// <summary>A task that is waiting for a circuit breaker, with the number of its next attempt.</summary>
internal sealed record BlockedTask(TaskRef Task, int Attempt, long Arrival)
{
    public bool IsRetry => Attempt > 1;
}
