using Swim.Core.Planning.Queue;

namespace Swim.Core.Planning.Health;

/// <summary>
/// The tasks that a breaker holds back. Those with the fewest attempts come first, since they are the least likely to have a bad input.
/// </summary>
internal sealed class ProbeQueue
{
    // A good task may have used up attempts in a real outage, and must not starve behind new bad ones.
    private const int PassedOverMax = 2;

    private readonly SortedSet<HeldTask> _tasks = new(
        Comparer<HeldTask>.Create(static (one, other) => (one.Attempt, one.Arrival).CompareTo((other.Attempt, other.Arrival))));

    private readonly SortedSet<HeldTask> _byArrival = new(
        Comparer<HeldTask>.Create(static (one, other) => one.Arrival.CompareTo(other.Arrival)));

    private long _arrivals;
    private int _passedOver;
    private bool _prefersNewest = true;

    public int Count => _tasks.Count;

    /// <summary>The oldest of those with the fewest attempts; null if none waits.</summary>
    public HeldTask? First => _tasks.Min;

    /// <summary>Gives the oldest or the newest of those, or in its turn the oldest of all. Some task must wait.</summary>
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

    /// <summary>Bad inputs tend to arrive together, so after a bad probe the next one comes from the other end.</summary>
    public void OnOpened() => _prefersNewest = !_prefersNewest;
}

/// <summary>A task that waits for a breaker, with the number of its next attempt.</summary>
internal sealed record HeldTask(TaskRef Task, int Attempt, long Arrival)
{
    public bool IsRetry => Attempt > 1;
}
