using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Node.Encryption;

/// <summary>
/// A cluster key: a 32-byte secret that all nodes share. The AES-256 key of each sender's packet stream is derived from it. A key is
/// displayed only as its fingerprint, which reveals nothing about the secret, and <see cref="ToString"/> never shows the secret.
/// </summary>
internal sealed class EncryptionKey : IEquatable<EncryptionKey>
{
    /// <summary>The size of a secret.</summary>
    public const int SecretBytes = 32;

    /// <summary>The number of hexadecimal digits in a fingerprint.</summary>
    public const int FingerprintDigits = 2 * FingerprintBytes;

    private const int FingerprintBytes = 8;
    private static readonly byte[] FingerprintSalt = Encoding.ASCII.GetBytes("swim key fingerprint 1");
    private readonly byte[] _secret;

    public EncryptionKey(ReadOnlySpan<byte> secret)
    {
        if (secret.Length != SecretBytes)
            throw new ArgumentException($"A key has {SecretBytes} bytes, not {secret.Length}.", nameof(secret));
        _secret = secret.ToArray();
        var fingerprint = HKDF.DeriveKey(HashAlgorithmName.SHA256, _secret, FingerprintBytes, FingerprintSalt);
        Fingerprint = Convert.ToHexStringLower(fingerprint);
        // The ID 0 is reserved for unencrypted packets.
        Id = Math.Max((byte)1, fingerprint[0]);
    }

    /// <summary>The 16 hexadecimal digits that identify this key in commands and logs.</summary>
    public string Fingerprint { get; }

    /// <summary>The number that identifies this key in packets, from 1 to 255. It is unique within a key ring.</summary>
    public byte Id { get; }

    /// <summary>The secret itself, for writing the keys file and for deriving other keys.</summary>
    public ReadOnlySpan<byte> Secret => _secret;

    /// <summary>
    /// Parses 32 bytes in Base64. For any other input, returns null and provides an error that doesn't quote any of
    /// <paramref name="text"/>.
    /// </summary>
    public static EncryptionKey? TryParse(string text, [NotNullWhen(false)] out string? error)
    {
        var bytes = new byte[text.Length];
        error = Convert.TryFromBase64String(text, bytes, out var length) ? null : "is not base64";
        if (error is null && length != SecretBytes) error = $"has {length} bytes";
        return error is null ? new EncryptionKey(bytes.AsSpan(0, length)) : null;
    }

    public bool Equals(EncryptionKey? other) => other is not null && CryptographicOperations.FixedTimeEquals(_secret, other._secret);

    public override bool Equals(object? obj) => Equals(obj as EncryptionKey);

    public override int GetHashCode() => Fingerprint.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Fingerprint;
}
