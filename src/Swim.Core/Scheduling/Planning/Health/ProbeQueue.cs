using Swim.Core.Planning.Queue;

namespace Swim.Core.Planning.Health;

/// <summary>
/// The tasks that one circuit breaker is blocking, and the choice of its next probe. A breaker can't tell an outage from a bad input, so it
/// prefers the tasks with the fewest attempts, which are the least likely to have a bad input.
/// </summary>
internal sealed class ProbeQueue
{
    // A good task may have used up attempts during a real outage. After this many probes it gets its chance, so that new bad tasks can't
    // starve it.
    private const int PassedOverMax = 2;

    private readonly SortedSet<HeldTask> _tasks = new(
        Comparer<HeldTask>.Create(static (one, other) => (one.Attempt, one.Arrival).CompareTo((other.Attempt, other.Arrival))));

    private readonly SortedSet<HeldTask> _byArrival = new(
        Comparer<HeldTask>.Create(static (one, other) => one.Arrival.CompareTo(other.Arrival)));

    private long _arrivals;
    private int _passedOver;
    private bool _prefersNewest = true;

    public int Count => _tasks.Count;

    /// <summary>The oldest of the tasks with the fewest attempts, or null if the queue is empty.</summary>
    public HeldTask? First => _tasks.Min;

    /// <summary>
    /// Returns the oldest or newest of the tasks with the fewest attempts, or occasionally the oldest task of all. The queue must not be
    /// empty.
    /// </summary>
    public HeldTask ChooseProbe()
    {
        if (_byArrival.Min!.Attempt > First!.Attempt && ++_passedOver > PassedOverMax)
        {
            _passedOver = 0;
            return _byArrival.Min;
        }

        return _prefersNewest ? _tasks.GetViewBetween(First, First with { Arrival = long.MaxValue }).Max! : First;
    }

    public HeldTask Add(TaskRef task, int attempt)
    {
        var held = new HeldTask(task, attempt, ++_arrivals);
        _tasks.Add(held);
        _byArrival.Add(held);
        return held;
    }

    public void Remove(HeldTask held)
    {
        _tasks.Remove(held);
        _byArrival.Remove(held);
    }

    /// <summary>Switches between the oldest and the newest task after a failed probe, because bad inputs tend to arrive together.</summary>
    public void OnOpened() => _prefersNewest = !_prefersNewest;
}

/// <summary>A task that is waiting for a circuit breaker, with the number of its next attempt.</summary>
internal sealed record HeldTask(TaskRef Task, int Attempt, long Arrival)
{
    public bool IsRetry => Attempt > 1;
}
