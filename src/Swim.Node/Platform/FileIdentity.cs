using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swim.Node.Platform;

/// <summary>
/// The device and inode of a file on Linux, or null where they cannot be read. It does not ask for the file's times, as .NET does, since
/// that makes the kernel update the inode at the next write.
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

    // These offsets of struct statx are the same on all architectures. The device is its major and its minor number together.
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
