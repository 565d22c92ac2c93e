using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swim.Node.Platform;

/// <summary>
/// Identifies a file on Linux by its device and inode. The factory methods return null if those can't be read. They call <c>statx</c>
/// without requesting the file's times, unlike .NET, because that request makes the kernel update the inode on the next write.
/// </summary>
internal readonly partial record struct FileIdentity(ulong Device, ulong Inode)
{
    private const int AT_FDCWD = -100;
    private const int AT_EMPTY_PATH = 0x1000;
    private const uint STATX_INO = 0x100;

    // Old versions of musl have no statx.
    private static readonly bool IsAvailable =
        OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "statx", out _);

    public static FileIdentity? Of(SafeFileHandle file) => IsAvailable ? Read((int)file.DangerousGetHandle(), "", AT_EMPTY_PATH) : null;

    public static FileIdentity? Of(string path) => IsAvailable ? Read(AT_FDCWD, path, 0) : null;

    private static FileIdentity? Read(int descriptor, string path, int flags) =>
        Statx(descriptor, path, flags, STATX_INO, out var status) == 0 && (status.Mask & STATX_INO) != 0
            ? new FileIdentity(status.Device, status.Inode)
            : null;

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int descriptor, string path, int flags, uint mask, out Status status);

    // These offsets of struct statx are the same on all architectures. `Device` covers both the major and the minor number.
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(0)]
        public uint Mask;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(136)]
        public ulong Device;
    }
}
