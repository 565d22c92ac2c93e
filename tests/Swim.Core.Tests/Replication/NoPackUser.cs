using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>Stands in for the rest of the core in tests of single parts, where no workflow is in use and no message waits.</summary>
internal sealed class NoPackUser : IArchiveUser
{
    public Predicate<WorkflowId> FindInUse() => static _ => false;

    public void Deliver(NodeId from, PeerMessage message) => Assert.Fail($"{message} has waited for its packs.");
}
