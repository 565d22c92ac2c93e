using Swim.Core.Contract;

namespace Swim.Core.Cells;

/// <summary>
/// Provides typed, cached views of the system bucket. Every member stores that bucket, and it holds facts about the cluster itself instead
/// of workflows.
/// </summary>
internal sealed class SystemBucket(CellStore store)
{
    private readonly LimitedNamespaces _limited = new();
    private readonly Revocations _revocations = new();

    /// <summary>The language level that the cluster uses.</summary>
    public ClusterLevel Level { get; } = new();

    /// <summary>The members that have been removed.</summary>
    public Removals Removals { get; } = new();

    /// <summary>The pauses of the whole cluster, and of individual pools and handlers.</summary>
    public ClusterPause Pause { get; } = new(store);

    /// <summary>The separate clusters from which this cluster was formed.</summary>
    public ClusterOrigins Origins { get; } = new(store);

    /// <summary>The IDs of the revoked tokens. A returned set is never modified.</summary>
    public IReadOnlySet<ulong> Revocations => _revocations.In(store);

    /// <summary>The limits of each namespace that has any.</summary>
    public IReadOnlyDictionary<string, NamespaceLimits> Limits => _limited.In(store);
}
