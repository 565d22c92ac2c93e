using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>New writes that are spreading through the cluster by gossip. Receiving a rumor more than once has no further effect.</summary>
/// <param name="Origin">The node that made the writes. It is never sent the rumor, and owners send their acknowledgments to it.</param>
/// <param name="Frame">The writes. A node that passes them on replaces any overwritten cell with its current value.</param>
internal sealed record Rumour(NodeId Origin, DeltaFrame Frame);

/// <summary>Carries the rumors that one node sends to one peer in a round of gossip.</summary>
internal sealed record GossipCells(IReadOnlyList<Rumour> Rumours) : PeerMessage;

/// <summary>The actions that <c>GossipQueue</c> has planned for one round of gossip.</summary>
/// <param name="Messages">The rumors to send to each chosen peer.</param>
/// <param name="RepairTarget">A peer and a bucket to repair, or null if no other node stores the chosen bucket.</param>
internal sealed record GossipRound(
    IReadOnlyList<(NodeId To, IReadOnlyList<Rumour> Rumours)> Messages, (NodeId Peer, int Bucket)? RepairTarget);
