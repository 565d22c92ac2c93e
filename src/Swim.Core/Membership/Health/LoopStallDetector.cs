using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Detects that the membership loop has stalled, as in a suspended process or a long garbage collection. Acks may then be waiting unread,
/// so their absence must not count against peers. The protocol period's timer is always pending, so any input that arrives well after its
/// due time reveals a stall.
/// </summary>
internal sealed class LoopStallDetector(TimeSpan tolerance)
{
    private long? _nextPeriodTicks;
    private long? _lastStallTicks;

    /// <summary>Records that the next period timer is due at <paramref name="dueTicks"/>.</summary>
    public void Expect(long dueTicks) => _nextPeriodTicks = dueTicks;

    /// <summary>
    /// Returns how late the loop is if this is the first input to show a stall, or else zero. Call it at the start of every input.
    /// </summary>
    public TimeSpan Observe(Now now)
    {
        if (_nextPeriodTicks is not { } expected || now.Since(expected) <= tolerance) return TimeSpan.Zero;
        var isNew = _lastStallTicks is not { } lastStall || lastStall < expected;
        _lastStallTicks = now.Ticks;
        return isNew ? now.Since(expected) : TimeSpan.Zero;
    }

    /// <summary>Records a stall that was detected in another way, such as by a clock jump.</summary>
    public void Interrupt(Now now) => _lastStallTicks = now.Ticks;

    /// <summary>
    /// Returns true if the loop has stalled after <paramref name="ticks"/>, so that timeouts that started then prove nothing.
    /// </summary>
    public bool WasInterruptedSince(long ticks) => _lastStallTicks > ticks;
}
