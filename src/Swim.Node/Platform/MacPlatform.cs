using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using Swim.Core.Storage;

namespace Swim.Node.Platform;

/// <summary>
/// macOS: <c>F_FULLFSYNC</c>, <c>flock</c> and <c>CLOCK_MONOTONIC</c>. <c>open</c> and <c>fcntl</c> get only their two fixed arguments:
/// Apple's processors expect a third one on the stack, where .NET does not put it.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class MacPlatform : IPlatform
{
    // Unlike the clock of that name on Linux, it goes on while the machine sleeps.
    private const int CLOCK_MONOTONIC = 6;
    private const int EINVAL = 22, ENOTTY = 25, EWOULDBLOCK = 35, ENOTSUP = 45, EDQUOT = 69, EOPNOTSUPP = 102;
    private const int O_CLOEXEC = 0x1000000, F_FULLFSYNC = 51;

    public string Name => "macOS";

    public bool IsForProduction => false;

    public long BootMs => PosixClock.ReadMs(CLOCK_MONOTONIC);

    public bool HasExactFileNames => false;

    public void SyncData(SafeFileHandle file, string name) => Libc.Sync(() => SyncFully(file), $"sync {name}");

    public void SyncDirectory(string path)
    {
        using var directory = Open(path, Libc.O_RDONLY | O_CLOEXEC);
        if (directory.IsInvalid) throw new DiskException(SystemError.Describe($"open directory {path}"));
        Libc.Sync(() => SyncFully(directory), $"sync directory {path}");
    }

    // .NET takes the same lock on a file that is not shared. It is taken again, since .NET can be told not to, and ignores most failures.
    public IDisposable? TryLock(string path)
    {
        try
        {
            return Libc.TryLock(File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None), path, EWOULDBLOCK);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.HResult == EWOULDBLOCK ? null : throw new DiskException($"open {path}: {failure.Message}", failure);
        }
    }

    public SafeFileHandle OpenFile(string path) => UnixFiles.Open(path);

    public FileStream OpenPrivate(string path, FileMode mode) => UnixFiles.OpenPrivate(path, mode);

    public void CreatePrivateDirectory(string path) => UnixFiles.CreatePrivateDirectory(path);

    public void Rename(string from, string to) => File.Move(from, to, overwrite: true);

    public void Delete(string path) => File.Delete(path);

    public bool IsDiskFull(Exception failure) => failure.HResult is Libc.ENOSPC or EDQUOT;

    public long FreeBytesOf(string directory) => UnixFiles.FreeBytesOf(directory);

    // Disposing of a UDP socket cannot end a receive that waits in this kernel. Once a socket was non-blocking, .NET does the waiting.
    public void PrepareDatagrams(Socket socket)
    {
        socket.Blocking = false;
        socket.Blocking = true;
    }

    public void PrepareProbe(Socket socket)
    {
        // It is so by itself.
    }

    public X509Certificate2 ForHandshakes(X509Certificate2 certificate) => StoredKey.Reload(certificate);

    public void Discard(X509Certificate2 certificate) => certificate.Dispose();

    public IRunningProgram Start(ProcessStartInfo program) => new ProcessTree(Process.Start(program)!);

    // fsync leaves the data in the drive's cache. It serves only where the file system has nothing better, never after a failure.
    private static int SyncFully(SafeFileHandle file)
    {
        if (ControlFile(file, F_FULLFSYNC) != -1) return 0;
        return Marshal.GetLastPInvokeError() is ENOTSUP or EOPNOTSUPP or ENOTTY or EINVAL ? Libc.FSync(file) : -1;
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int ControlFile(SafeFileHandle file, int command);
}
