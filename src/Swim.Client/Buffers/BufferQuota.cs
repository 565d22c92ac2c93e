namespace Swim.Client.Buffers;

/// <summary>
/// Limits the memory that one kind of buffer uses, such as a worker's large results. Callers reserve bytes before they allocate, and
/// reservations also count toward the process's <c>MemoryBudget</c>. Waiters are served in order, and a buffer that exceeds the whole quota
/// is admitted when nothing else is reserved. This class is thread-safe.
/// </summary>
internal sealed class BufferQuota(long limit)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<(Reservation Reservation, long Bytes, TaskCompletionSource Granted)> _waiters = [];
    private long _used;

    public long Limit => limit;

    public long Used => Interlocked.Read(ref _used);

    public bool HasWaiters
    {
        get
        {
            lock (_lock) return _waiters.Count > 0;
        }
    }

    /// <summary>Counts a buffer that already exists, even if it exceeds the quota.</summary>
    public Reservation Reserve(long bytes)
    {
        var reservation = new Reservation(this);
        reservation.Resize(bytes);
        return reservation;
    }

    public Reservation? TryReserve(long bytes)
    {
        lock (_lock) return _waiters.Count == 0 && Fits(bytes) ? Reserve(bytes) : null;
    }

    public async ValueTask<Reservation> ReserveAsync(long bytes, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        if (TryReserve(bytes) is { } immediate) return immediate;
        var (reservation, granted) = (new Reservation(this), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var waiter = new LinkedListNode<(Reservation, long, TaskCompletionSource)>((reservation, bytes, granted));
        try
        {
            lock (_lock)
            {
                _waiters.AddLast(waiter);
                GrantWaiters();
            }

            await granted.Task.WaitAsync(cancel).ConfigureAwait(false);
            return reservation;
        }
        catch
        {
            lock (_lock)
            {
                if (waiter.List is not null) _waiters.Remove(waiter);
            }

            reservation.Dispose();
            throw;
        }
    }

    private bool Fits(long bytes) => _used == 0 || _used + bytes <= limit;

    private void GrantWaiters()
    {
        while (_waiters.First?.Value is var (reservation, bytes, granted) && Fits(bytes))
        {
            _waiters.RemoveFirst();
            SetReservedBytes(reservation, bytes);
            granted.SetResult();
        }
    }

    private void SetReservedBytes(Reservation reservation, long bytes)
    {
        Interlocked.Add(ref _used, bytes - reservation.Bytes);
        MemoryBudget.Charge(bytes - reservation.Bytes);
        reservation.Bytes = bytes;
    }

    /// <summary>Represents the bytes that one buffer uses of the quota. Disposing the reservation frees them.</summary>
    internal sealed class Reservation(BufferQuota quota) : IDisposable
    {
        private bool _isDisposed;

        public BufferQuota Quota => quota;

        /// <summary>Gets or sets the size. Only the quota sets it.</summary>
        public long Bytes { get; set; }

        public long BytesOfOthers => quota.Used - Bytes;

        /// <summary>Changes the size without waiting, even beyond the quota.</summary>
        public void Resize(long bytes)
        {
            lock (quota._lock)
            {
                quota.SetReservedBytes(this, _isDisposed ? 0 : bytes);
                quota.GrantWaiters();
            }
        }

        public void Dispose()
        {
            _isDisposed = true;
            Resize(0);
        }
    }
}
