using System.Threading.Channels;
using Grpc.Core;

namespace Swim.Conformance.Tests.Nodes;

/// <summary>The node's side of one <c>Workers.Connect</c> stream. It sends pings by itself, and everything else on request.</summary>
internal sealed class WorkerStream(ScriptedNode node, WorkerHello hello, string? authorization)
{
    /// <summary>A lease that no case outlasts.</summary>
    public const int LongLeaseMs = 600_000;

    private static readonly TimeSpan PingInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Channel<NodeMessage> _outgoing = Channel.CreateUnbounded<NodeMessage>();
    private int _pings;

    public ScriptedNode Node => node;

    public WorkerHello Hello => hello;

    public string? Authorization => authorization;

    /// <summary>Gets the messages after <c>hello</c>.</summary>
    public Transcript<WorkerMessage> Received { get; } = new();

    public long LeaseMs { get; set; } = LongLeaseMs;

    public bool IsDrained { get; set; }

    public bool SupportsOutputs { get; set; }

    public void Send(NodeMessage message) => _outgoing.Writer.TryWrite(message);

    /// <summary>Sends a ping, and returns its index on this stream.</summary>
    public int Ping()
    {
        lock (_lock)
        {
            var ping = new WorkerPing { LeaseMs = LeaseMs, Node = node.Address, Drained = IsDrained, SupportsTotalSlots = true };
            ping.SupportsOutputs = SupportsOutputs;
            Send(new() { Ping = ping });
            return _pings++;
        }
    }

    /// <summary>Sends a ping and waits for its heartbeat, which shows that the worker has read all earlier messages.</summary>
    public Task RoundTripAsync() => Received.WaitAsync("a heartbeat for every ping", static message => message.Heartbeat, skip: Ping());

    /// <summary>Ends the stream with the status OK.</summary>
    public void Close() => _outgoing.Writer.TryComplete();

    public async Task RunAsync(IAsyncStreamReader<WorkerMessage> reader, IServerStreamWriter<NodeMessage> writer)
    {
        using var timer = new Timer(_ => PingUnlessSilent(), null, TimeSpan.Zero, PingInterval);
        _ = ReadAsync(reader);
        await foreach (var message in _outgoing.Reader.ReadAllAsync()) await writer.WriteAsync(message);
    }

    private void PingUnlessSilent()
    {
        if (!node.IsSilent) Ping();
    }

    private async Task ReadAsync(IAsyncStreamReader<WorkerMessage> reader)
    {
        try
        {
            for (var isStalled = false; await reader.MoveNext(); Received.Add(reader.Current))
            {
                if (!reader.Current.Heartbeat || reader.Current.Stalled == isStalled) continue;

                // A heartbeat that reports a change may answer no ping, so it must not complete a later round trip.
                isStalled = reader.Current.Stalled;
                lock (_lock) _pings++;
            }

            Received.End("the worker closed the stream");
        }
        catch (Exception exception)
        {
            // The exception's type depends on how and when the connection ends.
            Received.End($"the stream ended ({exception.Message})");
        }

        Close();
    }
}
