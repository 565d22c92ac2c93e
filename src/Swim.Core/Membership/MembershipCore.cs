using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Tracks which members of the cluster are up, using the SWIM protocol (Das, Gupta, Motivala 2002) with the Lifeguard extensions. It is a
/// deterministic state machine. The host calls each input method from one thread, with the current time and an <see cref="Outbox"/>, and
/// then performs the actions in that outbox.
/// </summary>
/// <remarks>
/// Each member has one record, with its epoch (start number), incarnation and state. See docs/internals/membership.md. The protocol has
/// these steps:
/// <list type="number">
/// <item>Join. <c>ClusterJoiner</c> contacts the seeds, and <c>PushPullExchange</c> exchanges member lists with them over gRPC
/// (<c>SendPushPull</c>). The node reports <c>Ready</c> once it may serve.</item>
/// <item>Probe. In each protocol period, <c>FailureDetector.OnPeriod</c> sends a <c>Ping</c> to the next member over UDP, and expects an
/// <c>Ack</c>.</item>
/// <item>Probe indirectly. Without an ack, the detector pings again over UDP and gRPC, and sends <c>PingReq</c> to a few other members,
/// which ping on its behalf.</item>
/// <item>Suspect. If there is still no ack, <c>Roster.Suspect</c> marks the member as suspect, and <c>SuspicionTracker</c> starts a timer.
/// Each node that confirms the suspicion shortens it.</item>
/// <item>Refute. A member that learns that it is suspected raises its incarnation (<c>Roster.LearnOfSelf</c>), which overrides the
/// suspicion on every node.</item>
/// <item>Declare dead. If the timer expires first, <c>Roster.OnSuspicionTimer</c> marks the member as dead. Dead members are still pinged,
/// so that a healed partition is noticed.</item>
/// <item>Disseminate. <c>DisseminationQueue</c> piggybacks each changed record on pings, acks and <c>Gossip</c> packets, and
/// <c>Roster.Learn</c> merges received records. A periodic push-pull delivers whatever gossip has missed.</item>
/// <item>Publish. Each input that changes the member table ends with one <c>MembersChanged</c> output.</item>
/// </list>
/// <para>The invariants are:</para>
/// <list type="bullet">
/// <item>The records of a member are totally ordered, and the table always keeps the greater one. So nodes that have received the same
/// records agree, whatever the order.</item>
/// <item>Only a member itself raises its incarnation. A higher incarnation overrides both suspect and dead, whereas left is final within an
/// epoch.</item>
/// <item>A dead member stays in the table and on the hash ring. Only members that have left are ever deleted.</item>
/// <item>Input from other nodes never throws. Input that can't be used is dropped and counted.</item>
/// </list>
/// </remarks>
public sealed partial class MembershipCore
{
    // If a stable cluster needs an update to measure gossip latency, some member creates one about this often, whatever the cluster's size.
    private const int QuietPeriods = 4;

    private readonly SwimOptions _options;
    private readonly Prng _prng;
    private readonly LoopWatch _watch;
    private readonly ClockComparison _clocks;
    private readonly SingleTimers _timers = new();
    private readonly Roster _roster;
    private readonly PacketBuilder _packets;
    private readonly LossMeter _loss = new();
    private readonly UpdateSpread _spread;
    private readonly StreamProbes _streams;
    private readonly Detector _detector;
    private readonly Exchange _exchange;
    private readonly Joining _joining;
    private readonly Founding _founding;
    private readonly DroppedMembers _dropped;
    private readonly ViewComparison _views;
    private readonly RingAgreement _agreement;

    // This buffer is reused for the member records of the packet that is being handled.
    private readonly List<RecordView> _rumours = [];
    private long _publishedVersion;
    private bool _isStarted;
    private bool _isStopped;
    private bool _isListing;

