using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Kernel;

/// <summary>
/// Automatically removes dead members that other nodes have replaced, as <c>swim remove</c> would. Otherwise containers without a volume,
/// which get a new node ID at each start, would fill the member list.
/// </summary>
/// <remarks>
/// The member list is near capacity when it is 90% full. The rules are:
/// <list type="bullet">
/// <item>A dead member whose address another node now uses is removed an hour after it died, or immediately if the list is near
/// capacity.</item>
/// <item>Near capacity, each new member also displaces the member that has been dead longest, provided that is at least an hour. This
/// covers containers that get a new address at each start.</item>
/// <item>Any other dead member stays until an operator removes it. It may be on the other side of a partition, and still count as a voter
/// there, where few new members arrive.</item>
/// </list>
/// </remarks>
internal sealed class ReplacedMemberRemover(TurnContext turn, CellStore store, RunWriter writes)
{
    /// <summary>The maximum number of replaced members that one check removes.</summary>
    public const int RemovalsPerCheckMax = 500;

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromHours(1);

    private readonly SortedDictionary<NodeId, long> _deadSinceTicks = [];

    // The members at the previous check, or null before the first check.
    private HashSet<NodeId>? _knownMembers;

    // The number of dead members that new members may still displace.
    private int _newMemberCount;
    private long _nextCheckTicks, _nextNoticeTicks;

    /// <summary>Checks the member list if a check is due, and writes the removals.</summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _nextCheckTicks) return;
        _nextCheckTicks = turn.Now.After(CheckPeriod);

        // Find the dead members, except those whose removal has already been written.
        var peers = turn.Placement.OtherHolders.Select(turn.Placement.Find).OfType<MemberRecord>().ToList();
        var dead = peers
            .Where(member => member.State == MemberState.Dead && !(store.System.Removals.Find(member.Id)?.Epoch >= member.Epoch)).ToList();
        TrackDeadMembers(dead);
        var isNearCapacity = (peers.Count + 1) * 10 >= turn.Settings.MembersMax * 9;
        CountNewMembers(peers, isNearCapacity);
        if (dead.Count == 0) return;
        var isSystemPlanner = turn.Placement.Plans(Buckets.System);
        var toRemove = isSystemPlanner ? FindReplaced(peers, dead, isNearCapacity) : [];
        // Unlike the removal of replaced members, this isn't left to the planner of the system bucket. That planner may be a new member
        // itself, which hasn't yet seen any member dead for long enough.
        if (isNearCapacity) toRemove.AddRange(FindDisplaced(dead.Except(toRemove), peers.Count + 1 - toRemove.Count));
        foreach (var member in toRemove) Remove(member);
        if (!isSystemPlanner || !isNearCapacity || toRemove.Count > 0 || turn.Now.Ticks < _nextNoticeTicks) return;
        _nextNoticeTicks = turn.Now.After(NoticePeriod);
        turn.Outbox.Notify(new MembersCrowded(peers.Count + 1, dead.Count, turn.Settings.MembersMax));
    }

    private void TrackDeadMembers(List<MemberRecord> dead)
    {
        var ids = dead.Select(static member => member.Id).ToHashSet();
        foreach (var noLongerDead in _deadSinceTicks.Keys.Where(id => !ids.Contains(id)).ToList())
        {
            _deadSinceTicks.Remove(noLongerDead);
            if (_newMemberCount > 0 && store.System.Removals.Find(noLongerDead) is not null) _newMemberCount--;
        }

        foreach (var id in ids) _deadSinceTicks.TryAdd(id, turn.Now.Ticks);
    }

    private bool IsLongDead(MemberRecord member) => turn.Now.Since(_deadSinceTicks[member.Id]) >= turn.Settings.ReplacedKept;

    // Counts only the members that joined while the list was near capacity. Members that are present at the first check don't count, and
    // each later removal cancels out one new member.
    private void CountNewMembers(List<MemberRecord> peers, bool isNearCapacity)
    {
        var known = peers.Select(static member => member.Id).ToHashSet();
        _newMemberCount = isNearCapacity && _knownMembers is not null
            ? _newMemberCount + known.Count(id => !_knownMembers.Contains(id))
            : 0;
        _knownMembers = known;
    }

    private List<MemberRecord> FindReplaced(List<MemberRecord> peers, List<MemberRecord> dead, bool isNearCapacity)
    {
        var liveAddresses = peers.Where(static member => member.State == MemberState.Alive).Select(static member => AddressOf(member.Meta))
            .ToHashSet();
        if (turn.Placement.Find(turn.Self) is { } self) liveAddresses.Add(AddressOf(self.Meta));
        return [.. dead.Where(member => liveAddresses.Contains(AddressOf(member.Meta)) && (isNearCapacity || IsLongDead(member)))
            .Take(RemovalsPerCheckMax)];
    }

    // Removes one member for each new one, but only until the list is no longer near capacity. All nodes then reset their counts.
    private List<MemberRecord> FindDisplaced(IEnumerable<MemberRecord> dead, int members)
    {
        var limit = Math.Min(_newMemberCount, members + 1 - (turn.Settings.MembersMax * 9 / 10));
        return [.. dead.Where(IsLongDead).OrderBy(member => _deadSinceTicks[member.Id]).ThenBy(static member => member.Id).Take(limit)];
    }

    private void Remove(MemberRecord member)
    {
        var removal = SystemCells.Encode(new Removal(member.Id, member.Epoch, turn.Self, turn.Now.WallMs));
        writes.WriteSystem(SystemCells.KeyOfRemoval(member.Id, member.Epoch), removal);
    }

    private static (string, int, int) AddressOf(MemberMeta meta) => (meta.Host, meta.GrpcPort, meta.UdpPort);
}

/// <summary>
/// Warns that the member list is nearly full: <paramref name="Members"/> of <paramref name="Most"/> entries are in use, and
/// <paramref name="Dead"/> of them are dead members.
/// </summary>
internal sealed record MembersCrowded(int Members, int Dead, int Most) : Notice;
