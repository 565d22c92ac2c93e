using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The central state of the membership protocol: the member table, and everything that must be kept in step with it. That includes which
/// members to probe, which updates to gossip and which suspicions are running. Every change to the table goes through this class, which
/// filters received records first and notifies the operator afterward.
/// </summary>
internal sealed class Roster(MembershipSetup setup, SwimOptions options, Prng prng, LoopWatch watch, UpdateSpread spread, RejectCounts rejects)
{
    // A member refutes only a few times while it runs. A larger jump in epoch or incarnation is bogus, and would leave no values above it
    // for a refutation.
    private const ulong JumpMax = 1UL << 32;

    private readonly Suspicions _suspicions = new(options, watch, spread);
    private readonly SortedDictionary<NodeId, ulong> _removed = [];
    private readonly ConflictWatch _conflicts = new(options);
    private readonly Departed _departed = new();
    private IsolationDetector? _isolation;
    private bool _hasRemovals;

    /// <summary>All known members, including this node.</summary>
    public MemberTable Table { get; } = new();

    /// <summary>This node's own record.</summary>
    public OwnMember Own { get; } = new(setup);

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
    public PeerSet Foreign { get; } = new();

    /// <summary>The other members that are dead.</summary>
    public PeerSet Dead { get; } = new();

    /// <summary>The order in which live members are probed.</summary>
    public ProbeOrder Order { get; } = new(prng);

    /// <summary>The updates that are piggybacked on outgoing packets.</summary>
    public Dissemination News { get; } = new();

    /// <summary>The time when each member last sent a packet to this node.</summary>
    public Traffic Traffic { get; } = new();

    /// <summary>
    /// The members to probe ahead of their turn, because other nodes suspect them or their connection has closed. The failure detector
    /// empties the list.
    /// </summary>
    public List<NodeId> ToCheck { get; } = [];

    /// <summary>The adaptive probe timeout of each peer.</summary>
    public PeerTimeouts Timeouts { get; } = new(options);

    /// <summary>The measured round-trip time to each peer.</summary>
    public PeerDistances Distances { get; } = new(setup.Id);

    /// <summary>The number of running suspicions.</summary>
    public int SuspicionCount => _suspicions.Count;