    /// <summary>
    /// Initializes a node that hasn't started yet. The setup and the options must be valid, and <paramref name="prng"/> must not be shared.
    /// </summary>
    public MembershipCore(MembershipSetup setup, SwimOptions options, Prng prng)
    {
        Invariant.Holds(setup.Id != NodeId.None && setup.Epoch > 0, "a node has an id and an epoch");
        Invariant.Holds(!setup.Meta.Validate().Any(), "a node's metadata is valid");
        Invariant.Holds(!options.Validate().Any(), "the membership options are valid");
        (_options, _prng) = (options, prng);
        _watch = new LoopWatch(options.LoopLateness);
        _clocks = new ClockComparison(options.ClockJump);
        _spread = new UpdateSpread(options, _loss);
        _roster = new Roster(setup, options, prng, _watch, _spread, Rejects);
        _packets = new PacketBuilder(_roster, options, setup);
        _streams = new StreamProbes(_roster, _packets);
        _detector = new Detector(_roster, _packets, _streams, options, prng, _watch, _loss);
        _exchange = new Exchange(_roster, setup, options, prng);
        _joining = new Joining(_roster, _exchange, setup, options, prng);
        _founding = new Founding(_roster, _exchange, setup);
        _dropped = new DroppedMembers(_roster, setup);
        _views = new ViewComparison(_roster, _exchange, options);
        _agreement = new RingAgreement(_roster);
    }

    /// <summary>Gets this node's current view of the members.</summary>
    public MembersSnapshot Members => _roster.Table.Snapshot();

    /// <summary>Gets a hash that is equal on two nodes that have the same records. See <see cref="MembersSnapshot.Fingerprint"/>.</summary>
    public ulong Fingerprint => _roster.Table.Fingerprint;

    /// <summary>Gets the number of live members, including this node.</summary>
    public int LiveCount => _roster.LiveCount;

    /// <summary>Gets this node's own record.</summary>
    public MemberRecord Self => _roster.Own.Record;

    /// <summary>Gets a value indicating whether the <see cref="Ready"/> output has been issued.</summary>
    public bool IsReady { get; private set; }

    /// <summary>
    /// Gets a value indicating whether another member is known to have this node's current record, and so has received its latest
    /// announcement, such as that it is leaving. It is also true if all other known members have left.
    /// </summary>
    public bool IsHeard => _views.IsHeard || (_roster.Live.Count == 0 && _roster.Dead.Count == 0);

    /// <summary>Starts the protocol. Call it once, before any other input.</summary>
    public void Start(Now now, Outbox outbox)
    {
        Invariant.Holds(!_isStarted, "a node starts once");
        _isStarted = true;
        _roster.Start(now, outbox);
        ArmPeriod(now.After(_prng.Between(TimeSpan.Zero, _options.ProtocolPeriod)), outbox);
        ArmPushPull(now, outbox);
        ContactSeeds(now, outbox);
        if (_joining.IsReadyAtOnce) BecomeReady(now, outbox);
        ListSeedsIfWanted(now, outbox);
        Finish(now, outbox);
    }

