using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;

namespace Swim.Node.Platform;

/// <summary>Windows: <see cref="WindowsFiles"/>, a <see cref="SteeredClock"/>, and programs in job objects.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsPlatform : IPlatform
{
    private const int SIO_UDP_CONNRESET = unchecked((int)0x9800000C), SIO_TCP_INITIAL_RTO = unchecked((int)0x98000011);

    // TCP_INITIAL_RTO_PARAMETERS: two bytes that leave the round-trip time as it is, one for "no SYN is sent again", and padding.
    private static readonly byte[] OneSyn = [0xFF, 0xFF, 0xFE, 0];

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

    // The performance counter goes on while the machine sleeps.
    private static long CounterMs => Stopwatch.GetElapsedTime(0).Ticks / TimeSpan.TicksPerMillisecond;

    public void SyncData(SafeFileHandle file, string name) => WindowsFiles.SyncData(file, name);

    public void SyncDirectory(string path) => WindowsFiles.SyncDirectory(path);

    public IDisposable? TryLock(string path) => WindowsFiles.TryLock(path);

    public SafeFileHandle OpenFile(string path) => WindowsFiles.Open(path);

    public FileStream OpenPrivate(string path, FileMode mode) => OwnerOnly.OpenFile(path, mode);

    public void CreatePrivateDirectory(string path) => OwnerOnly.CreateDirectory(path);

    public void Rename(string from, string to) => WindowsFiles.Rename(from, to);

    public void Delete(string path) => WindowsFiles.Delete(path);

    public bool IsDiskFull(Exception failure) => WindowsErrors.IsDiskFull(failure);

    public long FreeBytesOf(string directory) => WindowsFiles.FreeBytesOf(directory);

    // Otherwise each packet to a port where nothing listens fails a later receive.
    public void PrepareDatagrams(Socket socket) => socket.IOControl(SIO_UDP_CONNRESET, new byte[sizeof(int)], null);

    public void PrepareProbe(Socket socket)
    {
        try
        {
            socket.IOControl(SIO_TCP_INITIAL_RTO, OneSyn, null);
        }
        catch (SocketException)
        {
            // An older system tries for two seconds, and the member is found dead by its silence.
        }
    }

    public X509Certificate2 ForHandshakes(X509Certificate2 certificate) => StoredKey.Reload(certificate);

    public void Discard(X509Certificate2 certificate) => certificate.Dispose();

    public IRunningProgram Start(ProcessStartInfo program) => new JobProgram(program);
}
