using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Workflows;

namespace Swim.Core.Replication.Collection;

/// <summary>
/// Writes the cells that <see cref="ClusterOrigins"/> reads. A cluster gets its origin once it has work that is half a grace period old:
/// no low-water mark refuses younger work, so a node that was alone for a moment joins without suspending any mark.
/// </summary>
internal sealed class OriginWriter(ReplicaCall call, CellStore store, CellWriter writes)
{
    private ClusterOrigins Origins => store.System.Origins;

    // Two members that both wrote an origin would look like two clusters.
    private bool IsWriter =>
        !call.Placement.LivePeers.Any(peer => peer < call.Self && call.Placement.LevelOf(peer) >= LanguageLevel.OfLongOperation);

    /// <summary>
    /// The node starts. If all its data is its own, it is a cluster by itself, and may be about to join another. It must not write yet.
    /// </summary>
    public void OnStart()
    {
        // Damage clears contexts, which then no longer tell who has written.
        if (Origins.Count > 0 || store.IsDamaged) return;
        if (!store.WorkflowBuckets.Any(bucket => bucket.Context.Writers.Any() && HasOldWork(bucket))) return;
        var family = WriterId.FamilyOf(call.Self);
        Origins.IsOwnUnwritten = store.Buckets.All(bucket => bucket.Context.Writers.All(writer => WriterId.FamilyOf(writer) == family));
    }

    /// <summary>The collector's round has come to the bucket.</summary>
    public void Look(Bucket bucket)
    {
        if (Origins.Count == 0 && HasOldWork(bucket) && IsWriter) WriteOrigin();
    }

    /// <summary>Time has passed.</summary>
    public void Tend()
    {
        if (call.IsDiskFull) return;
        if (Origins.IsOwnUnwritten) WriteOrigin();
        Origins.IsOwnUnwritten = false;
        if (!Origins.IsJoinUnrecorded || !IsWriter) return;
        Write(ClusterOrigins.KeyOfJoin(Origins.Count));
        call.Outbox.Notify(new ClustersJoined());
    }

    private bool HasOldWork(Bucket bucket)
    {
        var oldMs = call.Now.WallMs - (long)(call.Settings.Forgetting.Grace.TotalMilliseconds / 2);
        return bucket.HasSealed
            || bucket.Forgotten.Floor != HlcTimestamp.Zero
            || bucket.Workflows.Any(cells => cells.Submission is not null && cells.Created.PhysicalMs < oldMs);
    }

    private void WriteOrigin() => Write(ClusterOrigins.KeyOfOrigin(call.Self));

    private void Write(CellKey key)
    {
        if (call.IsDiskFull) return;
        store.CutIfWide();
        writes.WriteSystem(key, SystemCells.Encode(call.Self, call.Now.WallMs));
    }
}
