using System.Buffers;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Compares this node's clock with its peers', by asking some of them (Cristian 1989, "Probabilistic Clock Synchronization": their time lies
/// within half the round trip). While it is off their median by more than <see cref="OffMs"/> this node originates nothing and says so, and others
/// plan for it; it merges and answers reads. Most of its peers also decide whether a step of its wall clock is right.
/// </summary>
internal sealed partial class ClockMonitor(ReplicaCall call)
{
    /// <summary>A clock further from the median than this is off: 500 ms, as far ahead as a stamp may be.</summary>
    public const long OffMs = HybridLogicalClock.AcceptAheadMs;

    /// <summary>How many peers are asked at once.</summary>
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
    private SortedSet<NodeId> _awaited = [];
    private long _judgeBy, _askAt;
    private bool _wasRight;

    private readonly record struct Sample(long OffsetMs, bool IsRight, long AtTicks, long StepMs);

    /// <summary>How far this clock is ahead of the others', in milliseconds, while it is off; behind where negative; 0 while it is not off.</summary>
    public long OffByMs { get; private set; }

    /// <summary>True once this node's clock was compared with the others', or there was nobody to ask.</summary>
    public bool IsJudged { get; private set; }

    /// <summary>The time of the input by the others' clocks. Stamps are judged by it, so merging goes on while this clock is off.</summary>
    public Now SharedNow => SharedTime(call.Now);

    /// <summary>How many members refused what this node wrote, in the last minute, since its stamps were too far ahead of their clocks.</summary>
    public int RefusedBy => _refusedBy.Count;

    /// <summary>True once the clock was compared, or there was nobody to ask, and while it is not off and its stamps are not refused.</summary>
    public bool AcceptsWrites => IsJudged && AheadMs == 0;

    /// <summary>What a command that would write is told while the clock is off, or the stamps are refused.</summary>
    public Refused Refusal => AreStampsRefused ? StampsRefusal : OffRefusal;

    // What the others are told: to them, stamps that are ahead are the same as a clock that is.
    private long AheadMs => AreStampsRefused ? StampsAheadMs : OffByMs;

    /// <summary>The members that originate nothing, as they say themselves, with this node where it does not: its clock is off, or its disk full.</summary>
    public IEnumerable<NodeId> Off => AheadMs == 0 && !call.IsDiskFull ? _othersOff.Keys : _othersOff.Keys.Append(call.Self);

    /// <summary>That time by the others' clocks. A jump counts once the host has made it, so that no step is left.</summary>
    public Now SharedTime(Now now) =>
        now with { WallMs = now.WallMs - OffByMs - (now is { SteppedMs: 0, SetBackMs: 0 } ? _unjudgedJumpMs : 0) };

    /// <summary>The node begins to take part.</summary>
    public void Begin()
    {
        _judgeBy = call.Now.After(call.Settings.ReadyTimeout);
        _awaited = [.. Ask()];
        if (_awaited.Count == 0) Judge();
    }

    /// <summary>All exchanges that the node waited for are over: whoever could tell the time has told it.</summary>
    public void EndWait()
    {
        if (!IsJudged) Judge();
    }

    /// <summary>A peer asks for the time.</summary>
    public void OnAsk(NodeId from, ClockAsk ask)
    {
        call.Send(from, new ClockTell(ask.AskedTicks, call.Now.WallMs, IsJudged && OffByMs == 0) { StepMs = StepMs });
    }

    /// <summary>A peer told the time; true when that changed what <see cref="AcceptsWrites"/> or <see cref="Off"/> says.</summary>
    public bool OnTell(NodeId from, ClockTell tell)
    {
        var before = (AcceptsWrites, AheadMs == 0);
        var roundTrip = call.Now.Since(tell.AskedTicks);
        _awaited.Remove(from);
        var doubtMs = (long)roundTrip.TotalMilliseconds / 2;
        var offsetMs = tell.WallMs + doubtMs - call.Now.WallMs;
        // On a busy machine all answers are slow. One still counts if its delay cannot explain the difference.
        if (roundTrip >= TimeSpan.Zero && (roundTrip <= RoundTripMax || offsetMs > OffMs + doubtMs || offsetMs < -OffMs - doubtMs))
            _samples[from] = new Sample(offsetMs, tell.IsRight, call.Now.Ticks, tell.StepMs);
        // While most agree on a step forward, some have followed it already and others are about to.
        if (IsJudged ? call.Now.SteppedMs == 0 || !IsStepAgreed : _awaited.Count == 0) Judge();
        return before != (AcceptsWrites, AheadMs == 0);
    }

    /// <summary>A peer says that its clock is off, or is right again; true when that is news.</summary>
    public bool OnOff(NodeId from, ClockOff off)
    {
        if (off is { ByMs: 0, IsDiskFull: false }) return _othersOff.Remove(from);
        var isNews = !_othersOff.ContainsKey(from);
        _othersOff[from] = call.Now.After(OffWordLife);
        return isNews;
    }

    /// <summary>A peer refused what this node wrote.</summary>
    public void OnAhead(NodeId from, ClockAhead ahead)
    {
        if (!_refusedBy.ContainsKey(from)) call.Outbox.Notify(new StampRefused(from, ahead.AheadMs));
        _refusedBy[from] = call.Now.After(RefusalLife);
        _askAt = Math.Min(_askAt, call.Now.After(UrgentPeriod));
    }

    /// <summary>Time has passed; true when that changed what <see cref="AcceptsWrites"/> or <see cref="Off"/> says.</summary>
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

    // A newcomer believes those whose clocks were found right; nodes that start together, and one that was right, believe the middle of all, themselves
    // included. One against one proves nothing: at a start the one ahead gives way, since only stamps ahead do harm.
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

    /// <summary>Tells the others whether this node originates nothing, so that they act for it.</summary>
    public void Say()
    {
        var off = new ClockOff(AheadMs) { IsDiskFull = AheadMs == 0 && call.IsDiskFull };
        foreach (var peer in call.Placement.LivePeers) call.Send(peer, off);
    }
}

/// <summary>This node's clock is ahead of the others' by <paramref name="ByMs"/> (behind where negative), so that it originates nothing; 0: it is right again.</summary>
public sealed record ClockIsOff(long ByMs) : Notice;

/// <summary>Another node refused what this node wrote, since its stamp was <paramref name="AheadMs"/> ahead of that node's clock.</summary>
public sealed record StampRefused(NodeId By, long AheadMs) : Notice;

/// <summary>What time is it there? Answered by a <see cref="ClockTell"/>.</summary>
/// <param name="AskedTicks">Comes back as it is.</param>
public sealed record ClockAsk(long AskedTicks) : PeerMessage;

/// <summary>The time there.</summary>
/// <param name="AskedTicks">That of the question.</param>
/// <param name="WallMs">Milliseconds since 1970 by the physical part of its clock.</param>
/// <param name="IsRight">True when that node found its own clock right.</param>
public sealed record ClockTell(long AskedTicks, long WallMs, bool IsRight) : PeerMessage
{
    /// <summary>The step of that node's wall clock that it has not followed, back where negative; 0 for none.</summary>
    internal long StepMs { get; init; }
}

/// <summary>
/// Whether the sender originates nothing, and why: its clock is off by so many milliseconds, or its disk is full. Said every second
/// meanwhile, and once more when it is over.
/// </summary>
public sealed record ClockOff(long ByMs) : PeerMessage
{
    /// <summary>What stands on the wire for <see cref="IsDiskFull"/>.</summary>
    public const long StandsStill = 1;

    /// <summary>True where the sender's clock is right, and its disk is full.</summary>
    public bool IsDiskFull { get; init; }
}

/// <summary>The receiver's stamps are so many milliseconds ahead of the sender's clock, which refused them.</summary>
public sealed record ClockAhead(long AheadMs) : PeerMessage;
