using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;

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
internal sealed class ReplacedMembers(ReplicaCall call, CellStore store, RunWriter writes)
{
    /// <summary>The maximum number of replaced members that one check removes.</summary>
    public const int AtOnceMax = 500;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TellPeriod = TimeSpan.FromHours(1);

    private readonly SortedDictionary<NodeId, long> _deadSince = [];
    private HashSet<NodeId>? _known;
    private int _newcomers;
    private long _lookAt, _tellAt;

    /// <summary>Checks the member list if a check is due, and writes the removals.</summary>
    public void Tend()
    {
        if (call.Now.Ticks < _lookAt) return;
        _lookAt = call.Now.After(LookPeriod);
        var others = call.Placement.OtherHolders.Select(call.Placement.Find).OfType<MemberRecord>().ToList();
        var dead = others.Where(member => member.State == MemberState.Dead && !(store.System.Removals.Find(member.Id)?.Epoch >= member.Epoch)).ToList();
        Note(dead);
        var isCrowded = (others.Count + 1) * 10 >= call.Settings.MembersMax * 9;
        Count(others, isCrowded);
        if (dead.Count == 0) return;
        var isFirst = call.Placement.Plans(Buckets.System);
        var gone = isFirst ? Replaced(others, dead, isCrowded) : [];
        // Any node that has seen them dead for long enough does this, because the system bucket's planner may be a new member itself.
        if (isCrowded) gone.AddRange(Outlived(dead.Except(gone), others.Count + 1 - gone.Count));
        foreach (var member in gone) Remove(member);
        if (!isFirst || !isCrowded || gone.Count > 0 || call.Now.Ticks < _tellAt) return;
        _tellAt = call.Now.After(TellPeriod);
        call.Outbox.Notify(new MembersCrowded(others.Count + 1, dead.Count, call.Settings.MembersMax));
    }

    private void Note(List<MemberRecord> dead)
    {
        var ids = dead.Select(static member => member.Id).ToHashSet();
        foreach (var gone in _deadSince.Keys.Where(id => !ids.Contains(id)).ToList())
        {
            _deadSince.Remove(gone);
            if (_newcomers > 0 && store.System.Removals.Find(gone) is not null) _newcomers--;
        }

        foreach (var id in ids) _deadSince.TryAdd(id, call.Now.Ticks);
    }

    private bool IsLongDead(MemberRecord member) => call.Now.Since(_deadSince[member.Id]) >= call.Settings.ReplacedKept;

    // Counts only the members that joined while the list was near capacity. Members that are present at the first check don't count, and
    // each later removal cancels out one new member.
    private void Count(List<MemberRecord> others, bool isCrowded)
    {
        var known = others.Select(static member => member.Id).ToHashSet();
        _newcomers = isCrowded && _known is not null ? _newcomers + known.Count(id => !_known.Contains(id)) : 0;
        _known = known;
    }

    private List<MemberRecord> Replaced(List<MemberRecord> others, List<MemberRecord> dead, bool isCrowded)
    {
        var taken = others.Where(static member => member.State == MemberState.Alive).Select(static member => AddressOf(member.Meta)).ToHashSet();
        if (call.Placement.Find(call.Self) is { } self) taken.Add(AddressOf(self.Meta));
        return [.. dead.Where(member => taken.Contains(AddressOf(member.Meta)) && (isCrowded || IsLongDead(member))).Take(AtOnceMax)];
    }

    // Removes one member for each new one, but only until the list is no longer near capacity. All nodes then reset their counts.
    private List<MemberRecord> Outlived(IEnumerable<MemberRecord> dead, int members)
    {
        var most = Math.Min(_newcomers, members + 1 - (call.Settings.MembersMax * 9 / 10));
        return [.. dead.Where(IsLongDead).OrderBy(member => _deadSince[member.Id]).ThenBy(static member => member.Id).Take(most)];
    }

    private void Remove(MemberRecord member)
    {
        var removal = SystemCells.Encode(new Removal(member.Id, member.Epoch, call.Self, call.Now.WallMs));
        writes.WriteSystem(SystemCells.KeyOfRemoval(member.Id, member.Epoch), removal);
    }

    private static (string, int, int) AddressOf(MemberMeta meta) => (meta.Host, meta.GrpcPort, meta.UdpPort);
}

/// <summary>
/// Warns that the member list is nearly full: <paramref name="Members"/> of <paramref name="Most"/> entries are in use, and
/// <paramref name="Dead"/> of them are dead members.
/// </summary>
public sealed record MembersCrowded(int Members, int Dead, int Most) : Notice;
