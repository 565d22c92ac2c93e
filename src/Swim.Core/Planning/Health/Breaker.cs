using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Health;

/// <summary>The states of a circuit breaker. <paramref name="moved"/> is told of each transition.</summary>
internal sealed class Breaker(BreakerRule rule, Action<BreakerState> moved)
{
    private int _inARow;
    private TimeSpan _pause = rule.Reset;

    // Open: when it is half-open. Half-open: when the probe that is under way counts as lost.
    private long _untilTicks;

    public BreakerState State { get; private set; }

    /// <summary>Grows with each transition. An attempt that was claimed before the last one does not count.</summary>
    public int Era { get; private set; }

    /// <summary>How long it stays open, unless it is half-open already.</summary>
    public TimeSpan Left(Now now) => new(Math.Max(0, _untilTicks - now.Ticks));

    /// <summary>True where an attempt may be claimed now.</summary>
    public bool Lets(Now now)
    {
        if (State == BreakerState.Closed) return true;
        if (now.Ticks < _untilTicks) return false;
        if (State == BreakerState.Open) Move(BreakerState.HalfOpen);
        return true;
    }

    /// <summary>An attempt is claimed. Gives what to tell <see cref="OnEnded"/>.</summary>
    public int OnClaimed(Now now)
    {
        if (State == BreakerState.HalfOpen) _untilTicks = now.After(rule.Reset);
        return Era;
    }

    public void OnEnded(Now now, int era, AttemptHealth health)
    {
        if (era != Era || State == BreakerState.Open) return;
        if (State == BreakerState.Closed)
        {
            _inARow = health switch { AttemptHealth.Good => 0, AttemptHealth.Bad => _inARow + 1, _ => _inARow };
            if (_inARow >= rule.Failures) Open(now, rule.Reset);
            return;
        }

        _untilTicks = now.Ticks;
        var longest = rule.Reset > BreakerRule.PauseMax ? rule.Reset : BreakerRule.PauseMax;
        if (health == AttemptHealth.Bad) Open(now, 2 * _pause > longest ? longest : 2 * _pause);
        else if (health == AttemptHealth.Good && ++_inARow >= rule.Successes) Move(BreakerState.Closed);
    }

    private void Open(Now now, TimeSpan pause)
    {
        (_pause, _untilTicks) = (pause, now.After(pause));
        Move(BreakerState.Open);
    }

    private void Move(BreakerState state)
    {
        (State, _inARow) = (state, 0);
        Era++;
        moved(state);
    }
}
