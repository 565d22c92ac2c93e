using System.Buffers;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Detects whether this node's clock is wrong by comparing it with the clocks of some peers (Cristian 1989, "Probabilistic Clock
/// Synchronization"). The clock is "off" while it differs from their median by more than <see cref="MaxOffsetMs"/>. The node then writes
/// nothing and tells its peers to plan its workflows, but it still merges their writes and serves reads. The same samples decide whether
/// the node follows a step, which is a sudden change of the machine's wall clock.
/// </summary>
internal sealed partial class ClockMonitor(TurnContext turn)
{
    /// <summary>The maximum difference from the peers' median time: 500 ms. A received timestamp may be ahead by the same amount.</summary>
    public const long MaxOffsetMs = HybridLogicalClock.AcceptAheadMs;

    /// <summary>The maximum number of peers that are polled at once.</summary>
    public const int PolledPeersMax = 8;

    // Error: CLOCK_OFF (unavailable). The node's clock is off by more than 500 ms, or its data has future timestamps. Clients normally see
    // `NO_REPLICA_REACHABLE` instead.
    // Remedy: [Correct the clock or the timestamps](docs/operations/node.md#keep-clocks-synchronized).
    private static readonly Refused ClockOffRejection = new(
        RefusalReason.Unavailable, "CLOCK_OFF",
        "This node's clock differs from the cluster's by more than 500 ms; it accepts no writes. Correct the clock, or use another node.");

    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UrgentPollPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SampleLifetime = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan RoundTripMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OffReportLifetime = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan RejectionLifetime = TimeSpan.FromSeconds(60);

    private readonly SortedDictionary<NodeId, Sample> _samples = [];

    // The peers that have announced that they can't write, each with the time when that announcement expires.
    private readonly SortedDictionary<NodeId, long> _readOnlyUntilByPeer = [];

    // The peers that have rejected this node's timestamps, each with the time when that rejection expires.
    private readonly SortedDictionary<NodeId, long> _rejectingUntilByPeer = [];

    // The peers whose responses the first evaluation waits for.
    private SortedSet<NodeId> _awaited = [];
    private long _firstEvaluationDeadline, _nextPollTicks;
    private bool _wasEverCorrect;

    /// <summary>
    /// One measurement of a peer's clock. <c>OffsetMs</c> is the peer's time minus this node's time. The other values are those of its
    /// <c>ClockTell</c>.
    /// </summary>
    private readonly record struct Sample(long OffsetMs, bool IsRight, long AtTicks, long StepMs);

    /// <summary>
    /// How far this node's clock is ahead of its peers' clocks, or negative if it is behind. It is 0 unless the clock is off.
    /// </summary>
    public long OffByMs { get; private set; }

    /// <summary>True once the clock has been compared with the peers' clocks, or there was no peer to compare it with.</summary>
    public bool IsEvaluated { get; private set; }

    /// <summary>
    /// The time of the current input according to the peers' clocks. Received timestamps are checked against it, so that merging continues
    /// while the local clock is off.
    /// </summary>
    public Now ClusterNow => ToClusterTime(turn.Now);

    /// <summary>
    /// The number of peers that have rejected this node's writes in the last minute, because the timestamps were too far ahead.
    /// </summary>
    public int RejectingPeerCount => _rejectingUntilByPeer.Count;

    /// <summary>True if the clock has been evaluated and isn't off, and the peers don't reject this node's timestamps.</summary>
    public bool AcceptsWrites => IsEvaluated && AheadMs == 0;

    /// <summary>The reply to a command that would write while the clock is off or the timestamps are rejected.</summary>
    public Refused Rejection => AreTimestampsRejected ? TimestampsAheadRejection : ClockOffRejection;

    // This is the value that is announced to peers. To them, timestamps that are ahead are the same as a clock that is ahead.
    private long AheadMs => AreTimestampsRejected ? TimestampsAheadMs : OffByMs;

    /// <summary>
    /// The members that can't write, because their clock is off or their disk is full. It has the peers that have announced this, and this
    /// node if the same applies to it.
    /// </summary>
    public IEnumerable<NodeId> ReadOnlyMembers =>
        AheadMs == 0 && !turn.IsDiskFull ? _readOnlyUntilByPeer.Keys : _readOnlyUntilByPeer.Keys.Append(turn.Self);

    /// <summary>
    /// Converts a local time to the peers' time. A requested jump is subtracted only after the host has made it, which is when no step
    /// remains.
    /// </summary>
    public Now ToClusterTime(Now now) =>
        now with { WallMs = now.WallMs - OffByMs - (now is { SteppedMs: 0, SetBackMs: 0 } ? _jumpSinceEvaluationMs : 0) };

