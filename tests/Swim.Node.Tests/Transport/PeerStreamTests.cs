using System.Threading.Channels;
using Grpc.Core;
using Swim.Node.Observability;
using Swim.Node.Transport;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Transport;

/// <summary>A peer that takes nothing costs a bounded number of frames and bytes, and what it takes later comes in order.</summary>
public sealed class PeerStreamTests
{
    private const int QueueMax = 8_192;
    private const int QueueBytesMax = 64 << 20;
    private const int WindowFrames = 1_024;
    private const int BatchFramesMax = 64;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_peer_that_takes_nothing_is_sent_a_window_and_no_more_frames_wait_than_the_bound()
    {
        var (peer, counters) = (new SilentPeer(), new Counters());
        await using var stream = new PeerStream(peer.Client, [], counters, static () => { });
        const int Sent = 40_000;
        for (var number = 0; number < Sent; number++) Send(stream, BitConverter.GetBytes(number));
        await peer.WaitForAsync(WindowFrames, Patience);
        // The batch that waits for the window is in neither.
        var dropped = counters["peer_frames_dropped"];
        Assert.InRange(Sent - dropped, QueueMax, QueueMax + WindowFrames + (2 * BatchFramesMax));
        Assert.InRange(peer.Received.Count, WindowFrames, WindowFrames + BatchFramesMax);

        await peer.TakeAllAsync((int)(Sent - dropped), Patience);
        Assert.Equal(peer.Received.Order(), peer.Received);
    }

    [Fact]
    public async Task No_more_bytes_wait_than_the_bound()
    {
        var (peer, counters) = (new SilentPeer(), new Counters());
        await using var stream = new PeerStream(peer.Client, [], counters, static () => { });
        var frame = new byte[1 << 20];
        const int Sent = 2_000;
        for (var number = 0; number < Sent; number++) Send(stream, frame);
        // Those of the window are the transport's, which has bounds of its own.
        Assert.InRange((Sent - counters["peer_frames_dropped"]) * frame.Length, QueueBytesMax, QueueBytesMax + ((WindowFrames + BatchFramesMax) * (long)frame.Length));
        Assert.NotEqual(0, counters["peer_frames_dropped"]);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Only_the_end_of_a_stream_that_took_frames_is_told(bool takes, int expected)
    {
        var (peer, counters, closed) = (new SilentPeer(), new Counters(), 0);
        await using var stream = new PeerStream(peer.Client, [], counters, () => Interlocked.Increment(ref closed));
        Send(stream, BitConverter.GetBytes(1));
        await peer.WaitForAsync(1, Patience);
        if (takes) peer.Give();
        peer.Close();
        await Security.ClosedCluster.UntilAsync(() => counters["peer_streams_broken"] == 1);

        Assert.Equal(expected, Volatile.Read(ref closed));
    }

    [Theory]
    [InlineData(typeof(HttpRequestException), 0)]
    [InlineData(typeof(System.Security.Authentication.AuthenticationException), 1)]
    [InlineData(typeof(OperationCanceledException), 0)]
    public async Task Whatever_a_write_throws_the_next_frame_is_sent_and_the_end_is_orderly(Type thrown, int told)
    {
        var broken = new SilentPeer { Fault = (Exception)Activator.CreateInstance(thrown)! };
        var (whole, counters) = (new SilentPeer(), new Counters());
        Peer.PeerClient Open() => (counters["peer_streams_broken"] == 0 ? broken : whole).Client();
        var faults = new List<Exception>();
        await using var stream = new PeerStream(Open, [], counters, static () => { }) { OnError = faults.Add };
        Send(stream, BitConverter.GetBytes(1));
        await Security.ClosedCluster.UntilAsync(() => counters["peer_streams_broken"] == 1);
        Send(stream, BitConverter.GetBytes(2));
        await whole.WaitForAsync(1, Patience);
        Assert.Equal([2], whole.Received);
        Assert.Equal(told, faults.Count);
    }

    [Fact]
    public async Task The_frames_of_one_flush_share_a_message()
    {
        var peer = new SilentPeer();
        await using var stream = new PeerStream(peer.Client, [], new Counters(), static () => { });
        for (var number = 0; number < 10; number++)
        {
            stream.Add(BitConverter.GetBytes(number));
            await Task.Delay(2);
        }

        stream.Flush();

        await peer.WaitForAsync(10, Patience);
        Assert.Equal(Enumerable.Range(0, 10), peer.Received);
        Assert.Equal(1, peer.Messages);
    }

    private static void Send(PeerStream stream, byte[] frame)
    {
        stream.Add(frame);
        stream.Flush();
    }

    /// <summary>Reads what comes and gives credit only when told to.</summary>
    private sealed class SilentPeer : CallInvoker, IClientStreamWriter<PeerFrames>, IAsyncStreamReader<PeerCredit>
    {
        private readonly Channel<PeerCredit> _credits = Channel.CreateUnbounded<PeerCredit>();
        private readonly List<int> _received = [];
        private ulong _frames;

        public IReadOnlyList<int> Received
        {
            get
            {
                lock (_received) return [.. _received];
            }
        }

        public int Messages { get; private set; }

        public Exception? Fault { get; init; }

        public WriteOptions? WriteOptions { get; set; }

        public PeerCredit Current { get; private set; } = new();

        public Peer.PeerClient Client() => new(this);

        public void Give() => _credits.Writer.TryWrite(new PeerCredit { Taken = Volatile.Read(ref _frames) });

        public void Close() => _credits.Writer.TryComplete(new RpcException(new Status(StatusCode.Unavailable, "gone")));

        public async Task WaitForAsync(int frames, TimeSpan patience)
        {
            for (var end = DateTime.UtcNow + patience; Received.Count < frames && DateTime.UtcNow < end;) await Task.Delay(5);
        }

        public async Task TakeAllAsync(int frames, TimeSpan patience)
        {
            for (var end = DateTime.UtcNow + patience; Received.Count < frames && DateTime.UtcNow < end;)
            {
                Give();
                await Task.Delay(5);
            }

            Assert.Equal(frames, Received.Count);
        }

        public Task WriteAsync(PeerFrames message)
        {
            if (Fault is not null) return Task.FromException(Fault);
            Messages++;
            lock (_received) _received.AddRange(message.Frames.Where(static frame => frame.Length == sizeof(int)).Select(static frame => BitConverter.ToInt32(frame.Span)));
            Interlocked.Add(ref _frames, (ulong)message.Frames.Count);
            return Task.CompletedTask;
        }

        public Task WriteAsync(PeerFrames message, CancellationToken cancellationToken) => WriteAsync(message);

        public Task CompleteAsync() => Task.CompletedTask;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            Current = await _credits.Reader.ReadAsync(cancellationToken);
            return true;
        }

        public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(Method<TRequest, TResponse> method, string? host, CallOptions options)
        {
            var cancellation = options.CancellationToken;
            cancellation.Register(() => _credits.Writer.TryComplete(new RpcException(Status.DefaultCancelled)));
            return new AsyncDuplexStreamingCall<TRequest, TResponse>((IClientStreamWriter<TRequest>)(object)this, (IAsyncStreamReader<TResponse>)(object)this, Task.FromResult(new Metadata()), () => Status.DefaultSuccess, () => [], () => { });
        }

        public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

        public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw new NotSupportedException();

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw new NotSupportedException();

        public override TResponse BlockingUnaryCall<TRequest, TResponse>(Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw new NotSupportedException();
    }
}
