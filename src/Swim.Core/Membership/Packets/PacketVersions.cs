namespace Swim.Core.Membership;

/// <summary>
/// The range of membership protocol versions that a node can read and write. A node uses the newest version that it shares with each peer,
/// so a cluster can be upgraded one node at a time as long as consecutive releases share a version. See
/// docs/internals/network-and-upgrades.md.
/// </summary>
/// <param name="Oldest">The oldest supported version, which is at least 1.</param>
/// <param name="Newest">The newest supported version, which is at least <paramref name="Oldest"/>.</param>
internal readonly record struct PacketVersions(byte Oldest, byte Newest)
{
    /// <summary>The first version of the protocol.</summary>
    public const byte First = 1;

    /// <summary>The range that is assumed for a node that announces none.</summary>
    public static readonly PacketVersions Unsaid = new(First, First);

    /// <summary>The range that this release supports.</summary>
    public static readonly PacketVersions Spoken = new(First, First);

    /// <summary>Gets a value indicating whether this is a valid range that a node may announce.</summary>
    public bool IsRange => Oldest >= First && Oldest <= Newest;

    /// <summary>Gets a range with only the version just above this range. It is sent to a node to make it see that it can't join.</summary>
    public PacketVersions Beyond => new((byte)Math.Min(byte.MaxValue, Newest + 1), (byte)Math.Min(byte.MaxValue, Newest + 1));

    /// <summary>Returns true if the range includes the version.</summary>
    public bool Has(byte version) => version >= Oldest && version <= Newest;

    /// <summary>Returns true if the two ranges have a version in common.</summary>
    public bool Meets(PacketVersions other) => Oldest <= other.Newest && other.Oldest <= Newest;

    /// <summary>
    /// Returns the version to use with a node that supports <paramref name="other"/>: the newest common version, or this range's oldest
    /// version if there is none.
    /// </summary>
    public byte For(PacketVersions other) => Meets(other) ? Math.Min(Newest, other.Newest) : Oldest;

    /// <inheritdoc/>
    public override string ToString() => Oldest == Newest ? $"{Oldest}" : $"{Oldest} to {Newest}";
}
