using System.Diagnostics.Metrics;
using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Node.Observability;

/// <summary>
/// The metrics of the traffic between nodes: the frames on the gRPC streams, by message type, and the UDP packets of the membership
/// protocol. The label values are the names of the message classes.
/// </summary>
internal sealed class PeerMetrics(Meter meter)
{
    private const string Malformed = nameof(Malformed);
    private readonly Counter<long> _framesSent = meter.CreateCounter<long>(
        "swim_peer_frames_sent_total", description: "Frames queued for other nodes, by kind.");
    private readonly Counter<long> _bytesSent = meter.CreateCounter<long>(
        "swim_peer_sent_bytes_total", description: "Bytes of frames queued for other nodes, by kind.");
    private readonly Counter<long> _framesReceived = meter.CreateCounter<long>(
        "swim_peer_frames_received_total", description: "Frames received from other nodes, by kind.");
    private readonly Counter<long> _bytesReceived = meter.CreateCounter<long>(
        "swim_peer_received_bytes_total", description: "Bytes of frames received from other nodes, by kind.");
    private readonly Counter<long> _repairedCells = meter.CreateCounter<long>(
        "swim_repair_received_cells_total", description: "Cells received by anti-entropy repair.");
    private readonly Counter<long> _packetsSent = meter.CreateCounter<long>(
        "swim_udp_packets_sent_total", description: "Membership packets sent.");
    private readonly Counter<long> _packetBytesSent = meter.CreateCounter<long>(
        "swim_udp_sent_bytes_total", description: "Bytes of membership packets sent.");
    private readonly Counter<long> _packetsReceived = meter.CreateCounter<long>(
        "swim_udp_packets_received_total", description: "Packets received on the UDP port.");
    private readonly Counter<long> _packetBytesReceived = meter.CreateCounter<long>(
        "swim_udp_received_bytes_total", description: "Bytes of packets received on the UDP port.");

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
