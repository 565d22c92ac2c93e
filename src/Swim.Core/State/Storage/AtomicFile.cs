using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Replaces small files atomically, by writing a temporary file and renaming it. After a crash, a reader sees either the old content or the
/// new content, never a mixture. A node uses it for files such as its identity, its epoch and its list of members.
/// </summary>
internal static class AtomicFile
{
    /// <summary>The maximum size of a file: 4 MiB, which is enough for the largest possible member list.</summary>
    public const int BytesMax = 4 << 20;

    private const string TemporarySuffix = ".tmp";

    /// <summary>
    /// Durably replaces the content of <paramref name="name"/> with at most <see cref="BytesMax"/> bytes. After a
    /// <see cref="DiskFullException"/>, the file is unchanged. If <paramref name="keepsRoom"/> is true, disk space stays reserved for the
    /// next content of the same length, so that it can be written even on a full disk.
    /// </summary>
    public static void Write(IDisk disk, string name, ReadOnlySpan<byte> bytes, bool keepsRoom = false)
    {
        Invariant.Holds(bytes.Length <= BytesMax, "an atomic file is small");
        var temporary = TemporaryOf(name);
        using (var file = OpenTemporary(disk, temporary, bytes.Length))
        {
            file.Write(0, bytes);
            file.SyncData();
        }

        disk.Rename(temporary, name);
        disk.SyncDirectory();
        if (keepsRoom) ReserveSpace(disk, temporary, bytes.Length);
    }

    /// <summary>Returns the name of the temporary file to which the next content of <paramref name="name"/> is written.</summary>
    public static string TemporaryOf(string name) => name + TemporarySuffix;

    // An existing temporary file was either left by a crash, or reserves disk space.
    private static IDiskFile OpenTemporary(IDisk disk, string temporary, int length)
    {
        if (!disk.List().Contains(temporary)) return disk.Create(temporary, length);
        var file = disk.Open(temporary);
        if (file.Length == length) return file;
        file.Dispose();
        disk.Delete(temporary);
        return disk.Create(temporary, length);
    }

    private static void ReserveSpace(IDisk disk, string temporary, int length)
    {
        try
        {
            disk.Create(temporary, length).Dispose();
        }
        catch (DiskFullException)
        {
            // Something else has just taken the space that the old content freed. The next write has to allocate its own.
        }
    }

    /// <summary>
    /// Returns the content of <paramref name="name"/>, or null if the file doesn't exist. Throws <see cref="DiskException"/> if the file is
    /// too large.
    /// </summary>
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
