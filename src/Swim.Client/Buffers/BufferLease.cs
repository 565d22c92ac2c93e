namespace Swim.Client.Buffers;

/// <summary>
/// Holds the <c>BufferQuota</c> reservation of one API call or attempt, so that the memory is released however that work finishes. A
/// reservation that arrives after <c>Close</c> is released immediately. This class is thread-safe.
/// </summary>
internal class BufferLease
{
    private BufferQuota.Reservation? _reservation;
    private volatile bool _isClosed;

    public BufferQuota.Reservation? Current => Volatile.Read(ref _reservation);

    /// <summary>Replaces the current reservation, and releases the previous one.</summary>
    public void Replace(BufferQuota.Reservation reservation)
    {
        Interlocked.Exchange(ref _reservation, reservation)?.Dispose();
        if (_isClosed) Release();
    }

    public void Release() => Interlocked.Exchange(ref _reservation, null)?.Dispose();

    public void Close()
    {
        _isClosed = true;
        Release();
    }
}
