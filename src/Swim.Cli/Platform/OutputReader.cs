using System.Runtime.InteropServices;

namespace Swim.Cli.Platform;

/// <summary>Whoever reads what this program writes into a pipe, as <c>grep -m1</c> and <c>head</c> do until they have had enough.</summary>
internal static partial class OutputReader
{
    private const int StandardOutput = 1;
    private const short POLLOUT = 4, POLLERR = 8, POLLHUP = 0x10;
    private const int STD_OUTPUT_HANDLE = -11, FilePipeLocalInformation = 24, FILE_PIPE_CLOSING_STATE = 4;

    // Only Linux can be waited for.
    private static readonly TimeSpan AskPeriod = TimeSpan.FromMilliseconds(200);

    /// <summary>Cancelled once there is nobody any more who could read standard output; never where that is a file.</summary>
    public static CancellationToken Gone()
    {
        var gone = new CancellationTokenSource();
        new Thread(() =>
        {
            while (!IsGone()) Thread.Sleep(AskPeriod);
            gone.Cancel();
        })
        { IsBackground = true }.Start();
        return gone.Token;
    }

    private static bool IsGone() => OperatingSystem.IsWindows() ? IsGoneOnWindows() : OperatingSystem.IsMacOS() ? IsGoneOnMac() : WaitOnLinux();

    // No event is asked for: an error and the end of the other side are told anyway. A signal interrupts the call.
    private static bool WaitOnLinux()
    {
        var output = new PollRequest { File = StandardOutput };
        return Poll(ref output, 1, Timeout.Infinite) > 0;
    }

    // Here the end of the other side is told only beside an event that was asked for.
    private static bool IsGoneOnMac()
    {
        var output = new PollRequest { File = StandardOutput, Events = POLLOUT };
        return Poll(ref output, 1, 0) > 0 && (output.Happened & (POLLERR | POLLHUP)) != 0;
    }

    // The question fails for what is no pipe.
    private static bool IsGoneOnWindows() =>
        QueryFile(GetStdHandle(STD_OUTPUT_HANDLE), out _, out var pipe, Marshal.SizeOf<PipeFacts>(), FilePipeLocalInformation) == 0
        && pipe.State == FILE_PIPE_CLOSING_STATE;

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollRequest requests, nuint count, int timeoutMs);

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int which);

    [LibraryImport("ntdll", EntryPoint = "NtQueryInformationFile")]
    private static partial int QueryFile(nint file, out IoStatus status, out PipeFacts facts, int bytes, int kind);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollRequest
    {
        public int File;
        public short Events;
        public short Happened;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct IoStatus
    {
        public nint Status, Information;
    }

    // FILE_PIPE_LOCAL_INFORMATION
    [StructLayout(LayoutKind.Sequential)]
    private struct PipeFacts
    {
        public int Type, Configuration, InstancesMax, Instances, InboundQuota, ReadableBytes, OutboundQuota, WritableBytes, State, End;
    }
}
