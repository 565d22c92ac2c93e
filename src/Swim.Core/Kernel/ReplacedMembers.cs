using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Kernel;

/// <summary>
/// Removes members that were replaced, as <c>swim remove</c> does: dead ones at whose address another node runs now, as after each start of a container without a volume. They lose their
/// place an hour after they died, or at once where hardly any is left for newcomers. Then each newcomer also takes the place of the one that has been dead for the longest time, if that is an
/// hour: containers that get another address each time would fill all places. Any other dead member keeps its place until somebody removes it: it may be behind a cut, and be voted
/// with there, where few newcomers come.
/// </summary>
internal sealed class ReplacedMembers(ReplicaCall call, CellStore store, RunWriter writes)
{
    /// <summary>Most members that are removed at one look.</summary>
    public const int AtOnceMax = 500;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TellPeriod = TimeSpan.FromHours(1);

    private readonly SortedDictionary<NodeId, long> _deadSince = [];
    private HashSet<NodeId>? _known;
    private int _newcomers;
    private long _lookAt, _tellAt;

    /// <summary>Time has passed.</summary>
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
        // By whoever saw them dead for so long: the first that acts may be a newcomer itself.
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

    // Only newcomers that came while there was hardly any room: whoever is there at the first look is none, and whoever was removed since made room for one.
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

    // One for each newcomer, and no more than leave some room: then all nodes begin to count anew.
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

/// <summary>There is hardly room for newcomers: <paramref name="Members"/> of <paramref name="Most"/> places are taken, <paramref name="Dead"/> of them by dead members.</summary>
public sealed record MembersCrowded(int Members, int Dead, int Most) : Notice;
