using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Execution;

/// <summary>One input of the scheduling core: when it came, who is there, and where outputs go.</summary>
internal readonly record struct ExecutorCall(Now Now, Placement Placement, Outbox Outbox)
{
    /// <summary>The groups whose slots are granted at the end of the turn; null where that is done at once.</summary>
    public List<SlotGroup>? Ungranted { get; init; }

    /// <summary>Sends a message; nothing where there is nobody to send it to.</summary>
    public void Send(NodeId to, PeerMessage message)
    {
        if (to != NodeId.None) Outbox.Add(new SendToPeer(to, message));
    }

    /// <summary>Sends the grants of a group's slots, each as its planner reads it.</summary>
    public void Grant(IEnumerable<(NodeId Planner, CreditGrant Grant)> grants, long group = 0)
    {
        foreach (var (planner, grant) in grants)
        {
            var readable = Placement.LevelOf(planner) >= Scheduling.Level ? grant : grant with { Load = default, Keys = [] };
            Send(planner, readable with { ExecutorEpoch = Placement.Epoch, Group = group });
        }
    }

    /// <summary>The first active owner that knows of workers and logs, or none.</summary>
    public NodeId PlannerOf(AttemptId attempt) => Placement.PlannerOf(Buckets.BucketOf(attempt.Workflow.Place), WorkerTool.Level);
}
