using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Handlers;

/// <summary>
/// Represents an attempt that this worker is running. It owns the handler's cancellation token, which it cancels on request or when the
/// attempt's lease expires.
/// </summary>
/// <param name="outbox">The buffer for the attempt's messages to the node.</param>
/// <param name="tool">The name of the attempt's handler.</param>
/// <param name="log">The log for exceptions from the callbacks that the handler registers on its token.</param>
[SuppressMessage("Design", "CA1001", Justification = "A stop may come while the attempt ends, so the sources are never disposed.")]
internal sealed class RunningAttempt(AttemptOutbox outbox, string tool, ILogger log)
{
    private readonly CancellationTokenSource _stop = new();

    // The timer for the lease. It is separate from `_stop`, because an exception from a handler's callback on a timer thread would end the
    // process.
    private CancellationTokenSource? _leaseTimer;
    private volatile bool _hasEnded;

    public AttemptOutbox Outbox => outbox;

    public bool HasEnded => _hasEnded;

    public CancellationToken Stopping => _stop.Token;

    public void End(WorkerMessage outcome)
    {
        _hasEnded = true;
        _leaseTimer?.CancelAfter(Timeout.Infinite);
        outbox.End(outcome);
    }

    /// <summary>
    /// Cancels the handler's token. Returns false if the attempt has already finished or been stopped. The token's callbacks run on another
    /// thread.
    /// </summary>
    public bool Stop()
    {
        if (_hasEnded || _stop.IsCancellationRequested) return false;
        _ = CancelAsync();
        return true;
    }

    /// <summary>
    /// Sets the time at which the lease expires and the attempt is stopped, replacing any earlier setting. Only the connection calls this
    /// method.
    /// </summary>
    public void StopAt(long unixMs)
    {
        var remainingMs = Math.Min(unixMs - DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), int.MaxValue);
        if (remainingMs > 0) (_leaseTimer ??= CreateLeaseTimer()).CancelAfter((int)remainingMs);
        else Stop();
    }

    private CancellationTokenSource CreateLeaseTimer()
    {
        var lease = new CancellationTokenSource();
        lease.Token.UnsafeRegister(_ => Stop(), null);
        return lease;
    }

    private async Task CancelAsync()
    {
        try
        {
            await _stop.CancelAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            WorkerLog.CallbackFailed(log, tool, exception);
        }
    }
}
