using Microsoft.AspNetCore.Http;
using Swim.Client.Buffers;
using Swim.Core.State;
using Swim.Node.Hosting;

namespace Swim.Node.Calls;

/// <summary>
/// Accounts for the memory that one network call holds for a large request or response, and aborts the call if a slow client holds that
/// memory for too long. <c>LargeRequestLimiter</c> attaches an instance to each request as an HTTP feature. This class is thread-safe.
/// </summary>
internal sealed class TransferMonitor(LargeRequestLimiter limiter, HttpContext http) : IDisposable
{
    /// <summary>Responses are written in chunks of this size, because the server reports no progress within a write.</summary>
    public const int ChunkBytes = 32 << 10;

    // A response counts twice, because the message that it was serialized from may still be in memory.
    private const int ResponseCopies = 2;

    private readonly Lock _lock = new();
    private BufferQuota.Reservation? _upload;
    private BufferQuota.Reservation? _unreadResponse;
    private ClientPace _pace;
    private ITimer? _timer;
    private long _arrivedBytes;
    private long _seenRejections;
    private bool _isWaiting;
    private bool _isDisposed;

    /// <summary>Gets the number of bytes that are reserved for the request.</summary>
    public long Bytes => _upload?.Bytes ?? 0;

    /// <summary>Gets the reservation that the call obtains before the core's large reply is passed to it.</summary>
    public ResponseLease Lease { get; } = new();

    public bool IsAborted { get; private set; }

    /// <summary>Writes to the body of an HTTP response, and counts the bytes until the server has sent them.</summary>
    public static async Task WriteAsync(HttpResponse response, ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        var transfer = response.HttpContext.Features.Get<TransferMonitor>();
        using var unread = transfer?.BeginResponse(bytes.Length);
        do
        {
            var chunk = bytes[..Math.Min(bytes.Length, ChunkBytes)];
            var writing = response.Body.WriteAsync(chunk, cancel);
            if (!writing.IsCompleted) transfer?.BeginWait();
            await writing.ConfigureAwait(false);
            transfer?.EndWait(chunk.Length);
            bytes = bytes[chunk.Length..];
        }
        while (!bytes.IsEmpty);
    }

    /// <summary>Records the total size of the request so far. Throws if there is no capacity for it.</summary>
    public void OnArrived(long bytes)
    {
        if (bytes < MemoryShares.LargeValueBytes || bytes <= _arrivedBytes) return;
        _arrivedBytes = bytes;
        limiter.Grow(_upload ??= limiter.Uploads.Reserve(0), bytes);
    }

    /// <summary>Stops counting the request, which the call no longer holds.</summary>
    public void Release() => _upload?.Resize(0);

    /// <summary>Counts a large response until the result is disposed.</summary>
    public IDisposable? BeginResponse(long bytes)
    {
        if (bytes < MemoryShares.LargeValueBytes) return null;
        _unreadResponse = limiter.UnreadResponses.Reserve(ResponseCopies * bytes);
        ReleaseLeaseIfQuotaAllows();
        return _unreadResponse;
    }

    /// <summary>Records that the call is waiting for its client to send or read.</summary>
    public void BeginWait()
    {
        lock (_lock)
        {
            _isWaiting = true;
            if (_timer is not null || _isDisposed) return;
            _seenRejections = limiter.Rejections;
            _timer = limiter.Clock.CreateTimer(
                static transfer => ((TransferMonitor)transfer!).OnTick(), this, ClientPace.Tick, ClientPace.Tick);
        }
    }

    /// <summary>Records that the client has sent or read some bytes, and that the call is no longer waiting for it.</summary>
    public void EndWait(long transferredBytes)
    {
        lock (_lock) (_isWaiting, _pace) = (false, _pace.AfterProgress(transferredBytes));
    }

    public void Dispose()
    {
        lock (_lock) _isDisposed = true;
        _timer?.Dispose();
        _upload?.Dispose();
        Lease.Close();
    }

    // The server reuses the `HttpContext` after the call, so the lock keeps the call from finishing while it is being aborted.
    private void OnTick()
    {
        lock (_lock)
        {
            if (_isDisposed || IsAborted) return;
            ReleaseLeaseIfQuotaAllows();
            var demand = MeasureDemand();

            // A client is timed only while the call is waiting for it and holds some memory.
            if (!_isWaiting || (Bytes == 0 && _unreadResponse is not { Bytes: > 0 } && Lease.Current is null)) return;
            _pace = _pace.AfterTick();
            if (!_pace.IsTooSlow(demand)) return;
            try
            {
                IsAborted = true;
                limiter.Abort(http);
            }
            catch (Exception failure) when (failure is OutOfMemoryException or AggregateException or ObjectDisposedException)
            {
                // An exception on a timer thread, such as a logger's, would end the process. The next tick tries again.
                IsAborted = false;
            }
        }
    }

    // While unread responses fill their quota, the call keeps its lease, so that further responses wait before they are built.
    private void ReleaseLeaseIfQuotaAllows()
    {
        if (_unreadResponse is { Bytes: > 0 } unread && unread.BytesOfOthers < limiter.UnreadResponses.Limit) Lease.Release();
    }

    private MemoryDemand MeasureDemand()
    {
        var previousRejections = _seenRejections;
        _seenRejections = limiter.Rejections;
        var unreadOfOthers = _unreadResponse is { Bytes: > 0 } unread ? unread.BytesOfOthers : 0;
        // Lists and dashboard pages take no lease, so only aborting limits them.
        if (unreadOfOthers >= 2 * limiter.UnreadResponses.Limit) return MemoryDemand.Urgent;
        var isNeeded = unreadOfOthers >= limiter.UnreadResponses.Limit || Lease.BlocksOthers
            || (Bytes > 0 && (_seenRejections != previousRejections || _upload!.BytesOfOthers >= limiter.UploadPressureBytes));
        return isNeeded ? MemoryDemand.Needed : MemoryDemand.None;
    }
}
