namespace Swim.Core.Membership;

/// <summary>
/// The versions of packets and push-pulls that a node reads and writes, from the oldest to the newest. Each peer is spoken to in the newest that both
/// have, so a cluster is upgraded node by node as long as each step shares a version with the one before. Design: docs/internals/network-and-upgrades.md.
/// </summary>
/// <param name="Oldest">At least 1.</param>
/// <param name="Newest">At least <paramref name="Oldest"/>.</param>
public readonly record struct PacketVersions(byte Oldest, byte Newest)
{
    /// <summary>The version of a node that does not say which it speaks.</summary>
    public const byte First = 1;

    /// <summary>What a node speaks that does not say so.</summary>
    public static readonly PacketVersions Unsaid = new(First, First);

    /// <summary>What this program speaks.</summary>
    public static readonly PacketVersions Spoken = new(First, First);

    /// <summary>False for what no node may announce.</summary>
    public bool IsRange => Oldest >= First && Oldest <= Newest;

    /// <summary>A version that the node does not speak.</summary>
    public PacketVersions Beyond => new((byte)Math.Min(byte.MaxValue, Newest + 1), (byte)Math.Min(byte.MaxValue, Newest + 1));

    /// <summary>True for a version that the node reads.</summary>
    public bool Has(byte version) => version >= Oldest && version <= Newest;

    /// <summary>True when there is a version that both speak.</summary>
    public bool Meets(PacketVersions other) => Oldest <= other.Newest && other.Oldest <= Newest;

    /// <summary>In which version to speak to a node of the <paramref name="other"/> range: the newest that both have; the own oldest where there is none.</summary>
    public byte For(PacketVersions other) => Meets(other) ? Math.Min(Newest, other.Newest) : Oldest;

    /// <inheritdoc/>
    public override string ToString() => Oldest == Newest ? $"{Oldest}" : $"{Oldest} to {Newest}";
}
