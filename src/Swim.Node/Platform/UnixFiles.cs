using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Swim.Node.Platform;

/// <summary>The file operations that Linux and macOS share.</summary>
[UnsupportedOSPlatform("windows")]
internal static class UnixFiles
{
    private const UnixFileMode OwnerMayReadAndWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static SafeFileHandle Open(string path) => File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);

    public static FileStream OpenPrivate(string path, FileMode mode) => new(path, new FileStreamOptions
    {
        Mode = mode,
        Access = FileAccess.Write,
        Share = FileShare.ReadWrite,
        BufferSize = 0,
        UnixCreateMode = OwnerMayReadAndWrite,
    });

    public static void CreatePrivateDirectory(string path) =>
        Directory.CreateDirectory(path, OwnerMayReadAndWrite | UnixFileMode.UserExecute);

    public static long FreeBytesOf(string directory) => new DriveInfo(directory).AvailableFreeSpace;
}
