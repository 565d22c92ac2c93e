using System.Security.Cryptography;
using Swim.Core.Primitives;

namespace Swim.Node.Encryption;

/// <summary>
/// Keeps the replay window and the ciphers for each stream of encrypted packets that this node has received. A stream is added only after
/// one of its packets has been authenticated. Only a sender's latest epoch is kept, and a packet from an earlier epoch counts as a replay.
/// When the table is full, the least recently seen sender is evicted. Only the membership loop uses this class.
/// </summary>
internal sealed class SenderStreamTable(int nodesMax = SenderStreamTable.NodesMax) : IDisposable
{
    /// <summary>The maximum number of senders, which is more than a member table holds.</summary>
    public const int NodesMax = 8_192;

    /// <summary>
    /// The maximum number of streams in one epoch of a sender. A copied data directory causes a second stream, and the rest are spare.
    /// Further streams are rejected.
    /// </summary>
    public const int StreamsMax = 4;

    private readonly Dictionary<NodeId, Sender> _senders = [];
    private long _packetCount;

    /// <summary>The number of senders in the table.</summary>
    public int Count => _senders.Count;

    /// <summary>
    /// Looks up a stream. Returns true with a null stream if the stream is new and may be added. Returns false if its packets must be
    /// rejected, because its epoch is outdated or the sender has too many streams.
    /// </summary>
    public bool TryFind(in PacketStreamId streamId, out ReceivedStream? stream)
    {
        stream = null;
        if (!_senders.TryGetValue(streamId.Node, out var sender) || streamId.Epoch > sender.Epoch) return true;
        if (streamId.Epoch < sender.Epoch) return false;
        foreach (var known in sender.Streams)
        {
            if (known.Salt == streamId.Salt) stream = known;
        }

        return stream is not null || sender.Streams.Count < StreamsMax;
    }

    /// <summary>Adds a stream that <see cref="TryFind"/> didn't find, after one of its packets has been decrypted.</summary>
    public ReceivedStream Add(in PacketStreamId streamId)
    {
        if (_senders.TryGetValue(streamId.Node, out var sender) && sender.Epoch < streamId.Epoch) Remove(streamId.Node, sender);
        if (!_senders.TryGetValue(streamId.Node, out sender))
        {
            if (_senders.Count >= nodesMax) EvictLeastRecent();
            _senders.Add(streamId.Node, sender = new Sender(streamId.Epoch));
        }

        var stream = new ReceivedStream(streamId.Salt);
        sender.Streams.Add(stream);
        return stream;
    }

    /// <summary>Records that a packet from this node has been decrypted, for the eviction order.</summary>
    public void Touch(NodeId node) => _senders[node].LastSeenAt = ++_packetCount;

    /// <summary>Disposes of the ciphers of keys that are no longer in the ring.</summary>
    public void RetainKeys(KeyRing ring)
    {
        foreach (var sender in _senders.Values)
        {
            foreach (var stream in sender.Streams) stream.RetainKeys(ring);
        }
    }

    public void Dispose()
    {
        foreach (var (node, sender) in _senders.ToList()) Remove(node, sender);
    }

    private void EvictLeastRecent()
    {
        var (node, leastRecent) = _senders.MinBy(static sender => sender.Value.LastSeenAt);
        Remove(node, leastRecent);
    }

    private void Remove(NodeId node, Sender sender)
    {
        foreach (var stream in sender.Streams) stream.Dispose();
        _senders.Remove(node);
    }

    private sealed class Sender(ulong epoch)
    {
        public ulong Epoch => epoch;

        public List<ReceivedStream> Streams { get; } = [];

        public long LastSeenAt { get; set; }
    }
}

/// <summary>
/// The receiver's state for one packet stream: the counters that it has received, and a cipher for each cluster key that the sender has
/// used.
/// </summary>
internal sealed class ReceivedStream(ulong salt) : IDisposable
{
    private readonly List<(EncryptionKey Key, AesGcm Cipher)> _ciphers = [];

    public ulong Salt => salt;

    public ReplayWindow Window { get; } = new();

    /// <summary>Returns the cipher for a cluster key, or null if no packet of this stream has used that key yet.</summary>
    public AesGcm? CipherOf(EncryptionKey key)
    {
        foreach (var (known, cipher) in _ciphers)
        {
            if (known.Equals(key)) return cipher;
        }

        return null;
    }

    public void AddCipher(EncryptionKey key, AesGcm cipher) => _ciphers.Add((key, cipher));

    public void RetainKeys(KeyRing ring)
    {
        foreach (var (_, cipher) in _ciphers.Where(known => !ring.Keys.Contains(known.Key))) cipher.Dispose();
        _ciphers.RemoveAll(known => !ring.Keys.Contains(known.Key));
    }

    public void Dispose()
    {
        foreach (var (_, cipher) in _ciphers) cipher.Dispose();
    }
}
