using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Detects when the wall-clock time jumps relative to the monotonic time, which happens when the machine has slept or the node has followed
/// a step of the system clock. Components that convert wall-clock deadlines into monotonic timers use it to learn that those timers are
/// outdated.
/// </summary>
internal sealed class ClockJumpDetector
{
    // The wall-clock time minus the monotonic time, as of the first call or the last reported jump.
    private long? _baselineOffsetMs;

    /// <summary>
    /// Returns the size of the jump in milliseconds (negative for a backward jump), and reports each jump only once. Returns 0 if the
    /// clocks have moved apart by no more than <see cref="PhysicalClock.StepMs"/>.
    /// </summary>
    public long TakeJumpMs(Now now)
    {
        var offsetMs = now.WallMs - (now.Ticks / Now.TicksPerMs);
        var jumpMs = offsetMs - (_baselineOffsetMs ??= offsetMs);
        if (Math.Abs(jumpMs) <= PhysicalClock.StepMs) return 0;
        _baselineOffsetMs = offsetMs;
        return jumpMs;
    }
}
