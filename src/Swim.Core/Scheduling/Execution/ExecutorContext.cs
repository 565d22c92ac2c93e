using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// The context in which <c>SchedulerCore</c>, the side of a node that runs tasks, handles one input: the current time, the view of the
/// cluster, and the outbox for its actions. A credit is a free slot that is promised to a planner, and a turn is a batch of inputs that are
/// handled together.
/// </summary>
internal readonly record struct ExecutorContext(Now Now, PlacementView Placement, Outbox Outbox)
{
    /// <summary>The slot groups whose credits are granted at the end of the turn, or null if credits are granted immediately.</summary>
    public List<SlotGroup>? DeferredGrants { get; init; }

    /// <summary>Sends a message. Does nothing if the recipient is <c>NodeId.None</c>.</summary>
    public void Send(NodeId to, PeerMessage message)
    {
        if (to != NodeId.None) Outbox.Add(new SendToPeer(to, message));
    }

    /// <summary>Sends credit grants. <c>group</c> is the number of a worker group, or 0 for the node's own slots.</summary>
    public void SendGrants(IEnumerable<(NodeId Planner, CreditGrant Grant)> grants, long group = 0)
    {
        foreach (var (planner, grant) in grants) Send(planner, grant with { ExecutorEpoch = Placement.Epoch, Group = group });
    }

    /// <summary>Returns the planner of the attempt's workflow, or <c>NodeId.None</c>.</summary>
    public NodeId PlannerOf(AttemptId attempt) => Placement.PlannerOf(Buckets.BucketOf(attempt.Workflow.Place));
}
