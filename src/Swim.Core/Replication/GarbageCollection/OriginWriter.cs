using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Writes the system cells from which <see cref="ClusterOriginTracker"/> detects that two separate clusters have joined. That matters for
/// garbage collection. A low-water mark makes a node reject unknown workflows that are older than the mark as deleted, so each cluster
/// would otherwise reject the other cluster's old work. An origin cell lists the members of one cluster, so two origins without a common
/// member reveal a join.
/// </summary>
/// <remarks>
/// A cluster gets its origin once it has work that is older than half of the grace period, the time for which deletions are remembered. No
/// mark rejects younger work, so a node that was briefly alone can join without suspending any mark. The members of an origin are recorded
/// before another cluster's members can be among them, and are written later, when the node may write. See "A join of two clusters suspends
/// the marks" in docs/internals/state.md.
/// </remarks>
internal sealed class OriginWriter(TurnContext turn, CellStore store, CellWriter writes, Readiness readiness)
{
    private const int WaitSecondsMax = 30;

    private long? _mayWriteSinceTicks;

    // If new members appeared while this cluster's work was still too young for an origin, this has the members before that, and the latest
    // timestamp of that work.
    private (List<NodeId> Members, HlcTimestamp Until)? _youngWork;

    private ClusterOriginTracker Origins => store.System.Origins;

    // The live peers that have a lower ID get the first chance to write.
    private IEnumerable<NodeId> EarlierWriters => turn.Placement.LivePeers.Where(peer => peer < turn.Self);

    /// <summary>Returns true if this node stores old work and knows of no origin.</summary>
    public bool NeedsOrigin(long nowMs) => Origins.Count == 0 && store.WorkflowBuckets.Any(bucket => HasOldWork(bucket, nowMs));

    /// <summary>
    /// Records an origin at startup if one is needed. Only the saved members count, because the seeds may already have introduced another
    /// cluster.
    /// </summary>
    public void OnStart()
    {
        if (turn.Settings.HasPendingOrigin || NeedsOrigin(turn.Now.WallMs)) RecordOrigin(turn.Settings.KnownMembers);
        RememberYoungWork(turn.Settings.KnownMembers);
    }

    /// <summary>
    /// Records an origin with the previous members when a new member appears. The work may have become old since the collector's last
    /// round, for example while the machine was asleep.
    /// </summary>
    public void OnPlacement(PlacementView previous)
    {
        if (Origins.Count > 0 || turn.Placement.OtherHolders.All(member => previous.Find(member) is not null)) return;
        if (WouldKnowOrigin(previous) && NeedsOrigin(turn.Now.WallMs)) RecordOrigin(MembersOf(previous));
        if (WouldKnowOrigin(previous)) RememberYoungWork(MembersOf(previous));
    }

    /// <summary>
    /// Records the origin after all if young work is rejected. Work that was young by this node's clock may be old by the other cluster's
    /// clock.
    /// </summary>
    public void OnRefused(WorkflowsRefused refused)
    {
        if (_youngWork is not var (members, until) || Origins.LocalMembers.Count > 0) return;
        if (refused.Workflows.Any(id => store.Find(id) is { Submission: not null } cells && cells.Created <= until)) RecordOrigin(members);
    }

    /// <summary>Records an origin with the current members if the collector's round finds old work in the bucket.</summary>
    public void OnBucketVisited(Bucket bucket)
    {
        if (Origins.Count == 0 && HasOldWork(bucket, turn.Now.WallMs) && WouldKnowOrigin(turn.Placement))
            RecordOrigin(MembersOf(turn.Placement));
    }

    /// <summary>
    /// Writes the pending origin cell, and the time of a newly detected join. It must be called only while the node is ready.
    /// </summary>
    public void OnTick()
    {
        if (turn.IsDiskFull || !turn.Settings.WritesOrigins) return;
        if (Origins.IsLocalUnwritten && HasWaitedForTurn())
            Write(ClusterOriginTracker.KeyOfOrigin(turn.Self), OriginCell.Encode(turn.Self, turn.Now.WallMs, Origins.LocalMembers));
        if (!Origins.IsJoinUnrecorded || Origins.IsLocalUnwritten || EarlierWriters.Any()) return;
        Write(ClusterOriginTracker.KeyOfJoin(Origins.Count), SystemCells.Encode(turn.Self, turn.Now.WallMs));
        turn.Outbox.Notify(new ClustersJoined());
    }

    private static IEnumerable<NodeId> MembersOf(PlacementView placement) => placement.OtherHolders.Concat(placement.LeftMembers);

    // Returns true if this node would have received the origin if there were one. A new member may receive old work before it receives the
    // system bucket, which has the origin.
    private bool WouldKnowOrigin(PlacementView placement) => readiness.HasExchanged || !placement.OtherHolders.Any();

    // Members write one second apart, in the order of their IDs, because one origin cell is enough and each cell stays forever.
    private bool HasWaitedForTurn()
    {
        _mayWriteSinceTicks ??= turn.Now.Ticks;
        var waitSeconds = Math.Min(EarlierWriters.Count(Origins.LocalMembers.Contains), WaitSecondsMax);
        return turn.Now.Since(_mayWriteSinceTicks.Value) >= TimeSpan.FromSeconds(waitSeconds);
    }

    private bool HasOldWork(Bucket bucket, long nowMs)
    {
        var oldMs = nowMs - (long)(turn.Settings.Forgetting.Grace.TotalMilliseconds / 2);
        return bucket.HasArchivedEntries
            || bucket.Tombstones.LowWaterMark != HlcTimestamp.Zero
            || (bucket.OldestSubmissionMs < oldMs
                && bucket.Workflows.Any(cells => cells.Created.PhysicalMs < oldMs && cells.Submission is not null));
    }

    private void RememberYoungWork(IEnumerable<NodeId> members)
    {
        if (Origins.Count == 0 && store.WorkflowBuckets.Any(static bucket => bucket.WorkflowCount > 0))
            _youngWork = (_youngWork?.Members ?? [.. members], store.Clock.Last);
    }

    private void RecordOrigin(IEnumerable<NodeId> members)
    {
        if (turn.Settings.WritesOrigins) Origins.AddLocalOrigin(members.Append(turn.Self));
    }

    private void Write(CellKey key, byte[] payload)
    {
        store.CloseRecordIfLarge();
        writes.WriteSystem(key, payload);
    }
}