    /// <summary>Handles a UDP packet. The buffer isn't retained.</summary>
    public void OnDatagram(Now now, ReadOnlyMemory<byte> packet, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        if (WhyDrop(_packets.Open(packet, out var message, _rumours), message) is { } reason) _roster.Reject(reason, outbox);
        else TakeMessage(message, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>Handles a timer that was set through the outbox. The timer may be late.</summary>
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        switch ((MembershipTimer)timer.Kind)
        {
            case MembershipTimer.Suspicion:
                _roster.OnSuspicionTimer(timer, now, outbox);
                break;
            case MembershipTimer.ProbeDirect or MembershipTimer.ProbeIndirect or MembershipTimer.RelayNack or MembershipTimer.ProbeEnd:
                _detector.OnProbeTimer(timer, now, outbox);
                break;
            default:
                if (_timers.TryTake(timer)) OnSingleTimer((MembershipTimer)timer.Kind, now, outbox);
                break;
        }

        Finish(now, outbox);
    }

    /// <summary>
    /// Handles another node's push-pull request. The call outputs exactly one <see cref="AnswerPushPull"/> or <see cref="RefusePushPull"/>
    /// with <paramref name="requestId"/>. The buffer isn't retained.
    /// </summary>
    public void OnPushPullRequest(Now now, ReadOnlyMemory<byte> body, long requestId, Outbox outbox)
    {
        if (!Begin(now, outbox))
        {
            outbox.Add(new RefusePushPull(requestId, RejectReason.Stopped));
            return;
        }

        _exchange.OnRequest(body, requestId, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>
    /// Handles the response to a <see cref="SendPushPull"/> for <paramref name="address"/>. If the address resolved to several nodes, the
    /// host may pass in the response of each.
    /// </summary>
    public void OnPushPullReply(Now now, string address, ReadOnlyMemory<byte> body, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        if (_exchange.OnReply(body, address, now, outbox) is { } theirs) _views.NoteHeard(theirs);
        Finish(now, outbox);
    }

    /// <summary>Reports that the <see cref="SendPushPull"/> for <paramref name="address"/> failed or reached no node.</summary>
    public void OnPushPullFailed(Now now, string address, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        _exchange.OnFailed(address, now);
        Finish(now, outbox);
    }

    /// <summary>
    /// Handles another node's ping over gRPC. The call outputs exactly one <see cref="AnswerPushPull"/> or <see cref="RefusePushPull"/>
    /// with <paramref name="requestId"/>. The buffer isn't retained.
    /// </summary>
    public void OnStreamPing(Now now, ReadOnlyMemory<byte> body, long requestId, Outbox outbox)
    {
        if (!Begin(now, outbox))
        {
            outbox.Add(new RefusePushPull(requestId, RejectReason.Stopped));
            return;
        }

        var reason = WhyDrop(_packets.OpenStream(body, out var message, _rumours), message);
        if (reason is null && message.Kind != SwimMessageKind.Ping) reason = RejectReason.Malformed;
        if (reason is { } why)
        {
            _roster.Reject(why, outbox);
            outbox.Add(new RefusePushPull(requestId, why));
        }
        else
        {
            var (senderIsBehind, selfIsBehind) = Learn(message, now, outbox);
            _roster.OnPacketOf(message.From, now);
            _streams.OnPing(message, senderIsBehind, selfIsBehind, requestId, outbox);
        }

        Finish(now, outbox);
    }

    /// <summary>Handles the response to a <see cref="SendStreamPing"/>. The buffer isn't retained.</summary>
    public void OnStreamPong(Now now, ReadOnlyMemory<byte> body, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        if (WhyDrop(_packets.OpenStream(body, out var message, _rumours), message) is { } reason) _roster.Reject(reason, outbox);
        else if (!_streams.OnAnswer(message, now, outbox)) _roster.Reject(RejectReason.Unmatched, outbox);
        else
        {
            Learn(message, now, outbox);
            _views.OnAnswer(message, _detector.OnStreamAck(message, now, outbox), now, outbox);
        }

        Finish(now, outbox);
    }

    /// <summary>
    /// Reports that the connection to a member has closed, as it does when the member's process ends. The member is probed immediately, but
    /// isn't suspected for this alone.
    /// </summary>
    public void OnConnectionLost(Now now, NodeId id, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        _roster.ToCheck.Add(id);
        Finish(now, outbox);
    }

    /// <summary>
    /// Reports that the connection for the <see cref="SendStreamPing"/> with this sequence number was refused. That means that the member's
    /// machine is running, but its process isn't.
    /// </summary>
    public void OnStreamRefused(Now now, ulong seq, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        _detector.OnRefused(seq);
        Finish(now, outbox);
    }

    /// <summary>
    /// Sets the members that were removed, each with the last epoch that its removal covers. Each call must list all known removals. A
    /// removed member counts as left, whatever other nodes report, until it returns with new state that began after that epoch
    /// (<see cref="MemberMeta.StateSince"/>).
    /// </summary>
    public void OnRemovals(Now now, IEnumerable<KeyValuePair<NodeId, ulong>> removals, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        _roster.OnRemovals(removals, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>Announces new metadata for this node by raising its incarnation. The metadata must be valid.</summary>
    public void Announce(Now now, MemberMeta meta, Outbox outbox)
    {
        Invariant.Holds(!meta.Validate().Any(), "a node's metadata is valid");
        Invariant.Holds(meta.Versions == Self.Meta.Versions, "a node speaks the same versions as long as it runs");
        if (!Begin(now, outbox)) return;
        var wasDraining = Self.Meta.IsDraining;
        if (meta != Self.Meta) _roster.Become(Self with { Incarnation = Self.Incarnation + 1, Meta = meta }, now);
        // The list is saved now, because the process may be killed before it has drained. After a restart, the node must know that this
        // wasn't a crash.
        if (IsReady && meta.IsDraining != wasDraining) outbox.Add(new PersistKnown(Members));
        if (meta.IsLeaving) PullFromSome(_options.FarewellPeers, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>
    /// Announces that this node is shutting down, and ends all activity. The node stays on the ring, and other nodes consider it dead until
    /// it starts again.
    /// </summary>
    public void Stop(Now now, Outbox outbox) => End(MemberState.Dead, now, outbox);

    /// <summary>
    /// Announces that this node leaves the cluster and the ring permanently, and ends all activity. If no peer receives this, the others
    /// consider the node dead and keep it on the ring. So first announce that it is leaving, and wait for <see cref="IsHeard"/>.
    /// </summary>
    public void Leave(Now now, Outbox outbox) => End(MemberState.Left, now, outbox);

    private void End(MemberState state, Now now, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        // The draining flag distinguishes a graceful shutdown from a crash, so the tasks that ran here aren't blamed for it.
        _roster.Become(Self with { State = state, Incarnation = Self.Incarnation + 1, Meta = Self.Meta with { IsDraining = true } }, now);
        foreach (var peer in _roster.Live.Draw(_prng, _options.FarewellPeers)) _packets.Farewell(_roster.Table.Find(peer)!, outbox);
        // Push-pull reaches the peers that UDP doesn't. This node can't repeat the announcement once it is gone.
        if (state == MemberState.Left) PullFromSome(_options.FarewellPeers, now, outbox);
        Publish(outbox);
        if (IsReady) outbox.Add(new PersistKnown(Members));
        _isStopped = true;
    }

    private void PullFromSome(int count, Now now, Outbox outbox)
    {
        foreach (var peer in _roster.Live.Draw(_prng, count)) _exchange.Begin(_roster.Table.Find(peer)!, now, outbox);
    }

    // Every input starts here. It detects stalls and clock jumps, and returns false if the node has stopped.
    private bool Begin(Now now, Outbox outbox)
    {
        Invariant.Holds(_isStarted, "a node starts before its first input");
        if (_isStopped) return false;
        var late = _watch.Observe(now);
        if (late > TimeSpan.Zero) outbox.Notify(new LoopWasLate(late));
        var jump = _clocks.Observe(now);
        if (jump == TimeSpan.Zero) return true;
        _watch.Interrupt(now);
        outbox.Notify(new ClocksJumped(jump));
        return true;
    }

    // Every input ends here. It starts the work that the input has made necessary, and publishes any change of the members.
    private void Finish(Now now, Outbox outbox)
    {
        if (!IsReady && _joining.HasGathered) OnGathered(now, outbox);
        _detector.OnChecks(now, outbox);
        _agreement.Settle();
        if (_roster.News.Count > 0 && _roster.Live.Count > 0) ArmIfIdle(MembershipTimer.Gossip, now.After(_options.GossipPeriod), outbox);
        // A new death shortens the wait for the next probe of a dead member.
        if (_roster.Dead.Count > 0) _timers.ArmNoLater(MembershipTimer.DeadProbe, now.After(_detector.DeadProbeWait(now)), outbox);
        if (!Publish(outbox)) return;
        ArmIfIdle(MembershipTimer.Persist, now.After(_options.PersistDelay), outbox);
        SaveDepartures(outbox);
    }

    private bool Publish(Outbox outbox)
    {
        if (_publishedVersion == Members.Version) return false;
        _publishedVersion = Members.Version;
        SaveArrivals(outbox);
        outbox.Add(new MembersChanged(Members));
        return true;
    }

    private RejectReason? WhyDrop(RejectReason? unreadable, in SwimMessage message)
    {
        if (unreadable is not null) return unreadable;
        if (message.From == Self.Id) return RejectReason.FromSelf;
        return message.Kind == SwimMessageKind.Ping && message.Target != Self.Id ? RejectReason.WrongTarget : null;
    }

    private void TakeMessage(in SwimMessage message, Now now, Outbox outbox)
    {
        var (senderIsBehind, selfIsBehind) = Learn(message, now, outbox);
        if (message.Kind != SwimMessageKind.Ack) _roster.OnPacketOf(message.From, now);
        switch (message.Kind)
        {
            case SwimMessageKind.Ping:
                _spread.OnPing(message.Fingerprint == Fingerprint, LiveCount, now);
                _detector.OnPing(message, senderIsBehind, selfIsBehind, outbox);
                break;
            case SwimMessageKind.Ack:
                _streams.OnAck(message, _detector.Awaits(message.Seq), now, outbox);
                _views.OnAnswer(message, _detector.OnAck(message, now, outbox), now, outbox);
                break;
            case SwimMessageKind.PingReq:
                _detector.OnPingReq(message, now, outbox);
                break;
            case SwimMessageKind.Nack or SwimMessageKind.Recusal:
                _detector.OnNack(message, outbox);
                break;
        }
    }

    // Merges the records of the current packet. The result says whether the sender's record of itself is outdated, and whether its record
    // of this node differs from the real one. The ack must then include the current records.
    private (bool SenderIsBehind, bool SelfIsBehind) Learn(in SwimMessage message, Now now, Outbox outbox)
    {
        var (senderIsBehind, selfIsBehind) = (false, false);
        foreach (var view in _rumours)
        {
            var isOfSender = view.Id == message.From;
            var relation = _roster.Learn(view, isOfSender ? RecordSource.Subject : RecordSource.Gossip, now, outbox);
            senderIsBehind |= isOfSender && relation == Relation.Older;
            selfIsBehind |= view.Id == Self.Id && relation != Relation.Same;
        }

        _agreement.OnPacket(message);
        return (senderIsBehind, selfIsBehind);
    }

    private void OnSingleTimer(MembershipTimer kind, Now now, Outbox outbox)
    {
        switch (kind)
        {
            case MembershipTimer.Period:
                ArmPeriod(now.After(_options.ProtocolPeriod), outbox);
                if (_roster.IsolationDetector.OnPeriod(now)) PullFromSome(1, now, outbox);
                if (_spread.WantsNews(LiveCount, now) && _prng.Next(QuietPeriods * LiveCount) == 0) _roster.SayAnew(now);
                _detector.OnPeriod(now, outbox);
                ListSeedsIfWanted(now, outbox);
                break;
            case MembershipTimer.Gossip:
                foreach (var peer in _roster.Live.Draw(_prng, _options.GossipFanout)) _packets.Gossip(_roster.Table.Find(peer)!, outbox);
                break;
            case MembershipTimer.DeadProbe:
                _detector.OnDeadProbe(now, outbox);
                break;
            case MembershipTimer.PushPull:
                ArmPushPull(now, outbox);
                if (_roster.Table.Find(_roster.Live.Draw(_prng)) is { } member) _exchange.Begin(member, now, outbox);
                break;
            case MembershipTimer.Seeds:
                ContactSeeds(now, outbox);
                break;
            // A node that has never joined must not save its list. After a restart, it would consider itself the only member of a cluster.
            case MembershipTimer.Persist when IsReady:
                outbox.Add(new PersistKnown(Members));
                break;
        }
    }

    private void BecomeReady(Now now, Outbox outbox)
    {
        if (IsReady) return;
        IsReady = true;
        _exchange.IsReady = true;
        SaveArrivals(outbox);
        outbox.Add(new Ready());
        ArmIfIdle(MembershipTimer.Persist, now.After(_options.PersistDelay), outbox);
    }

    private void ContactSeeds(Now now, Outbox outbox)
    {
        if (_joining.Contact(now, outbox) is { } wait) _timers.Arm(MembershipTimer.Seeds, now.After(wait), outbox);
    }

    private void ArmPeriod(long dueTicks, Outbox outbox)
    {
        _timers.Arm(MembershipTimer.Period, dueTicks, outbox);
        _watch.Expect(dueTicks);
    }

    private void ArmPushPull(Now now, Outbox outbox) =>
        _timers.Arm(MembershipTimer.PushPull, now.After(_prng.Between(_options.PushPullPeriod / 2, 3 * _options.PushPullPeriod / 2)), outbox);

    private void ArmIfIdle(MembershipTimer kind, long dueTicks, Outbox outbox)
    {
        if (!_timers.IsArmed(kind)) _timers.Arm(kind, dueTicks, outbox);
    }
}