    /// <summary>Sends the first time requests when the node joins the cluster.</summary>
    public void Start()
    {
        _firstEvaluationDeadline = turn.Now.After(turn.Settings.ReadyTimeout);
        _awaited = [.. PollPeers()];
        if (_awaited.Count == 0) EvaluateClock();
    }

    /// <summary>
    /// Evaluates the clock with the samples received so far. It is called when the startup repairs are over, by which time every reachable
    /// peer has responded.
    /// </summary>
    public void StopWaiting()
    {
        if (!IsEvaluated) EvaluateClock();
    }

    public void OnTimeRequest(NodeId from, ClockAsk request)
    {
        turn.Send(from, new ClockTell(request.AskedTicks, turn.Now.WallMs, IsEvaluated && OffByMs == 0)
        {
            StepMs = PendingStepMs,
            AwaitedSurvivors = turn.AwaitedSurvivors,
        });
    }

    /// <summary>
    /// Records a sample of a peer's clock. Returns true if <see cref="AcceptsWrites"/> or <see cref="ReadOnlyMembers"/> has changed.
    /// </summary>
    public bool OnTimeResponse(NodeId from, ClockTell response)
    {
        var before = (AcceptsWrites, AheadMs == 0);
        var roundTrip = turn.Now.Since(response.AskedTicks);
        _awaited.Remove(from);

        // The peer read its clock at some point during the round trip, so the estimate is accurate to half of the round trip.
        var uncertaintyMs = (long)roundTrip.TotalMilliseconds / 2;
        var offsetMs = response.WallMs + uncertaintyMs - turn.Now.WallMs;
        // On a busy machine, all responses are slow. A slow response still counts if its delay can't explain the difference.
        if (roundTrip >= TimeSpan.Zero
            && (roundTrip <= RoundTripMax || offsetMs > MaxOffsetMs + uncertaintyMs || offsetMs < -MaxOffsetMs - uncertaintyMs))
            _samples[from] = new Sample(offsetMs, response.IsRight, turn.Now.Ticks, response.StepMs);
        // The evaluation is postponed while most peers confirm a step forward, because some have followed the step already and others
        // haven't yet.
        if (IsEvaluated ? turn.Now.SteppedMs == 0 || !IsStepConfirmed : _awaited.Count == 0) EvaluateClock();
        return before != (AcceptsWrites, AheadMs == 0);
    }

    /// <summary>Records that a peer can't write, or can write again. Returns true if that changes <see cref="ReadOnlyMembers"/>.</summary>
    public bool OnClockOff(NodeId from, ClockOff off)
    {
        if (off is { ByMs: 0, IsDiskFull: false }) return _readOnlyUntilByPeer.Remove(from);
        var isNew = !_readOnlyUntilByPeer.ContainsKey(from);
        _readOnlyUntilByPeer[from] = turn.Now.After(OffReportLifetime);
        return isNew;
    }

    /// <summary>Records that a peer has rejected this node's writes because their timestamps are too far ahead.</summary>
    public void OnClockAhead(NodeId from, ClockAhead ahead)
    {
        if (!_rejectingUntilByPeer.ContainsKey(from)) turn.Outbox.Notify(new StampRefused(from, ahead.AheadMs));
        _rejectingUntilByPeer[from] = turn.Now.After(RejectionLifetime);
        _nextPollTicks = Math.Min(_nextPollTicks, turn.Now.After(UrgentPollPeriod));
    }

    /// <summary>
    /// Expires old reports, and polls the peers when that is due. Returns true if <see cref="AcceptsWrites"/> or
    /// <see cref="ReadOnlyMembers"/> has changed.
    /// </summary>
    public bool OnTick()
    {
        var before = (AcceptsWrites, AheadMs == 0, _readOnlyUntilByPeer.Count);
        Expire(_readOnlyUntilByPeer);
        Expire(_rejectingUntilByPeer);
        if (!IsEvaluated && turn.Now.Ticks >= _firstEvaluationDeadline) EvaluateClock();
        FollowStep();
        ReevaluateWithoutPeers();
        if (IsEvaluated) EvaluateTimestamps();
        if (turn.Now.Ticks >= _nextPollTicks)
        {
            _ = PollPeers();
            if (AheadMs != 0) AnnounceStatus();
        }

        return before != (AcceptsWrites, AheadMs == 0, _readOnlyUntilByPeer.Count);
    }

    private void Expire(SortedDictionary<NodeId, long> expiryByPeer)
    {
        foreach (var (peer, until) in expiryByPeer.ToList())
        {
            if (turn.Now.Ticks >= until) expiryByPeer.Remove(peer);
        }
    }

