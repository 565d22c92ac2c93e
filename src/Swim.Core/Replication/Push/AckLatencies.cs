using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Measures how long each peer takes to acknowledge a push, including its disk sync. As in TCP, only one push is timed at a time.
/// </summary>
internal sealed class AckLatencies(TurnContext turn)
{
    private const int SmoothingDivisor = 4;

    // Smaller differences are noise, or don't matter.
    private const int LagFactor = 2;
    private const long LagTicksMin = 2 * TimeSpan.TicksPerMillisecond;

    private readonly Dictionary<NodeId, Latency> _byPeer = [];

    public void OnSent(NodeId peer, DeltaFrame frame)
    {
        if (!_byPeer.TryGetValue(peer, out var latency)) _byPeer[peer] = latency = new Latency();

        // The push or its acknowledgment was lost.
        if (latency.Timed is { } lost && turn.Now.Since(lost.SentTicks) >= turn.Settings.PushTimeout) Record(latency);
        latency.Timed ??= (frame.Bucket, frame.Writer, frame.SeqTo, turn.Now.Ticks);
    }

    public void OnAck(NodeId peer, PushAck ack)
    {
        if (_byPeer.GetValueOrDefault(peer) is not { Timed: { } timed } latency) return;
        if (ack.Bucket == timed.Bucket && ack.Writer == timed.Writer && ack.SeenUpTo >= timed.Seq) Record(latency);
    }

    /// <summary>Returns true if the peer is much slower than the other one, or hasn't answered for much longer.</summary>
    public bool LagsBehind(NodeId peer, NodeId other) => TicksOf(peer) > (LagFactor * TicksOf(other)) + LagTicksMin;

    public void Forget(NodeId peer) => _byPeer.Remove(peer);

    private long TicksOf(NodeId peer) => _byPeer.GetValueOrDefault(peer) is { } latency
        ? Math.Max(latency.SmoothedTicks, latency.Timed is { } timed ? turn.Now.Ticks - timed.SentTicks : 0)
        : 0;

    private void Record(Latency latency)
    {
        var sample = Math.Min(turn.Now.Ticks - latency.Timed!.Value.SentTicks, turn.Settings.PushTimeout.Ticks);
        latency.SmoothedTicks += latency.SmoothedTicks == 0 ? sample : (sample - latency.SmoothedTicks) / SmoothingDivisor;
        latency.Timed = null;
    }

    private sealed class Latency
    {
        public long SmoothedTicks { get; set; }

        // The push that is being timed, or null if its acknowledgment has arrived.
        public (int Bucket, ulong Writer, ulong Seq, long SentTicks)? Timed { get; set; }
    }
}
