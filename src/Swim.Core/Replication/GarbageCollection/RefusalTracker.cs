using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Tracks which other home owners (regular replicas) have rejected this node's workflows as already deleted (see <c>LowWaterMarkCheck</c>).
/// A workflow is quarantined, which keeps it on disk but hides it, only if every other home owner rejects it. One owner's record of what
/// was deleted may be wrong, so a single rejection isn't enough if there are more owners. The state is kept only in memory, because owners
/// repeat their rejections.
/// </summary>
internal sealed class RefusalTracker(TurnContext turn, CellStore store, InitialSync initialSync, Predicate<NodeId> hasRepairedWith)
{
    // Only workflows that are stored here have an entry, which bounds the size.
    private readonly SortedDictionary<int, SortedDictionary<WorkflowId, (HlcTimestamp Created, NodeId[] By)>> _refusalsByBucket = [];

    /// <summary>The number of workflows that were quarantined on this node since startup.</summary>
    public long QuarantinedCount => store.QuarantinedCount;

    // When two separate clusters join, each may mistake the other's old workflows for deleted ones. Rejections are ignored for the grace
    // period after a join, because the rejecting owner may not know of the join yet.
    private bool IsJoining => store.System.Origins.HasJoinAfter(GraceAgo);

    private HlcTimestamp GraceAgo =>
        HlcTimestamp.From(Math.Max(0, turn.Now.WallMs - (long)turn.Settings.Forgetting.Grace.TotalMilliseconds), 0);

    /// <summary>Records an owner's rejection, and quarantines the workflows that all other owners have now rejected.</summary>
    public void OnRefused(NodeId from, WorkflowsRefused refused)
    {
        if (IsJoining || !turn.Placement.Map.IsHomeOwner(refused.Bucket, from) || store.Find(refused.Bucket) is not { } bucket) return;
        if (!_refusalsByBucket.TryGetValue(refused.Bucket, out var refusals)) _refusalsByBucket[refused.Bucket] = refusals = [];
        // A rejection has only the workflow's ID, and may arrive after a later use of the key has replaced the rejected workflow.
        var stored = refused.Workflows.Where(id => bucket.Find(id) is { } cells && !MayBeLaterUse(cells)).Distinct().ToList();
        foreach (var id in stored) refusals[id] = (ScheduleVersions.SavedAt(bucket.Find(id)!), [.. RefusersOf(id).Union([from])]);
        // The rejecting owner may belong to another cluster. Only a completed repair brings that cluster's origin (the record of its
        // members), which would reveal the join.
        var otherOwners = OtherOwners(refused.Bucket);
        var isSameCluster = otherOwners.TrueForAll(hasRepairedWith) && HasSameOrigins(refused);
        var toQuarantine = isSameCluster ? stored.FindAll(id => otherOwners.TrueForAll(refusals[id].By.Contains)) : [];
        if (toQuarantine.Count > 0) Quarantine(refused.Bucket, toQuarantine);
        foreach (var id in refusals.Keys.Where(id => bucket.Find(id) is null).ToList()) refusals.Remove(id);
        if (refusals.Count == 0) _refusalsByBucket.Remove(refused.Bucket);
    }

    /// <summary>
    /// Discards all rejections while clusters are joining. Returns true if there were any, because the affected workflows may be planned
    /// again.
    /// </summary>
    public bool TryClear()
    {
        if (_refusalsByBucket.Count == 0 || !IsJoining) return false;
        _refusalsByBucket.Clear();
        return true;
    }

    /// <summary>
    /// Returns true if every other owner that is up has rejected the workflow. It has probably finished and been deleted, and survives only
    /// in an old copy of a data directory. It must not be planned until the owners that are down have responded.
    /// </summary>
    public bool IsProbablyDeleted(WorkflowId id) => _refusalsByBucket.Count > 0 && IsRefusedByAllLiveOwners(id);

    private bool IsRefusedByAllLiveOwners(WorkflowId id)
    {
        if (RefusersOf(id) is not [_, ..] refusers) return false;
        var otherOwners = OtherOwners(Buckets.BucketOf(id.Place));
        return otherOwners.Exists(refusers.Contains)
            && otherOwners.TrueForAll(owner => refusers.Contains(owner) || turn.Placement.IsDown(owner));
    }

    /// <summary>
    /// Returns the old open workflows that other owners must check before this node plans them. Repair alone wouldn't offer them, because
    /// those owners have already seen their writes.
    /// </summary>
    public IReadOnlyList<OldWorkflow> OldWorkflowsToCheck(int bucketNumber)
    {
        if (store.Find(bucketNumber) is not { } bucket) return [];
        if (!initialSync.IsInProgress(bucketNumber) && !_refusalsByBucket.ContainsKey(bucketNumber)) return [];
        var cutoff = GraceAgo;
        return [.. bucket.Workflows
            .Where(cells => ScheduleVersions.SavedAt(cells) < cutoff && cells.Find(CellKind.Definition, default) is not null)
            .Where(static cells => !HasFinished(cells))
            .Take(WorkflowsRefused.CountMax)
            .Select(static cells => new OldWorkflow(cells.Id, ScheduleVersions.SavedAt(cells)))];
    }

    private bool MayBeLaterUse(WorkflowCells cells) =>
        store.FollowsQuarantined(cells) || ScheduleVersions.CurrentOf(cells)?.Timestamp >= GraceAgo;

    // An origin that isn't written or hasn't arrived yet may still reveal a join. The owner repeats its rejection later.
    private bool HasSameOrigins(WorkflowsRefused refused) =>
        !store.System.Origins.IsLocalUnwritten && (refused.Origins == 0 || refused.Origins == store.System.Origins.Digest);

    private static bool HasFinished(WorkflowCells cells) =>
        cells.Id.Content != ScheduleCommand.IdContent && DerivedRun.Of(cells).Summary?.Outcome.IsTerminal() == true;

    // Rejections of an earlier use of the same key don't count.
    private NodeId[] RefusersOf(WorkflowId id) =>
        _refusalsByBucket.TryGetValue(Buckets.BucketOf(id.Place), out var refusals) && refusals.TryGetValue(id, out var refusal)
        && store.Find(id) is { } cells && refusal.Created == ScheduleVersions.SavedAt(cells)
            ? refusal.By
            : [];

    private List<NodeId> OtherOwners(int bucket) => [.. turn.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != turn.Self)];

    private void Quarantine(int bucket, List<WorkflowId> refused)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !IsJoining && OtherOwners(bucket).TrueForAll(hasRepairedWith),
                "a rejected workflow is quarantined only after a repair with every other owner has shown no join");
        }

        // Children are quarantined with their root. Finished children are never checked, and would be mistaken for children of a later use
        // of the key.
        var roots = refused.ToHashSet();
        var workflows = store.Find(bucket)!.Workflows.Where(cells => roots.Contains(cells.Id) || roots.Contains(cells.RootId))
            .Select(static cells => cells.Id).ToList();

        // The record neither raises the low-water mark nor drops tombstones. Its last argument lists the workflows to quarantine.
        store.Purge(new PurgeRecord(bucket, HlcTimestamp.Zero, [], workflows));
        foreach (var id in workflows) turn.Outbox.Notify(new WorkflowSetAside(id));
    }
}
