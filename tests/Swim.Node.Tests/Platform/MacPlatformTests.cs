using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Swim.Core.State;
using Swim.Node.Platform;
using Xunit;

namespace Swim.Node.Tests.Platform;

/// <summary>What of it Linux can run too.</summary>
[UnsupportedOSPlatform("windows")]
[Trait("Needs", "Linux")]
public sealed class MacPlatformTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private readonly MacPlatform _platform = new();

    // Linux has no F_FULLFSYNC, and says so as a file system of macOS may.
    [Fact]
    public void A_file_is_synced_also_without_a_full_sync_and_a_failure_is_told()
    {
        using var file = File.OpenHandle(Path.GetTempFileName(), access: FileAccess.Write, options: FileOptions.DeleteOnClose);
        using var none = new Microsoft.Win32.SafeHandles.SafeFileHandle(int.MaxValue, ownsHandle: false);

        _platform.SyncData(file, "file");

        Assert.EndsWith("(error 9).", Assert.Throws<DiskSyncException>(() => _platform.SyncData(none, "none")).Message);
    }

    [Fact]
    public async Task A_receive_waits_for_a_packet_and_ends_with_its_socket()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        _platform.ConfigureUdpSocket(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Task<int> Receive() => Task.Factory.StartNew(() => socket.Receive(new byte[8]), TaskCreationOptions.LongRunning);

        var first = Receive();
        await Task.WhenAny(first, Task.Delay(100));
        socket.SendTo([1, 2, 3], socket.LocalEndPoint!);
        Assert.Equal(3, await first.WaitAsync(Patience));
        var second = Receive();
        await Task.WhenAny(second, Task.Delay(100));
        socket.Dispose();

        Assert.True(await Record.ExceptionAsync(() => second.WaitAsync(Patience)) is SocketException or ObjectDisposedException);
    }

    [Fact]
    public async Task A_program_is_killed_with_its_children()
    {
        var program = _platform.Start(new ProcessStartInfo("sh", ["-c", "sleep 300 & echo started; wait"]) { RedirectStandardOutput = true });
        using var process = program.Process;
        Assert.Equal("started", await process.StandardOutput.ReadLineAsync());

        program.Kill();

        // The child has the pipe too.
        Assert.Equal("", await process.StandardOutput.ReadToEndAsync().WaitAsync(Patience));
    }

    [Fact]
    public async Task A_program_is_asked_to_end_by_SIGTERM()
    {
        var program = _platform.Start(new ProcessStartInfo("sleep", "300"));
        using var process = program.Process;

        program.Terminate();

        await process.WaitForExitAsync().WaitAsync(Patience);
        Assert.Equal(128 + 15, process.ExitCode);
    }
}
