using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Replication.Collection;

/// <summary>
/// Writes the system cells from which <see cref="ClusterOrigins"/> detects that two separate clusters have joined. That matters for garbage
/// collection, because each cluster's low-water marks would otherwise reject the other cluster's old work as deleted. An origin cell lists
/// the members of one cluster, so two origins without a common member reveal a join.
/// </summary>
/// <remarks>
/// A cluster gets its origin once it has work that is half a grace period old. No mark rejects younger work, so a node that was briefly
/// alone can join without suspending any mark. The members of an origin are recorded before another cluster's members can be among them,
/// and are written later, when the node may write. See "A join of two clusters suspends the marks" in docs/internals/state.md.
/// </remarks>
internal sealed class OriginWriter(ReplicaCall call, CellStore store, CellWriter writes, Readiness readiness)
{
    private const int WaitSecondsMax = 30;

    private long? _mayWriteSinceTicks;

    // If new members appeared while this cluster's work was still too young for an origin, this has the members before that, and the latest
    // timestamp of that work.
    private (List<NodeId> Members, HlcTimestamp Until)? _young;

    private ClusterOrigins Origins => store.System.Origins;

    private bool WritesOrigins => call.Settings.Level >= LanguageLevel.OfLongOperation;

    private IEnumerable<NodeId> WritersBefore =>
        call.Placement.LivePeers.Where(peer => peer < call.Self && call.Placement.LevelOf(peer) >= LanguageLevel.OfLongOperation);

    /// <summary>Returns true if this node stores old work and knows of no origin.</summary>
    public bool LacksOrigin(long nowMs) => Origins.Count == 0 && store.WorkflowBuckets.Any(bucket => HasOldWork(bucket, nowMs));

    /// <summary>
    /// Records an origin at startup if one is needed. Only the saved members count, because the seeds may already have introduced another
    /// cluster.
    /// </summary>
    public void OnStart()
    {
        if (call.Settings.OwesOrigin || LacksOrigin(call.Now.WallMs)) Note(call.Settings.KnownMembers);
        RememberYoung(call.Settings.KnownMembers);
    }

    /// <summary>
    /// Records an origin with the previous members when a new member appears. The work may have become old since the collector's last
    /// round, for example while the machine was asleep.
    /// </summary>
    public void OnPlacement(Placement previous)
    {
        if (Origins.Count > 0 || call.Placement.OtherHolders.All(member => previous.Find(member) is not null)) return;
        if (WouldKnowOrigin(previous) && LacksOrigin(call.Now.WallMs)) Note(MembersOf(previous));
        if (WouldKnowOrigin(previous)) RememberYoung(MembersOf(previous));
    }

    /// <summary>
    /// Records the origin after all if young work is rejected. Work that was young by this node's clock may be old by the other cluster's
    /// clock.
    /// </summary>
    public void OnRefused(WorkflowsRefused refused)
    {
        if (_young is not var (members, until) || Origins.Own.Count > 0) return;
        if (refused.Workflows.Any(id => store.Find(id) is { Submission: not null } cells && cells.Created <= until)) Note(members);
    }

    /// <summary>Records an origin with the current members if the collector's round finds old work in the bucket.</summary>
    public void Look(Bucket bucket)
    {
        if (Origins.Count == 0 && HasOldWork(bucket, call.Now.WallMs) && WouldKnowOrigin(call.Placement)) Note(MembersOf(call.Placement));
    }

    /// <summary>
    /// Writes the pending origin cell, and the time of a newly detected join. It must be called only while the node is ready.
    /// </summary>
    public void Tend()
    {
        if (call.IsDiskFull || !WritesOrigins) return;
        if (Origins.IsOwnUnwritten && HasWaited())
            Write(ClusterOrigins.KeyOfOrigin(call.Self), OriginCell.Encode(call.Self, call.Now.WallMs, Origins.Own));
        if (!Origins.IsJoinUnrecorded || Origins.IsOwnUnwritten || WritersBefore.Any()) return;
        Write(ClusterOrigins.KeyOfJoin(Origins.Count), SystemCells.Encode(call.Self, call.Now.WallMs));
        call.Outbox.Notify(new ClustersJoined());
    }

    private static IEnumerable<NodeId> MembersOf(Placement placement) => placement.OtherHolders.Concat(placement.LeftMembers);

    // A new member may receive old work before it receives the system bucket, which has the origin.
    private bool WouldKnowOrigin(Placement placement) => readiness.HasExchanged || !placement.OtherHolders.Any();

    // Members write one second apart, in the order of their IDs, because one origin cell is enough and each cell stays forever.
    private bool HasWaited()
    {
        _mayWriteSinceTicks ??= call.Now.Ticks;
        var turn = Math.Min(WritersBefore.Count(Origins.Own.Contains), WaitSecondsMax);
        return call.Now.Since(_mayWriteSinceTicks.Value) >= TimeSpan.FromSeconds(turn);
    }

    private bool HasOldWork(Bucket bucket, long nowMs)
    {
        var oldMs = nowMs - (long)(call.Settings.Forgetting.Grace.TotalMilliseconds / 2);
        return bucket.HasSealed
            || bucket.Forgotten.Floor != HlcTimestamp.Zero
            || (bucket.OldestMs < oldMs && bucket.Workflows.Any(cells => cells.Created.PhysicalMs < oldMs && cells.Submission is not null));
    }

    private void RememberYoung(IEnumerable<NodeId> members)
    {
        if (Origins.Count == 0 && store.WorkflowBuckets.Any(static bucket => bucket.WorkflowCount > 0))
            _young = (_young?.Members ?? [.. members], store.Clock.Last);
    }

    private void Note(IEnumerable<NodeId> members)
    {
        if (WritesOrigins) Origins.NoteOwn(members.Append(call.Self));
    }

    private void Write(CellKey key, byte[] payload)
    {
        store.CutIfWide();
        writes.WriteSystem(key, payload);
    }
}
