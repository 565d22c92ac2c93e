using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Detects jumps of the wall clock relative to the monotonic clock between two membership inputs. A jump means that time may have passed
/// unnoticed, as when a machine was suspended while its monotonic clock stood still. Missing acks from that time must not count against
/// peers.
/// </summary>
internal sealed class WallClockJumpCheck(TimeSpan tolerance)
{
    private TimeSpan? _lastOffset;

    /// <summary>
    /// Returns how far the wall clock has jumped since the previous input, negative for a jump back, or zero if that is within the
    /// tolerance. Call it at the start of every input.
    /// </summary>
    public TimeSpan Observe(Now now)
    {
        var offset = new TimeSpan(now.WallMs * Now.TicksPerMs - now.Ticks);
        var jump = offset - (_lastOffset ?? offset);
        _lastOffset = offset;
        return jump.Duration() > tolerance ? jump : TimeSpan.Zero;
    }
}
