namespace Swim.Node.Api.Pages;

/// <summary>
/// Caches a snapshot of one of the node's loops, so that all gauges of a scrape share it. The snapshot is taken only when a gauge is read,
/// so a node that nobody monitors pays nothing. The snapshot is null if the loop doesn't respond in time, because an outdated value would
/// mislead.
/// </summary>
/// <param name="requestSnapshot">Requests a snapshot from the loop. It returns null before the node has started.</param>
/// <param name="time">Measures the snapshot's age.</param>
internal sealed class RecentSnapshot<T>(Func<Task<T>?> requestSnapshot, TimeProvider time)
    where T : class?
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(500);

    private volatile CachedSnapshot? _last;

    /// <summary>
    /// Returns the snapshot. This method blocks if the cached snapshot is too old, because a gauge's callback can't be asynchronous.
    /// </summary>
    public T? Read()
    {
        if (_last is { } last && time.GetElapsedTime(last.Timestamp) < AgeMax) return last.Value;
        if (requestSnapshot() is not { } response) return null;
        response.Wait(ResponseTimeout);
        return Store(response);
    }

    /// <summary>Takes a new snapshot, so that the following reads don't need to block.</summary>
    public async Task RefreshAsync()
    {
        if (requestSnapshot() is not { } response) return;
        await ((Task)response).WaitAsync(ResponseTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Store(response);
    }

    private T? Store(Task<T> response)
    {
        var value = response.IsCompletedSuccessfully ? response.Result : null;
        _last = new CachedSnapshot(value, time.GetTimestamp());
        return value;
    }

    private sealed record CachedSnapshot(T? Value, long Timestamp);
}
