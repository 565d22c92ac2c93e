using Swim.Core.Primitives;

namespace Swim.Core.Clocks;

/// <summary>Notices when the wall time moves against the monotonic time: the machine has slept, or a step was followed.</summary>
internal sealed class ClockJumps
{
    private long? _apartMs;

    /// <summary>How far it has jumped since the last jump, back where negative; 0 for up to <see cref="PhysicalClock.StepMs"/>.</summary>
    public long Take(Now now)
    {
        var apartMs = now.WallMs - (now.Ticks / Now.TicksPerMs);
        var jumpMs = apartMs - (_apartMs ??= apartMs);
        if (Math.Abs(jumpMs) <= PhysicalClock.StepMs) return 0;
        _apartMs = apartMs;
        return jumpMs;
    }
}
