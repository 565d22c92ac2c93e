using System.Collections.Concurrent;

namespace Swim.Node.Observability;

/// <summary>
/// A thread-safe set of named counters for a node's internal events, such as dropped messages. The counters only increase, and appear in
/// the node's status and metrics.
/// </summary>
internal sealed class Counters
{
    private readonly ConcurrentDictionary<string, long> _counts = new(StringComparer.Ordinal);

    public void Add(string name, long count = 1) => _counts.AddOrUpdate(name, count, (_, old) => old + count);

    public long this[string name] => _counts.GetValueOrDefault(name);

    public SortedDictionary<string, long> Snapshot() => new(_counts, StringComparer.Ordinal);
}
