using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Sends this node's writes to the other owners, and decides when. Each network write wakes several threads on both nodes, so a frame goes
/// out at once only where somebody waits for it. See <c>ReplicationAcks</c> for the push protocol.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item>An awaited frame goes to as many owners as a quorum needs, which is one of the two others by default. They are chosen in the order
/// in which they would take over as planner. For each one whose acknowledgments lag, another is added.</item>
/// <item>All other frames are deferred for at most <see cref="DelayMax"/>, or until the bucket's next awaited frame.</item>
/// <item>Nothing is deferred while one of the bucket's home owners is out of service, while this node drains, or across a change of the
/// placement. So if a task crashes its planner, the next planner's claim isn't lost as well.</item>
/// <item>Each peer gets the frames of a bucket in the order in which they were written.</item>
/// </list>
/// </remarks>
internal sealed class Pusher(TurnContext turn, CellStore store, ReplicationAcks acks)
{
    /// <summary>The timer needs no handler, because every turn ends with <see cref="Push"/>.</summary>
    public static readonly NodeTimer Timer = new(6, 0, 0);

    public static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(20);

    private readonly AckLatencies _latencies = new(turn);
    private readonly SortedList<NodeId, PeerQueue> _queues = [];

    // The buckets whose deferred frames somebody has started to wait for in this turn.
    private readonly Dictionary<int, PushUrgency> _awaited = [];

    // When all deferred frames must be sent, or null if none has been deferred since they last were.
    private long? _dueTicks;
    private PlacementView? _placement;

    /// <summary>Makes the end of this turn send the bucket's frames to enough owners for this durability level.</summary>
    public void Expedite(int bucket, AckLevel level)
    {
        if (turn.Placement.Map.Members.Length > 1 && _awaited.GetValueOrDefault(bucket) != PushUrgency.AllOwners)
            _awaited[bucket] = PushUrgencies.Of(level);
    }

    /// <summary>Sends or defers the turn's frames. Returns the frames that must spread by gossip instead.</summary>
    public IReadOnlyList<DeltaFrame> Push(IReadOnlyList<DeltaFrame> frames)
    {
        var isDue = turn.Now.Ticks >= _dueTicks || !ReferenceEquals(_placement, turn.Placement);
        if (frames.Count == 0 && _awaited.Count == 0 && !isDue) return [];
        List<DeltaFrame>? gossip = null;
        foreach (var frame in frames)
        {
            Invariant.Holds(frame.Writer == store.Writer, "acknowledgments count the writes of the current writer ID only");
            if (turn.UsesGossip(frame.Bucket)) (gossip ??= []).Add(frame);
            Add(frame);
        }

        foreach (var (bucket, urgency) in _awaited) Release(bucket, urgency);
        _awaited.Clear();
        if (isDue) ReleaseAll(static _ => true);
        SendReleased();
        if (!ReferenceEquals(_placement, turn.Placement)) OnPlacementChanged();
        return gossip ?? [];
    }

    /// <summary>Sends the peer its deferred frames of these buckets, so that the next message arrives behind them.</summary>
    public void Flush(NodeId peer, IEnumerable<int> buckets)
    {
        if (!_queues.TryGetValue(peer, out var queue)) return;
        foreach (var bucket in buckets) queue.Release(bucket);
        SendReleased();
    }

    /// <summary>
    /// Sends the deferred frames that are on disk. No turn ends while the disk is full, so they would otherwise stay here.
    /// </summary>
    public void FlushDurable()
    {
        ReleaseAll(turn.MayServeReads);
        SendReleased();
    }

    public void OnAck(NodeId peer, PushAck ack) => _latencies.OnAck(peer, ack);

    /// <summary>Returns true if the owner gets the bucket's awaited frames at once.</summary>
    public bool IsInQuorum(NodeId peer, int bucket) => !MayDefer(bucket) || IsInQuorum(peer, turn.Placement.ActingOwners(bucket));

    // Together with this node, half of the owners are a majority, and at least the two copies of level K. An owner that lags keeps its
    // place, because it may take over without a repair, but it doesn't count.
    private bool IsInQuorum(NodeId peer, NodeId[] owners)
    {
        var needed = owners.Length / 2;
        foreach (var owner in owners)
        {
            if (owner == peer || needed == 0) break;
            if (owner != turn.Self && !Lags(owner, owners)) needed--;
        }

        return needed > 0;
    }

    private bool Lags(NodeId peer, NodeId[] owners)
    {
        foreach (var other in owners)
        {
            if (other != turn.Self && _latencies.LagsBehind(peer, other)) return true;
        }

        return false;
    }

    private bool MayDefer(int bucket) =>
        !turn.Placement.IsDraining && !turn.UsesGossip(bucket) && turn.Placement.Acts(bucket)
        && turn.Placement.Map.HomeOwners(bucket).SequenceEqual(turn.Placement.ActingOwners(bucket));

