using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Health;

/// <summary>
/// A circuit breaker. It opens after consecutive failures, blocks attempts for a pause, and is then half-open: it allows one attempt at a
/// time as a probe, and closes after enough successes. Each failed probe doubles the pause. A retry that fails as a probe may only have a
/// bad input, so it doesn't lengthen the pause for first attempts. <paramref name="moved"/> is called on each transition.
/// </summary>
internal sealed class Breaker(BreakerRule rule, Action<BreakerState> moved)
{
    // Counts consecutive failures while the breaker is closed, and consecutive successes while it is half-open.
    private int _inARow;
    private TimeSpan _firstPause = rule.Reset;
    private TimeSpan _retryPause = rule.Reset;

    // The earliest times at which a first attempt and a retry may be a probe. The first is never later than the second.
    private long _firstTicks;
    private long _retryTicks;

    public BreakerState State { get; private set; }

    /// <summary>
    /// A number that increases with each transition. The outcome of an attempt that was claimed in an earlier era is ignored.
    /// </summary>
    public int Era { get; private set; }

    /// <summary>Returns when the pause ends for this kind of attempt, or when the probe in progress is considered lost.</summary>
    public long ProbeTicks(bool isRetry) => isRetry ? _retryTicks : _firstTicks;

    /// <summary>Returns true if an attempt may be claimed now. An open breaker whose pause has ended becomes half-open.</summary>
    public bool Lets(Now now, bool isRetry = false)
    {
        if (State == BreakerState.Closed) return true;
        if (now.Ticks < ProbeTicks(isRetry)) return false;
        if (State == BreakerState.Open) Move(BreakerState.HalfOpen);
        return true;
    }

    /// <summary>Records that an attempt was claimed. Returns the era to pass to <see cref="OnEnded"/>.</summary>
    public int OnClaimed(Now now)
    {
        if (State == BreakerState.HalfOpen) _firstTicks = _retryTicks = now.After(rule.Reset);
        return Era;
    }

    public void OnEnded(Now now, int era, AttemptHealth health, bool isRetry = false)
    {
        if (era != Era || State == BreakerState.Open) return;
        if (State == BreakerState.Closed)
        {
            _inARow = health switch { AttemptHealth.Good => 0, AttemptHealth.Bad => _inARow + 1, _ => _inARow };
            if (_inARow >= rule.Failures) Open(now, rule.Reset, rule.Reset);
            return;
        }

        _firstTicks = _retryTicks = now.Ticks;
        if (health == AttemptHealth.Bad) Open(now, isRetry ? _firstPause : Doubled(_firstPause), Doubled(_retryPause));
        if (health != AttemptHealth.Good) return;
        _firstPause = rule.Reset;
        if (++_inARow >= rule.Successes) Move(BreakerState.Closed);
    }

    private TimeSpan Doubled(TimeSpan pause) => new(Math.Min(2 * pause.Ticks, Math.Max(rule.Reset.Ticks, BreakerRule.PauseMax.Ticks)));

    private void Open(Now now, TimeSpan firstPause, TimeSpan retryPause)
    {
        (_firstPause, _firstTicks) = (firstPause, now.After(firstPause));
        (_retryPause, _retryTicks) = (retryPause, now.After(retryPause));
        Move(BreakerState.Open);
    }

    private void Move(BreakerState state)
    {
        (State, _inARow) = (state, 0);
        Era++;
        moved(state);
    }
}
