using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.V1;
using TaskState = Swim.V1.TaskState;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Node.Grpc;

/// <summary>
/// Converts the core's explanation of why tasks aren't running to the API's message. The core's and the API's enums deliberately have the
/// same values, so they can be cast.
/// </summary>
internal static class ExplainMapping
{
    public static ExplainWorkflowResponse ToProto(Explained explained)
    {
        var response = new ExplainWorkflowResponse
        {
            WorkflowId = explained.Id.ToString(),
            State = (WorkflowState)explained.State,
            AnsweredBy = explained.AnsweredBy.ToString(),
            Planner = explained.Planner == NodeId.None ? "" : explained.Planner.ToString(),
            More = explained.More,
        };
        response.Tasks.AddRange(explained.Tasks.Select(static task => new V1.TaskExplanation
        {
            Task = task.Task,
            State = (TaskState)task.State,
            Reason = (V1.WaitReason)task.Reason,
            Text = task.Text,
            SinceUnixMs = task.SinceUnixMs,
            UntilUnixMs = task.UntilUnixMs,
            Event = task.Event,
        }));
        return response;
    }
}
