using Swim.V1;

namespace Swim.Client;

/// <content>Calls that change a workflow which is there.</content>
public sealed partial class SwimClient
{
    /// <summary>
    /// Sends an event. Without an <c>EventId</c> one is made, so a repeated call to another server sends no second event.
    /// </summary>
    /// <exception cref="SwimException">As <c>SignalWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public Task<SignalWorkflowResponse> SignalAsync(SignalWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.EventId.Length == 0) request = new SignalWorkflowRequest(request) { EventId = Guid.NewGuid().ToString("N") };
        return _caller.CallAsync((to, call) => new Workflows.WorkflowsClient(to).SignalWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }
}
