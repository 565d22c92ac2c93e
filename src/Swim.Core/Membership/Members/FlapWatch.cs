using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Detects flapping members, which this node has seen die and return repeatedly. They remain members and owners, but get no new tasks while
/// other members can run them. A graceful shutdown doesn't count as a death. An instance must be used by one thread only.
/// </summary>
/// <param name="falls">The number of deaths that make a member flapping.</param>
/// <param name="within">The time window in which those deaths must occur.</param>
/// <param name="quiet">The time after its last death at which a member is no longer flapping.</param>
internal sealed class FlapWatch(int falls, TimeSpan within, TimeSpan quiet)
{
    private static readonly SortedSet<NodeId> NoMembers = [];
    private readonly SortedDictionary<NodeId, Queue<long>> _deathTicksByMember = [];
    private MembersSnapshot _previous = MembersSnapshot.Empty;

    /// <summary>Records the members that have died since the previous snapshot.</summary>
    public void OnMembers(Now now, MembersSnapshot members)
    {
        foreach (var (id, before) in _previous.Members)
        {
            if (!before.IsLive || !members.Members.TryGetValue(id, out var after)) continue;
            if (after is { State: MemberState.Dead, Meta.IsDraining: false }) RecordDeath(id, now);
            else if (after.State == MemberState.Left) _deathTicksByMember.Remove(id);
        }

        _previous = members;
    }

    /// <summary>Returns the members that are flapping now.</summary>
    public SortedSet<NodeId> Flapping(Now now)
    {
        if (_deathTicksByMember.Count == 0) return NoMembers;
        var flapping = new SortedSet<NodeId>();
        List<NodeId>? expired = null;
        foreach (var (id, times) in _deathTicksByMember)
        {
            var last = times.Last();
            if (now.Since(last) >= quiet) (expired ??= []).Add(id);
            else if (times.Count == falls && TimeSpan.FromTicks(last - times.Peek()) <= within) flapping.Add(id);
        }

        expired?.ForEach(id => _deathTicksByMember.Remove(id));
        return flapping;
    }

    private void RecordDeath(NodeId id, Now now)
    {
        if (!_deathTicksByMember.TryGetValue(id, out var times)) _deathTicksByMember[id] = times = new Queue<long>();
        times.Enqueue(now.Ticks);
        if (times.Count > falls) times.Dequeue();
    }
}
