using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// SWIM's failure detector (section 3.1), which finds unresponsive members by probing them. It also probes on behalf of other nodes.
/// <c>MembershipCore</c> passes it the probe messages and timers, and it reports failures to the <c>Roster</c>.
/// </summary>
/// <remarks>
/// A probe has these steps:
/// <list type="number">
/// <item><c>OnPeriod</c> sends a <c>Ping</c> to the next member in <c>ProbeOrder</c>. An <c>Ack</c> ends the probe at any step
/// (<c>OnAck</c>).</item>
/// <item>After the direct timeout, <c>ProbeIndirectly</c> repeats the ping over UDP and gRPC, and sends <c>PingReq</c> to a few helpers. A
/// helper (<c>OnPingReq</c>) pings the target, and relays its <c>Ack</c> or sends a <c>Nack</c>.</item>
/// <item>After the indirect timeout, <c>OnProbeFailed</c> checks whether this node may be at fault, and probes again if so.</item>
/// <item>Otherwise it calls <c>Roster.Suspect</c>, and <c>NotifySuspect</c> tells the member, so that it can refute the suspicion.</item>
/// </list>
/// <para>The invariants are:</para>
/// <list type="bullet">
/// <item>This node's probe suspects a member only after both the direct and the indirect timeout, and never if the local loop stalled
/// during the probe.</item>
/// <item>Dead members are pinged too, at growing intervals but without end. Otherwise a false death could never be corrected after a long
/// partition.</item>
/// </list>
/// </remarks>
internal sealed class Detector(Roster roster, PacketBuilder packets, StreamProbes streams, SwimOptions options, Prng prng, LoopWatch watch, LossMeter loss)
{
    private const int NackPercent = 80;
    private const int DeathAgeParts = 10;

    private readonly HelperChoice _helpers = new(roster, options, prng, loss);
    private readonly ProbeBook _book = new(prng);
    private readonly SelfDoubt _doubt = new(options);
    private int _beats;

    /// <summary>
    /// Probes the next member at the end of a protocol period. A node with a poor health score skips that many periods between probes.
    /// </summary>
    public void OnPeriod(Now now, Outbox outbox)
    {
        if (_beats++ < roster.Health.Score) return;
        _beats = 0;
        // A member whose earlier probe has been running for more than a period isn't probed again in the meantime.
        if (roster.Table.Find(roster.Order.Next()) is not { } target || _book.FindWatch(target.Id) is { } earlier && now.Since(earlier.StartedTicks) > options.ProtocolPeriod) return;
        Watch(target, isSecond: false, now, outbox);
    }

    /// <summary>Probes the members in <c>Roster.PendingChecks</c> ahead of their regular turn.</summary>
    public void OnChecks(Now now, Outbox outbox)
    {
        foreach (var id in roster.ToCheck)
        {
            if (!_book.IsFull && _book.FindWatch(id) is null && roster.Live.Has(id)) Watch(roster.Table.Find(id)!, isSecond: false, now, outbox);
        }

        roster.ToCheck.Clear();
    }

    /// <summary>Pings a random dead member, over both UDP and gRPC.</summary>
    public void OnDeadProbe(Now now, Outbox outbox)
    {
        if (_book.IsFull || roster.Table.Find(roster.Dead.Draw(prng)) is not { } target) return;
        var probe = Begin(new Probe(target.Id, ProbePurpose.Revive, now.Ticks), target, outbox);
        streams.Ping(probe.Seq, target, outbox);
        SetTimer(MembershipTimer.ProbeEnd, probe, now.After(2 * options.ProtocolPeriod), outbox);
    }

    /// <summary>
    /// Returns the delay until the next dead member is pinged: a tenth of the time since the latest death, within bounds.
    /// </summary>
    public TimeSpan DeadProbeWait(Now now)
    {
        var wait = now.Since(roster.LastDeathTicks) / DeathAgeParts;
        return wait < options.ProtocolPeriod ? options.ProtocolPeriod : wait > options.DeadProbePeriodMax ? options.DeadProbePeriodMax : wait;
    }

    /// <summary>Responds to a ping.</summary>
    /// <param name="message">The ping.</param>
    /// <param name="senderIsBehind">True if the sender's record of itself is outdated, so the ack must include the newer record.</param>
    /// <param name="selfIsBehind">
    /// True if the sender's record of this node is outdated or accuses it, so the ack must include this node's record.
    /// </param>
    /// <param name="outbox">Receives the ack.</param>
    public void OnPing(in SwimMessage message, bool senderIsBehind, bool selfIsBehind, Outbox outbox)
    {
        if (roster.Table.Find(message.From) is { } sender)
            packets.Send(sender, SwimMessageKind.Ack, message.Seq, message.Target, selfIsBehind, senderIsBehind, outbox);
        else roster.Reject(RejectReason.UnknownSender, outbox);
    }

