using System.Buffers;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Detects whether this node's clock is wrong by comparing it with the clocks of some peers (Cristian 1989, "Probabilistic Clock
/// Synchronization"). The clock is "off" while it differs from their median by more than <see cref="OffMs"/>. The node then writes nothing
/// and tells its peers to plan in its place, but it still merges their writes and serves reads. The same samples decide whether a step of
/// the wall clock is followed.
/// </summary>
internal sealed partial class ClockMonitor(ReplicaCall call)
{
    /// <summary>The maximum difference from the peers' median time: 500 ms. A received timestamp may be ahead by the same amount.</summary>
    public const long OffMs = HybridLogicalClock.AcceptAheadMs;

    /// <summary>The maximum number of peers that are polled at once.</summary>
    public const int AskedMax = 8;

    private static readonly Refused OffRefusal = new(
        RefusalReason.Unavailable, "CLOCK_OFF",
        "This node's clock differs from the cluster's by more than 500 ms; it accepts no writes. Correct the clock, or use another node.");

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UrgentPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SampleLife = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan RoundTripMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OffWordLife = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan RefusalLife = TimeSpan.FromSeconds(60);

    private readonly SortedDictionary<NodeId, Sample> _samples = [];
    private readonly SortedDictionary<NodeId, long> _othersOff = [];
    private readonly SortedDictionary<NodeId, long> _refusedBy = [];

    // The peers whose responses the first evaluation waits for.
    private SortedSet<NodeId> _awaited = [];
    private long _judgeBy, _askAt;
    private bool _wasRight;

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
    public bool IsJudged { get; private set; }

    /// <summary>
    /// The time of the current input according to the peers' clocks. Received timestamps are checked against it, so that merging continues
    /// while the local clock is off.
    /// </summary>
    public Now SharedNow => SharedTime(call.Now);

    /// <summary>
    /// The number of peers that have rejected this node's writes in the last minute, because the timestamps were too far ahead.
    /// </summary>
    public int RefusedBy => _refusedBy.Count;

    /// <summary>True if the clock has been evaluated and isn't off, and the peers don't reject this node's timestamps.</summary>
    public bool AcceptsWrites => IsJudged && AheadMs == 0;

    /// <summary>The reply to a command that would write while the clock is off or the timestamps are rejected.</summary>
    public Refused Refusal => AreStampsRefused ? StampsRefusal : OffRefusal;

    // This is the value that is announced to peers. To them, timestamps that are ahead are the same as a clock that is ahead.
    private long AheadMs => AreStampsRefused ? StampsAheadMs : OffByMs;

    /// <summary>
    /// The members that can't write, because their clock is off or their disk is full. It has the peers that have announced this, and this
    /// node if the same applies to it.
    /// </summary>
    public IEnumerable<NodeId> Off => AheadMs == 0 && !call.IsDiskFull ? _othersOff.Keys : _othersOff.Keys.Append(call.Self);

    /// <summary>
    /// Converts a local time to the peers' time. A requested jump is subtracted only after the host has made it, which is when no step
    /// remains.
    /// </summary>
    public Now SharedTime(Now now) =>
        now with { WallMs = now.WallMs - OffByMs - (now is { SteppedMs: 0, SetBackMs: 0 } ? _unjudgedJumpMs : 0) };

    /// <summary>Sends the first time requests when the node joins the cluster.</summary>
    public void Begin()
    {
        _judgeBy = call.Now.After(call.Settings.ReadyTimeout);
        _awaited = [.. Ask()];
        if (_awaited.Count == 0) Judge();
    }

    /// <summary>
    /// Evaluates the clock with the samples received so far. It is called when the startup repairs are over, by which time every reachable
    /// peer has responded.
    /// </summary>
    public void EndWait()
    {
        if (!IsJudged) Judge();
    }

    public void OnAsk(NodeId from, ClockAsk ask)
    {
        call.Send(from, new ClockTell(ask.AskedTicks, call.Now.WallMs, IsJudged && OffByMs == 0) { StepMs = StepMs });
    }

    /// <summary>Records a sample of a peer's clock. Returns true if <see cref="AcceptsWrites"/> or <see cref="Off"/> has changed.</summary>
    public bool OnTell(NodeId from, ClockTell tell)
    {
        var before = (AcceptsWrites, AheadMs == 0);
        var roundTrip = call.Now.Since(tell.AskedTicks);
        _awaited.Remove(from);

        // The peer read its clock at some point during the round trip, so the estimate is accurate to half of the round trip.
        var doubtMs = (long)roundTrip.TotalMilliseconds / 2;
        var offsetMs = tell.WallMs + doubtMs - call.Now.WallMs;
        // On a busy machine, all responses are slow. A slow response still counts if its delay can't explain the difference.
        if (roundTrip >= TimeSpan.Zero && (roundTrip <= RoundTripMax || offsetMs > OffMs + doubtMs || offsetMs < -OffMs - doubtMs))
            _samples[from] = new Sample(offsetMs, tell.IsRight, call.Now.Ticks, tell.StepMs);
        // The evaluation is postponed while most peers confirm a step forward, because some have followed the step already and others
        // haven't yet.
        if (IsJudged ? call.Now.SteppedMs == 0 || !IsStepAgreed : _awaited.Count == 0) Judge();
        return before != (AcceptsWrites, AheadMs == 0);
    }

    /// <summary>Records that a peer can't write, or can write again. Returns true if that changes <see cref="Off"/>.</summary>
    public bool OnOff(NodeId from, ClockOff off)
    {
        if (off is { ByMs: 0, IsDiskFull: false }) return _othersOff.Remove(from);
        var isNews = !_othersOff.ContainsKey(from);
        _othersOff[from] = call.Now.After(OffWordLife);
        return isNews;
    }

