using Swim.Core.Planning.Queue;

namespace Swim.Core.Planning.Health;

/// <summary>
/// The tasks that a breaker holds back. Those with the fewest attempts come first, since they are the least likely to have a bad input.
/// </summary>
internal sealed class ProbeQueue
{
    private readonly SortedSet<HeldTask> _tasks = new(
        Comparer<HeldTask>.Create(static (one, other) => (one.Attempt, one.Arrival).CompareTo((other.Attempt, other.Arrival))));

    private long _arrivals;
    private bool _prefersNewest = true;

    public int Count => _tasks.Count;

    /// <summary>The oldest of those with the fewest attempts; null if none waits.</summary>
    public HeldTask? First => _tasks.Min;

    /// <summary>The oldest or the newest of those. Some task must wait.</summary>
    public HeldTask NextProbe => _prefersNewest ? _tasks.GetViewBetween(First, First! with { Arrival = long.MaxValue }).Max! : First!;

    public HeldTask Add(TaskRef task, int attempt)
    {
        var held = new HeldTask(task, attempt, ++_arrivals);
        _tasks.Add(held);
        return held;
    }

    public void Remove(HeldTask held) => _tasks.Remove(held);

    /// <summary>Bad inputs tend to arrive together, so after a bad probe the next one comes from the other end.</summary>
    public void OnOpened() => _prefersNewest = !_prefersNewest;
}

/// <summary>A task that waits for a breaker, with the number of its next attempt.</summary>
internal sealed record HeldTask(TaskRef Task, int Attempt, long Arrival)
{
    public bool IsRetry => Attempt > 1;
}
