using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Determines whether other members compute the same hash ring as this node, from the ring hash in each of their packets. The ring is
/// normally changed only after that agreement, so that no node moves data according to a view that it alone has. Waiting for several
/// observers follows Rapid (Suresh et al. 2018, section 4.2). It is used only by the membership loop.
/// </summary>
internal sealed class RingAgreement(Roster roster)
{
    /// <summary>
    /// The number of other members that must agree, like Rapid's high watermark. If fewer are alive, all of them must agree.
    /// </summary>
    public const int RequiredPeers = 3;

    private readonly List<NodeId> _agreeingPeers = new(RequiredPeers);

    /// <summary>The ring hash on which <c>_agreeingPeers</c> agree.</summary>
    private uint _ring;

    /// <summary>
    /// Records the ring that a packet's sender now computes. It must be called after the packet's records have been merged.
    /// </summary>
    public void OnPacket(in SwimMessage message)
    {
        if (roster.Table.IsRingAgreed) return;
        if (_ring != roster.Table.RingInShort) _agreeingPeers.Clear();
        _ring = roster.Table.RingInShort;
        _agreeingPeers.Remove(message.From);
        if (message.Ring == _ring) _agreeingPeers.Add(message.From);
    }

    /// <summary>
    /// Marks the table's ring as agreed if enough members agree. It must be called after each packet, and after each change of the live
    /// members.
    /// </summary>
    public void Evaluate()
    {
        if (roster.Table.IsRingAgreed) return;
        _agreeingPeers.RemoveAll(other => _ring != roster.Table.RingInShort || !IsUp(other));
        if (_agreeingPeers.Count < roster.Live.Ids.Where(IsUp).Take(RequiredPeers).Count()) return;
        _agreeingPeers.Clear();
        roster.Table.AgreeOnRing();
    }

    // A suspect may never respond again. So it isn't waited for, and its earlier agreement doesn't count in place of an alive member's.
    private bool IsUp(NodeId other) => roster.Table.Find(other) is { State: MemberState.Alive };
}
