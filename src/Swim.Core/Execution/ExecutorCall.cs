using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Execution;

/// <summary>One input of the scheduling core: when it came, who is there, and where outputs go.</summary>
internal readonly record struct ExecutorCall(Now Now, Placement Placement, Outbox Outbox)
{
    /// <summary>Sends a message; nothing where there is nobody to send it to.</summary>
    public void Send(NodeId to, PeerMessage message)
    {
        if (to != NodeId.None) Outbox.Add(new SendToPeer(to, message));
    }

    /// <summary>The first active owner that knows of workers and logs, or none.</summary>
    public NodeId PlannerOf(AttemptId attempt) => Placement.PlannerOf(Buckets.BucketOf(attempt.Workflow.Place), WorkerTool.Level);
}
