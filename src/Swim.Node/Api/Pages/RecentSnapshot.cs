namespace Swim.Node.Api.Pages;

/// <summary>
/// Caches a snapshot of one of the node's loops, so that all gauges of a scrape share it. The snapshot is taken only when a gauge is read,
/// so a node that nobody monitors pays nothing. The snapshot is null if the loop doesn't respond in time, because an outdated value would
/// mislead.
/// </summary>
/// <param name="ask">Requests a snapshot from the loop. It returns null before the node has started.</param>
/// <param name="time">Measures the snapshot's age.</param>
internal sealed class RecentSnapshot<T>(Func<Task<T>?> ask, TimeProvider time)
    where T : class?
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(500);

    private volatile Taken? _last;

    /// <summary>
    /// Returns the snapshot. This method blocks if the cached snapshot is too old, because a gauge's callback can't be asynchronous.
    /// </summary>
    public T? Read()
    {
        if (_last is { } last && time.GetElapsedTime(last.At) < AgeMax) return last.Value;
        if (ask() is not { } answer) return null;
        answer.Wait(Patience);
        return Keep(answer);
    }

    /// <summary>Takes a new snapshot, so that the following reads don't need to block.</summary>
    public async Task RefreshAsync()
    {
        if (ask() is not { } answer) return;
        await ((Task)answer).WaitAsync(Patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Keep(answer);
    }

    private T? Keep(Task<T> answer)
    {
        var value = answer.IsCompletedSuccessfully ? answer.Result : null;
        _last = new Taken(value, time.GetTimestamp());
        return value;
    }

    private sealed record Taken(T? Value, long At);
}
