using System.Collections.Immutable;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// An immutable snapshot of a node's member table, which can be read from any thread. The membership loop passes it to the state core after
/// each change.
/// </summary>
/// <param name="Version">A number that increases with each change. It is meaningful only within one process.</param>
/// <param name="Members">All known members in any state, including this node, ordered by ID.</param>
/// <param name="Fingerprint">
/// A hash that, barring a 64-bit collision, is equal on two nodes exactly if they have the same records for the members that haven't left.
/// </param>
internal sealed record MembersSnapshot(long Version, ImmutableSortedDictionary<NodeId, MemberRecord> Members, ulong Fingerprint)
{
    /// <summary>
    /// Gets a hash that is equal on two nodes exactly if their members form the same ring. See <see cref="RingMember.FingerprintOf"/>.
    /// </summary>
    public ulong Ring { get; init; }

    /// <summary>Gets a value indicating whether enough other members have computed the same ring (<see cref="RingAgreement"/>).</summary>
    public bool IsRingAgreed { get; init; } = true;

    /// <summary>
    /// The earlier epochs that this node saw end with a graceful shutdown. They are saved to disk, but not sent to peers.
    /// </summary>
    internal StoppedEpochs StoppedEpochs { get; init; } = StoppedEpochs.None;

    /// <summary>A snapshot without members.</summary>
    public static readonly MembersSnapshot Empty = new(0, ImmutableSortedDictionary<NodeId, MemberRecord>.Empty, 0);

    /// <summary>Creates a snapshot of these records, which must have distinct IDs.</summary>
    public static MembersSnapshot Of(IEnumerable<MemberRecord> records)
    {
        var members = records.ToImmutableSortedDictionary(static record => record.Id, static record => record);
        return new(1, members, members.Values.Aggregate(0UL, static (sum, record) => sum + record.Hash))
        {
            Ring = RingMember.FingerprintOf(
                members.Values.Where(static record => record.IsOnRing).Select(static record => record.AsRingMember)),
        };
    }

    /// <summary>Returns a snapshot without a member that has left.</summary>
    internal MembersSnapshot Without(NodeId id) =>
        this with { Version = Version + 1, Members = Members.Remove(id), StoppedEpochs = StoppedEpochs.Without(id) };

    /// <summary>Gets the members that are alive or suspect, ordered by ID.</summary>
    public IEnumerable<MemberRecord> Live => Members.Values.Where(member => member.IsLive);

    /// <summary>Returns the state of <paramref name="id"/>, or null if the member is unknown.</summary>
    public MemberState? StateOf(NodeId id) => Members.TryGetValue(id, out var member) ? member.State : null;
}
