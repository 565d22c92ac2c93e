namespace Swim.Node;

/// <summary>
/// The node was removed from its cluster by an operator. What it held is put aside at its next start, by which it joins again as a newcomer.
/// </summary>
public sealed class RemovedFromClusterException(ulong epoch)
    : Exception($"This node was removed from the cluster (epoch {epoch}). It rejoins empty; its old data is kept in aside-* files.")
{
    /// <summary>The last of the node's boot counters that is removed.</summary>
    public ulong Epoch => epoch;
}
