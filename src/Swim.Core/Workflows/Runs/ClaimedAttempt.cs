using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Reconstructs the ID of a task's current attempt from the task's status, which records the claim (the planner's assignment of the
/// attempt).
/// </summary>
internal static class ClaimedAttempt
{
    /// <summary>
    /// Returns the attempt that a Claimed or Running status refers to. The attempt's fencing token is the timestamp of the Claimed status,
    /// and the Running status keeps a copy of that token.
    /// </summary>
    public static AttemptId Of(WorkflowId workflow, int task, TaskStatus status)
    {
        var token = status.State == TaskState.Running ? status.Detail.Token : status.Timestamp.Value;
        return new AttemptId(workflow, task, status.Generation, status.Attempt, token);
    }
}
