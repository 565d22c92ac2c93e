using System.Runtime.InteropServices;

namespace Swim.Cli.Platform;

/// <summary>
/// Detects that the process at the other end of standard output has closed the pipe, as <c>head</c> and <c>grep -m1</c> do. The .NET
/// console stream ignores that, so a streaming command would otherwise run forever.
/// </summary>
internal static partial class ClosedPipeDetector
{
    private const int StandardOutput = 1;
    private const short POLLOUT = 4, POLLERR = 8, POLLHUP = 0x10;
    private const int STD_OUTPUT_HANDLE = -11, FilePipeLocalInformation = 24, FILE_PIPE_CLOSING_STATE = 4;

    // Linux supports a blocking wait. The other systems are polled.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// Returns a token that is cancelled when the reader of standard output has closed the pipe. If the output is a file, the token is
    /// never cancelled.
    /// </summary>
    public static CancellationToken StartWatching()
    {
        var closed = new CancellationTokenSource();
        new Thread(() =>
        {
            while (!IsClosed()) Thread.Sleep(PollInterval);
            closed.Cancel();
        })
        { IsBackground = true }.Start();
        return closed.Token;
    }

    private static bool IsClosed() =>
        OperatingSystem.IsWindows() ? IsClosedOnWindows() : OperatingSystem.IsMacOS() ? IsClosedOnMac() : WaitOnLinux();

    // No event is requested, because poll always reports errors and hang-ups. If a signal interrupts the call, the caller tries again.
    private static bool WaitOnLinux()
    {
        var output = new PollRequest { File = StandardOutput };
        return Poll(ref output, 1, Timeout.Infinite) > 0;
    }

    // macOS reports a hang-up only if some event was requested.
    private static bool IsClosedOnMac()
    {
        var output = new PollRequest { File = StandardOutput, Events = POLLOUT };
        return Poll(ref output, 1, 0) > 0 && (output.ReturnedEvents & (POLLERR | POLLHUP)) != 0;
    }

    // The query fails if the output isn't a pipe.
    private static bool IsClosedOnWindows() =>
        QueryFile(GetStdHandle(STD_OUTPUT_HANDLE), out _, out var pipe, Marshal.SizeOf<PipeInformation>(), FilePipeLocalInformation) == 0
        && pipe.State == FILE_PIPE_CLOSING_STATE;

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollRequest requests, nuint count, int timeoutMs);

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int which);

    [LibraryImport("ntdll", EntryPoint = "NtQueryInformationFile")]
    private static partial int QueryFile(nint file, out IoStatus status, out PipeInformation facts, int bytes, int kind);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollRequest
    {
        public int File;
        public short Events;
        public short ReturnedEvents;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct IoStatus
    {
        public nint Status, Information;
    }

    // FILE_PIPE_LOCAL_INFORMATION
    [StructLayout(LayoutKind.Sequential)]
    private struct PipeInformation
    {
        public int Type, Configuration, InstancesMax, Instances, InboundQuota, ReadableBytes, OutboundQuota, WritableBytes, State, End;
    }
}
