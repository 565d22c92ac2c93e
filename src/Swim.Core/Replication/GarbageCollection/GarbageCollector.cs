using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Deletes expired workflows in a way that keeps them from coming back. Replicas only merge, so simply dropping a workflow would let any
/// other replica restore it. The collector visits all buckets in a continuous round, a few on each tick. The grace period is the minimum
/// time for which a deletion is remembered. See "Deletion" in docs/internals/state.md.
/// </summary>
/// <remarks>
/// The protocol has these steps:
/// <list type="number">
/// <item>Each completed repair advances this node's <c>Horizon</c> (<c>OnRepairCompleted</c>). The horizon is the time up to which this
/// node has received everything that any member stored.</item>
/// <item>On the planner, <c>Collect</c> finds the workflows that have finished and outlived their retention (<c>IsDue</c>).
/// <c>CollectWorkflow</c> writes a tombstone, which replaces all cells of the workflow. Children follow after their parent. A failure
/// may be marked as kept instead (<c>KeptFailures</c>).</item>
/// <item>The tombstone spreads like any cell, by push and repair. An owner that receives cells of the deleted workflow responds with the
/// tombstone (<c>LowWaterMarkCheck</c>).</item>
/// <item>On each home owner, <c>PurgeTombstones</c> drops a tombstone once it is older than the horizon and all home owners have it. It
/// also raises the bucket's low-water mark to the horizon.</item>
/// <item>From then on, <c>LowWaterMarkCheck</c> rejects unknown workflows that were submitted before the mark, and sends
/// <c>WorkflowsRefused</c>. A node whose workflow is rejected by all other owners quarantines it (<c>RefusalTracker</c>).</item>
/// <item>In the same round, <c>WriterRetirement</c> removes obsolete writer IDs from the causal contexts, <c>CellReissuer</c> frees
/// those of kept workflows, and <c>OriginWriter</c> records what is needed to detect a join of two clusters.</item>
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
    TurnContext turn, CellStore store, CellWriter writes, ReplicationAcks acks, Readiness readiness, WriterRetirement retirement,
    OriginWriter origins, CellReissuer reissuer)
{
    /// <summary>The maximum number of workflows that the regular round collects in one tick.</summary>
    public const int CollectsMax = 128;

    // This is the same limit for expedited buckets. At ten ticks per second, it deletes faster than a node can run workflows.
    private const int ExpeditedCollectsMax = 1_024;

    private const int RoundsPerRetention = 64;
    private static readonly TimeSpan RoundMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RoundMax = TimeSpan.FromMinutes(10);

    private readonly Horizon _horizon = new(turn);
    private readonly SortedSet<int> _expeditedBuckets = [];
    private readonly SortedSet<ulong> _placesToLoad = [];
    private readonly SortedDictionary<int, HlcTimestamp> _offeredMarksByBucket = [];

    // The wall-clock time of the first placement, or 0 before it.
    private long _startedMs;
    private long _lastHorizonMs;
    private long _lastVisitTicks;
    private int _nextBucket;
    private bool _isLagging;

    /// <summary>The number of workflows that this node has collected since startup.</summary>
    public long CollectedCount { get; private set; }

    /// <summary>The number of tombstones that this node stores.</summary>
    public int TombstoneCount => store.Buckets.Sum(static bucket => bucket.TombstoneCount);

    public Horizon Horizon => _horizon;

    public CellReissuer Reissuer => reissuer;

    /// <summary>Knows whether two separate clusters have joined, which suspends the low-water marks from before the join.</summary>
    private ClusterOriginTracker Origins => store.System.Origins;

    /// <summary>The time that one round over all buckets takes.</summary>
    public TimeSpan RoundTime =>
        new(Math.Clamp(turn.Settings.Forgetting.Retention.Ticks / RoundsPerRetention, RoundMin.Ticks, RoundMax.Ticks));

    /// <summary>True until all expedited buckets have been visited.</summary>
    public bool HasExpeditedBuckets => _expeditedBuckets.Count > 0;

    /// <summary>
    /// How far the horizon is behind the current time. It is at least the grace period. Until every member has been repaired with once, it
    /// grows from the start of the node.
    /// </summary>
    public TimeSpan Lag { get; private set; }

    /// <summary>Handles a change of the members or the ring.</summary>
    public void OnPlacement()
    {
        if (_startedMs == 0) (_startedMs, _lastVisitTicks) = (turn.Now.WallMs, turn.Now.Ticks);
        _horizon.OnPlacement();
        store.BeginPurgingOldSchedules();
        store.Writers.Horizon = _horizon.Value;
        store.Writers.SetDepartedNodes(turn.Placement.LeftMembers, turn.Now.WallMs);
    }

    /// <summary>Records that an exchange has fetched everything that the peer stored at the given time.</summary>
    public void OnRepairCompleted(NodeId peer, ulong ring, long asOfMs) => _horizon.OnRepairCompleted(peer, ring, asOfMs);

    /// <summary>
    /// Remembers another node's low-water mark for a bucket that has none here. Without a mark, this node would accept workflows that were
    /// deleted before it became an owner.
    /// </summary>
    public void OnLowWaterMarkOffered(int bucket, HlcTimestamp lowWaterMark)
    {
        if (lowWaterMark == HlcTimestamp.Zero || bucket == Buckets.System) return;
        if (store.Find(bucket)?.Tombstones.LowWaterMark == HlcTimestamp.Zero) _offeredMarksByBucket[bucket] = lowWaterMark;
    }

    /// <summary>
    /// Adopts the sender's low-water mark after this node, as a new owner, has copied the bucket. It can't wait for a horizon of its own,
    /// because it gets none while any member is down.
    /// </summary>
    public void OnBucketCopied(int bucketNumber, HlcTimestamp lowWaterMark, DotContext senderContext)
    {
        if (lowWaterMark == HlcTimestamp.Zero || bucketNumber == Buckets.System || store.System.Pause.IsPaused
            || Origins.HasJoinAfter(lowWaterMark))
            return;
        if (turn.Now.WallMs - lowWaterMark.PhysicalMs < turn.Settings.Forgetting.Grace.TotalMilliseconds) return;
        if (store.Find(bucketNumber) is not { HasLowWaterMark: false } bucket || !turn.Placement.Map.IsHomeOwner(bucketNumber, turn.Self))
            return;
        if (!bucket.Context.Covers(senderContext)) return;

        // With empty lists of tombstones and workflows, the record only raises the low-water mark.
        store.Purge(new PurgeRecord(bucketNumber, lowWaterMark, [], []));
    }

    /// <summary>Resets the horizon, because this node has lost data that earlier repairs delivered.</summary>
    public void ResetHorizon()
    {
        _horizon.Reset();
        store.Writers.Horizon = _horizon.Value;
    }

    /// <summary>
    /// Visits the bucket ahead of the regular round, because it may have expired workflows that are in memory only briefly.
    /// </summary>
    public void Expedite(int bucket) => _expeditedBuckets.Add(bucket);

    /// <summary>Returns and clears the placement hashes at which all archive entries must be loaded to drop a tombstone.</summary>
    public List<ulong> TakePlacesToLoad()
    {
        List<ulong> places = [.. _placesToLoad];
        _placesToLoad.Clear();
        return places;
    }

    /// <summary>
    /// Updates the horizon, and visits the expedited buckets and the next few buckets of the round. <c>isComplete</c> tells whether this
    /// node has a complete replica of a bucket.
    /// </summary>
    public void OnTick(Func<int, bool> isComplete)
    {
        if (!readiness.IsReady) return;
        var horizon = store.Writers.Horizon = _horizon.Value;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                horizon == HlcTimestamp.Zero || horizon.PhysicalMs <= _horizon.SlowestMs,
                "the horizon never passes the time of the oldest repair with any member");
        }

        UpdateLag(horizon);
        origins.OnTick();
        store.QuarantinedUses.OnTick();
        if (store.System.Pause.IsPaused) return;
        if (_offeredMarksByBucket.Count > 0 && horizon != HlcTimestamp.Zero) AdoptOfferedMarks(horizon);
        if (HasExpeditedBuckets) VisitExpeditedBuckets(horizon, isComplete);

        var remaining = CollectsMax;
        for (var visits = TakeDueVisits(); visits > 0 && remaining > 0; visits--)
        {
            if (store.Find(_nextBucket) is { } bucket)
            {
                store.CloseRecordIfLarge();
                remaining -= ReissueAndCollect(bucket, horizon, remaining, isComplete);
                if (remaining == 0) Expedite(_nextBucket);
                origins.OnBucketVisited(bucket);
                PurgeTombstones(bucket, horizon);
                RaiseMarkAfterJoin(bucket, horizon);
                QuarantineFragments(bucket, horizon);
                retirement.OnBucketVisited(bucket);
            }

            _nextBucket = (_nextBucket + 1) % Buckets.Count;
            if (_nextBucket == 0 && store.Find(Buckets.System) is { } system) retirement.OnBucketVisited(system);
        }
    }

    // The loop stays on a bucket until nothing is due there, because a parent's tombstone makes its children due.
    private void VisitExpeditedBuckets(HlcTimestamp horizon, Func<int, bool> isComplete)
    {
        for (var remaining = ExpeditedCollectsMax; remaining > 0 && HasExpeditedBuckets;)
        {
            var bucketNumber = _expeditedBuckets.Min;
            store.CloseRecordIfLarge();
            var bucket = store.Find(bucketNumber);
            var collected = bucket is null ? 0 : ReissueAndCollect(bucket, horizon, remaining, isComplete);
            remaining -= collected;
            if (collected > 0) continue;
            _expeditedBuckets.Remove(bucketNumber);
            if (bucket is not null) PurgeTombstones(bucket, horizon);
        }
    }

    // Another node's mark may be wrong, so it is adopted only up to this node's own horizon.
    private void AdoptOfferedMarks(HlcTimestamp horizon)
    {
        foreach (var (bucket, lowWaterMark) in _offeredMarksByBucket.Take(CollectsMax).ToList())
        {
            _offeredMarksByBucket.Remove(bucket);
            if (!turn.Placement.Map.IsHomeOwner(bucket, turn.Self)) continue;

            store.CloseRecordIfLarge();
            store.Purge(new PurgeRecord(bucket, lowWaterMark < horizon ? lowWaterMark : horizon, [], []));
        }
    }

    // Returns the number of buckets to visit now, so that a full round takes `RoundTime`.
    private int TakeDueVisits()
    {
        var visits = (long)Buckets.Count * turn.Now.Since(_lastVisitTicks).Ticks / RoundTime.Ticks;
        if (visits > 0) _lastVisitTicks = turn.Now.Ticks;
        return (int)Math.Min(visits, Buckets.Count);
    }

    private void UpdateLag(HlcTimestamp horizon)
    {
        var grace = turn.Settings.Forgetting.Grace;
        // After a ring change there is no horizon until every member has been repaired with again. That doesn't mean that a member is
        // unreachable, so the previous horizon is used.
        if (horizon != HlcTimestamp.Zero) _lastHorizonMs = horizon.PhysicalMs;
        var since = Math.Max(_lastHorizonMs, _startedMs - (long)grace.TotalMilliseconds);
        Lag = TimeSpan.FromMilliseconds(turn.Now.WallMs - since);
        if (Lag > 2 * grace && !_isLagging) turn.Outbox.Notify(new FloorLagging(Lag));
        _isLagging = Lag > 2 * grace;
    }

    // Returns how much of the limit was used. Reissuing comes first, because it skips a workflow that has just been written to.
    private int ReissueAndCollect(Bucket bucket, HlcTimestamp horizon, int limit, Func<int, bool> isComplete)
    {
        if (!isComplete(bucket.Number)) return 0;
        var used = reissuer.Reissue(bucket, horizon, limit);
        return turn.Placement.Plans(bucket.Number) ? used + Collect(bucket, horizon, limit - used) : used;
    }

    private int Collect(Bucket bucket, HlcTimestamp horizon, int limit)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                readiness.IsReady && !store.System.Pause.IsPaused,
                "only a ready node of a running cluster collects workflows");
        }

        var due = bucket.Workflows.Where(cells => IsDue(cells, horizon)).Take(limit).ToList();
        if (Assertions.Enabled)
        {
            Assertions.Check(
                due.TrueForAll(
                    static cells => cells.Lineage is not null || ScheduleVersions.IsSchedule(cells.Id) || cells.Run!.Outcome.IsTerminal()),
                "a collected run has finished");
        }

        foreach (var cells in due)
        {
            if (ScheduleVersions.IsSchedule(cells.Id)) CollectSchedule(cells);
            else if (cells.OutlivingRun is not null) ExtendRetention(cells);
            else if (IsKept(cells)) writes.Write(KeptFailures.MarkOf(cells), CellPayloads.Empty);
            else CollectWorkflow(cells);
        }

        return due.Count;
    }

    // Below level 7, any other planner may delete the workflow.
    private bool IsKept(WorkflowCells cells) =>
        cells.Lineage is null && store.System.Level.IsActive(ClusterVersion.V7) && KeptFailures.IsKept(cells, turn.Settings.Forgetting);

    // A workflow that continues as new forms a chain of runs. The first run holds the key, so it must stay while the newest run exists. A
    // write restarts its retention, so that it isn't loaded in every round.
    private void ExtendRetention(WorkflowCells first) =>
        writes.Write(new CellKey(first.Id, CellKind.Successor, SuccessorLink.Newest), first.NewestRun!.Encode());

    private void CollectWorkflow(WorkflowCells cells)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.Lineage is not null || cells.Created < store.Writers.Horizon,
                "a collected top-level workflow is older than the horizon");
            Assertions.Check(
                cells.Lineage is not null || acks.IsEverywhere(cells.Bucket, cells.Version),
                "every home owner has all cells of a collected top-level workflow");
        }

        var outcome = cells.Run?.Outcome is { } finalState && finalState.IsTerminal() ? finalState : WorkflowState.Cancelled;

        // All cells are here, so a run without a link hasn't continued, and its journal needn't be read.
        var chain = cells.NextRun is null ? null : FollowedChains.PointerOf(cells);
        var tombstone = new TombstoneValue(cells.Created, outcome) { Chain = chain, HasReleasedKey = cells.HasReleasedKey };
        writes.Write(new CellKey(cells.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
        turn.Outbox.Notify(new WorkflowCollected(cells.Id, outcome));
        CollectedCount++;
    }

    // The tombstone gets the timestamp of the schedule's deletion instead of the current time. A schedule that was saved again after the
    // deletion therefore still wins against it.
    private void CollectSchedule(WorkflowCells cells)
    {
        var tombstone = new TombstoneValue(ScheduleVersions.SavedAt(cells), WorkflowState.Cancelled);
        writes.Write(tombstone.Created, new CellKey(cells.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
    }

    private bool IsScheduleDue(WorkflowCells cells, HlcTimestamp horizon) =>
        !ScheduleVersions.Exists(cells) && cells.Submission is not null
        && cells.All.Max(static cell => cell.Timestamp) < horizon && acks.IsEverywhere(cells.Bucket, cells.Version);

    // The decision uses only the cells' timestamps and the slowest member's clock, so every planner reaches the same result. A workflow is
    // due only if no node can still be working on it: every write up to its last is known here, and every home owner has the same cells.
    private bool IsDue(WorkflowCells cells, HlcTimestamp horizon)
    {
        if (ScheduleVersions.IsSchedule(cells.Id)) return IsScheduleDue(cells, horizon);
        if (cells.Lineage is { } lineage) return IsOrphan(cells, lineage.Parent);
        if (DerivedRun.Of(cells).IsIdleJob) return false;
        var nowMs = _horizon.SlowestMs;
        var ageMs = nowMs - cells.Created.PhysicalMs;
        if (ageMs <= 2 * turn.Settings.Forgetting.Grace.TotalMilliseconds || cells.Submission is null) return false;
        // Most workflows are too young, and this check shows that without deriving their state.
        var retentionMs = (cells.Definition?.Retention ?? turn.Settings.Forgetting.Retention).TotalMilliseconds;
        if (ageMs <= retentionMs || (cells.HasKeptMark && IsKept(cells))) return false;
        if (DerivedRun.Of(cells).Summary is not { Outcome: var outcome } || !outcome.IsTerminal()) return false;
        retentionMs = (cells.Definition!.Retention ?? turn.Settings.Forgetting.RetentionOf(outcome)).TotalMilliseconds;
        if (ageMs <= retentionMs || cells.Run is not { } run || !run.Outcome.IsTerminal()) return false;
        // The workflow is the only record of a compensation that has failed.
        if (run.Effects?.Counts.Failed > 0) return false;
        if (FailureReports.IsPending(cells, run)) return false;

        // A run whose journal has forked is kept until a forced cancellation resolves the fork.
        if (cells.IsHaltedByFork) return false;
        var lastWrite = cells.All.Max(static cell => cell.Timestamp);
        if (nowMs - lastWrite.PhysicalMs <= retentionMs) return false;
        return lastWrite < horizon && acks.IsEverywhere(cells.Bucket, cells.Version);
    }

    // A child is collected after its parent. If the parent is unknown, the child may just have arrived first, unless it is older than the
    // low-water mark.
    private bool IsOrphan(WorkflowCells child, WorkflowId parent) => child is { Submission: not null, OwningBucket: { } bucket }
        && (bucket.Tombstones.Find(parent) is not null || (bucket.Find(parent) is null && child.Created < Origins.LowWaterMarkOf(bucket)));

    // A mark from before two clusters joined is suspended. It is raised and applies again once the horizon has passed the join.
    private void RaiseMarkAfterJoin(Bucket bucket, HlcTimestamp horizon)
    {
        var lowWaterMark = bucket.Tombstones.LowWaterMark;
        if (lowWaterMark == HlcTimestamp.Zero || !Origins.HasJoinAfter(lowWaterMark) || Origins.HasJoinAfter(horizon)) return;
        if (turn.Placement.Map.IsHomeOwner(bucket.Number, turn.Self)) store.Purge(new PurgeRecord(bucket.Number, horizon, [], []));
    }

    // A fragment is a workflow without a definition. If it is older than the horizon, the definition would have arrived by now, so disk
    // damage has destroyed its only copy. Owners with a mark never accept such cells, so keeping them would make the replicas differ
    // forever.
    private void QuarantineFragments(Bucket bucket, HlcTimestamp horizon)
    {
        if (!turn.Placement.Map.IsHomeOwner(bucket.Number, turn.Self)) return;
        var fragments = bucket.Workflows.Where(IsOldFragment).Select(static cells => cells.Id).Take(CollectsMax).ToList();
        if (fragments.Count == 0) return;

        store.Purge(new PurgeRecord(bucket.Number, horizon, [], fragments));
        foreach (var id in fragments) turn.Outbox.Notify(new WorkflowSetAside(id));

        bool IsOldFragment(WorkflowCells cells) =>
            cells.Created == HlcTimestamp.Zero && cells.Find(CellKind.Definition, default) is null
            && !ScheduleVersions.Exists(cells) && bucket.Archive?.MayHave(cells.Id.Place) != true
            && cells.All.All(cell => cell.Timestamp < horizon);
    }

    private void PurgeTombstones(Bucket bucket, HlcTimestamp horizon)
    {
        if (bucket.Tombstones.Count == 0 || !turn.Placement.Map.IsHomeOwner(bucket.Number, turn.Self)) return;
        var purged = bucket.Tombstones.All
            .Where(tombstone => CanPurge(bucket, tombstone.Cell, tombstone.Version, horizon))
            .Select(static tombstone => tombstone.Cell.Key.Workflow).ToList();
        // The tombstone keeps the key reserved while a child remains. Otherwise a later use of the key would adopt that child.
        if (purged.Count > 0)
            purged = [.. purged.Except(KeyReuseFilter.RemainingChildrenOf(bucket, purged).Select(static child => child.RootId))];
        // A replay loads every archive entry at the place before it drops the tombstone, and another entry may have a later tombstone of
        // the same ID. So the decision waits until all of them are in memory.
        _placesToLoad.UnionWith(purged.Select(static id => id.Place).Where(bucket.HasUnloadedEntryAt));
        purged.RemoveAll(id => bucket.HasUnloadedEntryAt(id.Place));
        if (purged.Count > 0) store.Purge(new PurgeRecord(bucket.Number, horizon, purged, []));
        if (Assertions.Enabled)
        {
            Assertions.Check(
                purged.Count == 0 || bucket.Tombstones.LowWaterMark >= horizon,
                "dropping a tombstone raises the low-water mark to the horizon");
        }
    }

    // The tombstone's own timestamp must be older than the horizon too. So for at least the grace period, it shows that the workflow
    // existed and keeps its key reserved.
    private bool CanPurge(Bucket bucket, Cell tombstone, long version, HlcTimestamp horizon)
    {
        if (CellPayloads.Tombstone(tombstone).Created >= horizon) return false;
        return tombstone.Timestamp < horizon && acks.IsEverywhere(bucket.Number, version);
    }
}
