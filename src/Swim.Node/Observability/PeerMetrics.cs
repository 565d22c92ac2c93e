using System.Diagnostics.Metrics;
using Swim.Core.Contract;
using Swim.Core.Replication;

namespace Swim.Node.Observability;

/// <summary>
/// The metrics of the traffic between nodes: the frames on the gRPC streams, by message type, and the UDP packets of the membership
/// protocol. The label values are the names of the message classes.
/// </summary>
internal sealed class PeerMetrics(Meter meter)
{
    private const string Malformed = nameof(Malformed);

    // Labels: kind
    // Watch: `RepairAsk` without an outage means that replication messages are being lost.
    private readonly Counter<long> _framesSent = meter.CreateCounter<long>(
        "swim_peer_frames_sent_total", description: "Messages queued for other nodes.");

    // Labels: kind
    // Watch: Compare its rate with your network bandwidth.
    private readonly Counter<long> _bytesSent = meter.CreateCounter<long>(
        "swim_peer_sent_bytes_total", description: "The size of the messages queued for other nodes.");

    // Labels: kind
    // Watch: `Malformed` indicates a node with a different version.
    private readonly Counter<long> _framesReceived = meter.CreateCounter<long>(
        "swim_peer_frames_received_total", description: "Messages received from other nodes.");

    // Labels: kind
    // Watch: Compare its rate with your network bandwidth.
    private readonly Counter<long> _bytesReceived = meter.CreateCounter<long>(
        "swim_peer_received_bytes_total", description: "The size of the messages received from other nodes.");

    // Watch: It should be high only after an outage or a change of owners.
    private readonly Counter<long> _repairedCells = meter.CreateCounter<long>(
        "swim_repair_received_cells_total", description: "Cells received through background repair.");

    // Watch: Expect a few per second while membership is stable.
    private readonly Counter<long> _packetsSent = meter.CreateCounter<long>(
        "swim_udp_packets_sent_total", description: "UDP packets sent.");

    // Watch: See `swim_udp_packets_sent_total`.
    private readonly Counter<long> _packetBytesSent = meter.CreateCounter<long>(
        "swim_udp_sent_bytes_total", description: "UDP bytes sent.");

    // Watch: If it far exceeds the packets sent, check `swim_membership_rejects_total`.
    private readonly Counter<long> _packetsReceived = meter.CreateCounter<long>(
        "swim_udp_packets_received_total", description: "All packets that arrived at the UDP port.");

    // Watch: See `swim_udp_packets_received_total`.
    private readonly Counter<long> _packetBytesReceived = meter.CreateCounter<long>(
        "swim_udp_received_bytes_total", description: "UDP bytes received.");

    public void BeginAtZero()
    {
        foreach (var counter in new[] { _repairedCells, _packetsSent, _packetBytesSent, _packetsReceived, _packetBytesReceived })
            counter.Add(0);
    }

    public void FrameSent(PeerMessage message, int bytes)
    {
        var kind = NodeMetrics.Label("kind", message.GetType().Name);
        _framesSent.Add(1, kind);
        _bytesSent.Add(bytes, kind);
    }

    /// <summary>Records a received frame. The message is null if the frame couldn't be decoded.</summary>
    public void FrameReceived(PeerMessage? message, int bytes)
    {
        var kind = NodeMetrics.Label("kind", message?.GetType().Name ?? Malformed);
        _framesReceived.Add(1, kind);
        _bytesReceived.Add(bytes, kind);
        if (message is RepairCells or PeerBatch)
            _repairedCells.Add(PeerBatch.PartsOf(message).Sum(static part => part is RepairCells repair ? repair.Frame.Cells.Count : 0));
    }

    public void PacketSent(int bytes)
    {
        _packetsSent.Add(1);
        _packetBytesSent.Add(bytes);
    }

    public void PacketReceived(int bytes)
    {
        _packetsReceived.Add(1);
        _packetBytesReceived.Add(bytes);
    }
}