    private List<NodeId> PollPeers()
    {
        _nextPollTicks = turn.Now.After(AheadMs != 0 || _stepSeenTicks is not null ? UrgentPollPeriod : PollPeriod);
        foreach (var (peer, sample) in _samples.ToList())
        {
            if (turn.Now.Since(sample.AtTicks) > SampleLifetime || turn.Placement.IsDown(peer)) _samples.Remove(peer);
        }

        var peers = turn.Placement.LivePeers.ToArray();
        turn.Prng.Shuffle(peers);
        var polled = peers.Take(PolledPeersMax).ToList();
        foreach (var peer in polled) turn.Send(peer, new ClockAsk(turn.Now.Ticks));
        return polled;
    }

    // A node that has never been correct trusts the peers that consider their own clocks correct. Nodes that start together, and a node
    // that was correct before, use the median of all clocks including their own. A single peer can't overrule a node that was correct. If
    // two starting nodes disagree, the node that is ahead gives way, because only timestamps in the future do harm.
    private void EvaluateClock()
    {
        IsEvaluated = true;
        var trustedOffsets = _wasEverCorrect
            ? []
            : _samples.Values.Where(static sample => sample.IsRight).Select(OffsetOf).Order().ToList();
        if (trustedOffsets.Count == 0 && (!_wasEverCorrect || _samples.Count >= 2))
            trustedOffsets = [.. _samples.Values.Select(OffsetOf).Append(0).Order()];
        if (trustedOffsets.Count == 0) trustedOffsets = [0];

        // An offset is a peer's time minus the local time, so the negated median is how far this node is ahead.
        var ahead = -trustedOffsets[(trustedOffsets.Count - 1) / 2];
        var previousOffByMs = OffByMs;
        OffByMs = Math.Abs(ahead) > MaxOffsetMs ? ahead : 0;
        if (OffByMs == 0 || PendingStepMs == 0) _jumpSinceEvaluationMs = 0;
        _wasEverCorrect |= OffByMs == 0;
        EvaluateTimestamps();
        if ((previousOffByMs == 0) == (OffByMs == 0)) return;
        turn.Outbox.Notify(new ClockIsOff(OffByMs));
        _nextPollTicks = turn.Now.Ticks;
        AnnounceStatus();
    }

    /// <summary>Tells all live peers whether this node can write, so that they act in its place while it can't.</summary>
    public void AnnounceStatus()
    {
        var off = new ClockOff(AheadMs) { IsDiskFull = AheadMs == 0 && turn.IsDiskFull };
        foreach (var peer in turn.Placement.LivePeers) turn.Send(peer, off);
    }
}

/// <summary>
/// Reports that this node accepts no writes, because its clock is <paramref name="ByMs"/> milliseconds ahead of its peers' clocks (or
/// behind, if negative). Zero means that the clock is correct again.
/// </summary>
internal sealed record ClockIsOff(long ByMs) : Notice;

/// <summary>
/// Reports that another node rejected this node's writes, because their timestamp was <paramref name="AheadMs"/> milliseconds ahead of that
/// node's clock.
/// </summary>
internal sealed record StampRefused(NodeId By, long AheadMs) : Notice;

/// <summary>Requests the receiver's current time. The response is a <see cref="ClockTell"/>.</summary>
/// <param name="AskedTicks">The sender's monotonic time. The response echoes it, so that the sender can measure the round trip.</param>
internal sealed record ClockAsk(long AskedTicks) : PeerMessage;

/// <summary>Responds to a <c>ClockAsk</c> with the sender's current time.</summary>
/// <param name="AskedTicks">The value from the request.</param>
/// <param name="WallMs">The sender's time in milliseconds since 1970, from the physical part of its clock.</param>
/// <param name="IsRight">True if the sender considers its own clock correct.</param>
internal sealed record ClockTell(long AskedTicks, long WallMs, bool IsRight) : PeerMessage
{
    /// <summary>
    /// The step of the sender's wall clock that the sender hasn't followed yet. It is negative for a step back, and 0 if there is none.
    /// </summary>
    internal long StepMs { get; init; }

    /// <summary>The sender's <see cref="TurnContext.AwaitedSurvivors"/>.</summary>
    internal IReadOnlyList<NodeId> AwaitedSurvivors { get; init; } = [];
}

/// <summary>
/// Announces that the sender accepts no writes, because its clock is off by <c>ByMs</c> milliseconds or its disk is full. It is sent every
/// second while that lasts, and once more with zero when it is over.
/// </summary>
internal sealed record ClockOff(long ByMs) : PeerMessage
{
    /// <summary>The value of <c>ByMs</c> that represents <see cref="IsDiskFull"/> on the wire.</summary>
    public const long StandsStill = 1;

    /// <summary>Gets a value indicating whether the sender's clock is correct but its disk is full.</summary>
    public bool IsDiskFull { get; init; }
}

/// <summary>
/// Tells the receiver that the sender rejected its writes, because their timestamps are <c>AheadMs</c> milliseconds ahead of the sender's
/// clock.
/// </summary>
internal sealed record ClockAhead(long AheadMs) : PeerMessage;
