using Swim.Core.Contract;
using Swim.Simulation.Time;

namespace Swim.Simulation.Network;

/// <summary>
/// Simulates the TCP streams between nodes. There is one for each sender, receiver and lane, and its frames arrive in order or not at all.
/// A stream breaks if a process ends, or if its link is cut when a frame would arrive. The next frame then opens a new connection.
/// </summary>
internal sealed class FrameStreams(Timeline timeline, SimNetwork network, int nodes)
{
    private const int Lanes = 2;
    private const int WaitingMax = 10_000;

    private static readonly TimeSpan HoldStep = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan HoldMax = TimeSpan.FromSeconds(15);

    private readonly FrameStream?[] _streams = new FrameStream?[nodes * nodes * Lanes];

    /// <summary>Sends a frame, which arrives after <paramref name="delay"/> at the earliest.</summary>
    public void Send(int from, int to, PeerLane lane, ReadOnlyMemory<byte> frame, TimeSpan delay)
    {
        var stream = _streams[PlaceOf(from, to, (int)lane)] ??= new FrameStream(from, to);
        if (stream.Waiting.Count >= WaitingMax) Break(stream);
        stream.LastDueTicks = Math.Max(stream.LastDueTicks, timeline.Ticks + delay.Ticks);
        stream.Waiting.Enqueue((frame, timeline.Ticks));
        Expect(stream, stream.LastDueTicks);
    }

    /// <summary>Breaks every stream from or to the node. Returns the peers that had a stream to it.</summary>
    public IReadOnlyList<int> Break(int node)
    {
        List<int> peers = [];
        for (var other = 0; other < nodes; other++)
        {
            for (var lane = 0; lane < Lanes; lane++)
            {
                if (_streams[PlaceOf(node, other, lane)] is { } outward) Break(outward);
                if (_streams[PlaceOf(other, node, lane)] is { } inward) Break(inward);
            }

            if (_streams[PlaceOf(other, node, 0)] is not null) peers.Add(other);
        }

        return peers;
    }

    private int PlaceOf(int from, int to, int lane) => (((from * nodes) + to) * Lanes) + lane;

    private void Break(FrameStream stream)
    {
        network.Counters.Lost += stream.Waiting.Count;
        stream.Waiting.Clear();
        stream.Connection++;
        stream.LastDueTicks = 0;
    }

    private void Expect(FrameStream stream, long dueTicks)
    {
        var connection = stream.Connection;
        timeline.At(dueTicks, new SimEvent(EventKind.Frame, stream.To, null, default, () =>
        {
            if (connection == stream.Connection) Take(stream);
        }));
    }

    // Each delivery event takes the oldest frame, regardless of the frame that it was scheduled for, which preserves the order.
    private void Take(FrameStream stream)
    {
        var (frame, sentTicks) = stream.Waiting.Peek();
        if (!network.Cuts.Has(stream.From, stream.To))
        {
            stream.Waiting.Dequeue();
            timeline.Trace.Add(timeline.Ticks, stream.To, EventKind.Frame, frame.Span);
            network.Arrive(stream.From, stream.To, EventKind.Frame, frame);
        }
        else if (network.Manner == StreamManner.Holds && timeline.Ticks - sentTicks < HoldMax.Ticks)
        {
            Expect(stream, timeline.Ticks + HoldStep.Ticks);
        }
        else
        {
            Break(stream);
        }
    }

    private sealed class FrameStream(int from, int to)
    {
        public int From => from;

        public int To => to;

        public Queue<(ReadOnlyMemory<byte> Frame, long SentTicks)> Waiting { get; } = new();

        public long LastDueTicks { get; set; }

        /// <summary>Incremented when the stream breaks, so that deliveries that were scheduled earlier are ignored.</summary>
        public int Connection { get; set; }
    }
}
