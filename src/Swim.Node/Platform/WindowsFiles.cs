using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using Swim.Core.State;

namespace Swim.Node.Platform;

/// <summary>The file operations on Windows: syncing, locking, renaming and deleting.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsFiles
{
    private const int FILE_ADD_FILE = 2, FILE_ADD_SUBDIRECTORY = 4, FILE_FLAG_BACKUP_SEMANTICS = 0x02000000;
    private const int MOVEFILE_REPLACE_EXISTING = 1, MOVEFILE_WRITE_THROUGH = 8;

    // One thread may delete a history file that another thread is still reading.
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    public static void SyncData(SafeFileHandle file, string name)
    {
        if (!FlushFileBuffers(file)) throw new DiskSyncException(SystemError.Describe($"flush {name}"));
    }

    public static void SyncDirectory(string path)
    {
        using var directory = OpenDirectory(path);
        if (FlushFileBuffers(directory)) return;
        var error = Marshal.GetLastPInvokeError();
        // Network shares don't support flushing a directory.
        if (error is WindowsErrors.InvalidFunction or WindowsErrors.NotSupported) return;
        throw new DiskSyncException(SystemError.Describe($"flush directory {path}", error));
    }

    /// <summary>
    /// Locks a file by opening it without write sharing. A program that only reads the file is therefore not mistaken for a node.
    /// </summary>
    public static IDisposable? TryLock(string path)
    {
        try
        {
            return File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (WindowsErrors.CodeOf(failure) == WindowsErrors.SharingViolation) return null;
            throw new DiskException($"open {path}: {failure.Message}", failure);
        }
    }

    public static SafeFileHandle Open(string path) =>
        WindowsErrors.RetryWhileBlocked(() => File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, Shared), Thread.Sleep);

    public static void Rename(string from, string to) => RetryWhileBlocked(() =>
    {
        if (!MoveFile(ToExtendedPath(from), ToExtendedPath(to), MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH))
            throw WindowsErrors.Of(Marshal.GetLastPInvokeError());
    });

    public static void Delete(string path) => RetryWhileBlocked(() => File.Delete(path));

    // DriveInfo supports only drive letters, and not shares or volumes that are mounted in a folder.
    public static long FreeBytesOf(string directory) =>
        GetDiskFreeSpace(ToExtendedPath(directory + '\\'), out var free, out _, out _)
            ? free
            : throw WindowsErrors.Of(Marshal.GetLastPInvokeError());

    // Flushing requires one of these two write permissions. In the root of a drive, ordinary users have only the second.
    private static SafeFileHandle OpenDirectory(string path)
    {
        var error = 0;
        foreach (var right in (ReadOnlySpan<int>)[FILE_ADD_FILE, FILE_ADD_SUBDIRECTORY])
        {
            var directory = CreateFile(ToExtendedPath(path), right, Shared, 0, FileMode.Open, FILE_FLAG_BACKUP_SEMANTICS, 0);
            if (!directory.IsInvalid) return directory;
            error = Marshal.GetLastPInvokeError();
            directory.Dispose();
        }

        throw new DiskException(SystemError.Describe($"open directory {path}", error));
    }

    private static void RetryWhileBlocked(Action operation) => WindowsErrors.RetryWhileBlocked(
        () =>
        {
            operation();
            return true;
        },
        Thread.Sleep);

    // Without this prefix, a path is limited to 259 characters.
    private static string ToExtendedPath(string path) => Path.GetFullPath(path) switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] device => device,
        ['\\', '\\', .. var share] => $@"\\?\UNC\{share}",
        var local => $@"\\?\{local}",
    };

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool FlushFileBuffers(SafeFileHandle file);

    [LibraryImport("kernel32", EntryPoint = "CreateFileW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial SafeFileHandle CreateFile(
        string path, int access, FileShare share, nint security, FileMode mode, int flags, nint template);

    [LibraryImport("kernel32", EntryPoint = "MoveFileExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool MoveFile(string from, string to, int flags);

    [LibraryImport("kernel32", EntryPoint = "GetDiskFreeSpaceExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetDiskFreeSpace(string directory, out long freeForUser, out long total, out long free);
}
