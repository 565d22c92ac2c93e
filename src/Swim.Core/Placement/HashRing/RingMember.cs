using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Describes a member that is on the hash ring. The member can be alive, suspect or dead, but it has neither left nor been removed.
/// </summary>
/// <param name="Id">The member's permanent ID. Its tokens are hashed from this ID, never from an address.</param>
/// <param name="Zone">The member's failure domain, compared ordinally. The empty string is a zone like any other.</param>
/// <param name="Weight">
/// The member's share relative to other members. The value is clamped to the range from 1 to <see cref="WeightMax"/>.
/// </param>
internal readonly record struct RingMember(NodeId Id, string Zone, int Weight = 1)
{
    /// <summary>The maximum effective weight. Weights come from other nodes, so this limit bounds the size of the ring.</summary>
    public const int WeightMax = 16;

    /// <summary>
    /// Gets the percentage of all buckets whose first owner is this member, if it is the optional central scheduler (<see cref="Centre"/>).
    /// It is 0 for every other member.
    /// </summary>
    public int CentreShare { get; init; }

    /// <summary>The number of tokens that this member has on the ring.</summary>
    internal int TokenCount => HashRing.TokensPerWeight * EffectiveWeight;

    /// <summary>The weight, clamped to its valid range.</summary>
    internal int EffectiveWeight => Math.Clamp(Weight, 1, WeightMax);

    /// <summary>A hash of all properties that affect the ring.</summary>
    internal ulong Hash => CentreShare == 0 ? HashWithoutCentreShare : StableHash.Of(HashWithoutCentreShare, (ulong)CentreShare);

    private ulong HashWithoutCentreShare => StableHash.Of(Id.Value, StableHash.Of(Zone), (ulong)EffectiveWeight);

    /// <summary>
    /// Returns a fingerprint of the ring that these members form, regardless of their order. It is the sum of their hashes modulo 2^64, so
    /// adding or removing a member costs one hash.
    /// </summary>
    public static ulong FingerprintOf(IEnumerable<RingMember> members) => members.Aggregate(0UL, static (sum, member) => sum + member.Hash);
}
