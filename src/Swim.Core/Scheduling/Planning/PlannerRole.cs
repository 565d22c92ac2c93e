using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Determines whether this node may currently plan a workflow (decide which of its tasks start) or commit its results. That depends on the
/// member list, and on whether this node's replica of the workflow's bucket (shard) has caught up with the other owners.
/// </summary>
internal sealed class PlannerRole(
    TurnContext turn, CellStore store, Readiness readiness, InitialSync initialSync, RefusalTracker refusals, PlannerTakeover takeover,
    DemotedWork demoted, MinorityWork minority)
{
    /// <summary>Returns true if this node is the workflow's planner, and nothing prevents it from planning now.</summary>
    public bool Plans(WorkflowId workflow)
    {
        var bucket = Buckets.BucketOf(workflow.Place);
        if (!turn.Placement.Plans(bucket) || !HasCompleteReplica(bucket)) return false;
        if (takeover.IsInProgress(bucket) || refusals.IsProbablyDeleted(workflow)) return false;
        if (readiness.AwaitsMissingPeer) return false;
        if (turn.Placement.IsDemoted && demoted.IsLeftToOthers(store.Find(workflow))) return false;
        var cells = store.Find(workflow);
        if (store.System.Pause.IsPaused && !IsStoppingOrFinished(cells)) return false;
        if (IsHeldInMinority(cells)) return false;

        // A workflow can arrive before the cell of its level, while a member that can't run it still seems to be up.
        return cells is null || store.System.Level.IsActive(cells.Level);
    }

    /// <summary>
    /// Returns true if the workflow isn't planned until a majority returns. One that has finished still is, which releases its limits.
    /// </summary>
    public bool IsHeldInMinority(WorkflowCells? cells) => minority.Holds(cells) && !IsFinished(cells);

    /// <summary>
    /// Returns true if this node is the bucket's planner and has the previous planner's writes, even if the cluster is paused.
    /// </summary>
    public bool LeadsBucket(int bucket) => turn.Placement.Plans(bucket) && HasCompleteReplica(bucket) && !takeover.IsInProgress(bucket);

    /// <summary>Returns true if this node leads the bucket, and nothing holds back all of the bucket's workflows.</summary>
    public bool StartsWorkIn(int bucket) => LeadsBucket(bucket) && !store.System.Pause.IsPaused && !readiness.AwaitsMissingPeer;

    /// <summary>
    /// Returns true if this node may commit the outcomes of the workflow's attempts. An executor whose ring differs reaches a suitable
    /// owner when it resends the outcome.
    /// </summary>
    public bool MayCommit(WorkflowId workflow) =>
        turn.Placement.Acts(Buckets.BucketOf(workflow.Place)) && HasCompleteReplica(Buckets.BucketOf(workflow.Place));

    /// <summary>Returns true if this node has finished copying the bucket from the other owners.</summary>
    public bool HasCompleteReplica(int bucket) => readiness.IsReady && !initialSync.IsInProgress(bucket);

    private static bool IsFinished(WorkflowCells? cells) =>
        cells?.Root is { Submission: not null, Id.Content: not ScheduleCommand.IdContent, IsOpen: false };

    // A paused cluster still carries out cancellations, and reevaluates finished workflows so that they can be archived. It starts no tasks
    // for either.
    private static bool IsStoppingOrFinished(WorkflowCells? cells) =>
        cells?.Root is { Submission: not null, Id.Content: not ScheduleCommand.IdContent } root
            && (root.Phase != WorkflowPhase.Active || !root.IsOpen);
}
