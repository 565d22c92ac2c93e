using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Agreement;

/// <summary>
/// Says whether this node may vote. Quorums of two rings need not overlap. So after a start or a change of the ring, a node first repairs
/// with the other members on that ring: then it has what was firm before, and they have stopped voting on the old one.
/// </summary>
internal sealed class CatchUp(ReplicaCall call, CellStore store, Repairer repairer)
{
    // The saved list of members can be older than the log. A member that it lacks is heard of within this time, or has been forgotten.
    private static readonly TimeSpan StrangerPatience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan HastenPeriod = TimeSpan.FromMilliseconds(200);

    private readonly HashSet<NodeId> _copied = [];
    private ulong? _ring;
    private long _startedTicks;
    private long _hastenTicks = long.MinValue;

    /// <summary>It grows with each change of the ring.</summary>
    public int RingCount { get; private set; }

    /// <summary>True once this node has all that was firm on earlier rings. Every quorum needs one such voter.</summary>
    public bool IsDone { get; private set; }

    /// <summary>True once it is done, and for a new node that lacks only members whose past it cannot judge.</summary>
    public bool MayVote { get; private set; }

    /// <summary>The members with which it still has to repair.</summary>
    public IEnumerable<NodeId> Missing => IsDone ? [] : Uncopied.Select(static member => member.Id).Where(IsAwaited);

    private IEnumerable<(NodeId Id, int Owners)> Uncopied => store.Roll.Members.Where(member => !_copied.Contains(member.Id));

    private int Owners => Math.Min(call.Placement.Map.Replicas, call.Placement.Map.Members.Length);

    public void OnPlacement()
    {
        var isStart = _ring is null;
        if (isStart) _startedTicks = call.Now.Ticks;
        if (_ring != call.Placement.Map.Fingerprint)
        {
            _ring = call.Placement.Map.Fingerprint;
            _copied.Clear();
            RingCount++;
            IsDone = false;
        }

        if (IsDone) return;

        // A node whose disk was damaged or emptied may have lost its votes, so each other member may have the only copy.
        var mayHaveLostVotes = (isStart && store.IsDamaged) || (!store.Roll.HasCaughtUp && call.Placement.Epoch > 1);
        var unseen = store.Roll.HasCaughtUp ? call.Placement.LeftMembers.Except(store.Roll.Former) : [];
        var members = store.Roll.Members.Concat(call.Placement.OtherHolders.Concat(unseen).Select(id => (Id: id, mayHaveLostVotes ? 1 : Owners)));
        store.Keep(store.Roll with { Members = [.. members.Order().DistinctBy(static member => member.Id)] });
        Judge();
    }

    /// <summary>A repair has brought all that the member held, while both used that ring.</summary>
    public void OnCopied(NodeId peer, ulong ring)
    {
        if (!IsDone && ring == _ring && _copied.Add(peer)) Judge();
    }

    /// <summary>A vote is wanted, so the repairs do not wait for their usual turn.</summary>
    public void Hasten()
    {
        if (IsDone || call.Now.Ticks < _hastenTicks) return;
        _hastenTicks = call.Now.After(HastenPeriod);
        Judge();
        foreach (var peer in Missing.Where(peer => !call.Placement.IsDown(peer))) repairer.Open(peer);
    }

    private VoterRoll NewRoll()
    {
        var placement = call.Placement;
        var leavers = placement.OtherHolders.Where(id => placement.Find(id)!.Meta.IsLeaving && _copied.Contains(id))
            .Except(placement.Map.Members.ToArray().Select(static member => member.Id)).ToList();
        var members = placement.OtherHolders.Except(leavers).Order().Select(id => (id, Owners));
        return new VoterRoll(placement.OtherHolders.Any(), [.. members], [.. placement.LeftMembers.Concat(leavers).Order()]);
    }

    private bool IsAwaited(NodeId member) => call.Placement.Find(member) is null
        ? store.System.Removals.Find(member) is null && call.Now.Since(_startedTicks) < StrangerPatience
        : !call.Placement.HasLeft(member);

    // A member can be done without if it cannot have been a quorum, even together with all others that are missing or gone.
    private void Judge()
    {
        var uncopied = Uncopied.ToList();
        var missing = uncopied.FindAll(member => IsAwaited(member.Id));
        MayVote = missing.TrueForAll(member => 2 * uncopied.Count < member.Owners);
        IsDone = missing.Count == 0 || (MayVote && store.Roll.HasCaughtUp);
        if (IsDone) store.Keep(NewRoll());
    }
}
