using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Writers;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Replication.Collection;

/// <summary>
/// Forgets workflows without bringing them back. Who plans a bucket collects what has ended and is older than its retention: a tombstone
/// takes the place of its cells. A home owner drops a tombstone once all home owners have it and everything as old is known here, and
/// raises the bucket's floor with it. Goes round all buckets again and again, a few at a time. Design: docs/internals/state.md.
/// </summary>
internal sealed class GarbageCollector(
    ReplicaCall call, CellStore store, CellWriter writes, ReplicationAcks acks, Readiness readiness, WriterRetirement retirement,
    OriginWriter origins)
{
    /// <summary>Workflows collected in one call.</summary>
    public const int CollectsMax = 128;

    // The same for the buckets that were hastened: ten calls a second delete more than a node can run.
    private const int HastenedCollectsMax = 1_024;

    private const int RoundsPerRetention = 64;
    private static readonly TimeSpan RoundMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RoundMax = TimeSpan.FromMinutes(10);

    private readonly Horizon _horizon = new(call);
    private readonly SortedSet<int> _hastened = [];
    private readonly SortedDictionary<int, HlcTimestamp> _offeredFloors = [];
    private long _startedMs;
    private long _lastHorizonMs;
    private long _lastTicks;
    private int _next;
    private bool _lags;

    /// <summary>Workflows collected here since the start.</summary>
    public long CollectedCount { get; private set; }

    /// <summary>Tombstones held.</summary>
    public int TombstoneCount => store.Buckets.Sum(static bucket => bucket.TombstoneCount);

    public Horizon Horizon => _horizon;

    private ClusterOrigins Origins => store.System.Origins;

    /// <summary>How long it takes to go round all buckets.</summary>
    public TimeSpan RoundTime =>
        new(Math.Clamp(call.Settings.Forgetting.Retention.Ticks / RoundsPerRetention, RoundMin.Ticks, RoundMax.Ticks));

    /// <summary>True until it has looked at all buckets that were hastened.</summary>
    public bool IsHastened => _hastened.Count > 0;

    /// <summary>
    /// How far that up to which this node has heard everything lies behind now: G at best. Counts from the start until everybody was heard once.
    /// </summary>
    public TimeSpan Lag { get; private set; }

    /// <summary>The members changed.</summary>
    public void OnPlacement()
    {
        if (_startedMs == 0) (_startedMs, _lastTicks) = (call.Now.WallMs, call.Now.Ticks);
        _horizon.OnPlacement();
        store.FreesSchedules = call.Placement.Lowest?.Meta.Level >= LanguageLevel.OfJobControl;
        store.Writers.Horizon = _horizon.Value;
        store.Writers.NoteLeft(call.Placement.LeftMembers, call.Now.WallMs);
    }

    /// <summary>An exchange has brought all that the peer held then.</summary>
    public void OnHeard(NodeId peer, ulong ring, long heardMs) => _horizon.OnExchanged(peer, ring, heardMs);

    /// <summary>Another node has a mark in the bucket. An owner without one would accept what was deleted before it came.</summary>
    public void OnFloorOffered(int bucket, HlcTimestamp floor)
    {
        if (floor == HlcTimestamp.Zero || bucket == Buckets.System) return;
        if (store.Find(bucket)?.Forgotten.Floor == HlcTimestamp.Zero) _offeredFloors[bucket] = floor;
    }

    /// <summary>
    /// A new owner has copied a bucket. It takes the sender's mark with it, since it gets no horizon of its own while a member is down.
    /// </summary>
    public void OnCopied(int number, HlcTimestamp floor, DotContext theirs)
    {
        if (floor == HlcTimestamp.Zero || number == Buckets.System || store.System.Pause.IsOn || Origins.HasJoinAfter(floor)) return;
        if (call.Now.WallMs - floor.PhysicalMs < call.Settings.Forgetting.Grace.TotalMilliseconds) return;
        if (store.Find(number) is not { HasMark: false } bucket || !call.Placement.Map.IsHomeOwner(number, call.Self)) return;
        if (!bucket.Context.Covers(theirs)) return;
        store.Forget(new Forgetting(number, floor, [], []));
    }

    /// <summary>This node has lost some of what it had heard.</summary>
    public void ForgetHorizon()
    {
        _horizon.Forget();
        store.Writers.Horizon = _horizon.Value;
    }

    /// <summary>Something of the bucket may be due, and is in memory only for a moment.</summary>
    public void Hasten(int bucket) => _hastened.Add(bucket);

    /// <summary>Time has passed: looks at the next few buckets.</summary>
    public void Tend(Func<int, bool> isComplete)
    {
        if (!readiness.IsReady) return;
        var horizon = store.Writers.Horizon = _horizon.Value;
        Watch(horizon);
        origins.Tend();
        if (store.System.Pause.IsOn) return;
        if (_offeredFloors.Count > 0 && horizon != HlcTimestamp.Zero) InheritFloors(horizon);
        if (IsHastened) TendHastened(horizon, isComplete);

        var left = CollectsMax;
        for (var looks = Looks(); looks > 0 && left > 0; looks--)
        {
            if (store.Find(_next) is { } bucket)
            {
                store.CutIfWide();
                if (call.PlansSomeOf(_next, store.System.Level.Value) && isComplete(_next)) left -= Collect(bucket, horizon, left);
                if (left == 0) Hasten(_next);
                origins.Look(bucket);
                Drop(bucket, horizon);
                RenewFloor(bucket, horizon);
                SetAsideFragments(bucket, horizon);
                retirement.Tend(bucket);
            }

            _next = (_next + 1) % Buckets.Count;
            if (_next == 0 && store.Find(Buckets.System) is { } system) retirement.Tend(system);
        }
    }

    // It stays on a bucket until nothing is due there: children become due with the tombstones of their parents.
    private void TendHastened(HlcTimestamp horizon, Func<int, bool> isComplete)
    {
        for (var left = HastenedCollectsMax; left > 0 && IsHastened;)
        {
            var number = _hastened.Min;
            store.CutIfWide();
            var (bucket, plans) = (store.Find(number), call.PlansSomeOf(number, store.System.Level.Value) && isComplete(number));
            var collected = bucket is not null && plans ? Collect(bucket, horizon, left) : 0;
            left -= collected;
            if (collected > 0) continue;
            _hastened.Remove(number);
            if (bucket is not null) Drop(bucket, horizon);
        }
    }

    // The other's mark may be wrong, so it counts only up to this node's own horizon.
    private void InheritFloors(HlcTimestamp horizon)
    {
        foreach (var (bucket, floor) in _offeredFloors.Take(CollectsMax).ToList())
        {
            _offeredFloors.Remove(bucket);
            if (!call.Placement.Map.IsHomeOwner(bucket, call.Self)) continue;

            store.CutIfWide();
            store.Forget(new Forgetting(bucket, floor < horizon ? floor : horizon, [], []));
        }
    }

    private int Looks()
    {
        var looks = (long)Buckets.Count * call.Now.Since(_lastTicks).Ticks / RoundTime.Ticks;
        if (looks > 0) _lastTicks = call.Now.Ticks;
        return (int)Math.Min(looks, Buckets.Count);
    }

    private void Watch(HlcTimestamp horizon)
    {
        var grace = call.Settings.Forgetting.Grace;
        // After a change of the ring there is no horizon until everybody was heard again, which does not mean that anybody is away.
        if (horizon != HlcTimestamp.Zero) _lastHorizonMs = horizon.PhysicalMs;
        var since = Math.Max(_lastHorizonMs, _startedMs - (long)grace.TotalMilliseconds);
        Lag = TimeSpan.FromMilliseconds(call.Now.WallMs - since);
        if (Lag > 2 * grace && !_lags) call.Outbox.Notify(new FloorLagging(Lag));
        _lags = Lag > 2 * grace;
    }

    private int Collect(Bucket bucket, HlcTimestamp horizon, int most)
    {
        var due = bucket.Workflows.Where(cells => call.Plans(cells) && IsDue(cells, horizon)).Take(most).ToList();
        foreach (var cells in due)
        {
            if (ScheduleVersions.IsSchedule(cells.Id)) CollectSchedule(cells);
            else if (cells.OutlivingRun is not null) Renew(cells);
            else CollectWorkflow(cells);
        }

        return due.Count;
    }

    // A chain's first run stays while the newest exists. A write restarts its retention, so that it isn't loaded in every round.
    private void Renew(WorkflowCells first) =>
        writes.Write(new CellKey(first.Id, CellKind.Successor, SuccessorLink.Newest), first.NewestRun!.Encode());

    private void CollectWorkflow(WorkflowCells cells)
    {
        var outcome = cells.Run?.Outcome is { } end && end.IsTerminal() ? end : WorkflowState.Cancelled;
        writes.Write(new CellKey(cells.Id, CellKind.Tombstone, default), CellPayloads.Encode(new TombstoneValue(cells.Created, outcome)));
        call.Outbox.Notify(new WorkflowCollected(cells.Id, outcome));
        CollectedCount++;
    }

    // The tombstone has the timestamp of the deletion, so that it loses against exactly the saves that the deletion loses against.
    private void CollectSchedule(WorkflowCells cells)
    {
        var tombstone = new TombstoneValue(ScheduleVersions.SavedAt(cells), WorkflowState.Cancelled);
        writes.Write(tombstone.Created, new CellKey(cells.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
    }

    // After a rollback, a node of release 0.5 would let the tombstone delete the next schedule of that name.
    private bool IsScheduleDue(WorkflowCells cells, HlcTimestamp horizon) =>
        store.System.Level.Value >= LanguageLevel.OfJobControl && !ScheduleVersions.Exists(cells) && cells.Submission is not null
        && cells.All.Max(static cell => cell.Timestamp) < horizon && acks.IsEverywhere(cells.Bucket, cells.Version);

    // By the stamps of its cells alone, and by the slowest clock: whoever looks finds the same. And only what nobody can still be at work
    // on: all that anybody wrote up to its end is known here, and every home owner holds the same.
    private bool IsDue(WorkflowCells cells, HlcTimestamp horizon)
    {
        if (ScheduleVersions.IsSchedule(cells.Id)) return IsScheduleDue(cells, horizon);
        if (cells.Lineage is { } lineage) return IsOrphan(cells, lineage.Parent);
        if (DerivedRun.Of(cells).IsRestingJob) return false;
        var nowMs = _horizon.SlowestMs;
        var ageMs = nowMs - cells.Created.PhysicalMs;
        if (ageMs <= 2 * call.Settings.Forgetting.Grace.TotalMilliseconds || cells.Submission is null) return false;
        // Most are too young, and that shows without deriving their states.
        var retentionMs = (cells.Definition?.Retention ?? call.Settings.Forgetting.Retention).TotalMilliseconds;
        if (ageMs <= retentionMs) return false;
        if (DerivedRun.Of(cells).Summary is not { Outcome: var outcome } || !outcome.IsTerminal()) return false;
        retentionMs = (cells.Definition!.Retention ?? call.Settings.Forgetting.RetentionOf(outcome)).TotalMilliseconds;
        if (ageMs <= retentionMs || cells.Run is not { } run || !run.Outcome.IsTerminal()) return false;
        // It is the only record of a debt.
        if (run.Effects?.Debts.Failed > 0) return false;
        if (cells.IsHaltedByFork) return false;
        var last = cells.All.Max(static cell => cell.Timestamp);
        if (nowMs - last.PhysicalMs <= retentionMs) return false;
        return last < horizon && acks.IsEverywhere(cells.Bucket, cells.Version);
    }

    // A child goes after its parent. One whose parent is unknown may have come first, unless all that is as old is known.
    private bool IsOrphan(WorkflowCells child, WorkflowId parent) => child is { Submission: not null, Home: { } bucket }
        && (bucket.Forgotten.Find(parent) is not null || (bucket.Find(parent) is null && child.Created < Origins.FloorOf(bucket)));

    // A mark from before a join counts again once all that the join has brought is known here.
    private void RenewFloor(Bucket bucket, HlcTimestamp horizon)
    {
        var floor = bucket.Forgotten.Floor;
        if (floor == HlcTimestamp.Zero || !Origins.HasJoinAfter(floor) || Origins.HasJoinAfter(horizon)) return;
        if (call.Placement.Map.IsHomeOwner(bucket.Number, call.Self)) store.Forget(new Forgetting(bucket.Number, horizon, [], []));
    }

    // Damage has taken their only definition, or it would be here by now. Owners with a mark never take them, and so would always differ.
    private void SetAsideFragments(Bucket bucket, HlcTimestamp horizon)
    {
        if (!call.Placement.Map.IsHomeOwner(bucket.Number, call.Self)) return;
        var fragments = bucket.Workflows.Where(IsOldFragment).Select(static cells => cells.Id).Take(CollectsMax).ToList();
        if (fragments.Count == 0) return;

        store.Forget(new Forgetting(bucket.Number, horizon, [], fragments));
        foreach (var id in fragments) call.Outbox.Notify(new WorkflowSetAside(id));

        bool IsOldFragment(WorkflowCells cells) =>
            cells.Created == HlcTimestamp.Zero && cells.Find(CellKind.Definition, default) is null
            && !ScheduleVersions.Exists(cells) && bucket.Sealed?.MayHave(cells.Id.Place) != true
            && cells.All.All(cell => cell.Timestamp < horizon);
    }

    private void Drop(Bucket bucket, HlcTimestamp horizon)
    {
        if (bucket.Forgotten.TombstoneCount == 0 || !call.Placement.Map.IsHomeOwner(bucket.Number, call.Self)) return;
        var dropped = bucket.Forgotten.Tombstones
            .Where(tombstone => IsOver(bucket, tombstone.Cell, tombstone.Version, horizon))
            .Select(static tombstone => tombstone.Cell.Key.Workflow).ToList();
        // While a child is left, its root's key stays taken: a later use would take that child for its own.
        if (dropped.Count > 0) dropped = [.. dropped.Except(EarlierUses.ChildrenLeftOf(bucket, dropped).Select(static one => one.RootId))];
        if (dropped.Count > 0) store.Forget(new Forgetting(bucket.Number, horizon, dropped, []));
    }

    // Its own stamp is later than the workflow's: for as long as G it says that there was one, and keeps the key.
    private bool IsOver(Bucket bucket, Cell tombstone, long version, HlcTimestamp horizon)
    {
        if (CellPayloads.Tombstone(tombstone).Created >= horizon) return false;
        return tombstone.Timestamp < horizon && acks.IsEverywhere(bucket.Number, version);
    }
}
