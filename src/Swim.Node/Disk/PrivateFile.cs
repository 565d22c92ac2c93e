using System.Text;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>
/// Writes files that contain secrets, such as keys and tokens. Only the owner can read such a file, from the moment that it is created.
/// </summary>
internal static class PrivateFile
{
    /// <summary>Opens a file for unbuffered writing.</summary>
    public static FileStream Open(string path, FileMode mode) => HostPlatform.Current.OpenPrivate(path, mode);

    /// <summary>Flushes the file's data to disk.</summary>
    /// <exception cref="Swim.Core.State.DiskException">The disk has failed, or is full.</exception>
    public static void Sync(FileStream file) => HostPlatform.Current.SyncData(file.SafeFileHandle, file.Name);

    /// <summary>Renames a closed file, replacing any file at the destination, and makes the change durable.</summary>
    public static void Rename(string from, string to)
    {
        HostPlatform.Current.Rename(from, to);
        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(to))!);
    }

    /// <summary>Replaces a file's content atomically. A reader finds either the old text or the new text, even after a crash.</summary>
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
