using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>
/// Provides typed, cached views of the system bucket. Every member stores that bucket, and it holds facts about the cluster itself instead
/// of workflows.
/// </summary>
internal sealed class SystemBucket(CellStore store)
{
    private readonly NamespaceLimitsCache _namespaceLimits = new();
    private readonly RevokedTokenCache _revokedTokens = new();

    /// <summary>The language level that the cluster uses.</summary>
    public ClusterLevel Level { get; } = new();

    /// <summary>The members that have been removed.</summary>
    public RemovalTable Removals { get; } = new();

    /// <summary>The pauses of the whole cluster, and of individual pools and handlers.</summary>
    public ClusterPause Pause { get; } = new(store);

    /// <summary>The separate clusters from which this cluster was formed.</summary>
    public ClusterOriginTracker Origins { get; } = new(store);

    /// <summary>The sensitive paths that workers have declared.</summary>
    public DeclaredMarkTable Marks { get; } = store.Resources.Marks = new(store);

    /// <summary>The IDs of the revoked tokens. A returned set is never modified.</summary>
    public IReadOnlySet<ulong> RevokedTokens => _revokedTokens.Read(store);

    /// <summary>The limits of each namespace that has any.</summary>
    public IReadOnlyDictionary<string, NamespaceLimits> Limits => _namespaceLimits.Read(store);
}
