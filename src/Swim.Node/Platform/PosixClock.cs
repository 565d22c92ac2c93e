using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>The numbered clocks of Linux and macOS.</summary>
internal static unsafe class PosixClock
{
    // Looked up in the whole process, as the runtime's own clocks are. An import from libc would pass by a preloaded library such as
    // libfaketime, and this clock would then run at another rate than the others of the process.
    private static readonly delegate* unmanaged<int, TimeSpec*, int> GetTime =
        (delegate* unmanaged<int, TimeSpec*, int>)NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "clock_gettime");

    public static long ReadMs(int clock)
    {
        TimeSpec time;
        if (GetTime(clock, &time) == 0) return (time.Seconds * 1_000) + (time.Nanoseconds / 1_000_000);
        throw new InvalidOperationException($"clock_gettime: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastSystemError())}");
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly struct TimeSpec
    {
        public readonly long Seconds;
        public readonly long Nanoseconds;
    }
}
