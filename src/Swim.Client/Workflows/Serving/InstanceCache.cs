using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Serving;

/// <summary>
/// Keeps instances between their decisions. Short journals are evicted first, since they are cheap to replay. Each eviction raises the rank
/// of later entries (GreedyDual), so a long run that has ended on another worker does not stay for ever.
/// </summary>
internal sealed class InstanceCache(int countMax = 10_000, long bytesMax = 256 << 20)
{
    private const int OpenStepBytes = 512;

    private readonly Lock _lock = new();
    private readonly Dictionary<RunKey, Entry> _byRun = [];
    private readonly SortedSet<Entry> _byRank = new(Comparer<Entry>.Create(static (one, other) => one.Rank.CompareTo(other.Rank)));
    private long _bytes;
    private long _floor;
    private long _added;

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
        // What the method keeps cannot be measured, so all that it was told stands for it.
        var bytes = instance.JournalBytes + (instance.Steps.OpenCount * OpenStepBytes);
        lock (_lock)
        {
            Take(instance.Key);
            var entry = new Entry(instance, bytes, (_floor + instance.Decisions + instance.Steps.OpenCount, ++_added));
            _byRun[instance.Key] = entry;
            _byRank.Add(entry);
            _bytes += bytes;
            while (_byRun.Count > countMax || _bytes > bytesMax)
            {
                var lowest = _byRank.Min!;
                _floor = lowest.Rank.Worth;
                Take(lowest.Instance.Key);
            }
        }
    }

    private sealed record Entry(WorkflowInstance Instance, long Bytes, (long Worth, long Age) Rank);
}