    /// <summary>Records that a peer has rejected this node's writes because their timestamps are too far ahead.</summary>
    public void OnAhead(NodeId from, ClockAhead ahead)
    {
        if (!_refusedBy.ContainsKey(from)) call.Outbox.Notify(new StampRefused(from, ahead.AheadMs));
        _refusedBy[from] = call.Now.After(RefusalLife);
        _askAt = Math.Min(_askAt, call.Now.After(UrgentPeriod));
    }

    /// <summary>
    /// Expires old reports, and polls the peers when that is due. Returns true if <see cref="AcceptsWrites"/> or <see cref="Off"/> has
    /// changed.
    /// </summary>
    public bool Tend()
    {
        var before = (AcceptsWrites, AheadMs == 0, _othersOff.Count);
        Expire(_othersOff);
        Expire(_refusedBy);
        if (!IsJudged && call.Now.Ticks >= _judgeBy) Judge();
        FollowStep();
        JudgeAlone();
        if (IsJudged) JudgeStamps();
        if (call.Now.Ticks >= _askAt)
        {
            _ = Ask();
            if (AheadMs != 0) Say();
        }

        return before != (AcceptsWrites, AheadMs == 0, _othersOff.Count);
    }

    private void Expire(SortedDictionary<NodeId, long> words)
    {
        foreach (var (peer, until) in words.ToList())
        {
            if (call.Now.Ticks >= until) words.Remove(peer);
        }
    }

    private List<NodeId> Ask()
    {
        _askAt = call.Now.After(AheadMs != 0 || _steppedSince is not null ? UrgentPeriod : Period);
        foreach (var (peer, sample) in _samples.ToList())
        {
            if (call.Now.Since(sample.AtTicks) > SampleLife || call.Placement.IsDown(peer)) _samples.Remove(peer);
        }

        var peers = call.Placement.LivePeers.ToArray();
        call.Prng.Shuffle(peers);
        var asked = peers.Take(AskedMax).ToList();
        foreach (var peer in asked) call.Send(peer, new ClockAsk(call.Now.Ticks));
        return asked;
    }

    // A node that has never been correct trusts the peers that consider their own clocks correct. Nodes that start together, and a node
    // that was correct before, use the median of all clocks including their own. A single peer can't overrule a node that was correct. If
    // two starting nodes disagree, the node that is ahead gives way, because only timestamps in the future do harm.
    private void Judge()
    {
        IsJudged = true;
        var believed = _wasRight ? [] : _samples.Values.Where(static sample => sample.IsRight).Select(OffsetOf).Order().ToList();
        if (believed.Count == 0 && (!_wasRight || _samples.Count >= 2)) believed = [.. _samples.Values.Select(OffsetOf).Append(0).Order()];
        if (believed.Count == 0) believed = [0];
        var ahead = -believed[(believed.Count - 1) / 2];
        var was = OffByMs;
        OffByMs = Math.Abs(ahead) > OffMs ? ahead : 0;
        if (OffByMs == 0 || StepMs == 0) _unjudgedJumpMs = 0;
        _wasRight |= OffByMs == 0;
        JudgeStamps();
        if ((was == 0) == (OffByMs == 0)) return;
        call.Outbox.Notify(new ClockIsOff(OffByMs));
        _askAt = call.Now.Ticks;
        Say();
    }

    /// <summary>Tells all live peers whether this node can write, so that they act in its place while it can't.</summary>
    public void Say()
    {
        var off = new ClockOff(AheadMs) { IsDiskFull = AheadMs == 0 && call.IsDiskFull };
        foreach (var peer in call.Placement.LivePeers) call.Send(peer, off);
    }
}

/// <summary>
/// Reports that this node accepts no writes, because its clock is <paramref name="ByMs"/> milliseconds ahead of its peers' clocks (or
/// behind, if negative). Zero means that the clock is correct again.
/// </summary>
public sealed record ClockIsOff(long ByMs) : Notice;

/// <summary>
/// Reports that another node rejected this node's writes, because their timestamp was <paramref name="AheadMs"/> milliseconds ahead of that
/// node's clock.
/// </summary>
public sealed record StampRefused(NodeId By, long AheadMs) : Notice;

/// <summary>Requests the receiver's current time. The response is a <see cref="ClockTell"/>.</summary>
/// <param name="AskedTicks">The sender's monotonic time. The response echoes it, so that the sender can measure the round trip.</param>
public sealed record ClockAsk(long AskedTicks) : PeerMessage;

/// <summary>Responds to a <c>ClockAsk</c> with the sender's current time.</summary>
/// <param name="AskedTicks">The value from the request.</param>
/// <param name="WallMs">The sender's time in milliseconds since 1970, from the physical part of its clock.</param>
/// <param name="IsRight">True if the sender considers its own clock correct.</param>
public sealed record ClockTell(long AskedTicks, long WallMs, bool IsRight) : PeerMessage
{
    /// <summary>
    /// The step of the sender's wall clock that the sender hasn't followed yet. It is negative for a step back, and 0 if there is none.
    /// </summary>
    internal long StepMs { get; init; }
}

/// <summary>
/// Announces that the sender accepts no writes, because its clock is off by <c>ByMs</c> milliseconds or its disk is full. It is sent every
/// second while that lasts, and once more with zero when it is over.
/// </summary>
public sealed record ClockOff(long ByMs) : PeerMessage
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
public sealed record ClockAhead(long AheadMs) : PeerMessage;
