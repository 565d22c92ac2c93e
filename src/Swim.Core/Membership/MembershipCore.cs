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
internal sealed partial class MembershipCore
{
    // If a stable cluster needs an update to measure gossip latency, some member creates one about this often, whatever the cluster's size.
    private const int SyntheticUpdatePeriods = 4;

    private readonly SwimOptions _options;
    private readonly Prng _prng;
    private readonly LoopStallDetector _stallDetector;
    private readonly WallClockJumpCheck _clockJumps;
    private readonly SingleTimerSet _timers = new();
    private readonly Roster _roster;
    private readonly PacketBuilder _packets;
    private readonly LossMeter _loss = new();
    private readonly GossipLatencyEstimator _gossipLatency;
    private readonly GrpcProber _grpcProber;
    private readonly FailureDetector _detector;
    private readonly RollCall _rollCall;
    private readonly PushPullExchange _pushPull;
    private readonly ClusterJoiner _joiner;
    private readonly FoundingGuard _foundingGuard;
    private readonly DroppedMemberDetector _droppedMembers;
    private readonly ViewComparison _views;
    private readonly RingAgreement _agreement;

    // This buffer is reused for the member records of the packet that is being handled.
    private readonly List<RecordView> _receivedRecords = [];
    private long _publishedVersion;
    private bool _isStarted;
    private bool _isStopped;
    private bool _isListingSeeds;

    /// <summary>
    /// Initializes a node that hasn't started yet. The setup and the options must be valid, and <paramref name="prng"/> must not be shared.
    /// </summary>
    public MembershipCore(MembershipSetup setup, SwimOptions options, Prng prng)
    {
        Invariant.Holds(setup.Id != NodeId.None && setup.Epoch > 0, "a node has an id and an epoch");
        Invariant.Holds(!setup.Meta.Validate().Any(), "a node's metadata is valid");
        Invariant.Holds(!options.Validate().Any(), "the membership options are valid");
        (_options, _prng) = (options, prng);
        _stallDetector = new LoopStallDetector(options.LoopLateness);
        _clockJumps = new WallClockJumpCheck(options.ClockJump);
        _gossipLatency = new GossipLatencyEstimator(options, _loss);
        _roster = new Roster(setup, options, prng, _stallDetector, _gossipLatency, Rejects);
        _packets = new PacketBuilder(_roster, options, setup);
        _grpcProber = new GrpcProber(_roster, _packets);
        _detector = new FailureDetector(_roster, _packets, _grpcProber, options, prng, _stallDetector, _loss);
        _rollCall = new RollCall(_roster, _detector, options, prng, _stallDetector);
        _pushPull = new PushPullExchange(_roster, setup, options, prng);
        _joiner = new ClusterJoiner(_roster, _pushPull, setup, options, prng);
        _foundingGuard = new FoundingGuard(_roster, _pushPull, setup);
        _droppedMembers = new DroppedMemberDetector(_roster, setup);
        _views = new ViewComparison(_roster, _pushPull, options);
        _agreement = new RingAgreement(_roster);
        if (setup.LinkTestPeriod is { } period) _links = new LinkMonitor(_roster, _packets, _grpcProber, period);
    }

    /// <summary>Gets this node's current view of the members.</summary>
    public MembersSnapshot Members => _roster.Table.Snapshot();

    /// <summary>Gets a hash that is equal on two nodes that have the same records. See <see cref="MembersSnapshot.Fingerprint"/>.</summary>
    public ulong Fingerprint => _roster.Table.Fingerprint;

    /// <summary>Gets the number of live members, including this node.</summary>
    public int LiveCount => _roster.LiveCount;

    /// <summary>Gets this node's own record.</summary>
    public MemberRecord Self => _roster.Local.Record;

    /// <summary>Gets a value indicating whether the <see cref="Ready"/> output has been issued.</summary>
    public bool IsReady { get; private set; }

    /// <summary>
    /// Gets a value indicating whether another member is known to have this node's current record, and so has received its latest
    /// announcement, such as that it is leaving. It is also true if all other known members have left.
    /// </summary>
    public bool IsHeard => _views.IsLocalRecordConfirmed || (_roster.Live.Count == 0 && _roster.Dead.Count == 0);

