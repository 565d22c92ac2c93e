using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Time;

namespace Swim.Simulation.Network;

/// <summary>
/// The network between simulated nodes. It carries only bytes, and uses its own random number generator to delay, drop and duplicate them.
/// A sender isn't told about a loss, except that a call, such as a push-pull, fails.
/// </summary>
internal sealed class SimNetwork
{
    // A call over a cut link fails only after this timeout. A call to a running machine without the process fails at once.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly Timeline _timeline;
    private readonly Prng _prng;
    private readonly IReceiver[] _receivers;
    private readonly FrameStreams _streams;

    // The connections that have carried a frame since a defect last closed them. As on a real node, only their loss is reported.
    private readonly HashSet<(int From, int To)> _openConnections = [];

    internal SimNetwork(Timeline timeline, Prng prng, IReceiver[] receivers)
    {
        (_timeline, _prng, _receivers) = (timeline, prng, receivers);
        (Cuts, PacketCuts) = (new Cuts(receivers.Length), new Cuts(receivers.Length));
        Defects = new LinkDefects(timeline);
        _streams = new FrameStreams(timeline, this, receivers.Length);
    }

    /// <summary>The loss, duplication and delay on every link.</summary>
    public LinkConditions Conditions { get; set; } = LinkConditions.Calm;

    /// <summary>How streams behave when the network fails.</summary>
    public StreamManner Manner { get; set; }

    /// <summary>The links that carry nothing.</summary>
    public Cuts Cuts { get; }

    /// <summary>The links that carry no UDP packets, as behind a firewall that allows only TCP.</summary>
    public Cuts PacketCuts { get; }

    /// <summary>The links that block connections, are slow, or lose large messages.</summary>
    internal LinkDefects Defects { get; }

    /// <summary>The traffic statistics.</summary>
    public NetworkCounters Counters { get; } = new();

    /// <summary>Sends a UDP packet.</summary>
    public void SendDatagram(int from, int to, ReadOnlyMemory<byte> packet)
    {
        Counters.Datagrams++;
        Counters.Bytes += packet.Length;
        SendUnreliably(from, to, EventKind.Datagram, packet, Defects.Of(from, to).Delay);
    }

    /// <summary>Sends a frame over the stream for the given lane.</summary>
    public void SendFrame(int from, int to, PeerLane lane, ReadOnlyMemory<byte> frame)
    {
        Counters.Frames++;
        Counters.Bytes += frame.Length;
        if (Defects.DropsFrame(from, to, frame.Length))
        {
            Counters.Lost++;
            CloseConnection(from, to);
            return;
        }

        _openConnections.Add((from, to));
        var linkDelay = Defects.Transmit(from, to, frame.Length);
        if (Manner == StreamManner.Harsh) SendUnreliably(from, to, EventKind.Frame, frame, linkDelay);
        else _streams.Send(from, to, lane, frame, Delay() + linkDelay);
    }

    /// <summary>
    /// Simulates a gRPC call for a push-pull (an exchange of member lists) or a ping. Exactly one callback is invoked, unless the caller's
    /// process ends first. If the target machine is running without the process, that is <paramref name="onRefused"/> if it is set, and
    /// otherwise <paramref name="onFailed"/>. The reply travels on the caller's connection. <paramref name="padding"/> adds to the size of
    /// the request.
    /// </summary>
    internal void Call(int from, int to, ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>> onReply, Action onFailed,
        EventKind kind = EventKind.PushPull, Action? onRefused = null, int padding = 0)
    {
        Counters.Calls++;
        var size = body.Length + padding;
        Counters.Bytes += size;
        var caller = _receivers[from].Life;
        void Fail(TimeSpan after) => _timeline.After(after, new SimEvent(kind, from, caller, default, onFailed));
        void Stall()
        {
            CloseConnection(from, to);
            Fail(CallTimeout);
        }

        void Reply(ReadOnlyMemory<byte>? answer)
        {
            if (Cuts.Has(to, from)) Fail(CallTimeout);
            else if (answer is not { } bytes) Fail(Delay());
            else if (bytes.Length > Defects.Of(to, from).BytesMax) Stall();
            else _timeline.After(Delay(to, from, bytes.Length), new SimEvent(kind, from, caller, bytes, () => onReply(bytes)));
        }

        void Refuse() =>
            _timeline.After(Delay(), new SimEvent(kind, from, caller, default, _receivers[to].HasPower && !Cuts.Has(to, from)
                ? onRefused ?? onFailed
                : onFailed));

        var defect = Defects.Of(from, to);
        if (Cuts.Has(from, to) || defect.Block == ConnectionBlock.Dropped) Fail(CallTimeout);
        else if (defect.Block == ConnectionBlock.Refused) Refuse();
        else if (defect.Block != ConnectionBlock.None) Fail(Delay());
        else if (size > defect.BytesMax) Stall();
        else _timeline.After(Delay(from, to, size), new SimEvent(kind, to, null, body, () => Serve(kind, to, body, Reply, Refuse)));
    }

