using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using Swim.Core.State;

namespace Swim.Node.Platform;

/// <summary>
/// The Linux implementation of <c>IPlatform</c>. It uses <c>fdatasync</c>, <c>flock</c> and <c>CLOCK_BOOTTIME</c>, and tracks the
/// descendants of child processes with a <c>ProcessMark</c>.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class LinuxPlatform : IPlatform
{
    private const int CLOCK_BOOTTIME = 7;
    private const int EWOULDBLOCK = 11, EDQUOT = 122;
    private const int O_RDWR = 2, O_CREAT = 0x40, O_CLOEXEC = 0x80000;
    private const int OwnerMayReadAndWrite = 0x180;

    public string Name => "Linux";

    public bool IsForProduction => true;

    public long BootMs => PosixClock.ReadMs(CLOCK_BOOTTIME);

    public bool HasExactFileNames => true;

    public void SyncData(SafeFileHandle file, string name) => Libc.Sync(() => FdataSync(file), $"fdatasync {name}");

    public void SyncDirectory(string path)
    {
        using var directory = Open(path, Libc.O_RDONLY | O_CLOEXEC, 0);
        if (directory.IsInvalid) throw new DiskException(SystemError.Describe($"open directory {path}"));
        Libc.Sync(() => Libc.FSync(directory), $"fsync directory {path}");
    }

    public IDisposable? TryLock(string path)
    {
        var file = Open(path, O_RDWR | O_CREAT | O_CLOEXEC, OwnerMayReadAndWrite);
        if (file.IsInvalid) throw new DiskException(SystemError.Describe($"open {path}"));
        return Libc.TryLock(file, path, EWOULDBLOCK);
    }

    public SafeFileHandle OpenFile(string path) => UnixFiles.Open(path);

    public FileStream OpenPrivate(string path, FileMode mode) => UnixFiles.OpenPrivate(path, mode);

    public void CreatePrivateDirectory(string path) => UnixFiles.CreatePrivateDirectory(path);

    public void Rename(string from, string to) => File.Move(from, to, overwrite: true);

    public void Delete(string path) => File.Delete(path);

    // On Unix, an exception's HResult is the error number.
    public bool IsDiskFull(Exception failure) => failure.HResult is Libc.ENOSPC or EDQUOT;

    public long FreeBytesOf(string directory) => UnixFiles.FreeBytesOf(directory);

    public void ConfigureUdpSocket(Socket socket)
    {
        // The default behavior is already correct.
    }

    public void ConfigureProbeSocket(Socket socket)
    {
        // The default behavior is already correct.
    }

    public X509Certificate2 PrepareCertificate(X509Certificate2 certificate) => certificate;

    public void ReleaseCertificate(X509Certificate2 certificate)
    {
        // The certificate's key exists only in memory, so there is nothing to remove.
    }

    public IRunningProgram Start(ProcessStartInfo program) => new MarkedProgram(program);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FdataSync(SafeFileHandle file);
}
