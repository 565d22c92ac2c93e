using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Replication.Collection;

/// <summary>
/// Writes the cells that <see cref="ClusterOrigins"/> reads. A cluster gets its origin once it has work that is half a grace period old:
/// no low-water mark refuses younger work, so a node that was alone for a moment joins without suspending any mark. The members of an
/// origin are noted before those of another cluster can be among them, and written when the node may write.
/// </summary>
internal sealed class OriginWriter(ReplicaCall call, CellStore store, CellWriter writes, Readiness readiness)
{
    private const int WaitSecondsMax = 30;

    private long? _mayWriteSinceTicks;

    // These are the members of a cluster whose work was too young for an origin when others came, and the stamp up to which it reaches.
    private (List<NodeId> Members, HlcTimestamp Until)? _young;

    private ClusterOrigins Origins => store.System.Origins;

    private bool WritesOrigins => call.Settings.Level >= LanguageLevel.OfLongOperation;

    private IEnumerable<NodeId> WritersBefore =>
        call.Placement.LivePeers.Where(peer => peer < call.Self && call.Placement.LevelOf(peer) >= LanguageLevel.OfLongOperation);

    /// <summary>True where this node holds old work and knows of no origin.</summary>
    public bool LacksOrigin(long nowMs) => Origins.Count == 0 && store.WorkflowBuckets.Any(bucket => HasOldWork(bucket, nowMs));

    /// <summary>The node starts. Its seeds may have told it of another cluster already, so only the members that it remembers count.</summary>
    public void OnStart()
    {
        if (call.Settings.OwesOrigin || LacksOrigin(call.Now.WallMs)) Note(call.Settings.KnownMembers);
        RememberYoung(call.Settings.KnownMembers);
    }

    /// <summary>The members changed. The work may have grown old since the collector's last round, as during a sleep.</summary>
    public void OnPlacement(Placement previous)
    {
        if (Origins.Count > 0 || call.Placement.OtherHolders.All(member => previous.Find(member) is not null)) return;
        if (WouldKnowOrigin(previous) && LacksOrigin(call.Now.WallMs)) Note(MembersOf(previous));
        if (WouldKnowOrigin(previous)) RememberYoung(MembersOf(previous));
    }

    /// <summary>Work that was young by this node's clock may be old by the other cluster's. Its origin is noted then after all.</summary>
    public void OnRefused(WorkflowsRefused refused)
    {
        if (_young is not var (members, until) || Origins.Own.Count > 0) return;
        if (refused.Workflows.Any(id => store.Find(id) is { Submission: not null } cells && cells.Created <= until)) Note(members);
    }

    /// <summary>The collector's round has come to the bucket.</summary>
    public void Look(Bucket bucket)
    {
        if (Origins.Count == 0 && HasOldWork(bucket, call.Now.WallMs) && WouldKnowOrigin(call.Placement)) Note(MembersOf(call.Placement));
    }

    /// <summary>Time has passed, and the node is ready.</summary>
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

    // A new member may receive old work before the system bucket.
    private bool WouldKnowOrigin(Placement placement) => readiness.HasExchanged || !placement.OtherHolders.Any();

    // The members take turns, since one cell is enough and each stays for good.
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
