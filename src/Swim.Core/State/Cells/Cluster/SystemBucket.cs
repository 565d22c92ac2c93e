using Swim.Core.Contract;

namespace Swim.Core.Cells;

/// <summary>What the system bucket tells of the cluster itself.</summary>
internal sealed class SystemBucket(CellStore store)
{
    private readonly LimitedNamespaces _limited = new();
    private readonly Revocations _revocations = new();

    /// <summary>The language level that the cluster uses.</summary>
    public ClusterLevel Level { get; } = new();

    /// <summary>Who was removed.</summary>
    public Removals Removals { get; } = new();

    /// <summary>Whether the cluster is paused.</summary>
    public ClusterPause Pause { get; } = new(store);

    /// <summary>The clusters that this one is made of.</summary>
    public ClusterOrigins Origins { get; } = new(store);

    /// <summary>The IDs of the tokens that are refused; the set never changes.</summary>
    public IReadOnlySet<ulong> Revocations => _revocations.In(store);

    /// <summary>The namespaces that have limits.</summary>
    public IReadOnlyDictionary<string, NamespaceLimits> Limits => _limited.In(store);
}
