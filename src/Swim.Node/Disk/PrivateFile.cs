using System.Text;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>Files that only their owner can read, from their first moment.</summary>
internal static class PrivateFile
{
    /// <summary>For writing, without a buffer.</summary>
    public static FileStream Open(string path, FileMode mode) => HostPlatform.Current.OpenPrivate(path, mode);

    public static void Sync(FileStream file) => file.Flush(flushToDisk: true);

    public static void Rename(string from, string to) => File.Move(from, to, overwrite: true);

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

        HostPlatform.Current.Rename(temporary, path);
        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }
}
