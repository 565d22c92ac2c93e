using Swim.Core.Cells;
using Swim.Core.Planning.Claims;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Planning;

/// <summary>Which workflows this node has something to plan for, where that does not follow from a cell; has the planner look at what it must.</summary>
internal sealed class OpenRuns(ReplicaCall call, CellStore store, ClaimBook claims, RunTable runs)
{
    /// <summary>
    /// All of them, each to be looked at as a whole: the planner is new, or other members are there. With those whose claims this node
    /// still watches: they may have ended while another planned.
    /// </summary>
    public List<WorkflowId> All() => [.. ToLookAt(runs.Open), .. claims.Workflows];

    /// <summary>Those of a bucket, each to be looked at as a whole.</summary>
    public List<WorkflowId> Of(int bucket) => ToLookAt(runs.OpenOf(bucket));

    // One that has ended has nothing to plan, and only a write opens it again, which has it planned anyhow.
    private List<WorkflowId> ToLookAt(IEnumerable<WorkflowId> open)
    {
        var mine = new List<WorkflowId>();
        foreach (var id in open)
        {
            if (!call.PlansSomeOf(Buckets.BucketOf(id.Place), store.System.Level.Value)
                || store.Find(id) is not { } workflow || !call.Plans(workflow))
                continue;
            var derived = DerivedRun.Of(workflow);
            var wasAwake = derived.IsAwake;
            if (workflow.IsOpen || ReplacedResults.IsDue(workflow) || derived.IsToReview)
            {
                workflow.Run?.TouchAll();
                mine.Add(id);
            }

            if (!wasAwake && !workflow.IsOpen && store.Commons.IsTight) derived.Rest();
            workflow.NotePassed();
        }

        return mine;
    }
}
