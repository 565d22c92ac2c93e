namespace Swim.Core.State;

/// <summary>
/// Preserves damaged files under names that the log doesn't use. They may be the only copy of data that an operator can still recover
/// manually. The copies stay until an operator deletes them.
/// </summary>
internal static class DamagedFileCopy
{
    private const string Prefix = "damaged-", TemporaryName = "damaged.tmp";
    private const int ChunkBytes = 1 << 20;

    /// <summary>Returns the name of a file's copy.</summary>
    public static string NameOf(string name) => Prefix + name;

    /// <summary>Returns true for the name of a preserved file.</summary>
    public static bool IsCopy(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Copies a file, unless a copy already exists. If the disk has no space for it, does nothing and returns false.</summary>
    public static bool Copy(IDisk disk, string name)
    {
        DeleteUnfinished(disk);
        if (disk.List().Contains(NameOf(name))) return true;
        try
        {
            CopyTo(disk, name, TemporaryName);
        }
        catch (DiskFullException)
        {
            DeleteUnfinished(disk);
            return false;
        }

        disk.Rename(TemporaryName, NameOf(name));
        disk.SyncDirectory();
        return true;
    }

    /// <summary>Preserves a file by renaming it instead of copying it.</summary>
    public static void Move(IDisk disk, string name) => disk.Rename(name, NameOf(name));

    private static void CopyTo(IDisk disk, string name, string copy)
    {
        using var source = disk.Open(name);
        using var destination = disk.Create(copy, 0);
        var chunk = new byte[(int)Math.Min(ChunkBytes, Math.Max(1, source.Length))];
        for (long offset = 0; source.Read(offset, chunk) is > 0 and var read; offset += read)
            destination.Write(offset, chunk.AsSpan(0, read));
        destination.SyncData();
    }

    private static void DeleteUnfinished(IDisk disk)
    {
        if (disk.List().Contains(TemporaryName)) disk.Delete(TemporaryName);
    }
}
