using Swim.Core.State;

namespace Swim.Node.Encryption;

/// <summary>
/// Changes a node's cluster keys while the node runs. It updates the packet cipher, and saves the keys file so that the change survives a
/// restart. This class is thread-safe.
/// </summary>
internal sealed class KeyRingUpdater(AesGcmPacketCipher cipher, string? file, Action<KeyRing, bool> onChanged)
{
    private readonly Lock _gate = new();

    // Null if the keys come from configuration, which the node can't change.
    private readonly string? _path = file is null ? null : Path.GetFullPath(file);

    /// <summary>An operation on a key ring, such as the methods of <see cref="KeyRing"/> that add, select or remove a key.</summary>
    public delegate KeyChange RingChange(KeyRing ring, out KeyRing changed);

    /// <summary>The keys in use.</summary>
    public KeyRing Ring => cipher.Ring;

    /// <summary>
    /// False if the last attempt to write the keys file failed, in which case a restart would revert to the keys in the file.
    /// </summary>
    public bool IsSaved { get; private set; } = true;

    /// <summary>Applies a change. The new keys take effect even if they can't be saved, because the other nodes use them too.</summary>
    public KeyChange Change(RingChange change)
    {
        lock (_gate)
        {
            var outcome = change(cipher.Ring, out var ring);
            // If the keys are unchanged but the last save failed, save again. The disk may have free space by now.
            if (outcome != KeyChange.Done && (outcome != KeyChange.Unchanged || IsSaved)) return outcome;
            IsSaved = TrySave(ring);
            cipher.Ring = ring;
            onChanged(ring, IsSaved);
            return outcome;
        }
    }

    private bool TrySave(KeyRing ring)
    {
        if (_path is null) return false;
        try
        {
            KeysFile.Write(_path, ring);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or DiskException)
        {
            return false;
        }
    }
}
