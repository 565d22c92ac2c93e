using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Handles two processes that use the same node ID. Each would keep raising its incarnation to override the other's record. This class
/// warns the operator, and slows down this node's side of that contest, so that it doesn't flood the cluster.
/// </summary>
internal sealed class IdentityConflictMonitor(SwimOptions options)
{
    private const int FirstWaitPeriods = 5;
    private const int WaitPeriodsMax = 300;

    private readonly Dictionary<NodeId, long> _nextWarningTicksByMember = [];
    private long _nextContestTicks = long.MinValue;
    private int _waitPeriods = FirstWaitPeriods;

    /// <summary>The number of members for which the time of the last warning is stored.</summary>
    public int Count => _nextWarningTicksByMember.Count;

    /// <summary>
    /// Warns that <paramref name="id"/> is used at two addresses. By default, the warning is issued once in five minutes for each member.
    /// </summary>
    public void Report(NodeId id, MemberMeta first, MemberMeta second, Now now, Outbox outbox)
    {
        if (_nextWarningTicksByMember.TryGetValue(id, out var nextWarningTicks) && now.Ticks < nextWarningTicks) return;
        foreach (var (member, dueTicks) in _nextWarningTicksByMember)
        {
            if (now.Ticks >= dueTicks) _nextWarningTicksByMember.Remove(member);
        }

        _nextWarningTicksByMember[id] = now.After(WaitPeriodsMax * options.ProtocolPeriod);
        outbox.Notify(new IdentityConflict(id, first.GrpcAddress, second.GrpcAddress));
    }

    /// <summary>
    /// Returns true if this node may override the other process's record now. The wait doubles each time, by default up to five minutes.
    /// </summary>
    public bool MayContest(Now now)
    {
        if (now.Ticks < _nextContestTicks) return false;
        _nextContestTicks = now.After(_waitPeriods * options.ProtocolPeriod);
        _waitPeriods = Math.Min(WaitPeriodsMax, 2 * _waitPeriods);
        return true;
    }
}
