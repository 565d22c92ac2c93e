using Swim.Core.Placement;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides which workflows a demoted node leaves to the other members. It knows that they are running everything that they have, so it
/// keeps only what would otherwise be stranded.
/// </summary>
internal sealed class DemotedWork(TurnContext turn, CellStore store, ReplicationAcks acks)
{
    // A link that fails in one direction can still deliver the others' writes for this long, until the node is demoted.
    private const long DetectionMs = 60_000;

    // The time of the newest write that this node has from another node. It is found once for each placement, and only after a restart.
    private (PlacementView? Placement, long Ms) _lastContact;

    public bool IsActive => turn.Placement?.IsDemoted == true;

    /// <summary>Returns true if this node is demoted, and another member is responsible for the workflow.</summary>
    public bool IsLeftToOthers(WorkflowCells? cells)
    {
        if (!IsActive || (cells?.Root ?? cells) is not { } root) return false;
        var owners = turn.Placement.Map.HomeOwners(root.Bucket).ToArray();
        var hasSuccessor = owners.Any(owner => turn.Placement.Find(owner) is { IsLive: true, Meta.Links.IsCutOff: false });
        return hasSuccessor && !MayBeOnlyHere(root);
    }

    private bool MayBeOnlyHere(WorkflowCells root)
    {
        if ((root.Find(CellKind.Definition, default) ?? root.Find(CellKind.Schedule, default)) is not { } first) return false;
        if (first.Node != turn.Self) return false;

        // Acknowledgments are lost at a restart. A recent workflow then runs on both sides, as in a partition, rather than on neither.
        if (first.Dot.Writer != store.Writer) return first.Timestamp.PhysicalMs > LastContactMs() - DetectionMs;
        return !acks.RecipientsOf(root.Bucket, first.Dot.Seq).Any();
    }

    private long LastContactMs()
    {
        if (ReferenceEquals(_lastContact.Placement, turn.Placement)) return _lastContact.Ms;
        var received = store.WorkflowBuckets.SelectMany(static bucket => bucket.Cells).Where(cell => cell.Node != turn.Self);
        _lastContact = (turn.Placement, received.Select(static cell => cell.Timestamp.PhysicalMs).DefaultIfEmpty().Max());
        return _lastContact.Ms;
    }
}
