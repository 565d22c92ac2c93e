using System.Buffers.Binary;

namespace Swim.Core.Membership;

/// <summary>
/// Defines the header of every membership packet and push-pull message: a magic number (2 bytes), the version, flags and a key ID (1 byte
/// each), and the cluster ID (8 bytes, big endian). The flags and the key ID are 0 if the packet isn't encrypted. The magic number, the
/// version and the cluster ID have the same offsets in every version.
/// </summary>
internal static class PacketHeader
{
    /// <summary>The size of the header, in bytes.</summary>
    public const int Length = 13;

    /// <summary>The maximum size of a packet. It fits in an Ethernet frame, with space left for tunnel headers.</summary>
    public const int PacketBytesMax = 1400;

    /// <summary>The offset of the flags.</summary>
    public const int FlagsAt = 3;

    /// <summary>The offset of the encryption key's ID.</summary>
    public const int KeyIdAt = 4;

    /// <summary>The flag that marks an encrypted packet (<see cref="IPacketSeal"/>).</summary>
    public const byte SealedFlag = 1;

    private const ushort Magic = 0x5357;
    private const int VersionOffset = 2;
    private const int ClusterIdOffset = 5;

    // No real message has this version. It marks a response that contains only the range of versions that its sender supports.
    private const byte VersionsOnly = 0;

    /// <summary>Returns the version of a message whose header has been validated.</summary>
    internal static byte VersionOf(ReadOnlySpan<byte> packet) => packet[VersionOffset];

    /// <summary>Creates the response to a push-pull in an unsupported version. Every version can read this response.</summary>
    internal static byte[] CreateVersionsResponse(PacketVersions versions, ulong clusterId)
    {
        var response = new byte[Length + 2];
        Write(response, VersionsOnly, clusterId);
        (response[Length], response[Length + 1]) = (versions.Oldest, versions.Newest);
        return response;
    }

    /// <summary>Decodes the output of <see cref="CreateVersionsResponse"/>, or returns null for any other message.</summary>
    internal static PacketVersions? TryReadVersionsResponse(ReadOnlySpan<byte> response, ulong clusterId)
    {
        if (response.Length != Length + 2 || !response.StartsWith(CreateVersionsResponse(default, clusterId).AsSpan(0, Length)))
            return null;
        var versions = new PacketVersions(response[Length], response[Length + 1]);
        return versions.IsRange ? versions : null;
    }

    internal static void Write(Span<byte> header, byte version, ulong clusterId)
    {
        BinaryPrimitives.WriteUInt16BigEndian(header, Magic);
        header[VersionOffset] = version;
        header[FlagsAt] = 0;
        header[KeyIdAt] = 0;
        BinaryPrimitives.WriteUInt64BigEndian(header[ClusterIdOffset..], clusterId);
    }

    /// <summary>
    /// Returns the reason to reject <paramref name="packet"/>, or null if it is for this cluster and in a supported format. A node accepts
    /// either only encrypted or only unencrypted packets.
    /// </summary>
    internal static RejectReason? Validate(
        ReadOnlySpan<byte> packet, PacketVersions versions, ulong clusterId, int bytesMax, bool expectsEncryption = false) =>
        packet switch
        {
            { Length: < Length } => RejectReason.TooShort,
            _ when packet.Length > bytesMax => RejectReason.TooLarge,
            _ when BinaryPrimitives.ReadUInt16BigEndian(packet) != Magic => RejectReason.NotOurs,
            _ when BinaryPrimitives.ReadUInt64BigEndian(packet[ClusterIdOffset..]) != clusterId => RejectReason.ForeignCluster,
            _ when !versions.Has(packet[VersionOffset]) => RejectReason.OtherVersion,
            _ when packet[FlagsAt] > SealedFlag || (packet[FlagsAt] == 0 && packet[KeyIdAt] != 0) => RejectReason.UnknownFormat,
            _ when packet[FlagsAt] == SealedFlag && !expectsEncryption => RejectReason.Sealed,
            _ when packet[FlagsAt] == 0 && expectsEncryption => RejectReason.Plain,
            _ => null,
        };
}
