using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The central state of the membership protocol: the member table, and everything that must be kept in step with it. That includes which
/// members to probe, which updates to gossip and which suspicions are running. Every change to the table goes through this class, which
/// filters received records first and notifies the operator afterward.
/// </summary>
/// <remarks>
/// Each record has a version (<c>Standing</c>), and the higher version wins. It consists of the epoch, which a member raises at each start,
/// the incarnation, which a member raises to refute a suspicion, and the state. A suspicion's reporters are the nodes whose own probes of
/// the member have failed.
/// </remarks>
internal sealed class Roster(MembershipSetup setup, SwimOptions options, Prng prng, LoopStallDetector stallDetector,
    GossipLatencyEstimator gossipLatency, RejectCounts rejects)
{
    // A member refutes only a few times while it runs. A larger jump in epoch or incarnation is bogus, and would leave no values above it
    // for a refutation.
    private const ulong JumpMax = 1UL << 32;

    private readonly SuspicionTracker _suspicions = new(options, stallDetector, gossipLatency);

    // For each member that was removed from the cluster, the last epoch that the removal covers.
    private readonly SortedDictionary<NodeId, ulong> _removedEpochByMember = [];
    private readonly IdentityConflictMonitor _conflicts = new(options);
    private readonly DepartedMemberList _departed = new();
    private readonly LevelGuard _levelGuard = new(setup.ClusterLevel);
    private IsolationDetector? _isolation;
    private bool _hasReceivedRemovals;

    /// <summary>All known members, including this node.</summary>
    public MemberTable Table { get; } = new();

    /// <summary>This node's own record.</summary>
    public LocalMember Local { get; } = new(setup);

    /// <summary>The packet versions that this node supports.</summary>
    public PacketVersions Versions => setup.Meta.Versions;

    /// <summary>
    /// The other members that are alive or suspect, and share a packet version with this node. Only these are probed, because probing an
    /// incompatible member could only produce a false suspicion.
    /// </summary>
    public PeerSet Live { get; } = new();

    /// <summary>
    /// The other members that are up but, as far as is known, share no packet version with this node. Compatible members monitor them.
    /// </summary>
    public PeerSet Incompatible { get; } = new();

    /// <summary>The other members that are dead.</summary>
    public PeerSet Dead { get; } = new();

    /// <summary>The order in which live members are probed.</summary>
    public ProbeOrder ProbeOrder { get; } = new(prng);

    /// <summary>The updates that are piggybacked on outgoing packets.</summary>
    public DisseminationQueue PendingUpdates { get; } = new();

    /// <summary>The time when each member last sent a packet to this node.</summary>
    public LastHeardTracker LastHeard { get; } = new();

    /// <summary>
    /// The members to probe ahead of their turn, because other nodes suspect them or their connection has closed. The failure detector
    /// empties the list.
    /// </summary>
    public List<NodeId> PendingChecks { get; } = [];

    /// <summary>The adaptive probe timeout of each peer.</summary>
    public PeerTimeoutTable Timeouts { get; } = new(options);

    /// <summary>The measured round-trip time to each peer.</summary>
    public PeerDistanceTracker Distances { get; } = new(setup.Id);

    /// <summary>The number of running suspicions.</summary>
    public int SuspicionCount => _suspicions.Count;

    /// <summary>Detects whether this node is cut off from all members.</summary>
    public IsolationDetector IsolationDetector => _isolation ??= new IsolationDetector(this, options, stallDetector);

    /// <summary>The deaths that this node keeps to itself, because it declared them while it was cut off.</summary>
    public PrivateDeaths PrivateDeaths { get; } = new();

    /// <summary>The score that lengthens this node's timeouts when it may be slow itself.</summary>
    public LocalHealth Health { get; } = new(options.LocalHealthMax);

    /// <summary>The number of live members, including this node.</summary>
    public int LiveCount => Live.Count + 1;

    /// <summary>The monotonic time when a member was last marked as dead.</summary>
    public long LastDeathTicks { get; private set; }

    /// <summary>The monotonic time of the latest change to the table.</summary>
    public long LastChangeTicks { get; private set; }

    /// <summary>Adds this node's own record, and the records that were saved before its restart.</summary>
    public void Start(Now now, Outbox outbox)
    {
        LastHeard.OnAnyTraffic(now);
        if (setup.ConvergedMembers is { } members) StartConverged(members);
        else SetLocalRecord(Local.Record, now);
        Table.RestoreStoppedEpochs(setup.StoppedEpochs);
        foreach (var record in setup.Known)
        {
            // An outdated member may have been upgraded since the list was saved, so it isn't reported.
            var restored = record.Id != setup.Id && _levelGuard.Rejects(record) ? record with { State = MemberState.Dead } : record;
            Learn(ViewOf(restored), RecordSource.PushPullWhileJoining, now, outbox);
            Table.RecordGracefulShutdown(record);
        }
    }

    /// <summary>The cluster's language level. See <see cref="LevelGuard"/>.</summary>
    public int Level { get => _levelGuard.Level; set => _levelGuard.Level = value; }

    /// <summary>Marks the members below <see cref="Level"/> as dead.</summary>
    public void RejectOutdatedMembers(Now now, Outbox outbox)
    {
        foreach (var member in Table.Snapshot().Members.Values)
        {
            if (member.Id != setup.Id && _levelGuard.Rejects(member)) AcceptAsDead(member, now, outbox);
        }
    }

    /// <summary>Returns true if a message with these records comes from a node below <see cref="Level"/>.</summary>
    public bool IsOutdated(NodeId sender, List<RecordView> records, Outbox outbox) =>
        _levelGuard.RejectsSender(sender, Table.Find(sender), records, outbox);

    /// <summary>
    /// Merges a received record if it is new and passes the filters. Returns how it compared with the previously known record.
    /// </summary>
    public RecordRelation Learn(in RecordView view, RecordSource source, Now now, Outbox outbox)
    {
        if (view.Id == Local.Record.Id) return LearnOfSelf(view, now, outbox);
        var relation = Table.Compare(view);
        if (relation == RecordRelation.Same) ConfirmSuspicion(view.Id, view.Reporters.Span, now, outbox);
        var known = Table.Find(view.Id);
        // A record without metadata can't be used for an unknown epoch or incarnation. The full record will arrive in another packet or by
        // push-pull.
        if (view.Meta.IsEmpty && !HasSameIncarnation(known, view.Standing)) return RecordRelation.Older;
        if (relation is RecordRelation.Same or RecordRelation.Older) return relation;
        if (FindRejectReason(known, view, now) is { } reason) Reject(reason, outbox);
        else if (!TryGetMeta(view, known, out var meta)) Reject(RejectReason.BadMeta, outbox);
        else
        {
            var record = ApplyRemoval(DowngradeUnreliableDeath(known, RecordOf(view, meta), source, now));
            if (_levelGuard.Rejects(record)) AcceptAsDead(record, now, outbox);
            else Accept(record, source, now, outbox, view.Reporters.Span);
        }

        return relation;
    }

    /// <summary>
    /// Records which members were removed up to which epoch, and marks them as left. The first call only restores what this node knew
    /// before its restart, so it issues no notice for members that had already left.
    /// </summary>
    public void OnRemovals(IEnumerable<KeyValuePair<NodeId, ulong>> removals, Now now, Outbox outbox)
    {
        foreach (var (id, epoch) in removals)
        {
            var isNew = _hasReceivedRemovals && epoch > _removedEpochByMember.GetValueOrDefault(id);
            _removedEpochByMember[id] = Math.Max(epoch, _removedEpochByMember.GetValueOrDefault(id));
            if (id == Local.Record.Id) ReportIfRemoved(epoch, outbox);
            else if (Table.Find(id) is not { } known) continue;
            else if (ApplyRemoval(known) is var removedRecord && removedRecord != known)
                Accept(removedRecord, RecordSource.Gossip, now, outbox);
            else if (isNew && NoticeOf(known, known) is MemberForgotten forgotten) outbox.Notify(forgotten);
        }

        _hasReceivedRemovals = true;
    }

    /// <summary>Records a packet that proves that its sender was up just now.</summary>
    public void OnPacketFrom(NodeId id, Now now)
    {
        if (Table.Find(id) is not null) LastHeard.OnPacket(id, now);
    }

    /// <summary>
    /// Returns true if another node has also found the member unresponsive. A failed probe of that member then doesn't point to a local
    /// problem.
    /// </summary>
    public bool IsSuspectedByOthers(NodeId id)
    {
        foreach (var reporter in _suspicions.ReportersOf(id).Span) if (reporter != Local.Record.Id) return true;
        return false;
    }

    /// <summary>
    /// Suspects a member after a failed probe, or confirms the existing suspicion. <paramref name="isRefused"/> is true if the member's
    /// machine refused a connection. Returns true if the suspicion is new.
    /// </summary>
    public bool Suspect(NodeId id, Now now, Outbox outbox, bool isRefused = false)
    {
        // The member may have restarted with packet versions that this node doesn't support, in which case it couldn't answer.
        if (!Live.Contains(id) || Table.Find(id) is not { } known) return false;
        if (known.State == MemberState.Alive)
            Accept(known with { State = MemberState.Suspect }, RecordSource.Gossip, now, outbox, [Local.Record.Id]);
        else ConfirmSuspicion(id, [Local.Record.Id], now, outbox);
        if (isRefused) _suspicions.OnConnectionRefused(id, LiveCount, now, outbox);
        return known.State == MemberState.Alive;
    }

    /// <summary>Declares the suspect dead, unless <paramref name="timer"/> is stale or the suspicion is extended.</summary>
    public void OnSuspicionTimer(NodeTimer timer, Now now, Outbox outbox)
    {
        if (Table.Find(new NodeId(timer.Subject)) is not { State: MemberState.Suspect } known) return;
        if (!_suspicions.HasExpired(
            timer, LiveCount, LastHeard.TicksOf(known.Id), IsolationDetector.IsIsolated(now), now, outbox, out var doubt))
            ReportDoubt(known, doubt, outbox);
        else DeclareDead(known.Id, now, outbox);
    }

    /// <summary>Marks a live member as dead, on this node's own evidence.</summary>
    public void DeclareDead(NodeId id, Now now, Outbox outbox)
    {
        var dead = Table.Find(id)! with { State = MemberState.Dead };
        if (options.DoubtsItself && IsolationDetector.IsSilent(now)) PrivateDeaths.Add(dead);
        Accept(dead, RecordSource.Gossip, now, outbox);
    }

    private static void ReportDoubt(MemberRecord known, DoubtReason? doubt, Outbox outbox)
    {
        if (doubt is { } reason) outbox.Notify(new VoteWithheld(known.Id, known.Meta.Name, reason));
    }

    /// <summary>Replaces this node's own record and gossips it. The new record must be greater than the old record.</summary>
    public void SetLocalRecord(MemberRecord own, Now now)
    {
        Local.Record = own;
        Table.Merge(own);
        if (Assertions.Enabled)
            Assertions.Check(Table.Find(own.Id) == own, "a new local record supersedes every known record of this node");
        PendingUpdates.Enqueue(own);
        RecordChange(now);
    }

    /// <summary>Announces again that this node is up. SWIM section 4.2 lets a member raise its incarnation at any time.</summary>
    public void RaiseIncarnation(Now now) => SetLocalRecord(Local.Record with { Incarnation = Local.Record.Incarnation + 1 }, now);

    /// <summary>Counts a dropped input, and notifies the operator at exponentially growing intervals.</summary>
    public void Reject(RejectReason reason, Outbox outbox)
    {
        var count = rejects.Count(reason);
        if (long.IsPow2(count)) outbox.Notify(new InputRejected(reason, count));
    }

    /// <summary>
    /// Counts a node that supports none of this node's packet versions, and notifies the operator at exponentially growing intervals.
    /// </summary>
    public void RejectVersions(string address, PacketVersions theirs, Outbox outbox)
    {
        if (long.IsPow2(rejects.Count(RejectReason.OtherVersion))) outbox.Notify(new NoCommonVersion(address, Versions, theirs));
    }

    /// <summary>Warns, with a rate limit, that two processes use the same ID.</summary>
    public void ReportConflict(NodeId id, MemberMeta first, MemberMeta second, Now now, Outbox outbox) =>
        _conflicts.Report(id, first, second, now, outbox);

    // Adds the reporters of an existing suspicion as confirmations. Only live members other than the suspect count.
    private void ConfirmSuspicion(NodeId id, ReadOnlySpan<NodeId> reporters, Now now, Outbox outbox)
    {
        if (reporters.IsEmpty || Table.Find(id) is not { State: MemberState.Suspect } known) return;
        if (_suspicions.Confirm(id, CredibleReporters(id, reporters), LiveCount, now, outbox))
            PendingUpdates.Enqueue(known, _suspicions.ReportersOf(id).Span, isShort: true);
    }

    private NodeId[] CredibleReporters(NodeId suspect, ReadOnlySpan<NodeId> reporters)
    {
        var credible = new List<NodeId>(reporters.Length);
        foreach (var reporter in reporters)
        {
            if (reporter != suspect && Table.Find(reporter) is { IsLive: true }) credible.Add(reporter);
        }

        return [.. credible];
    }

    // Refutes any record of this node that is newer than, or conflicts with, its own record.
    private RecordRelation LearnOfSelf(in RecordView view, Now now, Outbox outbox)
    {
        var own = Local.Record;
        if (IsImplausibleJump(own.Standing, view.Standing))
        {
            Reject(RejectReason.AbsurdJump, outbox);
            return RecordRelation.Same;
        }

        var relation = Table.Compare(view);
        if (relation is RecordRelation.Same or RecordRelation.Older) return relation;
        if (IsOtherProcess(view, out var other))
        {
            _conflicts.Report(own.Id, own.Meta, other, now, outbox);
            if (!_conflicts.MayContest(now)) return relation;
        }

        if (view.Standing.Epoch == own.Epoch && view.Standing.State is MemberState.Suspect or MemberState.Dead) Health.Worsen();
        if (view.Standing.State == MemberState.Left) ReportIfRemoved(view.Standing.Epoch, outbox);
        SetLocalRecord(Local.Refute(view.Standing, outbox), now);
        return relation;
    }

    // `StateSince` is the epoch in which this node last started with an empty store. An earlier removal doesn't affect that store.
    private void ReportIfRemoved(ulong epoch, Outbox outbox)
    {
        if (epoch >= Local.Record.Meta.StateSince) outbox.Add(new DeclaredLeft(epoch));
    }

    // A record counts as left if its epoch was removed, or if the member has restarted since but still has its data from before the
    // removal.
    private MemberRecord ApplyRemoval(MemberRecord record)
    {
        var isRemoved = record.State != MemberState.Left && _removedEpochByMember.TryGetValue(record.Id, out var epoch)
            && (record.Epoch <= epoch || record.Meta.StateSince <= epoch);
        return isRemoved ? record with { State = MemberState.Left } : record;
    }

    // This node's earlier runs have lower epochs. So a live record that is newer than its own, and has another address, must come from
    // another process.
    private bool IsOtherProcess(in RecordView view, out MemberMeta other) =>
        RecordCodec.TryDecodeMeta(view.Meta, out other) && view.Standing.State <= MemberState.Suspect
            && !other.HasAddressOf(Local.Record.Meta);

    private RejectReason? FindRejectReason(MemberRecord? known, in RecordView view, Now now) => known switch
    {
        null when IsFull && view.Standing.State != MemberState.Left && _departed.FindEvictable(now) == NodeId.None =>
            RejectReason.TableFull,
        _ when IsImplausibleJump(known?.Standing ?? default, view.Standing) => RejectReason.AbsurdJump,
        _ => null,
    };

    private static bool IsImplausibleJump(Standing known, Standing reported)
    {
        if (reported.Epoch < known.Epoch) return false;
        var knownIncarnation = reported.Epoch == known.Epoch ? known.Incarnation : 0;
        return reported.Epoch - known.Epoch > JumpMax
            || (reported.Incarnation > knownIncarnation && reported.Incarnation - knownIncarnation > JumpMax);
    }

    // A reported death of a live member counts only as a suspicion if it comes from a push-pull, or if this node has evidence against it.
    private MemberRecord DowngradeUnreliableDeath(MemberRecord? known, MemberRecord reported, RecordSource source, Now now)
    {
        if (reported.State != MemberState.Dead || known is not { IsLive: true }) return reported;
        var isFromPushPull = source is RecordSource.PushPull or RecordSource.PushPullWhileJoining;
        return isFromPushPull || (options.DoubtsItself && IsContradicted(known, reported, source, now))
            ? reported with { State = MemberState.Suspect }
            : reported;
    }

    // Gossip reports a death, although the member has sent a packet within the last period. A member that announced its own shutdown is
    // believed.
    private bool IsContradicted(MemberRecord known, MemberRecord reported, RecordSource source, Now now) =>
        source == RecordSource.Gossip && known.Epoch == reported.Epoch && !reported.Meta.IsDraining
            && LastHeard.WasHeardSince(reported.Id, now.Ticks - options.ProtocolPeriod.Ticks);

    // An outdated member can refute its death through members that don't know the level. Answering each refutation with a new death would
    // never end, so only the first record of an epoch is merged.
    private void AcceptAsDead(MemberRecord outdated, Now now, Outbox outbox)
    {
        _levelGuard.Report(outdated.Id, outdated.Epoch, outdated.Meta, outbox);
        if (Table.Find(outdated.Id) is { IsLive: false } known && known.Epoch == outdated.Epoch) return;
        Accept(outdated with { State = MemberState.Dead }, RecordSource.Gossip, now, outbox);
    }

    // Merges another member's record, and updates everything that depends on the table.
    private void Accept(MemberRecord record, RecordSource source, Now now, Outbox outbox, ReadOnlySpan<NodeId> reporters = default)
    {
        if (Assertions.Enabled) Assertions.Check(record.Id != Local.Record.Id, "only this node itself changes its own record");
        if (Assertions.Enabled) Assertions.Check(!_levelGuard.Rejects(record), "no member below the cluster's level is up");
        var known = Table.Find(record.Id);
        if (known is not null && known.Standing == record.Standing && !known.Meta.HasAddressOf(record.Meta))
            _conflicts.Report(record.Id, known.Meta, record.Meta, now, outbox);
        if (known is null && !TryMakeSpaceFor(record, now)) return;
        var fingerprint = Table.Fingerprint;
        if (!Table.Merge(record)) return;
        if (Table.Fingerprint != fingerprint) RecordChange(now);
        if (known?.State == MemberState.Left) _departed.Remove(record.Id);
        if (record.State == MemberState.Left)
            _departed.Add(record.Id, wasKnown: known is not null && !_removedEpochByMember.ContainsKey(record.Id), now);
        if (record.State == MemberState.Dead) LastDeathTicks = now.Ticks;
        if (known is not null) UpdatePeerStatistics(known, record, now);
        UpdatePeerSets(record);
        if (record.State == MemberState.Suspect) OnSuspect(record.Id, reporters, now, outbox);
        else _suspicions.End(record.Id);
        if (Assertions.Enabled)
            Assertions.Check(_suspicions.Count <= Live.Count + Incompatible.Count, "suspicions run only for members that are up");
        if ((known is not null || source != RecordSource.PushPullWhileJoining) && !PrivateDeaths.Contains(record))
            PendingUpdates.Enqueue(record, _suspicions.ReportersOf(record.Id).Span, isShort: HasSameIncarnation(known, record.Standing)
                && known!.Meta == record.Meta);
        // A member that is already suspect when it is first seen has still joined.
        if (record.State == MemberState.Suspect && known?.Epoch != record.Epoch) outbox.Notify(JoinNoticeOf(record));
        if (NoticeOf(known, record) is { } notice) outbox.Notify(notice);
        if (record.IsLive && known?.Epoch != record.Epoch && !IsCompatible(record))
            outbox.Notify(new NoCommonVersion(record.Meta.GrpcAddress, Versions, record.Meta.Versions));
    }

    private bool IsFull => Table.Count >= options.MembersMax;

    // Deletes the record of a member that has left if the table is full. A record that is itself left never displaces another, because it
    // was either deleted here before or doesn't matter.
    private bool TryMakeSpaceFor(MemberRecord newcomer, Now now)
    {
        if (!IsFull) return true;
        var oldest = _departed.FindEvictable(now);
        if (newcomer.State == MemberState.Left || oldest == NodeId.None) return false;
        _departed.Remove(oldest);
        Table.Forget(oldest);
        LastHeard.Forget(oldest);
        return true;
    }

    private bool IsCompatible(MemberRecord record) => Versions.Meets(record.Meta.Versions);

    private static bool HasSameIncarnation(MemberRecord? known, Standing standing) =>
        known is not null && (known.Epoch, known.Incarnation) == (standing.Epoch, standing.Incarnation);

    private void OnSuspect(NodeId id, ReadOnlySpan<NodeId> reporters, Now now, Outbox outbox)
    {
        _suspicions.Start(id, CredibleReporters(id, reporters), LiveCount, Timeouts.PenaltyOf(id, now), now, outbox);

        // About `SuspicionChecks` random nodes of the cluster probe the suspect immediately, so that confirmations arrive quickly.
        if (options.SuspicionChecks > 0 && !reporters.Contains(Local.Record.Id) && prng.Next(LiveCount) < options.SuspicionChecks)
            PendingChecks.Add(id);
    }

    private void RecordChange(Now now)
    {
        LastChangeTicks = now.Ticks;
        gossipLatency.OnChange(now);
    }

    // A member that returns in the same epoch was falsely suspected. A member that really stopped returns with a new epoch, and its
    // statistics start over.
    private void UpdatePeerStatistics(MemberRecord before, MemberRecord after, Now now)
    {
        if (before.Epoch != after.Epoch || after.State == MemberState.Left)
        {
            Timeouts.Forget(after.Id);
            Distances.Forget(after.Id);
        }
        else if (after.State == MemberState.Alive && before.State is MemberState.Suspect or MemberState.Dead)
            Timeouts.OnFalseSuspicion(after.Id, now);
    }

    private void UpdatePeerSets(MemberRecord record)
    {
        // Dead members are probed whatever versions they supported, because they may return, or be found behind a partition, with another
        // release.
        Dead.Set(record.Id, record.State == MemberState.Dead);
        var isPeer = record.IsLive && IsCompatible(record);
        Incompatible.Set(record.Id, record.IsLive && !isPeer);
        if (!Live.Set(record.Id, isPeer)) return;
        if (isPeer) ProbeOrder.Add(record.Id);
        else ProbeOrder.Remove(record.Id);
    }

    private static MemberJoined JoinNoticeOf(MemberRecord member) => new(member.Id, member.Meta.Name, member.Epoch);

    private Notice? NoticeOf(MemberRecord? before, MemberRecord after) => after.State switch
    {
        MemberState.Left when _removedEpochByMember.TryGetValue(after.Id, out var epoch) =>
            new MemberForgotten(after.Id, after.Meta.Name, epoch),
        MemberState.Left => new MemberLeft(after.Id, after.Meta.Name),
        MemberState.Dead => new MemberDied(after.Id, after.Meta.Name, after.Incarnation),
        MemberState.Suspect => new MemberSuspected(after.Id, after.Meta.Name, after.Incarnation),
        _ when before?.Epoch != after.Epoch => JoinNoticeOf(after),
        _ when before.State != MemberState.Alive => new MemberRefuted(after.Id, after.Meta.Name, after.Incarnation, before.State),
        _ => null,
    };

    private void StartConverged(MembersSnapshot members)
    {
        Invariant.Holds(members.Members.TryGetValue(Local.Record.Id, out var own) && own == Local.Record, "a node knows itself");
        Invariant.Holds(members.Members.Values.All(static member => member.State == MemberState.Alive), "known members are alive");
        Table.InitializeFrom(members);
        foreach (var id in members.Members.Keys) if (id != Local.Record.Id) Live.Set(id, isMember: true);
        ProbeOrder.Fill(Live);
    }

    // Unchanged metadata is reused instead of decoded again, because most updates change only the state.
    private static bool TryGetMeta(in RecordView view, MemberRecord? known, out MemberMeta meta)
    {
        if (known is null || !(view.Meta.IsEmpty || known.MetaBytes.SequenceEqual(view.Meta.Span)))
            return RecordCodec.TryDecodeMeta(view.Meta, out meta);
        meta = known.Meta;
        return true;
    }

    private static MemberRecord RecordOf(in RecordView view, MemberMeta meta) =>
        new(view.Id, view.Standing.Epoch, view.Standing.Incarnation, view.Standing.State, meta);

    private static RecordView ViewOf(MemberRecord record) => new(record.Id, record.Standing, RecordCodec.EncodeMeta(record.Meta));
}