    /// <summary>Starts the protocol. Call it once, before any other input.</summary>
    public void Start(Now now, Outbox outbox)
    {
        Invariant.Holds(!_isStarted, "a node starts once");
        _isStarted = true;
        _roster.Start(now, outbox);
        ArmPeriod(now.After(_prng.Between(TimeSpan.Zero, _options.ProtocolPeriod)), outbox);
        ArmPushPull(now, outbox);
        _pushPull.IsReady = _joiner.IsReadyImmediately;
        ContactSeeds(now, outbox);
        StartLinkTests(now, outbox);
        if (_joiner.IsReadyImmediately) BecomeReady(now, outbox);
        ListSeedsIfNeeded(now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>Handles a UDP packet. The buffer isn't retained.</summary>
    public void OnDatagram(Now now, ReadOnlyMemory<byte> packet, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        if (FindRejectReason(_packets.Decode(packet, out var message, _receivedRecords), message, outbox) is { } reason)
            _roster.Reject(reason, outbox);
        else HandleMessage(message, now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>Handles a timer that was set through the outbox. The timer may be late.</summary>
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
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

        FinishInput(now, outbox);
    }

    /// <summary>
    /// Handles another node's push-pull request. The call outputs exactly one <see cref="AnswerPushPull"/> or <see cref="RefusePushPull"/>
    /// with <paramref name="requestId"/>. The buffer isn't retained.
    /// </summary>
    public void OnPushPullRequest(Now now, ReadOnlyMemory<byte> body, long requestId, Outbox outbox)
    {
        if (!BeginInput(now, outbox))
        {
            outbox.Add(new RefusePushPull(requestId, RejectReason.Stopped));
            return;
        }

        _pushPull.OnRequest(body, requestId, now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>
    /// Handles the response to a <see cref="SendPushPull"/> for <paramref name="address"/>. If the address resolved to several nodes, the
    /// host may pass in the response of each.
    /// </summary>
    public void OnPushPullReply(Now now, string address, ReadOnlyMemory<byte> body, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        if (_pushPull.OnReply(body, address, now, outbox) is { } remoteFingerprint) _views.OnFingerprint(remoteFingerprint);
        FinishInput(now, outbox);
    }

    /// <summary>Reports that the <see cref="SendPushPull"/> for <paramref name="address"/> failed or reached no node.</summary>
    public void OnPushPullFailed(Now now, string address, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        _pushPull.OnFailed(address, now);
        FinishInput(now, outbox);
    }

    /// <summary>
    /// Handles another node's ping over gRPC, which released names call "stream". The call outputs exactly one <see cref="AnswerPushPull"/>
    /// or <see cref="RefusePushPull"/> with <paramref name="requestId"/>. The buffer isn't retained.
    /// </summary>
    public void OnStreamPing(Now now, ReadOnlyMemory<byte> body, long requestId, Outbox outbox)
    {
        if (!BeginInput(now, outbox))
        {
            outbox.Add(new RefusePushPull(requestId, RejectReason.Stopped));
            return;
        }

        var reason = FindRejectReason(_packets.DecodeGrpc(body, out var message, _receivedRecords), message, outbox);
        if (reason is null && message.Kind != SwimMessageKind.Ping) reason = RejectReason.Malformed;
        if (reason is { } rejectReason)
        {
            _roster.Reject(rejectReason, outbox);
            outbox.Add(new RefusePushPull(requestId, rejectReason));
        }
        else
        {
            var (senderIsBehind, selfIsBehind) = MergeRecords(message, now, outbox);
            _roster.OnPacketFrom(message.From, now);
            _grpcProber.OnPing(message, senderIsBehind, selfIsBehind, requestId, outbox);
        }

        FinishInput(now, outbox);
    }

    /// <summary>Handles the response to a <see cref="SendStreamPing"/>. The buffer isn't retained.</summary>
    public void OnStreamPong(Now now, ReadOnlyMemory<byte> body, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        if (FindRejectReason(_packets.DecodeGrpc(body, out var message, _receivedRecords), message, outbox) is { } reason)
            _roster.Reject(reason, outbox);
        else if (!_grpcProber.OnGrpcAck(message, now, outbox)) _roster.Reject(RejectReason.Unmatched, outbox);
        else
        {
            MergeRecords(message, now, outbox);
            _views.OnAck(message, _detector.OnGrpcAck(message, now, outbox), now, outbox);
        }

        FinishInput(now, outbox);
    }

    /// <summary>
    /// Reports that the connection to a member has closed, as it does when the member's process ends. The member is probed immediately, but
    /// isn't suspected for this alone.
    /// </summary>
    public void OnConnectionLost(Now now, NodeId id, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        _roster.PendingChecks.Add(id);
        _links?.OnStreamClosed(id);
        FinishInput(now, outbox);
    }

    /// <summary>
    /// Reports that the connection for the <see cref="SendStreamPing"/> with this sequence number was refused. That means that the member's
    /// machine is running, but its process isn't.
    /// </summary>
    public void OnStreamRefused(Now now, ulong seq, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        _detector.OnConnectionRefused(seq);
        FinishInput(now, outbox);
    }

    /// <summary>
    /// Sets the members that were removed from the cluster, each with the last epoch that its removal covers. Each call must list all known
    /// removals. A removed member counts as left, whatever other nodes report, until it returns with an empty data store in a later epoch
    /// (<see cref="MemberMeta.StateSince"/>).
    /// </summary>
    public void OnRemovals(Now now, IEnumerable<KeyValuePair<NodeId, ulong>> removals, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        _roster.OnRemovals(removals, now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>Announces new metadata for this node by raising its incarnation. The metadata must be valid.</summary>
    public void Announce(Now now, MemberMeta meta, Outbox outbox)
    {
        Invariant.Holds(!meta.Validate().Any(), "a node's metadata is valid");
        Invariant.Holds(meta.Versions == Self.Meta.Versions, "a node speaks the same versions as long as it runs");
        if (!BeginInput(now, outbox)) return;
        var wasDraining = Self.Meta.IsDraining;
        if (meta != Self.Meta) _roster.SetLocalRecord(Self with { Incarnation = Self.Incarnation + 1, Meta = meta }, now);
        // The list is saved now, because the process may be killed before it has drained. After a restart, the node must know that this
        // wasn't a crash.
        if (IsReady && meta.IsDraining != wasDraining) outbox.Add(new PersistKnown(Members));
        if (meta.IsLeaving) PushPullWithRandomPeers(_options.FarewellPeers, now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>
    /// Announces that this node is shutting down, and ends all activity. The node stays on the ring, and other nodes consider it dead until
    /// it starts again.
    /// </summary>
    public void Stop(Now now, Outbox outbox) => Shutdown(MemberState.Dead, now, outbox);

    /// <summary>
    /// Announces that this node leaves the cluster and the ring permanently, and ends all activity. If no peer receives this, the others
    /// consider the node dead and keep it on the ring. So first announce that it is leaving, and wait for <see cref="IsHeard"/>.
    /// </summary>
    public void Leave(Now now, Outbox outbox) => Shutdown(MemberState.Left, now, outbox);

    private void Shutdown(MemberState state, Now now, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        // The draining flag distinguishes a graceful shutdown from a crash, so the tasks that ran here aren't blamed for it.
        _roster.SetLocalRecord(
            Self with { State = state, Incarnation = Self.Incarnation + 1, Meta = Self.Meta with { IsDraining = true } }, now);
        foreach (var peer in _roster.Live.PickRandom(_prng, _options.FarewellPeers))
            _packets.SendFarewell(_roster.Table.Find(peer)!, outbox);
        // Push-pull reaches the peers that UDP doesn't. This node can't repeat the announcement once it is gone.
        if (state == MemberState.Left) PushPullWithRandomPeers(_options.FarewellPeers, now, outbox);
        Publish(outbox);
        if (IsReady) outbox.Add(new PersistKnown(Members));
        _isStopped = true;
    }

    private void PushPullWithRandomPeers(int count, Now now, Outbox outbox)
    {
        foreach (var peer in _roster.Live.PickRandom(_prng, count)) _pushPull.Start(_roster.Table.Find(peer)!, now, outbox);
    }

    // Every input starts here. It detects stalls and clock jumps, and returns false if the node has stopped.
    private bool BeginInput(Now now, Outbox outbox)
    {
        Invariant.Holds(_isStarted, "a node starts before its first input");
        if (_isStopped) return false;
        var late = _stallDetector.Observe(now);
        if (late > TimeSpan.Zero) outbox.Notify(new LoopWasLate(late));
        _links?.OnLoopLate(late, now);
        var jump = _clockJumps.Observe(now);
        if (jump == TimeSpan.Zero) return true;
        _stallDetector.Interrupt(now);
        outbox.Notify(new ClocksJumped(jump));
        return true;
    }

    // Every input ends here. It starts the work that the input has made necessary, and publishes any change of the members.
    private void FinishInput(Now now, Outbox outbox)
    {
        if (!IsReady && _joiner.KnowsEnoughMembers) OnEnoughMembersKnown(now, outbox);
        _detector.StartPendingChecks(now, outbox);
        _agreement.Evaluate();
        if (_roster.PendingUpdates.Count > 0 && _roster.Live.Count > 0)
            ArmIfIdle(MembershipTimer.Gossip, now.After(_options.GossipPeriod), outbox);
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

    private RejectReason? FindRejectReason(RejectReason? decodeError, in SwimMessage message, Outbox outbox)
    {
        if (decodeError is not null) return decodeError;
        if (message.From == Self.Id) return RejectReason.FromSelf;
        if (_roster.IsOutdated(message.From, _receivedRecords, outbox)) return RejectReason.OtherVersion;
        return message.Kind == SwimMessageKind.Ping && message.Target != Self.Id ? RejectReason.WrongTarget : null;
    }

    private void HandleMessage(in SwimMessage message, Now now, Outbox outbox)
    {
        var (senderIsBehind, selfIsBehind) = MergeRecords(message, now, outbox);
        if (message.Kind != SwimMessageKind.Ack) _roster.OnPacketFrom(message.From, now);
        switch (message.Kind)
        {
            case SwimMessageKind.Ping:
                _gossipLatency.OnPing(message.Fingerprint == Fingerprint, LiveCount, now);
                _detector.OnPing(message, senderIsBehind, selfIsBehind, outbox);
                break;
            case SwimMessageKind.Ack:
                _grpcProber.OnUdpAck(message, _detector.IsAwaited(message.Seq), now, outbox);
                _views.OnAck(message, _detector.OnAck(message, now, outbox), now, outbox);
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
    private (bool SenderIsBehind, bool SelfIsBehind) MergeRecords(in SwimMessage message, Now now, Outbox outbox)
    {
        var (senderIsBehind, selfIsBehind) = (false, false);
        foreach (var view in _receivedRecords)
        {
            var isAboutSender = view.Id == message.From;
            var relation = _roster.Learn(view, isAboutSender ? RecordSource.Subject : RecordSource.Gossip, now, outbox);
            senderIsBehind |= isAboutSender && relation == RecordRelation.Older;
            selfIsBehind |= view.Id == Self.Id && relation != RecordRelation.Same;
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

                // After an isolation, a push-pull fetches the updates that this node has missed.
                if (_roster.IsolationDetector.OnPeriod(now)) PushPullWithRandomPeers(1, now, outbox);

                // Gossip latency can be measured only while an update spreads, so in a quiet cluster a random member creates one.
                if (_gossipLatency.NeedsSyntheticUpdate(LiveCount, now) && _prng.Next(SyntheticUpdatePeriods * LiveCount) == 0)
                    _roster.RaiseIncarnation(now);
                _rollCall.OnPeriod(now, outbox);
                _detector.OnPeriod(now, outbox);
                _links?.OnPeriod(now, outbox);
                ListSeedsIfNeeded(now, outbox);
                break;
            case MembershipTimer.Gossip:
                foreach (var peer in _roster.Live.PickRandom(_prng, _options.GossipFanout))
                    _packets.SendGossip(_roster.Table.Find(peer)!, outbox);
                break;
            case MembershipTimer.DeadProbe:
                _detector.OnDeadProbe(now, outbox);
                break;
            case MembershipTimer.PushPull:
                ArmPushPull(now, outbox);
                if (_roster.Table.Find(_roster.Live.PickRandom(_prng)) is { } member) _pushPull.Start(member, now, outbox);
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
        _pushPull.IsReady = true;
        SaveArrivals(outbox);
        outbox.Add(new Ready());
        ArmIfIdle(MembershipTimer.Persist, now.After(_options.PersistDelay), outbox);
    }

    private void ContactSeeds(Now now, Outbox outbox)
    {
        if (_joiner.Contact(now, outbox) is { } wait) _timers.Arm(MembershipTimer.Seeds, now.After(wait), outbox);
    }

    private void ArmPeriod(long dueTicks, Outbox outbox)
    {
        _timers.Arm(MembershipTimer.Period, dueTicks, outbox);
        _stallDetector.Expect(dueTicks);
    }

    private void ArmPushPull(Now now, Outbox outbox) =>
        _timers.Arm(
            MembershipTimer.PushPull, now.After(_prng.Between(_options.PushPullPeriod / 2, 3 * _options.PushPullPeriod / 2)), outbox);

    private void ArmIfIdle(MembershipTimer kind, long dueTicks, Outbox outbox)
    {
        if (!_timers.IsArmed(kind)) _timers.Arm(kind, dueTicks, outbox);
    }
}
