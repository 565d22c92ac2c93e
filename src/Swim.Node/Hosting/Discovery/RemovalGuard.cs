using Swim.Core.Kernel;

namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// Coordinates the flag in an ephemeral member's discovery entry, which protects the member from automatic removal while it may have the
/// only copy of a job. It makes <see cref="AcknowledgmentVeto"/> thread-safe, and lets callers wait until the table has the flag.
/// </summary>
internal sealed class RemovalGuard(TimeSpan silence, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly AcknowledgmentVeto _veto = new(silence);
    private readonly long _startedAt = clock.GetTimestamp();
    private TaskCompletionSource _flagRequested = NewSignal();
    private TaskCompletionSource? _flagWritten;

    /// <summary>A task that completes when a new flag is requested, so that the discovery loop renews the entry immediately.</summary>
    public Task FlagRequested => Volatile.Read(ref _flagRequested).Task;

    private TimeSpan Elapsed => clock.GetElapsedTime(_startedAt);

    /// <summary>
    /// Records that the node has restarted with existing data. It may have been flagged before the restart, or may have been removed since.
    /// </summary>
    public void OnRestarted()
    {
        lock (_lock) _veto.MayBeRemoved = true;
        _ = RequestFlagAsync();
    }

    /// <summary>Requests the flag. The task completes once the table has it.</summary>
    public Task RequestFlagAsync()
    {
        lock (_lock)
        {
            _veto.RequestFlag(Elapsed);
            if (_flagWritten is null) _flagRequested.TrySetResult();
            _flagWritten ??= NewSignal();
            return _flagWritten.Task;
        }
    }

    /// <summary>
    /// Returns the flag that this renewal must write, or null. The flag is dropped once all work has been replicated for a while.
    /// </summary>
    public TaskCompletionSource? BeginRound(bool hasCopies)
    {
        lock (_lock)
        {
            _flagRequested = NewSignal();
            if (!_veto.BeginRenewal(Elapsed, hasCopies)) _flagWritten = null;
            return _flagWritten;
        }
    }

    /// <summary>
    /// Records that the entry was written, and releases the waiting callers if the flag can be trusted. A member that has been silent may
    /// already have been removed, and only the other members can tell it that.
    /// </summary>
    public void OnRenewed(TaskCompletionSource? flagWritten, bool reachesMajority)
    {
        lock (_lock)
        {
            if (_veto.OnRenewed(Elapsed, reachesMajority)) flagWritten?.TrySetResult();
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
