using System.Text;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>Files that only their owner can read, from their first moment.</summary>
internal static class PrivateFile
{
    /// <summary>For writing, without a buffer.</summary>
    public static FileStream Open(string path, FileMode mode)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.Write, Share = FileShare.ReadWrite, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(path, options);
    }

    /// <summary>A reader finds the old text or the new one, also after a crash.</summary>
    public static void Replace(string path, string text)
    {
        var temporary = path + ".new";
        File.Delete(temporary);
        using (var file = Open(temporary, FileMode.CreateNew))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
            file.Flush(flushToDisk: true);
        }

        File.Move(temporary, path, overwrite: true);
        if (OperatingSystem.IsLinux()) Libc.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }
}
