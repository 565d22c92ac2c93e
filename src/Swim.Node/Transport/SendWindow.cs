namespace Swim.Node.Transport;

/// <summary>
/// Provides flow control for a stream to a peer, by limiting how many frames can be sent before the receiver has acknowledged earlier ones.
/// This class is thread-safe.
/// </summary>
internal sealed class SendWindow(long frames)
{
    private readonly object _gate = new();
    private TaskCompletionSource _changed = NewSignal();
    private long _sent;
    private long _acknowledged;
    private bool _isClosed;

    /// <summary>
    /// Waits until the window has space, and then counts <paramref name="count"/> frames as sent. Throws <see cref="IOException"/> once the
    /// window is closed.
    /// </summary>
    public async ValueTask ReserveAsync(int count, CancellationToken cancellation)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (_isClosed) throw new IOException("The stream has ended.");
                if (_sent - _acknowledged < frames)
                {
                    _sent += count;
                    return;
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Records the total number of frames that the receiver has acknowledged since the stream started.</summary>
    public void OnAcknowledged(long acknowledged)
    {
        lock (_gate)
        {
            _acknowledged = Math.Clamp(acknowledged, _acknowledged, _sent);
            Signal();
        }
    }

    /// <summary>Closes the window when the stream has ended, which fails any waiting sender.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Signal();
        }
    }

    private void Signal()
    {
        _changed.TrySetResult();
        _changed = NewSignal();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
