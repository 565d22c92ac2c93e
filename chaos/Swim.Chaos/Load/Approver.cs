using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>The person for whom a workflow of the kind <see cref="Kind.Approval"/> waits.</summary>
internal static class Approver
{
    public const string Event = "approval";

    private const int ThinkingMsMax = 2_000;

    /// <summary>Sends the event after a while, so that some come before their wait has begun and some after.</summary>
    public static async Task ApproveAsync(Callers callers, string tag, string workflowId)
    {
        await Task.Delay(Random.Shared.Next(ThinkingMsMax)).ConfigureAwait(false);
        var answer = $$"""{"approved": true, "comment": {{Kind.DoneOf(tag)}}}""";
        var request = new SignalWorkflowRequest { WorkflowId = workflowId, Name = Event, EventId = tag, PayloadJson = answer };
        await callers.InsistAsync(client => client.SignalAsync(request)).ConfigureAwait(false);
    }
}
