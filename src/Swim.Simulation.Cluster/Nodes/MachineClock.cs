using Swim.Core.Primitives;

namespace Swim.Simulation.Nodes;

/// <summary>
/// The hardware clocks of a simulated machine, as functions of virtual time. The boot clock can drift. The wall clock drifts with it, and
/// can also be set to a wrong time.
/// </summary>
internal sealed class MachineClock(TimeSpan skew)
{
    // The time at which every run starts, 2026-01-01 UTC, in Unix milliseconds.
    private const long StartUnixMs = 1_767_225_600_000;
    private const long Million = 1_000_000;

    private long _driftFromTicks;
    private long _driftedTicks;

    /// <summary>
    /// How far the wall clock has been set ahead, in addition to the node's small fixed skew. A negative value sets it back.
    /// </summary>
    public TimeSpan Ahead { get; set; }

    /// <summary>How far the wall clock has been stepped, in addition to <see cref="Ahead"/>.</summary>
    public TimeSpan Step { get; set; }

    /// <summary>How much too fast the clocks run, in parts per million.</summary>
    public long DriftPpm { get; private set; }

    /// <summary>Changes the drift rate from now on, and keeps the drift that has accumulated.</summary>
    public void SetDrift(long nowTicks, long ppm)
    {
        _driftedTicks = AccumulatedDriftTicks(nowTicks);
        (_driftFromTicks, DriftPpm) = (nowTicks, ppm);
    }

    /// <summary>Returns the milliseconds since the machine started.</summary>
    public long BootMs(long nowTicks) => (nowTicks + AccumulatedDriftTicks(nowTicks)) / Now.TicksPerMs;

    /// <summary>Returns the wall clock's time in Unix milliseconds.</summary>
    public long WallMs(long nowTicks) =>
        StartUnixMs + ((nowTicks + AccumulatedDriftTicks(nowTicks) + skew.Ticks + Ahead.Ticks + Step.Ticks) / Now.TicksPerMs);

    /// <summary>Returns the time that a correct clock would show, in Unix milliseconds.</summary>
    public static long TrueMs(long nowTicks) => StartUnixMs + (nowTicks / Now.TicksPerMs);

    private long AccumulatedDriftTicks(long nowTicks) => _driftedTicks + ((nowTicks - _driftFromTicks) / Million * DriftPpm);
}
