using Swim.Core.Kernel;

namespace Swim.Node.Hosting.Discovery;

/// <summary>Makes <see cref="AcknowledgmentVeto"/> thread-safe, and lets callers wait until the table has the flag.</summary>
internal sealed class RemovalGuard(TimeSpan silence, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly AcknowledgmentVeto _veto = new(silence);
    private readonly long _startedAt = clock.GetTimestamp();
    private TaskCompletionSource _asked = NewSignal();
    private TaskCompletionSource? _mark;

    /// <summary>Ends when a mark is wanted that the last round has not seen.</summary>
    public Task Asked => Volatile.Read(ref _asked).Task;

    private TimeSpan Elapsed => clock.GetElapsedTime(_startedAt);

    /// <summary>The node has the data of a former life, which may have left a mark, or have been removed.</summary>
    public void OnRestarted()
    {
        lock (_lock) _veto.MayBeRemoved = true;
        _ = MarkAsync();
    }

    /// <summary>Ends once the list has the mark.</summary>
    public Task MarkAsync()
    {
        lock (_lock)
        {
            _veto.RequestFlag(Elapsed);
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
            if (!_veto.BeginRenewal(Elapsed, hasCopies)) _mark = null;
            return _mark;
        }
    }

    /// <summary>The entry was written. A member that has been silent may be removed already, and only the others can tell it so.</summary>
    public void OnRenewed(TaskCompletionSource? mark, bool reachesMost)
    {
        lock (_lock)
        {
            if (_veto.OnRenewed(Elapsed, reachesMost)) mark?.TrySetResult();
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
