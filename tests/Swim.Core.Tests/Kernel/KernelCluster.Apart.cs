using Swim.Core.Membership;
using Swim.Core.Primitives;

namespace Swim.Core.Tests.Kernel;

internal sealed partial class KernelCluster
{
    /// <summary>Starts absent nodes as a cluster of their own, which knows no other node.</summary>
    public void StartApart(params int[] nodes)
    {
        var ids = nodes.Select(static node => new NodeId((ulong)node)).ToList();
        var members = MembersAsSeenBy(ids[0]).Clear();
        foreach (var id in ids) members = members.Add(id, new MemberRecord(id, 1, 0, MemberState.Alive, MetaOf(id)));
        foreach (var id in ids)
        {
            Start(id);
            _kernels[id].OnMembers(Now, new MembersSnapshot(1, members, 1));
            Drain(id);
        }
    }

    /// <summary>All nodes that were started apart hear of each other.</summary>
    public void JoinAll()
    {
        _absent.Clear();
        TellMembers();
    }
}
