using Swim.Core.Contract;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Counts the notices (diagnostic events) that the nodes of a simulated cluster report, by type. Scenarios use the counts to check that
/// something has happened.
/// </summary>
internal sealed class NoticeCounts
{
    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly List<long> _slotWaitsMs = [];

    /// <summary>Each type's name and count, sorted by name.</summary>
    public IEnumerable<KeyValuePair<string, long>> All => _counts;

    /// <summary>A callback that receives each notice and its node's index, for debugging and logging.</summary>
    internal Action<int, Notice>? OnNotice { get; set; }

    /// <summary>Returns the number of notices of the given type.</summary>
    public long Of<T>() where T : Notice => _counts.GetValueOrDefault(typeof(T).Name);

    /// <summary>
    /// Returns a percentile of the time that tasks waited for a slot, in milliseconds. The percentile is given in thousandths.
    /// </summary>
    public long SlotWaitMs(int perMille) =>
        _slotWaitsMs.Count == 0 ? 0 : _slotWaitsMs.Order().ElementAt((_slotWaitsMs.Count - 1) * perMille / 1_000);

    internal void Count(int node, Notice notice)
    {
        if (notice is TaskClaimed claimed) _slotWaitsMs.Add((long)claimed.Waited.TotalMilliseconds);
        var name = notice.GetType().Name;
        _counts[name] = _counts.GetValueOrDefault(name) + 1;
        OnNotice?.Invoke(node, notice);
    }
}