    /// <summary>
    /// Closes the connections of a process that has ended, and drops their frames. Unless the machine has lost power, every reachable peer
    /// that had a connection to it is notified.
    /// </summary>
    public void BreakStreams(int node)
    {
        foreach (var other in _streams.Break(node))
        {
            var isReachable = !Cuts.Has(node, other) && Defects.Of(other, node).Block == ConnectionBlock.None;
            if (_receivers[node].HasPower && isReachable && _receivers[other].Life is not null) ReportLoss(other, node, Delay());
        }
    }

    /// <summary>Returns a random delay for data on a TCP connection. TCP retransmits lost packets, so a loss adds time instead.</summary>
    internal TimeSpan Delay() =>
        Conditions.Delay(_prng) + (_prng.Chance(Conditions.LostPerMille) ? TimeSpan.FromMilliseconds(200) : TimeSpan.Zero);

    /// <summary>
    /// Delivers a packet or frame to a node, or drops it if the node is down or cut off. If the node is paused, the delivery waits until it
    /// resumes.
    /// </summary>
    internal void Deliver(int from, int to, EventKind kind, ReadOnlyMemory<byte> bytes)
    {
        var receiver = _receivers[to];
        if (receiver.Life is not { } life || Cuts.Has(from, to) || (kind == EventKind.Datagram && PacketCuts.Has(from, to)))
        {
            Counters.Lost++;
            return;
        }

        void Receive()
        {
            if (kind == EventKind.Datagram) receiver.OnDatagram(bytes);
            else receiver.OnFrame(from, bytes);
        }

        if (life.ResumesAtTicks > _timeline.Ticks) _timeline.After(TimeSpan.Zero, new SimEvent(kind, to, life, bytes, Receive));
        else Receive();
    }

    private TimeSpan Delay(int from, int to, int bytes) => Delay() + Defects.Transmit(from, to, bytes);

    // The streams of all lanes share the connection. If it only falls silent, the sender notices after a timeout.
    private void CloseConnection(int from, int to)
    {
        if (!_openConnections.Remove((from, to))) return;
        _streams.Break(from, to);
        ReportLoss(from, to, Defects.Of(from, to).Block is ConnectionBlock.None or ConnectionBlock.Dropped ? CallTimeout : Delay());
    }

    private void ReportLoss(int node, int peer, TimeSpan after)
    {
        if (_receivers[node].Life is { } life)
            _timeline.After(after, new SimEvent(EventKind.StreamPing, node, life, default, () => _receivers[node].OnConnectionLost(peer)));
    }

    private void Serve(EventKind kind, int to, ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> reply, Action refuse)
    {
        if (_receivers[to].Life is not { } life) refuse();
        else if (life.ResumesAtTicks > _timeline.Ticks) _timeline.After(TimeSpan.Zero, new SimEvent(kind, to, life, body, Receive));
        else Receive();

        void Receive()
        {
            if (kind == EventKind.PushPull) _receivers[to].OnPushPull(body, reply);
            else _receivers[to].OnStreamPing(body, reply);
        }
    }

    private void SendUnreliably(int from, int to, EventKind kind, ReadOnlyMemory<byte> bytes, TimeSpan linkDelay)
    {
        var copies = _prng.Chance(Conditions.DoubledPerMille) ? 2 : 1;
        for (; copies > 0; copies--)
        {
            if (_prng.Chance(Conditions.LostPerMille)) Counters.Lost++;
            else _timeline.After(
                Conditions.Delay(_prng) + linkDelay, new SimEvent(kind, to, null, bytes, () => Deliver(from, to, kind, bytes)));
        }
    }
}

/// <summary>The traffic statistics of a <c>SimNetwork</c>.</summary>
internal sealed class NetworkCounters
{
    /// <summary>The number of UDP packets sent.</summary>
    public long Datagrams { get; set; }

    /// <summary>The number of frames sent over streams.</summary>
    public long Frames { get; set; }

    /// <summary>The number of calls started, such as push-pulls.</summary>
    public long Calls { get; set; }

    /// <summary>The total size of all packets, frames and call requests.</summary>
    public long Bytes { get; set; }

    /// <summary>The number of packets and frames that didn't arrive.</summary>
    public long Lost { get; set; }
}
