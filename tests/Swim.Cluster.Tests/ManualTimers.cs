using Microsoft.Extensions.Time.Testing;

namespace Swim.Cluster.Tests;

/// <summary>Tells the real time, so that a node keeps working, but fires timers only when the test advances them.</summary>
internal sealed class ManualTimers : TimeProvider
{
    private readonly FakeTimeProvider _timers = new();
    private readonly TaskCompletionSource<TimeSpan> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the first timer is set, with its delay.</summary>
    public Task<TimeSpan> FirstDelay => _first.Task;

    public void Advance(TimeSpan time) => _timers.Advance(time);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = _timers.CreateTimer(callback, state, dueTime, period);
        _first.TrySetResult(dueTime);
        return timer;
    }
}
