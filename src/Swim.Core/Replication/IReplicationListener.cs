using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>What those who plan and serve have to know of replication, at the moment that it happens.</summary>
internal interface IReplicationListener
{
    /// <summary>An owner has confirmed writes of the bucket.</summary>
    void OnAcked(int bucket);

    /// <summary>This node may write, for the first time or again.</summary>
    void OnReady();

    /// <summary>This node may plan other workflows than before.</summary>
    void OnDutiesChanged();

    /// <summary>This node, a new owner of these buckets, now has what the former owners had.</summary>
    void OnSynced(IEnumerable<int> buckets);

    /// <summary>The bucket was handed over and dropped.</summary>
    void OnDropped(int bucket);

    /// <summary>A repair has brought all that the member held for this node, while both used that ring.</summary>
    void OnCopied(NodeId peer, ulong ring);
}
