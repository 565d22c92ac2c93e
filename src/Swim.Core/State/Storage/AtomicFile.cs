using Swim.Core.Primitives;

namespace Swim.Core.Storage;

/// <summary>
/// Small files that are replaced whole: after a crash a reader sees the old bytes or the new ones, never a mixture. For the node's
/// identity, its boot epoch, the peers it knew.
/// </summary>
public static class AtomicFile
{
    /// <summary>The largest file that is read, in bytes: 4 MiB, room for the most members there may be.</summary>
    public const int BytesMax = 4 << 20;

    private const string TemporarySuffix = ".tmp";

    /// <summary>
    /// Makes <paramref name="bytes"/>, at most <see cref="BytesMax"/>, the durable content of <paramref name="name"/>. After a <see cref="DiskFullException"/> it is as it was.
    /// Where it <paramref name="keepsRoom"/>, the room for the next content of this length stays taken, so that it can be written on a full disk too.
    /// </summary>
    public static void Write(IDisk disk, string name, ReadOnlySpan<byte> bytes, bool keepsRoom = false)
    {
        Invariant.Holds(bytes.Length <= BytesMax, "an atomic file is small");
        var temporary = TemporaryOf(name);
        using (var file = Begin(disk, temporary, bytes.Length))
        {
            file.Write(0, bytes);
            file.SyncData();
        }

        disk.Rename(temporary, name);
        disk.SyncDirectory();
        if (keepsRoom) KeepRoom(disk, temporary, bytes.Length);
    }

    /// <summary>The name under which the next content of <paramref name="name"/> is written.</summary>
    public static string TemporaryOf(string name) => name + TemporarySuffix;

    // One that is there was left by a crash, or keeps the room.
    private static IDiskFile Begin(IDisk disk, string temporary, int length)
    {
        if (!disk.List().Contains(temporary)) return disk.Create(temporary, length);
        var file = disk.Open(temporary);
        if (file.Length == length) return file;
        file.Dispose();
        disk.Delete(temporary);
        return disk.Create(temporary, length);
    }

    private static void KeepRoom(IDisk disk, string temporary, int length)
    {
        try
        {
            disk.Create(temporary, length).Dispose();
        }
        catch (DiskFullException)
        {
            // The room that the content before had was taken at this moment: the next write asks for some.
        }
    }

    /// <summary>The content of <paramref name="name"/>, or null when there is no such file. Throws <see cref="DiskException"/> when it is too large.</summary>
    public static byte[]? TryRead(IDisk disk, string name)
    {
        if (!disk.List().Contains(name)) return null;
        using var file = disk.Open(name);
        if (file.Length > BytesMax) throw new DiskException($"{name} is larger than {BytesMax} bytes.");
        var bytes = new byte[file.Length];
        var read = file.Read(0, bytes);
        return bytes[..read];
    }
}