    /// <summary>
    /// Pings the target on behalf of the sender. If the target is unknown here, no ping is sent, and the sender gets a nack after the usual
    /// time.
    /// </summary>
    public void OnPingReq(in SwimMessage message, Now now, Outbox outbox)
    {
        if (roster.Table.Find(message.From) is null) roster.Reject(RejectReason.UnknownSender, outbox);
        else if (_book.IsFull) roster.Reject(RejectReason.Overload, outbox);
        else
        {
            var probe = new Probe(message.Target, ProbePurpose.Relay, now.Ticks, message.From, message.Seq);
            Begin(probe, roster.Table.Find(message.Target), outbox);
            // An unhealthy node declines to help, because its nack could be caused by its own slowness.
            var isRecused = roster.Health.Score >= options.RecusalScore;
            if (isRecused) Report(probe, SwimMessageKind.Recusal, outbox);
            var wait = isRecused ? RelayTimeout(message.Target, now) : options.ProbeTimeout * NackPercent / 100;
            SetTimer(isRecused ? MembershipTimer.ProbeEnd : MembershipTimer.RelayNack, probe, now.After(wait), outbox);
        }
    }

    /// <summary>
    /// Returns true if an ack with this sequence number would have an effect. That includes late acks, which are still measured.
    /// </summary>
    public bool Awaits(ulong seq) => _book.Find(seq) is not null || _book.IsEnded(seq);

    /// <summary>Handles a timely or late ack. Returns the target if it was probed as a dead member, or else null.</summary>
    public MemberRecord? OnAck(in SwimMessage message, Now now, Outbox outbox)
    {
        var isDirect = message.From == message.Target;
        var probe = _book.Find(message.Seq);
        var isTimely = probe is not null && probe.Target == message.Target;
        if (isTimely) OnTimely(probe!, isDirect ? message.Seq : 0, now, outbox);
        else if (isDirect && _book.TakeEnded(message.Seq, message.Target) is { } ended)
        {
            probe = ended;
            if (ended.IsFirstMissing && message.Seq == ended.Seq) loss.OnLate();
        }
        else
        {
            roster.Reject(RejectReason.Unmatched, outbox);
            return null;
        }

        roster.OnPacketOf(message.From, now);
        if (isDirect) Measure(probe!, message, isTimely, now, outbox);
        return DeadOf(probe!);
    }

    /// <summary>
    /// Handles an ack over gRPC, which shows that the target is alive but says nothing about UDP latency. Returns the target if it was
    /// probed as a dead member, or else null.
    /// </summary>
    public MemberRecord? OnStreamAck(in SwimMessage message, Now now, Outbox outbox)
    {
        roster.IsolationDetector.OnStreamAnswer(now);
        // This also applies after the probe has ended, because a member that responds isn't dead.
        roster.OnPacketOf(message.From, now);
        if (_book.Find(message.Seq) is not { } probe || probe.Target != message.From) return null;
        OnTimely(probe, 0, now, outbox);
        return DeadOf(probe);
    }

    /// <summary>Records that the target's machine refused the gRPC connection, so no process is listening there.</summary>
    public void OnRefused(ulong seq)
    {
        if (_book.Find(seq) is { Purpose: ProbePurpose.Watch } probe) probe.IsRefused = true;
    }

    /// <summary>
    /// Handles a helper's nack or recusal. Either proves that the helper is reachable, but says nothing about the target. A helper that
    /// recuses itself is replaced.
    /// </summary>
    public void OnNack(in SwimMessage message, Outbox outbox)
    {
        var probe = _book.Find(message.Seq);
        if (probe is null || probe.Target != message.Target || !probe.HeardOf(message.From)) roster.Reject(RejectReason.Unmatched, outbox);
        else if (message.Kind == SwimMessageKind.Recusal) AskInstead(probe, outbox);
    }

