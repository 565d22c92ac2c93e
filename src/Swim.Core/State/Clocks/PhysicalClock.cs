using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Supplies the physical part of the hybrid logical clock, in milliseconds since 1970. The time starts at the wall clock's value and then
/// advances with the time since boot (including suspension), so a wall clock that is set incorrectly doesn't affect timestamps.
/// </summary>
/// <remarks>
/// A step of the wall clock by more than <see cref="StepMs"/> takes effect only when the caller, which first checks with the other nodes,
/// calls <see cref="Follow"/> or <see cref="StepBack"/>. The class reads no clock itself, and isn't thread-safe.
/// </remarks>
/// <param name="wallMs">The wall-clock time at startup.</param>
/// <param name="bootMs">The time since boot at startup.</param>
internal sealed class PhysicalClock(long wallMs, long bootMs)
{
    /// <summary>
    /// The difference above which the wall clock counts as having stepped: 500 ms. A smaller difference is a gradual adjustment (slewing),
    /// and is ignored unless it corrects a clock that is off.
    /// </summary>
    public const long StepMs = 500;

    // This clock's time minus the time since boot.
    private long _offsetMs = wallMs - bootMs;

    // True while a backward step has been applied only in part.
    private bool _isSlewing;

    /// <summary>Returns this clock's time for the given time since boot.</summary>
    public long Read(long bootMs) => bootMs + _offsetMs;

    /// <summary>Returns how far the wall clock has stepped ahead of this clock, or 0 if it hasn't stepped.</summary>
    public long SteppedMs(long wallMs, long bootMs) => wallMs - Read(bootMs) is > StepMs and var ahead ? ahead : 0;

    /// <summary>
    /// Adopts a forward step of the wall clock. Does nothing if the step has been reverted in the meantime, or is backward.
    /// </summary>
    public void Follow(long wallMs, long bootMs)
    {
        var steppedMs = SteppedMs(wallMs, bootMs);
        _offsetMs += steppedMs;
        if (steppedMs > 0) _isSlewing = false;
    }

    /// <summary>
    /// Returns how far the wall clock has been set back behind this clock, or 0 if it hasn't. After a part of a backward step has been
    /// applied, the remainder is reported however small it is.
    /// </summary>
    internal long SetBackMs(long wallMs, long bootMs)
    {
        var behindMs = Read(bootMs) - wallMs;
        return behindMs > (_isSlewing ? 0 : StepMs) ? behindMs : 0;
    }

    /// <summary>Applies up to <paramref name="maxMs"/> of a backward step of the wall clock.</summary>
    internal void StepBack(long wallMs, long bootMs, long maxMs)
    {
        var behindMs = SetBackMs(wallMs, bootMs);
        _offsetMs -= Math.Min(behindMs, maxMs);
        _isSlewing = behindMs > maxMs;
    }

    /// <summary>
    /// Moves this clock forward until it is <paramref name="aheadMs"/> ahead of the wall clock, and treats that lead as the remainder of a
    /// backward step. A node that starts while the other nodes are still slewing back uses this method to match their time.
    /// </summary>
    internal void JoinSlew(long wallMs, long bootMs, long aheadMs)
    {
        _offsetMs = Math.Max(_offsetMs, wallMs + aheadMs - bootMs);
        _isSlewing = true;
    }

    /// <summary>Adopts the wall clock's time if the difference is too small to count as a step.</summary>
    internal void FollowDrift(long wallMs, long bootMs) => _offsetMs += DriftMs(wallMs, bootMs);

    /// <summary>Creates the time of an input, including any step of the wall clock that this clock hasn't followed.</summary>
    internal Now NowAt(long ticks, long wallMs, long bootMs) => new(ticks, Read(bootMs))
    {
        SteppedMs = SteppedMs(wallMs, bootMs),
        SetBackMs = SetBackMs(wallMs, bootMs),
        DriftMs = DriftMs(wallMs, bootMs),
    };

    private long DriftMs(long wallMs, long bootMs) =>
        SteppedMs(wallMs, bootMs) == 0 && SetBackMs(wallMs, bootMs) == 0 ? wallMs - Read(bootMs) : 0;
}
