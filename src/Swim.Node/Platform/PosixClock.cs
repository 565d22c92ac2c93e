using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>Reads a POSIX clock by its ID with <c>clock_gettime</c>, on Linux and macOS.</summary>
internal static unsafe class PosixClock
{
    // The function is looked up in the whole process, as the runtime does for its own clocks. A direct import from libc would bypass a
    // preloaded library such as libfaketime, and this clock would then run at a different rate from the process's other clocks.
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
