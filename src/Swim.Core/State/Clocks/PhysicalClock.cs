using Swim.Core.Primitives;

namespace Swim.Core.Clocks;

/// <summary>
/// The physical part of the hybrid logical clock: milliseconds since 1970 that run with the time since boot, suspension included, from the
/// wall clock's value at the start. A step of the wall clock by more than <see cref="StepMs"/> is followed only on the word of who asked the
/// other nodes (<see cref="Follow"/>, <see cref="TakeBack"/>): a clock set wrong marks nothing.
/// Owned by one caller; it holds no clock itself.
/// </summary>
/// <param name="wallMs">The wall clock at the start.</param>
/// <param name="bootMs">The time since boot at the start.</param>
public sealed class PhysicalClock(long wallMs, long bootMs)
{
    /// <summary>A wall clock further ahead than this has stepped: 500 ms. What is less is slewing and left alone.</summary>
    public const long StepMs = 500;

    private long _offsetMs = wallMs - bootMs;
    private bool _isSlewing;

    /// <summary>The milliseconds for this reading of the time since boot.</summary>
    public long Read(long bootMs) => bootMs + _offsetMs;

    /// <summary>How far the wall clock has stepped ahead of them; 0 where it has not stepped.</summary>
    public long SteppedMs(long wallMs, long bootMs) => wallMs - Read(bootMs) is > StepMs and var ahead ? ahead : 0;

    /// <summary>Takes over a step forward; one that is gone by now is not followed, nor is any backward.</summary>
    public void Follow(long wallMs, long bootMs)
    {
        var steppedMs = SteppedMs(wallMs, bootMs);
        _offsetMs += steppedMs;
        if (steppedMs > 0) _isSlewing = false;
    }

    /// <summary>How far the wall clock was set back behind them. Once a part of a step is taken back, the rest counts however small.</summary>
    internal long SetBackMs(long wallMs, long bootMs)
    {
        var behindMs = Read(bootMs) - wallMs;
        return behindMs > (_isSlewing ? 0 : StepMs) ? behindMs : 0;
    }

    /// <summary>Takes over up to <paramref name="mostMs"/> of a step back.</summary>
    internal void TakeBack(long wallMs, long bootMs, long mostMs)
    {
        var behindMs = SetBackMs(wallMs, bootMs);
        _offsetMs -= Math.Min(behindMs, mostMs);
        _isSlewing = behindMs > mostMs;
    }

    /// <summary>Moves forward until it is so far ahead of the wall clock, which then counts as the rest of a step back.</summary>
    internal void JoinSlew(long wallMs, long bootMs, long aheadMs)
    {
        _offsetMs = Math.Max(_offsetMs, wallMs + aheadMs - bootMs);
        _isSlewing = true;
    }

    /// <summary>The time of an input, with the step that was not followed.</summary>
    internal Now NowAt(long ticks, long wallMs, long bootMs) =>
        new(ticks, Read(bootMs)) { SteppedMs = SteppedMs(wallMs, bootMs), SetBackMs = SetBackMs(wallMs, bootMs) };
}