    private void Add(DeltaFrame frame)
    {
        var (owners, isGossiped) = (turn.Placement.ActingOwners(frame.Bucket), turn.UsesGossip(frame.Bucket));
        if (owners is [var only] && only == turn.Self) return;
        foreach (var peer in owners)
        {
            if (peer == turn.Self) continue;
            if (isGossiped) acks.OnSent(peer, frame);
            else QueueOf(peer).Add(frame);
        }

        if (isGossiped) return;
        var urgency = MayDefer(frame.Bucket) ? PushUrgencies.Of(frame, store) : PushUrgency.AllOwners;
        Release(frame.Bucket, urgency);
        if (urgency == PushUrgency.AllOwners || _dueTicks is not null) return;
        _dueTicks = turn.Now.After(DelayMax);
        turn.Outbox.SetTimer(Timer, _dueTicks.Value);
    }

    private void Release(int bucket, PushUrgency urgency)
    {
        if (urgency == PushUrgency.None) return;
        var owners = turn.Placement.ActingOwners(bucket);
        foreach (var peer in owners)
        {
            if (_queues.TryGetValue(peer, out var queue) && (urgency == PushUrgency.AllOwners || IsInQuorum(peer, owners)))
                queue.Release(bucket);
        }
    }

    private void ReleaseAll(Func<int, bool> isIncluded)
    {
        foreach (var queue in _queues.Values) queue.Released.AddRange(queue.Deferred.TakeAll(isIncluded));
        if (!turn.IsDiskFull) _dueTicks = null;
    }

    private void SendReleased()
    {
        // Owners of the same buckets get the same objects, so that the host can encode them once.
        (List<DeltaFrame> Frames, List<PushCells> Messages) previous = ([], []);
        for (var index = 0; index < _queues.Count; index++)
        {
            var (peer, queue) = (_queues.GetKeyAtIndex(index), _queues.GetValueAtIndex(index));
            if (queue.TakeReleased() is not { } frames) continue;
            foreach (var frame in frames) TrackSent(peer, frame);
            if (!frames.SequenceEqual(previous.Frames, ReferenceEqualityComparer.Instance)) previous = (frames, SplitIntoMessages(frames));
            foreach (var message in previous.Messages) turn.Send(peer, message);
        }
    }

    // A frame can have been deferred for a former owner, or under a former writer ID. No acknowledgment of those is needed.
    private void TrackSent(NodeId peer, DeltaFrame frame)
    {
        if (frame.Writer != store.Writer || Array.IndexOf(turn.Placement.ActingOwners(frame.Bucket), peer) < 0) return;
        acks.OnSent(peer, frame);
        _latencies.OnSent(peer, frame);
    }

    // Limits the size of a message, so that it doesn't delay the others on its stream.
    private static List<PushCells> SplitIntoMessages(List<DeltaFrame> frames)
    {
        var (messages, start, bytes) = (new List<PushCells>(1), 0, 0L);
        for (var index = 0; index < frames.Count; index++)
        {
            var size = DeferredFrames.BytesOf(frames[index]);
            if (index > start && bytes + size > LocalWriteBatch.FrameBytesMax)
            {
                messages.Add(new PushCells(frames[start..index]));
                (start, bytes) = (index, 0);
            }

            bytes += size;
        }

        messages.Add(new PushCells(start == 0 ? frames : frames[start..]));
        return messages;
    }

    // The queues are empty at this point.
    private void OnPlacementChanged()
    {
        _placement = turn.Placement;
        foreach (var peer in _queues.Keys.Where(_placement.IsDown).ToList())
        {
            _queues.Remove(peer);
            _latencies.Forget(peer);
        }
    }

    private PeerQueue QueueOf(NodeId peer) => _queues.TryGetValue(peer, out var queue) ? queue : _queues[peer] = new PeerQueue();

    /// <summary>The frames for one peer. The released ones are older than the deferred ones of their bucket.</summary>
    private sealed class PeerQueue
    {
        public DeferredFrames Deferred { get; } = new();

        public List<DeltaFrame> Released { get; private set; } = [];

        public void Add(DeltaFrame frame)
        {
            if (Deferred.Add(frame) is { } earlier) Released.Add(earlier);
            if (Deferred.IsFull) Released.AddRange(Deferred.TakeAll(static _ => true));
        }

        public void Release(int bucket)
        {
            if (Deferred.Take(bucket) is { } frame) Released.Add(frame);
        }

        /// <summary>Returns the frames to send, or null if there are none.</summary>
        public List<DeltaFrame>? TakeReleased()
        {
            if (Released.Count == 0) return null;
            (var frames, Released) = (Released, []);
            return frames;
        }
    }
}