    /// <summary>Advances a probe when its timer fires. The timer is ignored if the probe has ended.</summary>
    public void OnProbeTimer(NodeTimer timer, Now now, Outbox outbox)
    {
        if (_book.Find(timer.Subject) is not { } probe) return;
        switch ((MembershipTimer)timer.Kind)
        {
            // If the local loop has stalled, the ack may be waiting unread, so the probe ends without a result.
            case MembershipTimer.ProbeDirect or MembershipTimer.ProbeIndirect when watch.WasInterruptedSince(probe.StartedTicks):
                _book.End(probe, awaitsLate: false);
                break;
            case MembershipTimer.ProbeDirect:
                AskHelpers(probe, now, outbox);
                break;
            case MembershipTimer.ProbeIndirect:
                _book.End(probe, awaitsLate: true);
                OnSilence(probe, now, outbox);
                break;
            case MembershipTimer.RelayNack:
                Report(probe, SwimMessageKind.Nack, outbox);
                SetTimer(MembershipTimer.ProbeEnd, probe, now.After(RelayTimeout(probe.Target, now)), outbox);
                break;
            default:
                _book.End(probe, awaitsLate: probe.Purpose != ProbePurpose.Relay);
                break;
        }
    }

    private MemberRecord? DeadOf(Probe probe) => probe.Purpose == ProbePurpose.Revive ? roster.Table.Find(probe.Target) : null;

    // `answeredSeq` is the sequence number of the ping that was answered. It is 0 if the ack came through a helper or over gRPC.
    private void OnTimely(Probe probe, ulong answered, Now now, Outbox outbox)
    {
        _book.End(probe, awaitsLate: probe.Purpose == ProbePurpose.Watch, answered);
        if (probe.Purpose == ProbePurpose.Relay) Report(probe, SwimMessageKind.Ack, outbox);
        if (probe.Purpose != ProbePurpose.Watch) return;
        roster.Health.OnAnswer();
        _doubt.OnAnswer();
        probe.IsFirstMissing = probe.RepeatSeq != 0 && answered != probe.Seq;
        loss.OnProbe(isLost: probe.IsFirstMissing);
        outbox.Notify(new ProbeAnswered(probe.Target, now.Since(probe.StartedTicks)));
    }

    // A round trip isn't measured if the local loop has stalled, because the delay wouldn't be the peer's.
    private void Measure(Probe probe, in SwimMessage message, bool isTimely, Now now, Outbox outbox)
    {
        var sent = probe.SentTicks(message.Seq);
        if (watch.WasInterruptedSince(sent) || roster.Table.Find(probe.Target) is not { State: not MemberState.Left }) return;
        var took = now.Since(sent);
        roster.Timeouts.OnAnswer(probe.Target, took, now);
        // A late ack shows how slow the peer is, but not how far away it is.
        if (!isTimely) return;
        outbox.Notify(new RoundTripMeasured(probe.Target, took));
        if (!roster.Distances.OnRoundTrip(probe.Target, took, message.Coordinate.Span, now)) roster.Reject(RejectReason.BadCoordinate, outbox);
    }

