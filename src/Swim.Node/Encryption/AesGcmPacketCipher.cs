using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Swim.Core.Membership;
using Swim.Core.Primitives;

namespace Swim.Node.Encryption;

/// <summary>
/// Encrypts and authenticates the UDP packets of the membership protocol with AES-256-GCM, and rejects replayed packets. Only the
/// membership loop encrypts and decrypts, but any thread can set the keys.
/// </summary>
/// <remarks>
/// A packet consists of the header, the sender's <c>PacketStreamId</c> and a counter in plaintext, followed by the encrypted body and a
/// 16-byte tag. The plaintext part and the cluster's name are authenticated too, so a packet from another cluster with the same keys is
/// rejected. See docs/internals/protocol.md.
/// </remarks>
internal sealed class AesGcmPacketCipher : IPacketSeal, IDisposable
{
    /// <summary>The size of the authentication tag.</summary>
    public const int TagBytes = 16;

    private const int CounterBytes = 8;
    private const int NonceBytes = 12;
    private const int PlainBytes = PacketHeader.Length + PacketStreamId.Length + CounterBytes;

    private readonly NodeId _self;
    private readonly Func<ulong> _generateSalt;
    private readonly SenderStreamTable _senders = new();
    // A reusable buffer for the associated data: a packet's plaintext part, followed by the cluster's name.
    private readonly byte[] _associatedData;
    private readonly byte[] _decrypted = new byte[PacketHeader.PacketBytesMax];
    private volatile KeyRing _ring;
    private KeyRing _lastAppliedRing;
    private PacketStreamId _localStream;
    private ulong _counter;
    private (EncryptionKey Key, AesGcm Cipher) _encryptor;

    /// <summary>
    /// Creates the cipher. The salt callback is only for tests that must be reproducible. In production, the salt must be random.
    /// </summary>
    public AesGcmPacketCipher(KeyRing ring, string cluster, NodeId self, ulong epoch, Func<ulong>? generateSalt = null)
    {
        (_self, _generateSalt) = (self, generateSalt ?? GenerateSalt);
        _ring = _lastAppliedRing = ring;
        _associatedData = [.. new byte[PlainBytes], .. Encoding.UTF8.GetBytes(cluster)];
        BeginEpoch(epoch);
    }

    /// <inheritdoc/>
    public int OverheadBytes => PacketStreamId.Length + CounterBytes + TagBytes;

    /// <summary>The keys in use. A packet that is being processed during a change uses either the old keys or the new keys.</summary>
    public KeyRing Ring
    {
        get => _ring;
        set => _ring = value;
    }

    /// <summary>
    /// Starts a new packet stream for a new epoch, with a new salt and a counter that starts over. The epoch must already be persisted.
    /// </summary>
    public void BeginEpoch(ulong epoch)
    {
        _localStream = new PacketStreamId(_self, epoch, _generateSalt());
        _counter = 0;
        DeriveEncryptor(_ring.Primary);
    }

    /// <inheritdoc/>
    public byte[] Seal(ReadOnlySpan<byte> packet)
    {
        if (_ring.Primary is var primary && !ReferenceEquals(primary, _encryptor.Key)) DeriveEncryptor(primary);
        var result = new byte[packet.Length + OverheadBytes];
        var plain = result.AsSpan(0, PlainBytes);
        packet[..PacketHeader.Length].CopyTo(plain);
        plain[PacketHeader.FlagsAt] = PacketHeader.SealedFlag;
        plain[PacketHeader.KeyIdAt] = _encryptor.Key.Id;
        _localStream.Write(plain[PacketHeader.Length..]);
        BinaryPrimitives.WriteUInt64BigEndian(plain[^CounterBytes..], ++_counter);
        Span<byte> nonce = stackalloc byte[NonceBytes];
        WriteNonce(_counter, nonce);
        _encryptor.Cipher.Encrypt(nonce, packet[PacketHeader.Length..], result.AsSpan(PlainBytes, packet.Length - PacketHeader.Length),
            result.AsSpan(^TagBytes..), BuildAssociatedData(plain));
        return result;
    }

    /// <inheritdoc/>
    public RejectReason? Open(ReadOnlySpan<byte> packet, out ReadOnlyMemory<byte> body)
    {
        body = default;
        var ring = ApplyRingChange();
        if (packet.Length < PlainBytes + TagBytes) return RejectReason.TooShort;
        if (packet.Length > _decrypted.Length) return RejectReason.TooLarge;
        if (ring.Find(packet[PacketHeader.KeyIdAt]) is not { } key) return RejectReason.UnknownKey;
        var streamId = PacketStreamId.Read(packet[PacketHeader.Length..]);
        var counter = BinaryPrimitives.ReadUInt64BigEndian(packet[(PlainBytes - CounterBytes)..]);
        // The replay check is cheaper than decryption, so it comes first. The counter is recorded only after the tag has been verified.
        if (!_senders.TryFind(streamId, out var stream) || stream?.Window.CanAccept(counter) is false || counter == 0)
            return RejectReason.Replayed;
        if (!TryDecrypt(packet, streamId, stream, key, counter)) return RejectReason.Forged;
        body = _decrypted.AsMemory(0, packet.Length - PlainBytes - TagBytes);
        return null;
    }

    public void Dispose()
    {
        _encryptor.Cipher.Dispose();
        _senders.Dispose();
    }

    private bool TryDecrypt(ReadOnlySpan<byte> packet, in PacketStreamId streamId, ReceivedStream? stream, EncryptionKey key, ulong counter)
    {
        var cachedCipher = stream?.CipherOf(key);
        var cipher = cachedCipher ?? streamId.DeriveCipher(key);
        if (!TryDecrypt(cipher, packet, counter))
        {
            if (cachedCipher is null) cipher.Dispose();
            return false;
        }

        stream ??= _senders.Add(streamId);
        if (cachedCipher is null) stream.AddCipher(key, cipher);
        _senders.Touch(streamId.Node);
        return stream.Window.TryAccept(counter);
    }

    private bool TryDecrypt(AesGcm cipher, ReadOnlySpan<byte> packet, ulong counter)
    {
        Span<byte> nonce = stackalloc byte[NonceBytes];
        WriteNonce(counter, nonce);
        var ciphertext = packet[PlainBytes..^TagBytes];
        try
        {
            cipher.Decrypt(
                nonce, ciphertext, packet[^TagBytes..], _decrypted.AsSpan(0, ciphertext.Length), BuildAssociatedData(packet[..PlainBytes]));
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    // Returns the current keys. If they have changed, first discards the ciphers that were derived from removed keys.
    private KeyRing ApplyRingChange()
    {
        var ring = _ring;
        if (ReferenceEquals(ring, _lastAppliedRing)) return ring;
        _senders.RetainKeys(ring);
        return _lastAppliedRing = ring;
    }

    private void DeriveEncryptor(EncryptionKey key)
    {
        _encryptor.Cipher?.Dispose();
        _encryptor = (key, _localStream.DeriveCipher(key));
    }

    private ReadOnlySpan<byte> BuildAssociatedData(ReadOnlySpan<byte> plain)
    {
        plain.CopyTo(_associatedData);
        return _associatedData;
    }

    private static ulong GenerateSalt() => BinaryPrimitives.ReadUInt64BigEndian(RandomNumberGenerator.GetBytes(8));

    private static void WriteNonce(ulong counter, Span<byte> nonce)
    {
        nonce[..(NonceBytes - CounterBytes)].Clear();
        BinaryPrimitives.WriteUInt64BigEndian(nonce[(NonceBytes - CounterBytes)..], counter);
    }
}
