using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Swim.Core.Primitives;

namespace Swim.Node.Encryption;

/// <summary>
/// Identifies the sequence of encrypted packets that one node sends during one epoch. Each stream has its own derived key and its own
/// packet counter. <paramref name="Salt"/> is chosen when the counter starts at 1, so a copied or restored data directory gets a different
/// stream although it has the same node ID and epoch.
/// </summary>
/// <param name="Node">The sender.</param>
/// <param name="Epoch">The sender's start number, which is persisted before it is used.</param>
/// <param name="Salt">A random number.</param>
internal readonly record struct PacketStreamId(NodeId Node, ulong Epoch, ulong Salt)
{
    /// <summary>The size of this ID in a packet, in bytes.</summary>
    public const int Length = 24;

    private static readonly byte[] KeySalt = Encoding.ASCII.GetBytes("swim udp 1");

    public static PacketStreamId Read(ReadOnlySpan<byte> bytes) => new(
        new NodeId(BinaryPrimitives.ReadUInt64BigEndian(bytes)), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]),
        BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]));

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64BigEndian(bytes, Node.Value);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], Epoch);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[16..], Salt);
    }

    /// <summary>
    /// Derives this stream's key with HKDF (RFC 5869). With a key per stream, the counter alone can be the nonce (NIST SP 800-38D, section
    /// 8.2.1). No nonce is used twice with the same key, however many nodes share the secret.
    /// </summary>
    public AesGcm DeriveCipher(EncryptionKey key)
    {
        Span<byte> info = stackalloc byte[Length];
        Span<byte> derived = stackalloc byte[EncryptionKey.SecretBytes];
        Write(info);
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key.Secret, derived, KeySalt, info);
        var cipher = new AesGcm(derived, AesGcmPacketCipher.TagBytes);
        CryptographicOperations.ZeroMemory(derived);
        return cipher;
    }
}
