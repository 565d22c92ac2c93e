using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Health;

/// <summary>
/// The states of a circuit breaker. <paramref name="moved"/> is told of each transition. A retry that fails as a probe may only have a bad
/// input, so it does not lengthen the pause of first attempts.
/// </summary>
internal sealed class Breaker(BreakerRule rule, Action<BreakerState> moved)
{
    private int _inARow;
    private TimeSpan _firstPause = rule.Reset;
    private TimeSpan _retryPause = rule.Reset;

    // From these times on, a first attempt or a retry may be a probe. The former is never the later one.
    private long _firstTicks;
    private long _retryTicks;

    public BreakerState State { get; private set; }

    /// <summary>Grows with each transition. An attempt that was claimed before the last one does not count.</summary>
    public int Era { get; private set; }

    /// <summary>When the pause ends for such an attempt, or the probe that is under way counts as lost.</summary>
    public long ProbeTicks(bool isRetry) => isRetry ? _retryTicks : _firstTicks;

    /// <summary>True where an attempt may be claimed now.</summary>
    public bool Lets(Now now, bool isRetry = false)
    {
        if (State == BreakerState.Closed) return true;
        if (now.Ticks < ProbeTicks(isRetry)) return false;
        if (State == BreakerState.Open) Move(BreakerState.HalfOpen);
        return true;
    }

    /// <summary>An attempt is claimed. Gives what to tell <see cref="OnEnded"/>.</summary>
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
