using System.Buffers.Binary;

namespace Swim.Core.Membership;

/// <summary>
/// What every packet and push-pull body begins with: magic (2 bytes), version, flags, key id (1 byte each), cluster id (8 bytes, big
/// endian). Flags and key id are 0 in plain ones. Magic, version and cluster id stand where they do in every version.
/// </summary>
public static class PacketHeader
{
    /// <summary>Bytes of the header.</summary>
    public const int Length = 13;

    /// <summary>The longest packet: fits into an Ethernet frame with room for the headers of tunnels.</summary>
    public const int PacketBytesMax = 1400;

    /// <summary>Where the flags stand.</summary>
    public const int FlagsAt = 3;

    /// <summary>Where the id of the sealing key stands.</summary>
    public const int KeyIdAt = 4;

    /// <summary>The flag of what is sealed (<see cref="IPacketSeal"/>).</summary>
    public const byte SealedFlag = 1;

    private const ushort Magic = 0x5357;
    private const int VersionAt = 2;
    private const int ClusterAt = 5;

    // Never the version of a message: what follows the header is the range that its sender speaks.
    private const byte VersionsOnly = 0;

    /// <summary>The version in which a packet or body is written whose header was found right.</summary>
    internal static byte VersionOf(ReadOnlySpan<byte> packet) => packet[VersionAt];

    /// <summary>What is answered to a push-pull of a version that this node does not speak; every version can read it.</summary>
    internal static byte[] VersionsAnswer(PacketVersions versions, ulong clusterId)
    {
        var answer = new byte[Length + 2];
        Write(answer, VersionsOnly, clusterId);
        (answer[Length], answer[Length + 1]) = (versions.Oldest, versions.Newest);
        return answer;
    }

    /// <summary>Reads <see cref="VersionsAnswer"/>; null for anything else.</summary>
    internal static PacketVersions? VersionsIn(ReadOnlySpan<byte> answer, ulong clusterId)
    {
        if (answer.Length != Length + 2 || !answer.StartsWith(VersionsAnswer(default, clusterId).AsSpan(0, Length))) return null;
        var versions = new PacketVersions(answer[Length], answer[Length + 1]);
        return versions.IsRange ? versions : null;
    }

    internal static void Write(Span<byte> header, byte version, ulong clusterId)
    {
        BinaryPrimitives.WriteUInt16BigEndian(header, Magic);
        header[VersionAt] = version;
        header[FlagsAt] = 0;
        header[KeyIdAt] = 0;
        BinaryPrimitives.WriteUInt64BigEndian(header[ClusterAt..], clusterId);
    }

    /// <summary>Null when <paramref name="packet"/> is one of this cluster and of a form this node reads: only sealed ones, or only plain ones.</summary>
    internal static RejectReason? Check(ReadOnlySpan<byte> packet, PacketVersions versions, ulong clusterId, int bytesMax, bool isSealed = false) => packet switch
    {
        { Length: < Length } => RejectReason.TooShort,
        _ when packet.Length > bytesMax => RejectReason.TooLarge,
        _ when BinaryPrimitives.ReadUInt16BigEndian(packet) != Magic => RejectReason.NotOurs,
        _ when BinaryPrimitives.ReadUInt64BigEndian(packet[ClusterAt..]) != clusterId => RejectReason.ForeignCluster,
        _ when !versions.Has(packet[VersionAt]) => RejectReason.OtherVersion,
        _ when packet[FlagsAt] > SealedFlag || (packet[FlagsAt] == 0 && packet[KeyIdAt] != 0) => RejectReason.UnknownFormat,
        _ when packet[FlagsAt] == SealedFlag && !isSealed => RejectReason.Sealed,
        _ when packet[FlagsAt] == 0 && isSealed => RejectReason.Plain,
        _ => null,
    };
}
