using Swim.Core.Primitives;

namespace Swim.Core.Ring;

/// <summary>
/// When the ring follows the members: not with each that comes or goes, but once no more did for a while, so that many changes within a second are one ring
/// and one hand-over; and only to members of which others make the same ring. Who is up, and so who acts, is no part of the ring and waits for nothing. Design: docs/internals/state.md.
/// </summary>
/// <param name="quiet">After so long without a further change the ring follows; zero: at once.</param>
/// <param name="longest">After so long since the first change it follows even where changes go on.</param>
/// <param name="alone">After so long since the first change it follows even where others do not agree.</param>
public sealed class RingWindow(TimeSpan quiet, TimeSpan longest, TimeSpan alone)
{
    private RingMember[]? _inUse;
    private RingMember[] _wanted = [];
    private long _firstTicks;
    private long _lastTicks;
    private bool _waits;
    private bool _isAgreed;

    /// <summary>How often the ring followed, the first one included.</summary>
    public int Rounds { get; private set; }

    /// <summary>How often it followed since others had not agreed for too long.</summary>
    public int RoundsAlone { get; private set; }

    /// <summary>True while the members make another ring than the one in use.</summary>
    public bool Waits => _waits;

    /// <summary>
    /// The members that the ring in use has, for the present ones, on which others agree or not; <paramref name="atOnce"/>: a change waits for nothing.
    /// </summary>
    public RingMember[] Follow(Now now, RingMember[] wanted, bool isAgreed, bool atOnce)
    {
        if (_inUse is not null && wanted.AsSpan().SequenceEqual(_inUse))
        {
            _waits = false;
            return _inUse;
        }

        if (!_waits) _firstTicks = now.Ticks;
        if (!_waits || !wanted.AsSpan().SequenceEqual(_wanted)) _lastTicks = now.Ticks;
        (_wanted, _isAgreed, _waits) = (wanted, isAgreed, true);
        if (atOnce || _inUse is null) return Use(wanted);
        if (!IsDue(now)) return _inUse;
        if (!isAgreed) RoundsAlone++;
        return Use(wanted);
    }

    /// <summary>True when a change has waited long enough.</summary>
    public bool IsDue(Now now) =>
        _waits && (_isAgreed ? now.Since(_lastTicks) >= quiet || now.Since(_firstTicks) >= longest : now.Since(_firstTicks) >= alone);

    private RingMember[] Use(RingMember[] members)
    {
        _waits = false;
        Rounds++;
        return _inUse = members;
    }
}
