using Microsoft.AspNetCore.Http;
using Swim.Client.Buffers;
using Swim.Core.Cells;
using Swim.Node.Hosting;

namespace Swim.Node.Calls;

/// <summary>
/// Accounts for the memory that one network call holds for a large request or response, and aborts the call if a slow client holds that
/// memory for too long. <c>LargeRequestLimiter</c> attaches an instance to each request as an HTTP feature. This class is thread-safe.
/// </summary>
internal sealed class Transfer(LargeRequests all, HttpContext http) : IDisposable
{
    /// <summary>Responses are written in chunks of this size, because the server reports no progress within a write.</summary>
    public const int ChunkBytes = 32 << 10;

    // A response counts twice, because the message that it was serialized from may still be in memory.
    private const int ResponseCopies = 2;

    private readonly Lock _lock = new();
    private BufferQuota.Reservation? _upload;
    private BufferQuota.Reservation? _unread;
    private ClientPace _pace;
    private ITimer? _timer;
    private long _arrived;
    private long _seenRejections;
    private bool _isWaiting;
    private bool _isDisposed;

    /// <summary>Gets the number of bytes that are reserved for the request.</summary>
    public long Bytes => _upload?.Bytes ?? 0;

    /// <summary>Gets the reservation that the call obtains before the core's large reply is passed to it.</summary>
    public AnswerLease Answer { get; } = new();

    public bool IsAborted { get; private set; }

    /// <summary>Writes to the body of an HTTP response, and counts the bytes until the server has sent them.</summary>
    public static async Task WriteAsync(HttpResponse response, ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        var transfer = response.HttpContext.Features.Get<Transfer>();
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
        if (bytes < MemoryShares.LargeValueBytes || bytes <= _arrived) return;
        _arrived = bytes;
        all.Grow(_upload ??= all.Uploads.Reserve(0), bytes);
    }

    /// <summary>Stops counting the request, which the call no longer holds.</summary>
    public void Release() => _upload?.Resize(0);

    /// <summary>Counts a large response until the result is disposed.</summary>
    public IDisposable? BeginResponse(long bytes)
    {
        if (bytes < MemoryShares.LargeValueBytes) return null;
        _unread = all.Unread.Reserve(ResponseCopies * bytes);
        ReleaseAnswerIfRoom();
        return _unread;
    }

    /// <summary>Records that the call is waiting for its client to send or read.</summary>
    public void BeginWait()
    {
        lock (_lock)
        {
            _isWaiting = true;
            if (_timer is not null || _isDisposed) return;
            _seenRejections = all.Rejections;
            _timer = all.Clock.CreateTimer(static transfer => ((Transfer)transfer!).OnTick(), this, ClientPace.Tick, ClientPace.Tick);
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
        Answer.Close();
    }

    // The server reuses the `HttpContext` after the call, so the lock keeps the call from finishing while it is being aborted.
    private void OnTick()
    {
        lock (_lock)
        {
            if (_isDisposed || IsAborted) return;
            ReleaseAnswerIfRoom();
            var demand = MeasureDemand();

            // A client is timed only while the call is waiting for it and holds some memory.
            if (!_isWaiting || (Bytes == 0 && _unread is not { Bytes: > 0 } && Answer.Current is null)) return;
            _pace = _pace.AfterTick();
            if (!_pace.IsTooSlow(demand)) return;
            try
            {
                IsAborted = true;
                all.Abort(http);
            }
            catch (Exception failure) when (failure is OutOfMemoryException or AggregateException or ObjectDisposedException)
            {
                // An exception on a timer thread, such as a logger's, would end the process. The next tick tries again.
                IsAborted = false;
            }
        }
    }

    // While unread responses fill their quota, the call keeps its lease, so that further responses wait before they are built.
    private void ReleaseAnswerIfRoom()
    {
        if (_unread is { Bytes: > 0 } unread && unread.BytesOfOthers < all.Unread.Limit) Answer.Release();
    }

    private RoomDemand MeasureDemand()
    {
        var before = _seenRejections;
        _seenRejections = all.Rejections;
        var unreadOfOthers = _unread is { Bytes: > 0 } unread ? unread.BytesOfOthers : 0;
        // Lists and dashboard pages take no lease, so only aborting limits them.
        if (unreadOfOthers >= 2 * all.Unread.Limit) return RoomDemand.Urgent;
        var isNeeded = unreadOfOthers >= all.Unread.Limit || Answer.BlocksOthers
            || (Bytes > 0 && (_seenRejections != before || _upload!.BytesOfOthers >= all.CrowdedUploadBytes));
        return isNeeded ? RoomDemand.Needed : RoomDemand.None;
    }
}
