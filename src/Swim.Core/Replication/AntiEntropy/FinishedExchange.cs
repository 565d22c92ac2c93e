using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// The result of a repair exchange that this node opened. <c>Repairer</c> queues it, and <c>Replicator</c> passes it on to the components
/// that wait for repairs.
/// </summary>
/// <param name="Peer">The other node.</param>
/// <param name="Exchange">The final state of the exchange.</param>
/// <param name="IsComplete">
/// True if this node has received everything that the peer stored for it, and both nodes used the same ring.
/// </param>
internal readonly record struct FinishedExchange(NodeId Peer, RepairExchange Exchange, bool IsComplete);
