using System.Collections.Immutable;

namespace Swim.Node.Encryption;

/// <summary>
/// The immutable set of cluster keys that a node has. The first key, the primary, encrypts outgoing packets, and every key can decrypt,
/// which lets a cluster rotate keys without downtime. A ring has 1 to 8 keys, each with a different ID.
/// </summary>
internal sealed class KeyRing
{
    /// <summary>The maximum number of keys in a ring.</summary>
    public const int KeysMax = 8;

    private readonly ImmutableArray<EncryptionKey> _keys;

    private KeyRing(ImmutableArray<EncryptionKey> keys) => _keys = keys;

    /// <summary>The keys, with the primary key first.</summary>
    public IReadOnlyList<EncryptionKey> Keys => _keys;

    /// <summary>The key that encrypts.</summary>
    public EncryptionKey Primary => _keys[0];

    /// <summary>Creates a ring with a single key.</summary>
    public static KeyRing Of(EncryptionKey primary) => new([primary]);

    /// <summary>Returns the key with the ID that a packet names, or null if there is none.</summary>
    public EncryptionKey? Find(byte id)
    {
        foreach (var key in _keys)
        {
            if (key.Id == id) return key;
        }

        return null;
    }

    /// <summary>Returns the key with this fingerprint, or null if there is none.</summary>
    public EncryptionKey? Find(string fingerprint) =>
        _keys.FirstOrDefault(key => key.Fingerprint.Equals(fingerprint, StringComparison.OrdinalIgnoreCase));

    /// <summary>Tries to create a ring with one more key, which is added at the end.</summary>
    public KeyChange With(EncryptionKey key, out KeyRing changed)
    {
        changed = this;
        if (_keys.Contains(key)) return KeyChange.Unchanged;
        if (_keys.Length >= KeysMax) return KeyChange.Full;
        if (Find(key.Id) is not null) return KeyChange.IdTaken;
        changed = new KeyRing(_keys.Add(key));
        return KeyChange.Done;
    }

    /// <summary>Tries to create a ring in which this key is the primary.</summary>
    public KeyChange Using(string fingerprint, out KeyRing changed)
    {
        changed = this;
        if (Find(fingerprint) is not { } key) return KeyChange.Unknown;
        if (key == Primary) return KeyChange.Unchanged;
        changed = new KeyRing(_keys.Remove(key).Insert(0, key));
        return KeyChange.Done;
    }

    /// <summary>Tries to create a ring without this key. The primary key can't be removed.</summary>
    public KeyChange Without(string fingerprint, out KeyRing changed)
    {
        changed = this;
        if (Find(fingerprint) is not { } key) return KeyChange.Unchanged;
        if (key == Primary) return KeyChange.IsPrimary;
        changed = new KeyRing(_keys.Remove(key));
        return KeyChange.Done;
    }
}

/// <summary>The result of an attempt to change a key ring. The ring differs only after <see cref="Done"/>.</summary>
internal enum KeyChange
{
    /// <summary>The ring was changed.</summary>
    Done,

    /// <summary>The ring was already in the requested state.</summary>
    Unchanged,

    /// <summary>The ring already has the maximum number of keys.</summary>
    Full,

    /// <summary>
    /// Another key in the ring has the same packet ID. This happens for one key in 255, and the remedy is to generate another key.
    /// </summary>
    IdTaken,

    /// <summary>The ring has no such key.</summary>
    Unknown,

    /// <summary>The key is the primary key. Another key must become the primary before this one can be removed.</summary>
    IsPrimary,
}
