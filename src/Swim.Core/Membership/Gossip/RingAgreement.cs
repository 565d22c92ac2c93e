using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Whether others make the same ring of the members as this node: each says in every packet which it makes. Rapid (2018, section 4.2) follows a change once
/// enough observers report it; a view that only this node has is none. Owned by one loop.
/// </summary>
internal sealed class RingAgreement(Roster roster)
{
    /// <summary>So many others make the same ring before it counts as agreed on: Rapid's high watermark. All that are alive where there are fewer.</summary>
    public const int Enough = 3;

    private readonly List<NodeId> _agreeing = new(Enough);
    private uint _ring;

    /// <summary>A member says which ring it makes, whatever it said before; to be called once its news was taken in.</summary>
    public void OnPacket(in SwimMessage message)
    {
        if (roster.Table.IsRingAgreed) return;
        if (_ring != roster.Table.RingInShort) _agreeing.Clear();
        _ring = roster.Table.RingInShort;
        _agreeing.Remove(message.From);
        if (message.Ring == _ring) _agreeing.Add(message.From);
    }

    /// <summary>Notes in the table that enough others agree, where they do: after a packet, and after a change of who is there to agree.</summary>
    public void Settle()
    {
        if (roster.Table.IsRingAgreed) return;
        _agreeing.RemoveAll(other => _ring != roster.Table.RingInShort || !IsUp(other));
        if (_agreeing.Count < roster.Live.Ids.Where(IsUp).Take(Enough).Count()) return;
        _agreeing.Clear();
        roster.Table.AgreeOnRing();
    }

    // Who is suspected may be silent for good: it is not waited for, and what it said does not stand for those that are.
    private bool IsUp(NodeId other) => roster.Table.Find(other) is { State: MemberState.Alive };
}
