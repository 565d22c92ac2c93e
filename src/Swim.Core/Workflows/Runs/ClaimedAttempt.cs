using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Runs;

/// <summary>Reads a claim out of the status of its task.</summary>
internal static class ClaimedAttempt
{
    /// <summary>The attempt that a claim names. Its token is the timestamp of CLAIMED, which RUNNING keeps.</summary>
    public static AttemptId Of(WorkflowId workflow, int task, TaskStatus status)
    {
        var token = status.State == TaskState.Running ? status.Detail.Token : status.Timestamp.Value;
        return new AttemptId(workflow, task, status.Generation, status.Attempt, token);
    }
}
