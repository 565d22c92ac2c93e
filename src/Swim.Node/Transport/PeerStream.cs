using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Swim.Node.Observability;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Transport;

/// <summary>
/// This node's frames of one lane to one peer: a bounded queue and a long-lived stream that is opened again when it breaks. A full
/// queue, by frames or by bytes, drops the newest frame, and so does a break with what was under way: repair mends state, resending mends tasks.
/// </summary>
internal sealed class PeerStream : IAsyncDisposable
{
    /// <summary>What a queue holds on a node with memory to spare.</summary>
    public const long UsualQueueBytes = 64 << 20;

    private const int QueueMax = 8_192;
    private const int BatchFramesMax = 64;
    private const int BatchBytesMax = 256 * 1024;
    private const long WindowFrames = 1_024;
    private static readonly TimeSpan ReopenAfter = TimeSpan.FromMilliseconds(200);

    private readonly Channel<byte[]> _queue = Channel.CreateBounded<byte[]>(new BoundedChannelOptions(QueueMax) { SingleReader = true });
    private readonly List<byte[]> _unflushed = [];

    // Keeps the sender from taking the first frames of a flush without the rest.
    private readonly Lock _flushing = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Func<Peer.PeerClient> _client;
    private readonly Metadata _identity;
    private readonly Counters _counters;
    private readonly Action _onClosed;
    private readonly Task _run;
    private long _queuedBytes;

    /// <summary>Opens no stream before the first frame. <paramref name="onClosed"/> is called, on any thread, whenever one ends over which frames were taken.</summary>
    public PeerStream(Func<Peer.PeerClient> client, Metadata identity, Counters counters, Action onClosed)
    {
        (_client, _identity, _counters, _onClosed) = (client, identity, counters, onClosed);
        _run = Task.Run(RunAsync);
    }

    /// <summary>Gives the token that says when the channel of this moment is replaced.</summary>
    public Func<CancellationToken> Replaced { get; init; } = static () => CancellationToken.None;

    /// <summary>An empty queue also takes one frame that is larger.</summary>
    public long QueueBytesMax { get; init; } = UsualQueueBytes;

    /// <summary>Is told of what broke a stream, unless that was the network.</summary>
    public Action<Exception> OnFault { get; init; } = static _ => { };

    /// <summary>Is told, on any thread, that another node than the peer has answered.</summary>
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
        lock (_flushing) _unflushed.RemoveAll(_queue.Writer.TryWrite);
        _unflushed.ForEach(Drop);
        _unflushed.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _run.ConfigureAwait(false);
        _stop.Dispose();
    }

    // A call that has ended refuses further writes with InvalidOperationException.
    private static bool IsOfNetwork(Exception fault) =>
        fault is RpcException or HttpRequestException or IOException or OperationCanceledException or InvalidOperationException;

    private void Drop(byte[] frame)
    {
        Interlocked.Add(ref _queuedBytes, -frame.Length);
        _counters.Add("peer_frames_dropped");
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await _queue.Reader.WaitToReadAsync(_stop.Token).ConfigureAwait(false);
                using var over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, Replaced());
                using var call = _client().Exchange(_identity, cancellationToken: _stop.Token);
                await PumpAsync(call, over.Token).ConfigureAwait(false);
            }
            catch (Exception fault)
            {
                // The gRPC client passes on what HTTP, TLS and the socket throw, so no list of types is complete.
                if (_stop.IsCancellationRequested) return;
                _counters.Add("peer_streams_broken");
                if (!IsOfNetwork(fault)) OnFault(fault);
                await Task.Delay(ReopenAfter, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task PumpAsync(AsyncDuplexStreamingCall<PeerFrames, PeerCredit> call, CancellationToken over)
    {
        var window = new SendWindow(WindowFrames);
        var credits = ReadCreditsAsync(call.ResponseStream, window, over);
        while (await HasMoreAsync(over).ConfigureAwait(false))
        {
            var batch = NextBatch();
            await window.TakeAsync(batch.Frames.Count, _stop.Token).ConfigureAwait(false);
            await call.RequestStream.WriteAsync(batch, _stop.Token).ConfigureAwait(false);
            if (credits.IsCompleted) await credits.ConfigureAwait(false);
        }

        // The next stream begins when the peer has taken all of this one, so that no frame is lost or overtaken.
        await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        await credits.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<bool> HasMoreAsync(CancellationToken over)
    {
        try
        {
            return await _queue.Reader.WaitToReadAsync(over).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private PeerFrames NextBatch()
    {
        var batch = new PeerFrames();
        using var whole = _flushing.EnterScope();
        for (var bytes = 0; bytes < BatchBytesMax && batch.Frames.Count < BatchFramesMax && _queue.Reader.TryRead(out var frame); bytes += frame.Length)
        {
            Interlocked.Add(ref _queuedBytes, -frame.Length);
            batch.Frames.Add(UnsafeByteOperations.UnsafeWrap(frame));
        }

        return batch;
    }

    private async Task ReadCreditsAsync(IAsyncStreamReader<PeerCredit> credits, SendWindow window, CancellationToken over)
    {
        var wasOpen = false;
        try
        {
            while (await credits.MoveNext(CancellationToken.None).ConfigureAwait(false))
            {
                wasOpen = true;
                window.OnTaken((long)credits.Current.Taken);
            }

            throw new RpcException(new Status(StatusCode.Unavailable, "The peer closed the stream."));
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.NotFound)
        {
            OnWrongNode();
            throw;
        }
        finally
        {
            // Closing the window lets the sender open the next stream, so the end of this one is reported first.
            if (wasOpen && !_stop.IsCancellationRequested && !over.IsCancellationRequested) _onClosed();
            window.Close();
        }
    }
}
