using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Packs;

/// <summary>The parts of the core above replication, for which packs are loaded.</summary>
internal interface IPackUser
{
    /// <summary>Returns a test for the workflows that these parts refer to now. Those stay in memory.</summary>
    Predicate<WorkflowId> FindInUse();

    /// <summary>Takes a message that has waited for its packs, as if it came now.</summary>
    void Deliver(NodeId from, PeerMessage message);
}
