using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Repair;
using Swim.Core.Runs;

namespace Swim.Core.Planning;

/// <summary>What this node may do for a workflow, as members and data stand.</summary>
internal sealed class Duties(
    ReplicaCall call, CellStore store, Readiness readiness, InitialSync initialSync, Refusals refusals, Takeover takeover)
{
    /// <summary>True where this node plans the workflow.</summary>
    public bool Plans(WorkflowId workflow)
    {
        var bucket = Buckets.BucketOf(workflow.Place);
        if (!call.PlansSomeOf(bucket, store.System.Level.Value) || !IsComplete(bucket)) return false;
        if (takeover.IsUnderWay(bucket) || refusals.IsInDoubt(workflow)) return false;
        if (readiness.AwaitsMissingPeer) return false;
        if (store.System.Pause.IsOn && !IsEnding(store.Find(workflow))) return false;
        return store.System.Level.Value == 0 || store.Find(workflow) is not { } cells || call.Plans(cells);
    }

    /// <summary>True where this node is the bucket's planner and has what its predecessor wrote, even if the cluster is paused.</summary>
    public bool Leads(int bucket) => call.Placement.Plans(bucket) && IsComplete(bucket) && !takeover.IsUnderWay(bucket);

    /// <summary>
    /// True where it commits the ends of attempts. An executor that sees another ring reports to an owner in its next try.
    /// </summary>
    public bool Commits(WorkflowId workflow) => call.Placement.Acts(Buckets.BucketOf(workflow.Place)) && IsComplete(Buckets.BucketOf(workflow.Place));

    /// <summary>True where nothing that others hold of the bucket is missing here.</summary>
    public bool IsComplete(int bucket) => readiness.IsReady && !initialSync.IsUnderWay(bucket);

    // A paused cluster carries out cancels, and reviews what has ended so that it can be sealed. It starts no task of those either.
    private static bool IsEnding(WorkflowCells? cells) =>
        cells?.Root is { Submission: not null, Id.Content: not ScheduleCommand.Content } root && (root.Phase != WorkflowPhase.Active || !root.IsOpen);
}
