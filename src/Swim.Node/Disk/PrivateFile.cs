using System.Text;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>Files that only their owner can read, from their first moment.</summary>
internal static class PrivateFile
{
    /// <summary>For writing, without a buffer.</summary>
    public static FileStream Open(string path, FileMode mode) => HostPlatform.Current.OpenPrivate(path, mode);

    /// <summary>Makes the data of such a file durable.</summary>
    /// <exception cref="Swim.Core.Storage.DiskException">The medium has failed, or is full.</exception>
    public static void Sync(FileStream file) => HostPlatform.Current.SyncData(file.SafeFileHandle, file.Name);

    /// <summary>Puts a closed file in the place of another, durably.</summary>
    public static void Rename(string from, string to)
    {
        HostPlatform.Current.Rename(from, to);
        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(to))!);
    }

    /// <summary>A reader finds the old text or the new one, also after a crash.</summary>
    public static void Replace(string path, string text)
    {
        var temporary = path + ".new";
        HostPlatform.Current.Delete(temporary);
        using (var file = Open(temporary, FileMode.CreateNew))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
            file.Flush(flushToDisk: true);
        }

        Rename(temporary, path);
    }
}
