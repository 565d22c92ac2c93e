using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Tests.Kernel;

/// <content>Gives each node a wall clock that can be set, and the physical clock that a real node has.</content>
internal sealed partial class KernelCluster
{
    private readonly Dictionary<NodeId, long> _aheadMs = [];
    private readonly Dictionary<NodeId, PhysicalClock> _physical = [];
    private long _sleptMs;

    private long BootMs => Now.WallMs + _sleptMs;

    /// <summary>Sets the wall clocks of these machines so far ahead of the true time, or behind it where negative.</summary>
    public void SetClocks(TimeSpan ahead, params int[] nodes)
    {
        foreach (var id in nodes.Select(static node => new NodeId((ulong)node)))
        {
            if (!_physical.ContainsKey(id)) ReadClockAnew(id);
            _aheadMs[id] = (long)ahead.TotalMilliseconds;
        }
    }

    /// <summary>All machines sleep: their monotonic clocks stand still meanwhile.</summary>
    public void Sleep(TimeSpan time) => _sleptMs += (long)time.TotalMilliseconds;

    /// <summary>How far the time of a node is ahead of the true time.</summary>
    public long AheadMsOf(int node) => NowOf(new NodeId((ulong)node)).WallMs - BootMs;

    private long WallMsOf(NodeId node) => BootMs + _aheadMs.GetValueOrDefault(node);

    private Now NowOf(NodeId node) => _physical.GetValueOrDefault(node)?.NowAt(_ticks, WallMsOf(node), BootMs) ?? new Now(_ticks, BootMs);

    private void ReadClockAnew(NodeId node) => _physical[node] = new PhysicalClock(WallMsOf(node), BootMs);

    private void Follow(NodeId node, Output step)
    {
        if (step is TakeClockBack back) _physical[node].StepBack(WallMsOf(node), BootMs, back.MostMs);
        else if (step is JoinSlew slew) _physical[node].JoinSlew(WallMsOf(node), BootMs, slew.AheadMs);
        else if (step is FollowClockDrift) _physical[node].FollowDrift(WallMsOf(node), BootMs);
        else _physical[node].Follow(WallMsOf(node), BootMs);
    }
}
