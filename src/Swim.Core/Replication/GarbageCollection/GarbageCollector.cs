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
/// Deletes expired workflows in a way that keeps them from coming back. Replicas only merge, so simply dropping a workflow would let any
/// other replica restore it. The collector visits all buckets in a continuous round, a few on each tick. See "Deletion" in
/// docs/internals/state.md.
/// </summary>
/// <remarks>
/// The protocol has these steps:
/// <list type="number">
/// <item>Each completed repair advances this node's <c>Horizon</c> (<c>OnRepairCompleted</c>). The horizon is the time up to which this
/// node has received everything that any member stored.</item>
/// <item>On the planner, <c>Collect</c> finds the workflows that have finished and outlived their retention (<c>IsDue</c>).
/// <c>CollectWorkflow</c> writes a tombstone, which replaces all cells of the workflow. Children follow after their parent.</item>
/// <item>The tombstone spreads like any cell, by push and repair. An owner that receives cells of the deleted workflow responds with the
/// tombstone (<c>LowWaterMarkCheck</c>).</item>
/// <item>On each home owner, <c>PurgeTombstones</c> drops a tombstone once it is older than the horizon and all home owners have it. It
/// also raises the bucket's low-water mark to the horizon.</item>
/// <item>From then on, <c>LowWaterMarkCheck</c> rejects unknown workflows that were submitted before the mark, and sends
/// <c>WorkflowsRefused</c>. A node whose workflow is rejected by all other owners quarantines it (<c>RefusalTracker</c>).</item>
/// <item>In the same round, <c>WriterRetirement</c> removes obsolete writer IDs from the causal contexts, and <c>OriginWriter</c> records
/// what is needed to detect a join of two clusters.</item>
/// </list>
/// <para>The invariants are:</para>
/// <list type="bullet">
/// <item>A top-level workflow is collected only if it has finished, its last write is older than the horizon, and every home owner has the
/// same cells. So no member can still be working on it.</item>
/// <item>The horizon lags by at least the grace period, and waits for every member that hasn't left, even if it is down.</item>
/// <item>A tombstone is dropped in the same log record that raises the low-water mark, so one of the two always keeps the workflow
/// out.</item>
/// <item>Nothing is collected while the cluster is paused after a restore, or before this node is ready.</item>
/// </list>
/// </remarks>
internal sealed class GarbageCollector(
    ReplicaCall call, CellStore store, CellWriter writes, ReplicationAcks acks, Readiness readiness, WriterRetirement retirement,
    OriginWriter origins)
{
    /// <summary>The maximum number of workflows that the regular round collects in one tick.</summary>
    public const int CollectsMax = 128;

    // This is the same limit for expedited buckets. At ten ticks per second, it deletes faster than a node can run workflows.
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

    /// <summary>The number of workflows that this node has collected since startup.</summary>
    public long CollectedCount { get; private set; }

    /// <summary>The number of tombstones that this node stores.</summary>
    public int TombstoneCount => store.Buckets.Sum(static bucket => bucket.TombstoneCount);

    public Horizon Horizon => _horizon;

    private ClusterOrigins Origins => store.System.Origins;

    /// <summary>The time that one round over all buckets takes.</summary>
    public TimeSpan RoundTime =>
        new(Math.Clamp(call.Settings.Forgetting.Retention.Ticks / RoundsPerRetention, RoundMin.Ticks, RoundMax.Ticks));

    /// <summary>True until all expedited buckets have been visited.</summary>
    public bool IsHastened => _hastened.Count > 0;

    /// <summary>
    /// How far the horizon is behind the current time. It is at least the grace period. Until every member has been repaired with once, it
    /// grows from the start of the node.
    /// </summary>
    public TimeSpan Lag { get; private set; }

    /// <summary>Handles a change of the members or the ring.</summary>
    public void OnPlacement()
    {
        if (_startedMs == 0) (_startedMs, _lastTicks) = (call.Now.WallMs, call.Now.Ticks);
        _horizon.OnPlacement();
        store.FreesSchedules = call.Placement.Lowest?.Meta.Level >= LanguageLevel.OfJobControl;
        store.Writers.Horizon = _horizon.Value;
        store.Writers.NoteLeft(call.Placement.LeftMembers, call.Now.WallMs);
    }

    /// <summary>Records that an exchange has fetched everything that the peer stored at the given time.</summary>
    public void OnHeard(NodeId peer, ulong ring, long heardMs) => _horizon.OnExchanged(peer, ring, heardMs);

    /// <summary>
    /// Remembers another node's low-water mark for a bucket that has none here. Without a mark, this node would accept workflows that were
    /// deleted before it became an owner.
    /// </summary>
    public void OnFloorOffered(int bucket, HlcTimestamp floor)
    {
        if (floor == HlcTimestamp.Zero || bucket == Buckets.System) return;
        if (store.Find(bucket)?.Forgotten.Floor == HlcTimestamp.Zero) _offeredFloors[bucket] = floor;
    }

    /// <summary>
    /// Adopts the sender's low-water mark after this node, as a new owner, has copied the bucket. It can't wait for a horizon of its own,
    /// because it gets none while any member is down.
    /// </summary>
    public void OnCopied(int number, HlcTimestamp floor, DotContext theirs)
    {
        if (floor == HlcTimestamp.Zero || number == Buckets.System || store.System.Pause.IsOn || Origins.HasJoinAfter(floor)) return;
        if (call.Now.WallMs - floor.PhysicalMs < call.Settings.Forgetting.Grace.TotalMilliseconds) return;
        if (store.Find(number) is not { HasMark: false } bucket || !call.Placement.Map.IsHomeOwner(number, call.Self)) return;
        if (!bucket.Context.Covers(theirs)) return;
        store.Forget(new Forgetting(number, floor, [], []));
    }

    /// <summary>Resets the horizon, because this node has lost data that earlier repairs delivered.</summary>
    public void ForgetHorizon()
    {
        _horizon.Forget();
        store.Writers.Horizon = _horizon.Value;
    }

    /// <summary>
    /// Visits the bucket ahead of the regular round, because it may have expired workflows that are in memory only briefly.
    /// </summary>
    public void Hasten(int bucket) => _hastened.Add(bucket);

    /// <summary>Updates the horizon, and visits the expedited buckets and the next few buckets of the round.</summary>
    public void Tend(Func<int, bool> isComplete)
    {
        if (!readiness.IsReady) return;
        var horizon = store.Writers.Horizon = _horizon.Value;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                horizon == HlcTimestamp.Zero || horizon.PhysicalMs <= _horizon.SlowestMs,
                "the horizon never passes the time of the oldest repair with any member");
        }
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

    // The loop stays on a bucket until nothing is due there, because a parent's tombstone makes its children due.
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

    // Another node's mark may be wrong, so it is adopted only up to this node's own horizon.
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

    // Returns the number of buckets to visit now, so that a full round takes `RoundTime`.
    private int Looks()
    {
        var looks = (long)Buckets.Count * call.Now.Since(_lastTicks).Ticks / RoundTime.Ticks;
        if (looks > 0) _lastTicks = call.Now.Ticks;
        return (int)Math.Min(looks, Buckets.Count);
    }

    private void Watch(HlcTimestamp horizon)
    {
        var grace = call.Settings.Forgetting.Grace;
        // After a ring change there is no horizon until every member has been repaired with again. That doesn't mean that a member is
        // unreachable, so the previous horizon is used.
        if (horizon != HlcTimestamp.Zero) _lastHorizonMs = horizon.PhysicalMs;
        var since = Math.Max(_lastHorizonMs, _startedMs - (long)grace.TotalMilliseconds);
        Lag = TimeSpan.FromMilliseconds(call.Now.WallMs - since);
        if (Lag > 2 * grace && !_lags) call.Outbox.Notify(new FloorLagging(Lag));
        _lags = Lag > 2 * grace;
    }

    private int Collect(Bucket bucket, HlcTimestamp horizon, int most)
    {
        if (Assertions.Enabled)
            Assertions.Check(readiness.IsReady && !store.System.Pause.IsOn, "only a ready node of a running cluster collects workflows");
        var due = bucket.Workflows.Where(cells => call.Plans(cells) && IsDue(cells, horizon)).Take(most).ToList();
        if (Assertions.Enabled)
        {
            Assertions.Check(
                due.TrueForAll(static cells => cells.Lineage is not null || ScheduleVersions.IsSchedule(cells.Id) || cells.Run!.Outcome.IsTerminal()),
                "a collected run has finished");
        }
        foreach (var cells in due)
        {
            if (ScheduleVersions.IsSchedule(cells.Id)) CollectSchedule(cells);
            else if (cells.OutlivingRun is not null) Renew(cells);
            else CollectWorkflow(cells);
        }

        return due.Count;
    }

    // The first run of a chain (continue-as-new) must stay while the newest run exists. A write restarts its retention, so that it isn't
    // loaded in every round.
    private void Renew(WorkflowCells first) =>
        writes.Write(new CellKey(first.Id, CellKind.Successor, SuccessorLink.Newest), first.NewestRun!.Encode());

    private void CollectWorkflow(WorkflowCells cells)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.Lineage is not null || cells.Created < store.Writers.Horizon,
                "a collected top-level workflow is older than the horizon");
        }
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.Lineage is not null || acks.IsEverywhere(cells.Bucket, cells.Version),
                "every home owner has all cells of a collected top-level workflow");
        }
        var outcome = cells.Run?.Outcome is { } end && end.IsTerminal() ? end : WorkflowState.Cancelled;
        writes.Write(new CellKey(cells.Id, CellKind.Tombstone, default), CellPayloads.Encode(new TombstoneValue(cells.Created, outcome)));
        call.Outbox.Notify(new WorkflowCollected(cells.Id, outcome));
        CollectedCount++;
    }

    // The tombstone gets the timestamp of the schedule's deletion, so that it loses against exactly the same saves as that deletion does.
    private void CollectSchedule(WorkflowCells cells)
    {
        var tombstone = new TombstoneValue(ScheduleVersions.SavedAt(cells), WorkflowState.Cancelled);
        writes.Write(tombstone.Created, new CellKey(cells.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
    }

    // The language level is checked because, after a downgrade, a node of release 0.5 would let the tombstone delete the next schedule of
    // that name.
    private bool IsScheduleDue(WorkflowCells cells, HlcTimestamp horizon) =>
        store.System.Level.Value >= LanguageLevel.OfJobControl && !ScheduleVersions.Exists(cells) && cells.Submission is not null
        && cells.All.Max(static cell => cell.Timestamp) < horizon && acks.IsEverywhere(cells.Bucket, cells.Version);

    // The decision uses only the cells' timestamps and the slowest member's clock, so every planner reaches the same result. A workflow is
    // due only if no node can still be working on it: every write up to its last is known here, and every home owner has the same cells.
    private bool IsDue(WorkflowCells cells, HlcTimestamp horizon)
    {
        if (ScheduleVersions.IsSchedule(cells.Id)) return IsScheduleDue(cells, horizon);
        if (cells.Lineage is { } lineage) return IsOrphan(cells, lineage.Parent);
        if (DerivedRun.Of(cells).IsRestingJob) return false;
        var nowMs = _horizon.SlowestMs;
        var ageMs = nowMs - cells.Created.PhysicalMs;
        if (ageMs <= 2 * call.Settings.Forgetting.Grace.TotalMilliseconds || cells.Submission is null) return false;
        // Most workflows are too young, and this check shows that without deriving their state.
        var retentionMs = (cells.Definition?.Retention ?? call.Settings.Forgetting.Retention).TotalMilliseconds;
        if (ageMs <= retentionMs) return false;
        if (DerivedRun.Of(cells).Summary is not { Outcome: var outcome } || !outcome.IsTerminal()) return false;
        retentionMs = (cells.Definition!.Retention ?? call.Settings.Forgetting.RetentionOf(outcome)).TotalMilliseconds;
        if (ageMs <= retentionMs || cells.Run is not { } run || !run.Outcome.IsTerminal()) return false;
        // The workflow is the only record of a compensation that has failed.
        if (run.Effects?.Debts.Failed > 0) return false;
        if (cells.IsHaltedByFork) return false;
        var last = cells.All.Max(static cell => cell.Timestamp);
        if (nowMs - last.PhysicalMs <= retentionMs) return false;
        return last < horizon && acks.IsEverywhere(cells.Bucket, cells.Version);
    }

    // A child is collected after its parent. If the parent is unknown, the child may just have arrived first, unless it is older than the
    // low-water mark.
    private bool IsOrphan(WorkflowCells child, WorkflowId parent) => child is { Submission: not null, Home: { } bucket }
        && (bucket.Forgotten.Find(parent) is not null || (bucket.Find(parent) is null && child.Created < Origins.FloorOf(bucket)));

    // A mark from before two clusters joined is suspended. It is raised and applies again once the horizon has passed the join.
    private void RenewFloor(Bucket bucket, HlcTimestamp horizon)
    {
        var floor = bucket.Forgotten.Floor;
        if (floor == HlcTimestamp.Zero || !Origins.HasJoinAfter(floor) || Origins.HasJoinAfter(horizon)) return;
        if (call.Placement.Map.IsHomeOwner(bucket.Number, call.Self)) store.Forget(new Forgetting(bucket.Number, horizon, [], []));
    }

    // A fragment is a workflow without a definition. If it is older than the horizon, the definition would have arrived by now, so disk
    // damage has destroyed its only copy. Owners with a mark never accept such cells, so keeping them would make the replicas differ
    // forever.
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
        // The tombstone keeps the key reserved while a child remains. Otherwise a later use of the key would adopt that child.
        if (dropped.Count > 0) dropped = [.. dropped.Except(EarlierUses.ChildrenLeftOf(bucket, dropped).Select(static one => one.RootId))];
        if (dropped.Count > 0) store.Forget(new Forgetting(bucket.Number, horizon, dropped, []));
        if (Assertions.Enabled)
        {
            Assertions.Check(
                dropped.Count == 0 || bucket.Forgotten.Floor >= horizon,
                "dropping a tombstone raises the low-water mark to the horizon");
        }
    }

    // The tombstone's own timestamp must be older than the horizon too. So for at least the grace period, it shows that the workflow
    // existed and keeps its key reserved.
    private bool IsOver(Bucket bucket, Cell tombstone, long version, HlcTimestamp horizon)
    {
        if (CellPayloads.Tombstone(tombstone).Created >= horizon) return false;
        return tombstone.Timestamp < horizon && acks.IsEverywhere(bucket.Number, version);
    }
}
