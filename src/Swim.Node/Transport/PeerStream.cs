using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Swim.Node.Observability;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Transport;

/// <summary>
/// Sends this node's frames (encoded messages) to one peer, on one lane: either replicated state or tasks. It has a bounded queue, and a
/// long-lived gRPC stream that is reopened when it breaks.
/// </summary>
/// <remarks>
/// Delivery is best effort. If the queue is full, by count or by bytes, the newest frame is dropped. Frames in flight are lost when the
/// stream breaks. Anti-entropy repair recovers lost state, and the core resends lost messages about tasks.
/// </remarks>
internal sealed class PeerStream : IAsyncDisposable
{
    /// <summary>The queue's size limit on a node that has enough memory.</summary>
    public const long DefaultQueueBytes = 64 << 20;

    private const int QueueMax = 8_192;
    private const int BatchFramesMax = 64;
    private const int BatchBytesMax = 256 * 1024;
    private const long WindowFrames = 1_024;
    private static readonly TimeSpan ReopenAfter = TimeSpan.FromMilliseconds(200);

    private readonly Channel<byte[]> _queue = Channel.CreateBounded<byte[]>(new BoundedChannelOptions(QueueMax) { SingleReader = true });
    private readonly List<byte[]> _unflushed = [];

    // Keeps the sender from taking the first frames of a flush without the rest.
    private readonly Lock _flushLock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Func<Peer.PeerClient> _client;
    private readonly Metadata _identity;
    private readonly Counters _counters;
    private readonly Action _onClosed;
    private readonly Task _run;
    private long _queuedBytes;

    /// <summary>
    /// Creates the sender, which opens no stream until the first frame. <paramref name="onClosed"/> is called, on any thread, whenever a
    /// stream that the peer had acknowledged ends unexpectedly.
    /// </summary>
    public PeerStream(Func<Peer.PeerClient> client, Metadata identity, Counters counters, Action onClosed)
    {
        (_client, _identity, _counters, _onClosed) = (client, identity, counters, onClosed);
        _run = Task.Run(RunAsync);
    }

    /// <summary>Returns a token that is cancelled when the current channel is replaced.</summary>
    public Func<CancellationToken> Replaced { get; init; } = static () => CancellationToken.None;

    /// <summary>The queue's size limit. An empty queue also accepts one frame that is larger.</summary>
    public long QueueBytesMax { get; init; } = DefaultQueueBytes;

    /// <summary>A callback that receives the exception that broke a stream, unless it was a network error.</summary>
    public Action<Exception> OnError { get; init; } = static _ => { };

    /// <summary>A callback that runs, on any thread, if a different node than the peer responds at the address.</summary>
    public Action OnWrongNode { get; init; } = static () => { };

    /// <summary>Queues a frame until its batch is full or flushed. Only one thread may add and flush.</summary>
    public void Add(byte[] frame)
    {
        var bytes = Interlocked.Add(ref _queuedBytes, frame.Length);
        if (bytes <= Math.Max(QueueBytesMax, frame.Length)) _unflushed.Add(frame);
        else Drop(frame);
        if (_unflushed.Count == BatchFramesMax || bytes >= BatchBytesMax) Flush();
    }

    public void Flush()
    {
        lock (_flushLock) _unflushed.RemoveAll(_queue.Writer.TryWrite);
        _unflushed.ForEach(Drop);
        _unflushed.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _run.ConfigureAwait(false);
        _stop.Dispose();
    }

    // A call that has ended rejects further writes with InvalidOperationException.
    private static bool IsNetworkError(Exception exception) =>
        exception is RpcException or HttpRequestException or IOException or OperationCanceledException or InvalidOperationException;

    private void Drop(byte[] frame)
    {
        Interlocked.Add(ref _queuedBytes, -frame.Length);
        _counters.Add("peer_frames_dropped");
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            // The sender and the reader of credits may both notice that a stream has broken, but an idle sender doesn't.
            var isCounted = 0;
            void CountBreak()
            {
                if (Interlocked.Exchange(ref isCounted, 1) == 0) _counters.Add("peer_streams_broken");
            }

            try
            {
                await _queue.Reader.WaitToReadAsync(_stop.Token).ConfigureAwait(false);
                using var closing = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, Replaced());
                using var call = _client().Exchange(_identity, cancellationToken: _stop.Token);
                await PumpAsync(call, CountBreak, closing.Token).ConfigureAwait(false);
            }
            catch (Exception exception)
            {
                // The gRPC client passes on exceptions from HTTP, TLS and the socket, so no list of types would be complete.
                if (_stop.IsCancellationRequested) return;
                CountBreak();
                if (!IsNetworkError(exception)) OnError(exception);
                await Task.Delay(ReopenAfter, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task PumpAsync(AsyncDuplexStreamingCall<PeerFrames, PeerCredit> call, Action onBroken, CancellationToken closing)
    {
        var window = new SendWindow(WindowFrames);
        var credits = ReadCreditsAsync(call.ResponseStream, window, onBroken, closing);
        while (await HasMoreAsync(closing).ConfigureAwait(false))
        {
            var batch = NextBatch();
            await window.ReserveAsync(batch.Frames.Count, _stop.Token).ConfigureAwait(false);
            await call.RequestStream.WriteAsync(batch, _stop.Token).ConfigureAwait(false);
            if (credits.IsCompleted) await credits.ConfigureAwait(false);
        }

        // The next stream starts only after the peer has received everything on this one, so that no frame is lost or reordered.
        await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        await credits.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<bool> HasMoreAsync(CancellationToken closing)
    {
        try
        {
            return await _queue.Reader.WaitToReadAsync(closing).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private PeerFrames NextBatch()
    {
        var batch = new PeerFrames();
        using var scope = _flushLock.EnterScope();
        for (var bytes = 0; bytes < BatchBytesMax && batch.Frames.Count < BatchFramesMax
            && _queue.Reader.TryRead(out var frame); bytes += frame.Length)
        {
            Interlocked.Add(ref _queuedBytes, -frame.Length);
            batch.Frames.Add(UnsafeByteOperations.UnsafeWrap(frame));
        }

        return batch;
    }

    private async Task ReadCreditsAsync(IAsyncStreamReader<PeerCredit> credits, SendWindow window, Action onBroken, CancellationToken closing)
    {
        var wasOpen = false;
        try
        {
            while (await credits.MoveNext(CancellationToken.None).ConfigureAwait(false))
            {
                wasOpen = true;
                window.OnAcknowledged((long)credits.Current.Taken);
            }

            throw new RpcException(new Status(StatusCode.Unavailable, "The peer closed the stream."));
        }
        catch (RpcException rejection) when (rejection.StatusCode == StatusCode.NotFound)
        {
            OnWrongNode();
            throw;
        }
        finally
        {
            // Closing the window lets the sender open the next stream, so the end of this one is reported first.
            var isUnexpected = !_stop.IsCancellationRequested && !closing.IsCancellationRequested;
            if (isUnexpected && wasOpen) _onClosed();
            if (isUnexpected) onBroken();
            window.Close();
        }
    }
}
