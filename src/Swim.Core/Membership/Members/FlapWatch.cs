using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Detects flapping members, which this node has seen die and return repeatedly. They remain members and owners, but get no new tasks while
/// other members can run them. A graceful shutdown doesn't count as a death. An instance must be used by one thread only.
/// </summary>
/// <param name="falls">The number of deaths that make a member flapping.</param>
/// <param name="within">The time window in which those deaths must occur.</param>
/// <param name="quiet">The time after its last death at which a member is no longer flapping.</param>
public sealed class FlapWatch(int falls, TimeSpan within, TimeSpan quiet)
{
    private static readonly SortedSet<NodeId> Nobody = [];
    private readonly SortedDictionary<NodeId, Queue<long>> _falls = [];
    private MembersSnapshot _seen = MembersSnapshot.Empty;

    /// <summary>Records the members that have died since the previous snapshot.</summary>
    public void OnMembers(Now now, MembersSnapshot members)
    {
        foreach (var (id, before) in _seen.Members)
        {
            if (!before.IsLive || !members.Members.TryGetValue(id, out var after)) continue;
            if (after is { State: MemberState.Dead, Meta.IsDraining: false }) Note(id, now);
            else if (after.State == MemberState.Left) _falls.Remove(id);
        }

        _seen = members;
    }

    /// <summary>Returns the members that are flapping now.</summary>
    public SortedSet<NodeId> Flapping(Now now)
    {
        if (_falls.Count == 0) return Nobody;
        var flapping = new SortedSet<NodeId>();
        List<NodeId>? over = null;
        foreach (var (id, times) in _falls)
        {
            var last = times.Last();
            if (now.Since(last) >= quiet) (over ??= []).Add(id);
            else if (times.Count == falls && TimeSpan.FromTicks(last - times.Peek()) <= within) flapping.Add(id);
        }

        over?.ForEach(id => _falls.Remove(id));
        return flapping;
    }

    private void Note(NodeId id, Now now)
    {
        if (!_falls.TryGetValue(id, out var times)) _falls[id] = times = new Queue<long>();
        times.Enqueue(now.Ticks);
        if (times.Count > falls) times.Dequeue();
    }
}
