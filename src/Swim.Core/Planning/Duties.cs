using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Planning;

/// <summary>What this node may do for a workflow, as members and data stand.</summary>
internal sealed class Duties(ReplicaState state, Readiness readiness, InitialSync initialSync)
{
    /// <summary>True where this node plans the workflow.</summary>
    public bool Plans(WorkflowId workflow)
    {
        var bucket = Buckets.BucketOf(workflow.Place);
        if (!state.PlansSomeOf(bucket) || !IsComplete(bucket)) return false;
        return state.Level.Value == 0 || state.Store.Find(workflow) is not { } cells || state.Plans(cells);
    }

    /// <summary>
    /// True where it commits the ends of attempts. An executor that sees another ring reports to an owner in its next try.
    /// </summary>
    public bool Commits(WorkflowId workflow) => state.Placement.Acts(Buckets.BucketOf(workflow.Place)) && IsComplete(Buckets.BucketOf(workflow.Place));

    /// <summary>True where nothing that others hold of the bucket is missing here.</summary>
    public bool IsComplete(int bucket) =>
        readiness.IsReady && (!initialSync.IsUnderWay(bucket) || InjectedBugs.Is(Mutant.NewOwnerPlansAtOnce)
            || InjectedBugs.Is(Mutant.PlansBeforeExchange));
}
