using System.Security.Cryptography;
using System.Text;
using Swim.Node.Encryption;

namespace Swim.Node.Transport.Sealing;

/// <summary>Represents a new cluster key that is encrypted with an existing cluster key, using AES-256-GCM.</summary>
/// <param name="Bytes">The 12-byte nonce, followed by the encrypted key and the 16-byte authentication tag.</param>
/// <param name="Fingerprint">The fingerprint of the new cluster key.</param>
/// <param name="SealedWith">The fingerprint of the cluster key that was used for encryption.</param>
/// <remarks>The encryption protects the new key on connections without TLS, and proves that the sender already has a cluster key.</remarks>
internal sealed record KeyParcel(ReadOnlyMemory<byte> Bytes, string Fingerprint, string SealedWith)
{
    private const int NonceBytes = 12;
    private static readonly byte[] Purpose = Encoding.ASCII.GetBytes("swim key parcel 1");

    /// <summary>Encrypts a new cluster key for distribution to the nodes.</summary>
    /// <param name="newKey">The path of a file whose first entry is the new cluster key.</param>
    /// <param name="current">The path of the nodes' current keys file. Its first entry is used for encryption.</param>
    /// <param name="faults">A collection that receives a message for each error.</param>
    /// <returns>The encrypted key, or <see langword="null"/> if either file is unreadable or invalid.</returns>
    public static KeyParcel? Pack(string newKey, string current, ICollection<string> faults) =>
        (KeysFile.TryRead(newKey, faults), KeysFile.TryRead(current, faults)) is ({ } added, { } existing)
            ? Pack(added.Primary, existing.Primary)
            : null;

    internal static KeyParcel Pack(EncryptionKey key, EncryptionKey wrappingKey)
    {
        var bytes = new byte[NonceBytes + EncryptionKey.SecretBytes + AesGcmPacketCipher.TagBytes];
        // A random nonce is safe here, because a key encrypts only a few other keys in its lifetime.
        var nonce = bytes.AsSpan(0, NonceBytes);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = CipherOf(wrappingKey);
        cipher.Encrypt(
            nonce, key.Secret, bytes.AsSpan(NonceBytes, EncryptionKey.SecretBytes), bytes.AsSpan(^AesGcmPacketCipher.TagBytes..));
        return new KeyParcel(bytes, key.Fingerprint, wrappingKey.Fingerprint);
    }

    /// <summary>Decrypts a parcel. Returns null if it wasn't encrypted with the given key.</summary>
    internal static EncryptionKey? Unpack(ReadOnlySpan<byte> bytes, EncryptionKey wrappingKey)
    {
        if (bytes.Length != NonceBytes + EncryptionKey.SecretBytes + AesGcmPacketCipher.TagBytes) return null;
        Span<byte> secret = stackalloc byte[EncryptionKey.SecretBytes];
        using var cipher = CipherOf(wrappingKey);
        try
        {
            cipher.Decrypt(
                bytes[..NonceBytes], bytes[NonceBytes..^AesGcmPacketCipher.TagBytes], bytes[^AesGcmPacketCipher.TagBytes..], secret);
            return new EncryptionKey(secret);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private static AesGcm CipherOf(EncryptionKey wrappingKey) =>
        new(HKDF.DeriveKey(HashAlgorithmName.SHA256, wrappingKey.Secret.ToArray(), EncryptionKey.SecretBytes, Purpose),
            AesGcmPacketCipher.TagBytes);
}