    private void OnSilence(Probe probe, Now now, Outbox outbox)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                probe.Purpose == ProbePurpose.Watch && probe.RepeatSeq != 0,
                "only a check that has also probed indirectly can lead to a suspicion");
        }
        // A refused connection is a response from the network, so this node is neither isolated nor slow. But if the member has sent a
        // packet too, it is just starting.
        if (probe.IsRefused && !roster.Traffic.IsHeardSince(probe.Target, probe.StartedTicks))
        {
            if (roster.Suspect(probe.Target, now, outbox, isRefused: true)) Tell(probe.Target, now, outbox);
            return;
        }

        roster.IsolationDetector.OnSilence(probe, now, outbox);
        var isShared = options.DoubtsItself && roster.IsAccusedByOthers(probe.Target);
        if (!probe.IsSecond && !isShared) roster.Health.OnTrouble();
        if (probe.IsNackMissing && !isShared) roster.Health.OnTrouble();
        if (roster.IsolationDetector.IsDeaf(now)) outbox.Notify(new VoteWithheld(probe.Target, roster.Table.Find(probe.Target)?.Meta.Name ?? "", DoubtReason.HearsNobody));
        else if (_doubt.OnSilence(probe, isShared, roster.Traffic.IsHeardSince(probe.Target, probe.StartedTicks)) is { } reason) LookAgain(probe, reason, now, outbox);
        else if (roster.Suspect(probe.Target, now, outbox)) Tell(probe.Target, now, outbox);
    }

    // A complete new probe starts immediately, because the member's next regular turn may be far away.
    private void LookAgain(Probe probe, DoubtReason reason, Now now, Outbox outbox)
    {
        if (roster.Table.Find(probe.Target) is not { IsLive: true } target) return;
        if (!probe.IsSecond) outbox.Notify(new VoteWithheld(target.Id, target.Meta.Name, reason));
        // If another check of the member is already running, its result decides.
        if (!_book.IsFull && _book.FindWatch(target.Id) is null) Watch(target, isSecond: true, now, outbox);
    }

    private void Watch(MemberRecord target, bool isSecond, Now now, Outbox outbox)
    {
        var probe = Begin(new Probe(target.Id, ProbePurpose.Watch, now.Ticks) { IsSecond = isSecond }, target, outbox);
        SetTimer(MembershipTimer.ProbeDirect, probe, now.After(DirectTimeout(target.Id, now)), outbox);
    }

    private TimeSpan DirectTimeout(NodeId target, Now now) => roster.Health.Scale(roster.Timeouts.BaseOf(target)) + roster.Timeouts.PenaltyOf(target, now);

    // Asking helpers is cheap, so the direct timeout may be as short as the measurements allow. A suspicion disturbs the whole cluster, so
    // the indirect timeout is never below the default.
    private TimeSpan IndirectTimeout(NodeId target, Now now) => roster.Health.Scale(AtLeastDefault(target)) + roster.Timeouts.PenaltyOf(target, now);

    private TimeSpan RelayTimeout(NodeId target, Now now) => AtLeastDefault(target) + roster.Timeouts.PenaltyOf(target, now);

    private TimeSpan AtLeastDefault(NodeId target) => roster.Timeouts.BaseOf(target) is var wait && wait > options.ProbeTimeout ? wait : options.ProbeTimeout;

    private Probe Begin(Probe probe, MemberRecord? target, Outbox outbox)
    {
        _book.Begin(probe);
        if (target is not null) Ping(probe.Seq, target, outbox);
        return probe;
    }

    private void AskHelpers(Probe probe, Now now, Outbox outbox)
    {
        // Unlike in the paper, the direct ping is repeated, because a two-member cluster has no helper that could make up for one lost
        // packet.
        _book.Repeat(probe, now);
        if (roster.Table.Find(probe.Target) is { } target)
        {
            Ping(probe.RepeatSeq, target, outbox);
            if (probe.Purpose == ProbePurpose.Watch) streams.Ping(probe.Seq, target, outbox);
        }

        foreach (var helper in _helpers.Draw(_helpers.Count, probe.Target, probe.Asked)) Ask(probe, helper, owesNack: true, outbox);
        SetTimer(MembershipTimer.ProbeIndirect, probe, now.After(IndirectTimeout(probe.Target, now)), outbox);
    }

    // Each helper that recuses itself is replaced once, up to a total of twice the usual number of helpers.
    private void AskInstead(Probe probe, Outbox outbox)
    {
        if (probe.Asked.Count >= 2 * _helpers.Count) return;
        foreach (var helper in _helpers.Draw(1, probe.Target, probe.Asked)) Ask(probe, helper, owesNack: false, outbox);
    }

    private void Ask(Probe probe, NodeId helper, bool owesNack, Outbox outbox)
    {
        probe.Ask(helper, owesNack);
        packets.Send(roster.Table.Find(helper)!, SwimMessageKind.PingReq, probe.Seq, probe.Target, withOwn: true, tellIt: false, outbox);
    }

    // The suspect is told before any other member. If its refutation spreads first, the other members never see the suspicion.
    private void Tell(NodeId suspect, Now now, Outbox outbox)
    {
        if (_book.IsFull || !options.TellsSuspectFirst) return;
        var probe = Begin(new Probe(suspect, ProbePurpose.Tell, now.Ticks), roster.Table.Find(suspect), outbox);
        // Poor health may delay the next probe until the suspicion has expired, so a suspect that UDP doesn't reach is told over gRPC.
        if (!streams.WasReachedByUdp(suspect) && roster.Table.Find(suspect) is { } target) streams.Ping(probe.Seq, target, outbox);
        SetTimer(MembershipTimer.ProbeEnd, probe, now.After(2 * options.ProtocolPeriod), outbox);
    }

    private void Ping(ulong seq, MemberRecord target, Outbox outbox) =>
        packets.Send(target, SwimMessageKind.Ping, seq, target.Id, withOwn: true, tellIt: false, outbox);

    private void Report(Probe probe, SwimMessageKind kind, Outbox outbox)
    {
        if (roster.Table.Find(probe.Origin) is { } origin)
            packets.Send(origin, kind, probe.OriginSeq, probe.Target, withOwn: false, tellIt: false, outbox);
    }

    private static void SetTimer(MembershipTimer kind, Probe probe, long due, Outbox outbox) =>
        outbox.SetTimer(new NodeTimer((int)kind, probe.Seq, due), due);
}
