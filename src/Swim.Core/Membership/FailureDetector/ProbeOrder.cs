using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Decides which member the failure detector probes next. It goes round-robin through a list in random order, reshuffles the list after
/// each pass, and inserts new members at a random position (SWIM section 4.3). So among n members, each node notices a failure within 2n
/// periods.
/// </summary>
internal sealed class ProbeOrder(Prng prng)
{
    private readonly List<NodeId> _order = [];
    private int _next;

    /// <summary>Adds a member, which must not be in the list yet.</summary>
    public void Add(NodeId id)
    {
        var index = prng.Next(_order.Count + 1);
        _order.Insert(index, id);
        if (index < _next) _next++;
    }

    /// <summary>Fills the empty list with these members, in random order.</summary>
    public void Fill(PeerSet peers)
    {
        Invariant.Holds(_order.Count == 0, "only an empty order is filled");
        _order.AddRange(peers.Ids);
        prng.Shuffle(_order);
    }

    /// <summary>Removes a member if it is in the list.</summary>
    public void Remove(NodeId id)
    {
        var index = _order.IndexOf(id);
        if (index < 0) return;
        _order.RemoveAt(index);
        if (index < _next) _next--;
    }

    /// <summary>Returns the next member to probe, or <c>NodeId.None</c> if the list is empty.</summary>
    public NodeId Next()
    {
        if (_order.Count == 0) return NodeId.None;
        if (_next >= _order.Count)
        {
            _next = 0;
            prng.Shuffle(_order);
        }

        return _order[_next++];
    }
}
