namespace Swim.Node.Api.Pages;

/// <summary>
/// The snapshot of a loop that its gauges share. It is taken when somebody reads them, so an unobserved node pays nothing. It is null if
/// the loop does not answer in time, since an old value would mislead.
/// </summary>
/// <param name="ask">Asks the loop; gives null before the node has started.</param>
/// <param name="time">Measures the snapshot's age.</param>
internal sealed class RecentSnapshot<T>(Func<Task<T>?> ask, TimeProvider time)
    where T : class?
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(500);

    private volatile Taken? _last;

    /// <summary>Blocks if the last one is too old: the callback of a gauge cannot be asynchronous.</summary>
    public T? Read()
    {
        if (_last is { } last && time.GetElapsedTime(last.At) < AgeMax) return last.Value;
        if (ask() is not { } answer) return null;
        answer.Wait(Patience);
        return Keep(answer);
    }

    /// <summary>Takes a new one, so that the reads that follow need not block.</summary>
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
