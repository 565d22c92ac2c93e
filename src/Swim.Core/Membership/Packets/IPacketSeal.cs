namespace Swim.Core.Membership;

/// <summary>
/// Encrypts ("seals") and authenticates one node's membership packets. The host provides it if the cluster has keys, and only the
/// membership loop calls it. An implementation must never use the same key and nonce twice, and must never accept the same packet twice.
/// </summary>
internal interface IPacketSeal
{
    /// <summary>Gets the fixed number of bytes that encryption adds to a packet.</summary>
    int OverheadBytes { get; }

    /// <summary>
    /// Encrypts a packet. The header (<see cref="PacketHeader"/>) gets the encryption flag and the key ID, and is authenticated but not
    /// encrypted.
    /// </summary>
    byte[] Seal(ReadOnlySpan<byte> packet);

    /// <summary>
    /// Decrypts a packet whose header has been validated. Returns null if the packet comes from a holder of the key, is for this cluster,
    /// and isn't a replay. <paramref name="body"/> is then the content after the header, and is valid until the next call. Invalid content
    /// never causes an exception.
    /// </summary>
    RejectReason? Open(ReadOnlySpan<byte> packet, out ReadOnlyMemory<byte> body);
}
