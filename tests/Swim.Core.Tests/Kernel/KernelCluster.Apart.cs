using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;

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

    /// <summary>Stops these nodes at the same moment, and lets the timers of their lives run out.</summary>
    public void StopAll(IEnumerable<int> nodes, int forMs)
    {
        foreach (var node in nodes) Silence(node);
        RunFor(forMs);
    }

    /// <summary>These nodes start from their logs, and the first members that they hear of are all nodes.</summary>
    public void RestartJoined(int[] nodes)
    {
        foreach (var node in nodes)
        {
            var id = new NodeId((ulong)node);
            _restarts[id] = _restarts.GetValueOrDefault(id) + 1;
            _kernels[id] = new StateKernel(id, Replicas[id] = Recovered(node), new SchedulerCore(MetaOf(id).Slots));
            ReadClockAnew(id);
            _kernels[id].OnRecovered(_logs[id].Count);
        }

        WakeJoined(nodes);
    }

    /// <summary>These nodes go on with what they held, and hear of all nodes.</summary>
    public void WakeJoined(int[] nodes)
    {
        foreach (var id in nodes.Select(static node => new NodeId((ulong)node)))
        {
            _dead.Remove(id);
            _kernels[id].OnPersisted(NowOf(id), _kernels[id].Appended);
            Start(id);
        }

        JoinAll();
    }

    /// <summary>All nodes that were started apart hear of each other.</summary>
    public void JoinAll()
    {
        _absent.Clear();
        TellMembers();
    }
}
