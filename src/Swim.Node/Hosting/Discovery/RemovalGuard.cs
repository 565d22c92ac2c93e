namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// Keeps the others from removing an ephemeral member that may have the only copy of a job. They cannot tell a dead member from one that
/// is cut off from both them and the database. So it marks its entry in the list before it acknowledges such a job.
/// </summary>
internal sealed class RemovalGuard(TimeSpan silence, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource _asked = NewSignal();
    private TaskCompletionSource? _mark;
    private long _neededAt;
    private long? _renewedAt;
    private bool _mayBeRemoved;

    /// <summary>Ends when a mark is wanted that the last round has not seen.</summary>
    public Task Asked => Volatile.Read(ref _asked).Task;

    /// <summary>The node has the data of a former life, which may have left a mark, or have been removed.</summary>
    public void OnRestarted()
    {
        _mayBeRemoved = true;
        _ = MarkAsync();
    }

    /// <summary>Ends once the list has the mark.</summary>
    public Task MarkAsync()
    {
        lock (_lock)
        {
            _neededAt = clock.GetTimestamp();
            if (_mark is null) _asked.TrySetResult();
            _mark ??= NewSignal();
            return _mark.Task;
        }
    }

    /// <summary>Gives the mark that this round has to write, if any. It is dropped once all work has had its copies for a while.</summary>
    public TaskCompletionSource? BeginRound(bool hasCopies)
    {
        lock (_lock)
        {
            _asked = NewSignal();
            if (!hasCopies) _neededAt = clock.GetTimestamp();
            if (clock.GetElapsedTime(_neededAt) >= silence) _mark = null;
            return _mark;
        }
    }

    /// <summary>The entry was written. A member that has been silent may be removed already, and only the others can tell it so.</summary>
    public void OnRenewed(TaskCompletionSource? mark, bool reachesMost)
    {
        var wasSilent = _renewedAt is { } renewed && clock.GetElapsedTime(renewed) >= silence;
        _mayBeRemoved = !reachesMost && (_mayBeRemoved || wasSilent);
        _renewedAt = clock.GetTimestamp();
        if (!_mayBeRemoved) mark?.TrySetResult();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
