using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// A circuit breaker. It opens after consecutive failures, blocks attempts for a pause, and is then half-open: it allows one attempt at a
/// time as a probe, and closes after enough successes. Each failed probe doubles the pause. A retry that fails as a probe may only have a
/// bad input, so it doesn't lengthen the pause for first attempts. <paramref name="onTransition"/> is called on each transition.
/// </summary>
internal sealed class Breaker(BreakerRule rule, Action<BreakerState> onTransition)
{
    // Counts consecutive failures while the breaker is closed, and consecutive successes while it is half-open.
    private int _consecutiveCount;

    // How long the breaker last blocked first attempts and retries. Each pause doubles from there.
    private TimeSpan _firstAttemptPause = rule.Reset;
    private TimeSpan _retryPause = rule.Reset;

    // The earliest times at which a first attempt and a retry may be a probe. The first is never later than the second.
    private long _firstAttemptProbeTicks;
    private long _retryProbeTicks;

    public BreakerState State { get; private set; }

    /// <summary>
    /// A number that increases with each transition. The outcome of an attempt that was claimed in an earlier era is ignored.
    /// </summary>
    public int Era { get; private set; }

    /// <summary>Returns when the pause ends for this kind of attempt, or when the probe in progress is considered lost.</summary>
    public long ProbeTicks(bool isRetry) => isRetry ? _retryProbeTicks : _firstAttemptProbeTicks;

    /// <summary>Returns true if an attempt may be claimed now. An open breaker whose pause has ended becomes half-open.</summary>
    public bool TryPass(Now now, bool isRetry = false)
    {
        if (State == BreakerState.Closed) return true;
        if (now.Ticks < ProbeTicks(isRetry)) return false;
        if (State == BreakerState.Open) TransitionTo(BreakerState.HalfOpen);
        return true;
    }

    /// <summary>Records that an attempt was claimed. Returns the era to pass to <see cref="OnEnded"/>.</summary>
    public int OnClaimed(Now now)
    {
        if (State == BreakerState.HalfOpen) _firstAttemptProbeTicks = _retryProbeTicks = now.After(rule.Reset);
        return Era;
    }

    public void OnEnded(Now now, int era, AttemptHealth health, bool isRetry = false)
    {
        if (era != Era || State == BreakerState.Open) return;
        if (State == BreakerState.Closed)
        {
            _consecutiveCount =
                health switch { AttemptHealth.Good => 0, AttemptHealth.Bad => _consecutiveCount + 1, _ => _consecutiveCount };
            if (_consecutiveCount >= rule.Failures) Open(now, rule.Reset, rule.Reset);
            return;
        }

        _firstAttemptProbeTicks = _retryProbeTicks = now.Ticks;
        if (health == AttemptHealth.Bad) Open(now, isRetry ? _firstAttemptPause : Doubled(_firstAttemptPause), Doubled(_retryPause));
        if (health != AttemptHealth.Good) return;
        _firstAttemptPause = rule.Reset;
        if (++_consecutiveCount >= rule.Successes) TransitionTo(BreakerState.Closed);
    }

    /// <summary>Closes the breaker without a probe. Returns false if it was already closed.</summary>
    public bool Close()
    {
        if (State == BreakerState.Closed) return false;
        TransitionTo(BreakerState.Closed);
        return true;
    }

    private TimeSpan Doubled(TimeSpan pause) => new(Math.Min(2 * pause.Ticks, Math.Max(rule.Reset.Ticks, BreakerRule.PauseMax.Ticks)));

    private void Open(Now now, TimeSpan firstPause, TimeSpan retryPause)
    {
        (_firstAttemptPause, _firstAttemptProbeTicks) = (firstPause, now.After(firstPause));
        (_retryPause, _retryProbeTicks) = (retryPause, now.After(retryPause));
        TransitionTo(BreakerState.Open);
    }

    private void TransitionTo(BreakerState state)
    {
        (State, _consecutiveCount) = (state, 0);
        Era++;
        onTransition(state);
    }
}
