using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// A set of members from which the membership protocol picks peers at random. It is ordered by ID, so that a pick depends only on the
/// random seed and the contents of the set.
/// </summary>
internal sealed class PeerSet
{
    private readonly List<NodeId> _ids = [];

    public int Count => _ids.Count;

    public bool Contains(NodeId id) => _ids.BinarySearch(id) >= 0;

    /// <summary>Adds or removes a member. Returns true if the set has changed.</summary>
    public bool Set(NodeId id, bool isMember)
    {
        var index = _ids.BinarySearch(id);
        if (index >= 0 == isMember) return false;
        if (isMember) _ids.Insert(~index, id);
        else _ids.RemoveAt(index);
        return true;
    }

    /// <summary>The members, ordered by ID.</summary>
    public IReadOnlyList<NodeId> Ids => _ids;

    /// <summary>Returns a random member, or <c>NodeId.None</c> if the set is empty.</summary>
    public NodeId PickRandom(Prng prng) => _ids.Count == 0 ? NodeId.None : _ids[prng.Next(_ids.Count)];

    /// <summary>Returns up to <paramref name="count"/> distinct random members, other than <c>except</c>.</summary>
    public List<NodeId> PickRandom(Prng prng, int count, NodeId except = default)
    {
        if (_ids.Count <= count) return _ids.FindAll(id => id != except);
        var picked = new List<NodeId>(count);
        // To pick a few of many members, retrying is cheaper than shuffling. The limit on tries may leave the result short if the set is
        // barely larger than the count.
        for (var tries = 4 * count + 4; tries > 0 && picked.Count < count; tries--)
        {
            var id = PickRandom(prng);
            if (id != except && !picked.Contains(id)) picked.Add(id);
        }

        return picked;
    }
}
