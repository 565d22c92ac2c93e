using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>This node's side of a partition, while it may not act for the cluster. See <see cref="MinorityMonitor"/>.</summary>
/// <param name="SinceMs">When this node found that it lacks a majority, in Unix milliseconds.</param>
/// <param name="JoinedMsByPeer">The other members on this side, each with the time since which it has been there.</param>
/// <param name="Description">Tells an operator what is held back, why, and what to do.</param>
internal sealed record MinoritySide(long SinceMs, IReadOnlyDictionary<NodeId, long> JoinedMsByPeer, string Description);

/// <summary>Reports that this node has begun to hold work back, or that it has stopped if <c>Description</c> is null.</summary>
internal sealed record MinorityChanged(string? Description) : Notice;
