using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;

namespace Swim.Node.Platform;

/// <summary>
/// The Windows implementation of <c>IPlatform</c>. It uses <see cref="WindowsFiles"/>, a <see cref="SteeredClock"/>, and job objects for
/// child processes.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsPlatform : IPlatform
{
    private const int SIO_UDP_CONNRESET = unchecked((int)0x9800000C), SIO_TCP_INITIAL_RTO = unchecked((int)0x98000011);

    // A TCP_INITIAL_RTO_PARAMETERS structure: two bytes that keep the default round-trip time, one that turns off SYN retransmissions, and
    // padding.
    private static readonly byte[] NoSynRetransmissions = [0xFF, 0xFF, 0xFE, 0];

    private readonly Lock _gate = new();
    private readonly SteeredClock _clock = new(WallMs, CounterMs);

    public string Name => "Windows";

    public bool IsForProduction => false;

    public long BootMs
    {
        get
        {
            lock (_gate) return _clock.Read(WallMs, CounterMs);
        }
    }

    public bool HasExactFileNames => false;

    private static long WallMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    // The performance counter continues while the machine sleeps.
    private static long CounterMs => Stopwatch.GetElapsedTime(0).Ticks / TimeSpan.TicksPerMillisecond;

    public void SyncData(SafeFileHandle file, string name) => WindowsFiles.SyncData(file, name);

    public void SyncDirectory(string path) => WindowsFiles.SyncDirectory(path);

    public IDisposable? TryLock(string path) => WindowsFiles.TryLock(path);

    public SafeFileHandle OpenFile(string path) => WindowsFiles.Open(path);

    public FileStream OpenPrivate(string path, FileMode mode) => WindowsPrivateFiles.OpenFile(path, mode);

    public void CreatePrivateDirectory(string path) => WindowsPrivateFiles.CreateDirectory(path);

    public void Rename(string from, string to) => WindowsFiles.Rename(from, to);

    public void Delete(string path) => WindowsFiles.Delete(path);

    public bool IsDiskFull(Exception failure) => WindowsErrors.IsDiskFull(failure);

    public long FreeBytesOf(string directory) => WindowsFiles.FreeBytesOf(directory);

    // Otherwise, each packet that is sent to a closed port makes a later receive fail.
    public void ConfigureUdpSocket(Socket socket) => socket.IOControl(SIO_UDP_CONNRESET, new byte[sizeof(int)], null);

    public void ConfigureProbeSocket(Socket socket)
    {
        try
        {
            socket.IOControl(SIO_TCP_INITIAL_RTO, NoSynRetransmissions, null);
        }
        catch (SocketException)
        {
            // An older version of Windows retries for two seconds instead, and the member's failure is then detected by a timeout.
        }
    }

    public X509Certificate2 PrepareCertificate(X509Certificate2 certificate) => StoredKey.Reload(certificate);

    public void ReleaseCertificate(X509Certificate2 certificate) => certificate.Dispose();

    public IRunningProgram Start(ProcessStartInfo program) => new WindowsProgram(program);
}
