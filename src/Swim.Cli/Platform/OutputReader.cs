using System.Runtime.InteropServices;

namespace Swim.Cli.Platform;

/// <summary>Whoever reads what this program writes into a pipe, as <c>grep -m1</c> and <c>head</c> do until they have had enough.</summary>
internal static partial class OutputReader
{
    private const int StandardOutput = 1;

    /// <summary>Cancelled once there is nobody any more who could read standard output; never where that is a file.</summary>
    public static CancellationToken Gone()
    {
        var gone = new CancellationTokenSource();
        new Thread(() =>
        {
            // No event is asked for: an error and the end of the other side are told anyway. A signal interrupts the call.
            var output = new PollRequest { File = StandardOutput };
            while (Poll(ref output, 1, Timeout.Infinite) <= 0)
            {
            }

            gone.Cancel();
        })
        { IsBackground = true }.Start();
        return gone.Token;
    }

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollRequest requests, nuint count, int timeoutMs);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollRequest
    {
        public int File;
        public short Events;
        public short Happened;
    }
}
