using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Lets the code that loads archived workflows call the layers above replication, without depending on them. <c>ReplicaComponents</c>
/// implements it.
/// </summary>
internal interface IArchiveUser
{
    /// <summary>Returns a predicate for the workflows that those layers currently refer to. Such workflows must stay in memory.</summary>
    Predicate<WorkflowId> FindInUse();

    /// <summary>Handles a message that was deferred until its archive entries were loaded, as if it had just arrived.</summary>
    void Deliver(NodeId from, PeerMessage message);
}
