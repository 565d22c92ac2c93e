using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Repair;
using Swim.Core.Runs;

namespace Swim.Core.Planning;

/// <summary>
/// Determines whether this node may currently plan a workflow or commit its results. That depends on the member list, and on whether this
/// node's replica has caught up with the other owners.
/// </summary>
internal sealed class Duties(
    ReplicaCall call, CellStore store, Readiness readiness, InitialSync initialSync, Refusals refusals, Takeover takeover)
{
    /// <summary>Returns true if this node is the workflow's planner, and nothing prevents it from planning now.</summary>
    public bool Plans(WorkflowId workflow)
    {
        var bucket = Buckets.BucketOf(workflow.Place);
        if (!call.PlansSomeOf(bucket, store.System.Level.Value) || !IsComplete(bucket)) return false;
        if (takeover.IsUnderWay(bucket) || refusals.IsInDoubt(workflow)) return false;
        if (readiness.AwaitsMissingPeer) return false;
        if (store.System.Pause.IsOn && !IsEnding(store.Find(workflow))) return false;

        // In a cluster with several language levels, the planner is the first acting owner that can read the workflow.
        return store.System.Level.Value == 0 || store.Find(workflow) is not { } cells || call.Plans(cells);
    }

    /// <summary>
    /// Returns true if this node is the bucket's planner and has the previous planner's writes, even if the cluster is paused.
    /// </summary>
    public bool Leads(int bucket) => call.Placement.Plans(bucket) && IsComplete(bucket) && !takeover.IsUnderWay(bucket);

    /// <summary>
    /// Returns true if this node may commit the outcomes of the workflow's attempts. An executor whose ring differs reaches a suitable
    /// owner when it resends the outcome.
    /// </summary>
    public bool Commits(WorkflowId workflow) => call.Placement.Acts(Buckets.BucketOf(workflow.Place)) && IsComplete(Buckets.BucketOf(workflow.Place));

    /// <summary>Returns true if this node has finished copying the bucket from the other owners.</summary>
    public bool IsComplete(int bucket) => readiness.IsReady && !initialSync.IsUnderWay(bucket);

    // A paused cluster still carries out cancellations, and reevaluates finished workflows so that they can be archived. It starts no tasks
    // for either.
    private static bool IsEnding(WorkflowCells? cells) =>
        cells?.Root is { Submission: not null, Id.Content: not ScheduleCommand.Content } root && (root.Phase != WorkflowPhase.Active || !root.IsOpen);
}
