using Swim.Client.Buffers;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Serving;

/// <summary>
/// Caches workflow method instances between their decisions, so that a worker needn't replay the journal for each one. Runs with short
/// journals are evicted first, because they are cheap to replay. Each eviction raises the rank of later entries (GreedyDual), so a long run
/// that has finished on another worker doesn't stay forever. The cache shrinks with the <see cref="MemoryBudget"/>, even while no workflow
/// runs.
/// </summary>
internal sealed class InstanceCache(int countMax = 10_000, long bytesMax = 256 << 20)
{
    private const int OpenStepBytes = 512;
    private const int InstanceBytes = 4_096;

    // Deserialized values use about this many times the size of their JSON.
    private const int ObjectFactor = 3;

    private static readonly TimeSpan TrimPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<RunKey, Entry> _byRun = [];
    private readonly SortedSet<Entry> _byRank = new(Comparer<Entry>.Create(static (first, second) => first.Rank.CompareTo(second.Rank)));
    private long _bytes;

    /// <summary>The rank of the last evicted entry, which is added to the rank of each new entry.</summary>
    private long _baseRank;
    private long _sequence;
    private long _lastPut;
    private Timer? _timer;

    public Func<long> Budget { get; init; } = MemoryBudget.GetCacheLimit;

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Removes the instance of a run, so that only one attempt uses it.</summary>
    public WorkflowInstance? Take(RunKey run)
    {
        lock (_lock)
        {
            if (!_byRun.Remove(run, out var entry)) return null;
            _byRank.Remove(entry);
            _bytes -= entry.Bytes;
            return entry.Instance;
        }
    }

    public void Put(WorkflowInstance instance)
    {
        // The method's own memory can't be measured, so the size of its journal serves as an estimate.
        var bytes = instance.JournalBytes + (instance.Steps.OpenCount * OpenStepBytes);
        lock (_lock)
        {
            Take(instance.Key);
            // The new instance is exempt, or a run that exceeds the budget by itself would be replayed for every decision.
            ShrinkTo(Budget());
            _timer ??= StartTimer();
            _lastPut = Clock.GetTimestamp();
            var entry = new Entry(instance, bytes, (_baseRank + instance.DecisionCount + instance.Steps.OpenCount, ++_sequence), _lastPut);
            _byRank.Add(entry);
            _bytes += bytes;
            _byRun[instance.Key] = entry;
            while (_byRank.Count > countMax || _bytes > bytesMax) EvictLowest();
        }
    }

    /// <summary>Evicts the instances that have been idle for a long time, or that no longer fit.</summary>
    public void Trim()
    {
        lock (_lock)
        {
            var now = Clock.GetTimestamp();
            if (Clock.GetElapsedTime(_lastPut, now) >= TrimPeriod) ShrinkTo(Budget());
            foreach (var (run, entry) in _byRun)
            {
                if (Clock.GetElapsedTime(entry.UsedAt, now) >= IdleTimeout) Take(run);
            }
        }
    }

    private void ShrinkTo(long budget)
    {
        while ((ObjectFactor * _bytes) + ((long)InstanceBytes * _byRank.Count) > budget) EvictLowest();
    }

    private void EvictLowest()
    {
        var lowest = _byRank.Min!;
        _baseRank = lowest.Rank.Priority;
        // An `OutOfMemoryException` in `Put` can leave an entry that is only in `_byRank`.
        if (Take(lowest.Instance.Key) is null && _byRank.Remove(lowest)) _bytes -= lowest.Bytes;
    }

    // The timer must keep neither the cache nor the current attempt alive. It stops when it is collected with the cache.
    private Timer StartTimer()
    {
        using var flow = ExecutionContext.SuppressFlow();
        return new Timer(OnTimer, new WeakReference<InstanceCache>(this), TrimPeriod, TrimPeriod);
    }

    private static void OnTimer(object? state)
    {
        try
        {
            if (((WeakReference<InstanceCache>)state!).TryGetTarget(out var cache)) cache.Trim();
        }
        catch (OutOfMemoryException)
        {
            // An exception on a timer thread would end the process. The next tick tries again.
        }
    }

    private sealed record Entry(WorkflowInstance Instance, long Bytes, (long Priority, long Sequence) Rank, long UsedAt);
}
