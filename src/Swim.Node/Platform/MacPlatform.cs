using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using Swim.Core.State;

namespace Swim.Node.Platform;

/// <summary>
/// The macOS implementation of <c>IPlatform</c>. It uses <c>F_FULLFSYNC</c>, <c>flock</c> and <c>CLOCK_MONOTONIC</c>. The variadic
/// functions <c>open</c> and <c>fcntl</c> are called with only their two fixed arguments, because Apple silicon expects a third argument on
/// the stack, where .NET doesn't put it.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class MacPlatform : IPlatform
{
    // Unlike the Linux clock with the same name, this clock continues while the machine sleeps.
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

    // .NET takes the same lock for FileShare.None. It is taken again here, because that behavior can be turned off, and .NET ignores most
    // failures.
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

    // On macOS, disposing of a UDP socket doesn't interrupt a receive that is blocked in the kernel. Once a socket has been non-blocking,
    // .NET emulates blocking itself, and can interrupt it.
    public void ConfigureUdpSocket(Socket socket)
    {
        socket.Blocking = false;
        socket.Blocking = true;
    }

    public void ConfigureProbeSocket(Socket socket)
    {
        // The default behavior is already correct.
    }

    public X509Certificate2 PrepareCertificate(X509Certificate2 certificate) => StoredKey.Reload(certificate);

    public void ReleaseCertificate(X509Certificate2 certificate) => certificate.Dispose();

    public IRunningProgram Start(ProcessStartInfo program) => new ProcessTree(Process.Start(program)!);

    // On macOS, fsync leaves the data in the drive's cache. It is a fallback only if the file system doesn't support F_FULLFSYNC, and never
    // after that has failed.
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
