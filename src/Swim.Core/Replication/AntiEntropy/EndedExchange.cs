using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>A repair exchange that this node opened and that has ended.</summary>
/// <param name="Peer">With whom.</param>
/// <param name="Exchange">Which one.</param>
/// <param name="HasAll">True where all that the other held is here, and both were on one ring.</param>
internal readonly record struct EndedExchange(NodeId Peer, RepairExchange Exchange, bool HasAll);
