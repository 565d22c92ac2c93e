namespace Swim.Client;

/// <summary>
/// Decides how long a long-running operation, such as waiting for a workflow, keeps retrying while no server responds. The limit is
/// <c>SwimClientOptions.FollowPatience</c>. It counts from the first failure after a response, so a workflow that is merely quiet for an
/// hour uses none of it.
/// </summary>
internal sealed class OutageBudget(SwimClientOptions options)
{
    private readonly Backoff _backoff = new(options.BackoffMin, options.BackoffMax);
    private long _failingSince;
    private int _failures;

    /// <summary>Gets the timeout for the next call: the remaining time, but at least enough for one server to respond.</summary>
    public TimeSpan CallTimeout
    {
        get
        {
            var limit = Remaining > options.ServerTimeout ? Remaining : options.ServerTimeout;
            return limit < options.CallTimeout ? limit : options.CallTimeout;
        }
    }

    private TimeSpan Remaining =>
        _failures == 0 ? options.FollowPatience : options.FollowPatience - options.Clock.GetElapsedTime(_failingSince);

    /// <summary>Records that a server has responded, which resets the budget.</summary>
    public void OnResponse() => _failures = 0;

    /// <summary>
    /// Counts a failure of the call that started at <paramref name="startedAt"/>. Returns true if the caller should retry.
    /// </summary>
    public bool ShouldRetry(SwimException failure, long startedAt)
    {
        if (!failure.Retryable) return false;
        if (_failures++ > 0) return Remaining > TimeSpan.Zero;
        _failingSince = startedAt;
        // The first failure is retried however long its call took, because this process may have been suspended, for example at a
        // breakpoint.
        return options.FollowPatience > TimeSpan.Zero;
    }

    /// <summary>Waits for the backoff delay, but no longer than the remaining time.</summary>
    public Task PauseAsync(SwimException failure, CancellationToken cancel)
    {
        var pause = _backoff.After(_failures, failure.RetryAfter);
        var limit = Remaining > TimeSpan.Zero ? Remaining : TimeSpan.Zero;
        return Task.Delay(pause < limit ? pause : limit, options.Clock, cancel);
    }
}