    /// <summary>Detects whether this node is cut off from all members.</summary>
    public IsolationDetector IsolationDetector => _isolation ??= new IsolationDetector(this, options, watch);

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
        Traffic.OnAnything(now);
        if (setup.Met is { } met) Meet(met);
        else Become(Own.Record, now);
        Table.Restore(setup.StoppedEpochs);
        foreach (var record in setup.Known)
        {
            Learn(ViewOf(record), RecordSource.PushPullOfJoiner, now, outbox);
            Table.NoteEarlierLife(record);
        }
    }

    /// <summary>The cluster's language level. A node below this level can't join.</summary>
    public int Level { get; set; }

    /// <summary>
    /// Merges a received record if it is new and passes the filters. Returns how it compared with the previously known record.
    /// </summary>
    public Relation Learn(in RecordView view, RecordSource source, Now now, Outbox outbox)
    {
        if (view.Id == Own.Record.Id) return LearnOfSelf(view, now, outbox);
        var relation = Table.Compare(view);
        if (relation == Relation.Same) Corroborate(view.Id, view.Reporters.Span, now, outbox);
        var known = Table.Find(view.Id);
        // A record without metadata can't be used for an unknown epoch or incarnation. The full record will arrive in another packet or by
        // push-pull.
        if (view.Meta.IsEmpty && !IsOfSameLife(known, view.Standing)) return Relation.Older;
        if (relation is Relation.Same or Relation.Older) return relation;
        if (WhyNot(known, view, now) is { } reason) Reject(reason, outbox);
        else if (!TryMetaOf(view, known, out var meta)) Reject(RejectReason.BadMeta, outbox);
        // Only a node's own attempt to join is rejected for its level. If it has already joined on the other side of a partition, other
        // members report it.
        else if (source == RecordSource.Subject && meta.Level < Level && view.Standing.State != MemberState.Left
            && known is null or { State: MemberState.Left })
            Reject(RejectReason.OtherVersion, outbox);
        else Accept(Bar(Filter(known, RecordOf(view, meta), source, now)), source, now, outbox, view.Reporters.Span);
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
            var isNews = _hasRemovals && epoch > _removed.GetValueOrDefault(id);
            _removed[id] = Math.Max(epoch, _removed.GetValueOrDefault(id));
            if (id == Own.Record.Id) TellIfRemoved(epoch, outbox);
            else if (Table.Find(id) is not { } known) continue;
            else if (Bar(known) is var barred && barred != known) Accept(barred, RecordSource.Gossip, now, outbox);
            else if (isNews && NoticeOf(known, known) is MemberForgotten forgotten) outbox.Notify(forgotten);
        }

        _hasRemovals = true;
    }

    /// <summary>Records a packet that proves that its sender was up just now.</summary>
    public void OnPacketOf(NodeId id, Now now)
    {
        if (Table.Find(id) is not null) Traffic.OnPacket(id, now);
    }

    /// <summary>
    /// Returns true if another node has also found the member unresponsive. A failed probe of that member then doesn't point to a local
    /// problem.
    /// </summary>
    public bool IsAccusedByOthers(NodeId id)
    {
        foreach (var reporter in _suspicions.ReportersOf(id).Span) if (reporter != Own.Record.Id) return true;
        return false;
    }

    /// <summary>
    /// Suspects a member after a failed probe, or confirms the existing suspicion. <paramref name="isRefused"/> is true if the member's
    /// machine refused a connection. Returns true if the suspicion is new.
    /// </summary>
    public bool Suspect(NodeId id, Now now, Outbox outbox, bool isRefused = false)
    {
        // The member may have restarted with packet versions that this node doesn't support, in which case it couldn't answer.
        if (!Live.Has(id) || Table.Find(id) is not { } known) return false;
        if (known.State == MemberState.Alive) Accept(known with { State = MemberState.Suspect }, RecordSource.Gossip, now, outbox, [Own.Record.Id]);
        else Corroborate(id, [Own.Record.Id], now, outbox);
        if (isRefused) _suspicions.OnRefused(id, LiveCount, now, outbox);
        return known.State == MemberState.Alive;
    }

    /// <summary>Declares the suspect dead, unless <paramref name="timer"/> is stale or the suspicion is extended.</summary>
    public void OnSuspicionTimer(NodeTimer timer, Now now, Outbox outbox)
    {
        if (Table.Find(new NodeId(timer.Subject)) is not { State: MemberState.Suspect } known) return;
        if (!_suspicions.HasRunOut(timer, LiveCount, Traffic.LastHeard(known.Id), IsolationDetector.IsDeaf(now), now, outbox, out var doubt)) TellDoubt(known, doubt, outbox);
        else Accept(known with { State = MemberState.Dead }, RecordSource.Gossip, now, outbox);
    }

    private static void TellDoubt(MemberRecord known, DoubtReason? doubt, Outbox outbox)
    {
        if (doubt is { } reason) outbox.Notify(new VoteWithheld(known.Id, known.Meta.Name, reason));
    }

    /// <summary>Replaces this node's own record and gossips it. The new record must be greater than the old record.</summary>
    public void Become(MemberRecord own, Now now)
    {
        Own.Record = own;
        Table.Merge(own);
        if (Assertions.Enabled)
            Assertions.Check(Table.Find(own.Id) == own, "a new local record supersedes every known record of this node");
        News.Offer(own);
        NoteChange(now);
    }

    /// <summary>Announces again that this node is up. SWIM section 4.2 lets a member raise its incarnation at any time.</summary>
    public void SayAnew(Now now) => Become(Own.Record with { Incarnation = Own.Record.Incarnation + 1 }, now);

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
    public void NoteConflict(NodeId id, MemberMeta one, MemberMeta other, Now now, Outbox outbox) =>
        _conflicts.Note(id, one, other, now, outbox);

    // Adds the reporters of an existing suspicion as confirmations. Only live members other than the suspect count.
    private void Corroborate(NodeId id, ReadOnlySpan<NodeId> reporters, Now now, Outbox outbox)
    {
        if (reporters.IsEmpty || Table.Find(id) is not { State: MemberState.Suspect } known) return;
        if (_suspicions.Confirm(id, Credible(id, reporters), LiveCount, now, outbox)) News.Offer(known, _suspicions.ReportersOf(id).Span, isShort: true);
    }

    private NodeId[] Credible(NodeId suspect, ReadOnlySpan<NodeId> reporters)
    {
        var credible = new List<NodeId>(reporters.Length);
        foreach (var reporter in reporters)
        {
            if (reporter != suspect && Table.Find(reporter) is { IsLive: true }) credible.Add(reporter);
        }

        return [.. credible];
    }

    // Refutes any record of this node that is newer than, or conflicts with, its own record.
    private Relation LearnOfSelf(in RecordView view, Now now, Outbox outbox)
    {
        var own = Own.Record;
        if (IsAbsurd(own.Standing, view.Standing))
        {
            Reject(RejectReason.AbsurdJump, outbox);
            return Relation.Same;
        }

        var relation = Table.Compare(view);
        if (relation is Relation.Same or Relation.Older) return relation;
        if (IsOtherProcess(view, out var other))
        {
            _conflicts.Note(own.Id, own.Meta, other, now, outbox);
            if (!_conflicts.MayContest(now)) return relation;
        }

        if (view.Standing.Epoch == own.Epoch && view.Standing.State is MemberState.Suspect or MemberState.Dead) Health.OnTrouble();
        if (view.Standing.State == MemberState.Left) TellIfRemoved(view.Standing.Epoch, outbox);
        Become(Own.Above(view.Standing, outbox), now);
        return relation;
    }

    private void TellIfRemoved(ulong epoch, Outbox outbox)
    {
        if (epoch >= Own.Record.Meta.StateSince) outbox.Add(new DeclaredLeft(epoch));
    }

    // A record counts as left if its epoch was removed, or if it is from a later epoch that still uses the removed state.
    private MemberRecord Bar(MemberRecord record)
    {
        var isBarred = record.State != MemberState.Left && _removed.TryGetValue(record.Id, out var epoch) && (record.Epoch <= epoch || record.Meta.StateSince <= epoch);
        return isBarred ? record with { State = MemberState.Left } : record;
    }

    // This node's earlier runs have lower epochs. So a live record that is newer than its own, and has another address, must come from
    // another process.
    private bool IsOtherProcess(in RecordView view, out MemberMeta other) =>
        RecordCodec.TryDecodeMeta(view.Meta, out other) && view.Standing.State <= MemberState.Suspect && !other.HasAddressOf(Own.Record.Meta);

    private RejectReason? WhyNot(MemberRecord? known, in RecordView view, Now now) => known switch
    {
        null when IsFull && view.Standing.State != MemberState.Left && _departed.Oldest(now) == NodeId.None => RejectReason.TableFull,
        _ when IsAbsurd(known?.Standing ?? default, view.Standing) => RejectReason.AbsurdJump,
        _ => null,
    };

    private static bool IsAbsurd(Standing known, Standing told)
    {
        if (told.Epoch < known.Epoch) return false;
        var knownIncarnation = told.Epoch == known.Epoch ? known.Incarnation : 0;
        return told.Epoch - known.Epoch > JumpMax || (told.Incarnation > knownIncarnation && told.Incarnation - knownIncarnation > JumpMax);
    }

    // A reported death of a live member counts only as a suspicion if it comes from a push-pull, or if this node has evidence against it.
    private MemberRecord Filter(MemberRecord? known, MemberRecord told, RecordSource source, Now now)
    {
        if (told.State != MemberState.Dead || known is not { IsLive: true }) return told;
        var isHearsay = source is RecordSource.PushPull or RecordSource.PushPullOfJoiner;
        return isHearsay || (options.DoubtsItself && IsContradicted(known, told, source, now)) ? told with { State = MemberState.Suspect } : told;
    }

    // Gossip reports a death, although the member has sent a packet within the last period. A member that announced its own shutdown is
    // believed.
    private bool IsContradicted(MemberRecord known, MemberRecord told, RecordSource source, Now now) =>
        source == RecordSource.Gossip && known.Epoch == told.Epoch && !told.Meta.IsDraining && Traffic.IsHeardSince(told.Id, now.Ticks - options.ProtocolPeriod.Ticks);

    // Merges another member's record, and updates everything that depends on the table.
    private void Accept(MemberRecord record, RecordSource source, Now now, Outbox outbox, ReadOnlySpan<NodeId> reporters = default)
    {
        if (Assertions.Enabled) Assertions.Check(record.Id != Own.Record.Id, "only this node itself changes its own record");
        var known = Table.Find(record.Id);
        if (known is not null && known.Standing == record.Standing && !known.Meta.HasAddressOf(record.Meta))
            _conflicts.Note(record.Id, known.Meta, record.Meta, now, outbox);
        if (known is null && !MakeRoom(record, now)) return;
        var fingerprint = Table.Fingerprint;
        if (!Table.Merge(record)) return;
        if (Table.Fingerprint != fingerprint) NoteChange(now);
        if (known?.State == MemberState.Left) _departed.Remove(record.Id);
        if (record.State == MemberState.Left) _departed.Add(record.Id, wasKnown: known is not null && !_removed.ContainsKey(record.Id), now);
        if (record.State == MemberState.Dead) LastDeathTicks = now.Ticks;
        if (known is not null) Judge(known, record, now);
        Sort(record);
        if (record.State == MemberState.Suspect) OnSuspect(record.Id, reporters, now, outbox);
        else _suspicions.End(record.Id);
        if (Assertions.Enabled)
            Assertions.Check(_suspicions.Count <= Live.Count + Foreign.Count, "suspicions run only for members that are up");
        if (known is not null || source != RecordSource.PushPullOfJoiner) News.Offer(record, _suspicions.ReportersOf(record.Id).Span, isShort: IsOfSameLife(known, record.Standing) && known!.Meta == record.Meta);
        // A member that is already suspect when it is first seen has still joined.
        if (record.State == MemberState.Suspect && known?.Epoch != record.Epoch) outbox.Notify(JoinOf(record));
        if (NoticeOf(known, record) is { } notice) outbox.Notify(notice);
        if (record.IsLive && known?.Epoch != record.Epoch && !Understands(record)) outbox.Notify(new NoCommonVersion(record.Meta.GrpcAddress, Versions, record.Meta.Versions));
    }

    private bool IsFull => Table.Count >= options.MembersMax;

    // Deletes the record of a member that has left if the table is full. A record that is itself left never displaces another, because it
    // was either deleted here before or doesn't matter.
    private bool MakeRoom(MemberRecord newcomer, Now now)
    {
        if (!IsFull) return true;
        var oldest = _departed.Oldest(now);
        if (newcomer.State == MemberState.Left || oldest == NodeId.None) return false;
        _departed.Remove(oldest);
        Table.Forget(oldest);
        Traffic.Forget(oldest);
        return true;
    }

    private bool Understands(MemberRecord record) => Versions.Meets(record.Meta.Versions);

    private static bool IsOfSameLife(MemberRecord? known, Standing standing) => known is not null && (known.Epoch, known.Incarnation) == (standing.Epoch, standing.Incarnation);

    private void OnSuspect(NodeId id, ReadOnlySpan<NodeId> reporters, Now now, Outbox outbox)
    {
        _suspicions.Start(id, Credible(id, reporters), LiveCount, Timeouts.PenaltyOf(id, now), now, outbox);
        if (options.SuspicionChecks > 0 && !reporters.Contains(Own.Record.Id) && prng.Next(LiveCount) < options.SuspicionChecks) ToCheck.Add(id);
    }

    private void NoteChange(Now now)
    {
        LastChangeTicks = now.Ticks;
        spread.OnChange(now);
    }

    // A member that returns in the same epoch was falsely suspected. A member that really stopped returns with a new epoch, and its
    // statistics start over.
    private void Judge(MemberRecord before, MemberRecord after, Now now)
    {
        if (before.Epoch != after.Epoch || after.State == MemberState.Left)
        {
            Timeouts.Forget(after.Id);
            Distances.Forget(after.Id);
        }
        else if (after.State == MemberState.Alive && before.State is MemberState.Suspect or MemberState.Dead) Timeouts.OnMistake(after.Id, now);
    }

    private void Sort(MemberRecord record)
    {
        // Dead members are probed whatever versions they supported, because they may return, or be found behind a partition, with another
        // release.
        Dead.Set(record.Id, record.State == MemberState.Dead);
        var isPeer = record.IsLive && Understands(record);
        Foreign.Set(record.Id, record.IsLive && !isPeer);
        if (!Live.Set(record.Id, isPeer)) return;
        if (isPeer) Order.Add(record.Id);
        else Order.Remove(record.Id);
    }

    private static MemberJoined JoinOf(MemberRecord member) => new(member.Id, member.Meta.Name, member.Epoch);

    private Notice? NoticeOf(MemberRecord? before, MemberRecord now) => now.State switch
    {
        MemberState.Left when _removed.TryGetValue(now.Id, out var epoch) => new MemberForgotten(now.Id, now.Meta.Name, epoch),
        MemberState.Left => new MemberLeft(now.Id, now.Meta.Name),
        MemberState.Dead => new MemberDied(now.Id, now.Meta.Name, now.Incarnation),
        MemberState.Suspect => new MemberSuspected(now.Id, now.Meta.Name, now.Incarnation),
        _ when before?.Epoch != now.Epoch => JoinOf(now),
        _ when before.State != MemberState.Alive => new MemberRefuted(now.Id, now.Meta.Name, now.Incarnation, before.State),
        _ => null,
    };

    private void Meet(MembersSnapshot met)
    {
        Invariant.Holds(met.Members.TryGetValue(Own.Record.Id, out var own) && own == Own.Record, "a node knows itself");
        Invariant.Holds(met.Members.Values.All(static member => member.State == MemberState.Alive), "known members are alive");
        Table.Begin(met);
        foreach (var id in met.Members.Keys) if (id != Own.Record.Id) Live.Set(id, isIn: true);
        Order.Fill(Live);
    }

    // Unchanged metadata is reused instead of decoded again, because most updates change only the state.
    private static bool TryMetaOf(in RecordView view, MemberRecord? known, out MemberMeta meta)
    {
        if (known is null || !(view.Meta.IsEmpty || known.MetaBytes.SequenceEqual(view.Meta.Span))) return RecordCodec.TryDecodeMeta(view.Meta, out meta);
        meta = known.Meta;
        return true;
    }

    private static MemberRecord RecordOf(in RecordView view, MemberMeta meta) =>
        new(view.Id, view.Standing.Epoch, view.Standing.Incarnation, view.Standing.State, meta);

    private static RecordView ViewOf(MemberRecord record) => new(record.Id, record.Standing, RecordCodec.EncodeMeta(record.Meta));
}
