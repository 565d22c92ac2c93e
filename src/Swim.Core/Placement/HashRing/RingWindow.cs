using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Decides when the hash ring is rebuilt after members have joined or left. It debounces the changes, so that many changes within a second
/// cause only one new ring and one handoff. It also waits until other nodes compute the same ring. Whether a member is up isn't part of the
/// ring, so failures take effect without this delay. See docs/internals/state.md.
/// </summary>
/// <param name="quiet">The time without a further change after which an agreed ring is applied. Zero applies it immediately.</param>
/// <param name="longest">The time since the first change after which an agreed ring is applied, even if changes continue.</param>
/// <param name="alone">The time since the first change after which the ring is applied, even if other nodes don't agree.</param>
internal sealed class RingWindow(TimeSpan quiet, TimeSpan longest, TimeSpan alone)
{
    private RingMember[]? _inUse;
    private RingMember[] _pending = [];
    private long _firstChangeTicks;
    private long _lastChangeTicks;
    private bool _hasPendingChange;
    private bool _isAgreed;

    /// <summary>Gets the number of rings that have been applied, including the first.</summary>
    public int Rounds { get; private set; }

    /// <summary>Gets the number of rings that were applied without agreement, because the wait for other nodes timed out.</summary>
    public int RoundsAlone { get; private set; }

    /// <summary>Gets a value indicating whether the current members form a different ring than the ring in use.</summary>
    public bool Waits => _hasPendingChange;

    /// <summary>
    /// Updates the ring in use if a change is due, and returns its members. <c>wanted</c> lists the current members, and <c>isAgreed</c>
    /// says whether other nodes compute the same ring from them. If <paramref name="atOnce"/> is true, a change is applied without waiting.
    /// </summary>
    public RingMember[] Follow(Now now, RingMember[] wanted, bool isAgreed, bool atOnce)
    {
        if (_inUse is not null && wanted.AsSpan().SequenceEqual(_inUse))
        {
            _hasPendingChange = false;
            return _inUse;
        }

        if (!_hasPendingChange) _firstChangeTicks = now.Ticks;
        if (!_hasPendingChange || !wanted.AsSpan().SequenceEqual(_pending)) _lastChangeTicks = now.Ticks;
        (_pending, _isAgreed, _hasPendingChange) = (wanted, isAgreed, true);
        if (atOnce || _inUse is null) return Apply(wanted);
        if (!IsDue(now)) return _inUse;
        if (!isAgreed) RoundsAlone++;
        return Apply(wanted);
    }

    /// <summary>Returns true if a pending change has waited long enough to be applied.</summary>
    public bool IsDue(Now now) =>
        _hasPendingChange && (_isAgreed
            ? now.Since(_lastChangeTicks) >= quiet || now.Since(_firstChangeTicks) >= longest
            : now.Since(_firstChangeTicks) >= alone);

    private RingMember[] Apply(RingMember[] members)
    {
        _hasPendingChange = false;
        Rounds++;
        return _inUse = members;
    }
}
