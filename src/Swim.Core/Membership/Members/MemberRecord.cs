using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// One entry of the member table: what a node knows about a member. The records of a member are totally ordered, and the greater record is
/// the newer information.
/// </summary>
/// <param name="Id">The member's ID.</param>
/// <param name="Epoch">A counter that the member saves, and raises at each start.</param>
/// <param name="Incarnation">A counter that the member raises within an epoch, to refute a suspicion or to change its metadata.</param>
/// <param name="State">Whether the member is believed to be alive, suspect, dead or left.</param>
/// <param name="Meta">The metadata that the member announced for this epoch and incarnation.</param>
internal sealed record MemberRecord(NodeId Id, ulong Epoch, ulong Incarnation, MemberState State, MemberMeta Meta)
{
    // The encoding is cached, because a record is sent and compared far more often than it is created.
    private Encoded? _encoded;

    // The copy constructor omits the cached encoding, because a `with` expression is about to change the copy.
    private MemberRecord(MemberRecord other) =>
        (Id, Epoch, Incarnation, State, Meta) = (other.Id, other.Epoch, other.Incarnation, other.State, other.Meta);

    private sealed record Encoded(byte[] Bytes, int MetaOffset, ulong Hash)
    {
        public ReadOnlySpan<byte> Meta => Bytes.AsSpan(MetaOffset);
    }

    /// <summary>Gets the fields by which records are ordered.</summary>
    public Standing Standing => new(Epoch, Incarnation, State);

    /// <summary>Gets a value indicating whether the member is alive or suspect.</summary>
    public bool IsLive => State is MemberState.Alive or MemberState.Suspect;

    /// <summary>
    /// Gets a value indicating whether the member is on the hash ring, which means that it has neither left nor is leaving. It may be down.
    /// A leaving member owns no buckets, but stores its cells until the new owners have them.
    /// </summary>
    public bool IsOnRing => State != MemberState.Left && !Meta.IsLeaving;

    /// <summary>Gets the member's properties that determine its position and share on the ring.</summary>
    public RingMember AsRingMember => new(Id, Meta.Zone, Meta.Weight);

    /// <summary>The encoded record. Callers must not modify it.</summary>
    internal byte[] Bytes => Encode().Bytes;

    /// <summary>The encoded metadata.</summary>
    internal ReadOnlySpan<byte> MetaBytes => Encode().Meta;

    /// <summary>
    /// The hash of the encoded record. It is 0 for a member that has left, so that tables still match although nodes delete such records at
    /// different times.
    /// </summary>
    internal ulong Hash => Encode().Hash;

    /// <summary>
    /// Returns true if <paramref name="rumour"/> must replace this record. The metadata decides only between records that are otherwise
    /// equal, which two processes with the same ID can produce.
    /// </summary>
    public bool IsSupersededBy(MemberRecord rumour) =>
        Standing == rumour.Standing ? Meta != rumour.Meta && MemberMeta.Compare(Meta, rumour.Meta) < 0 : Standing.IsBelow(rumour.Standing);

    /// <summary>Returns true if both records have the same contents.</summary>
    public bool Equals(MemberRecord? other) => other is not null && Id == other.Id && Standing == other.Standing && Meta == other.Meta;

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked((int)(Id.Value ^ (Id.Value >> 32) ^ Incarnation));

    private Encoded Encode()
    {
        if (_encoded is { } cached) return cached;
        var bytes = RecordCodec.Encode(this, out var metaOffset);
        return _encoded = new Encoded(bytes, metaOffset, State == MemberState.Left ? 0 : StableHash.Of(bytes));
    }
}
