using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>What is done to a rollback by hand. Each is carried out once, however often its call is repeated.</summary>
public static class SwimRollbacks
{
    /// <summary>Undoes the effects of a workflow, or of one element of it, even after a success.</summary>
    /// <exception cref="SwimException">As <c>RollbackWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public static Task<RollbackWorkflowResponse> RollbackAsync(
        this SwimClient client, RollbackWorkflowRequest request, CancellationToken cancel = default)
    {
        request = WithId(client, request);
        return client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).RollbackWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Records that a person has settled the effects of a task. That counts as their successful undo.</summary>
    /// <exception cref="SwimException">As <c>WaiveEffects</c> in workflows.proto says, or no server answered.</exception>
    public static Task<RollbackWorkflowResponse> WaiveAsync(
        this SwimClient client, RollbackWorkflowRequest request, CancellationToken cancel = default)
    {
        request = WithId(client, request);
        return client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).WaiveEffectsAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <inheritdoc cref="RollbackAsync(SwimClient, RollbackWorkflowRequest, CancellationToken)"/>
    public static Task<RollbackWorkflowResponse> RollbackAsync(
        this WorkflowHandle workflow, string reason = "", CancellationToken cancel = default) =>
        RollbackAsync(ClientOf(workflow), RequestOf(workflow, "", reason), cancel);

    /// <inheritdoc cref="WaiveAsync(SwimClient, RollbackWorkflowRequest, CancellationToken)"/>
    public static Task<RollbackWorkflowResponse> WaiveAsync(
        this WorkflowHandle workflow, string task, string reason = "", CancellationToken cancel = default) =>
        WaiveAsync(ClientOf(workflow), RequestOf(workflow, task, reason), cancel);

    /// <summary>Cancels the workflow, and starts no rollback. Those of its elements that have begun go on.</summary>
    /// <exception cref="SwimException">As <c>CancelKeepingEffects</c> in workflows.proto says, or no server answered.</exception>
    public static Task<OperationResponse> CancelKeepingEffectsAsync(this WorkflowHandle workflow, CancellationToken cancel = default)
    {
        var client = ClientOf(workflow);
        var request = new CancelWorkflowRequest { Namespace = workflow.Namespace, WorkflowId = workflow.Id };
        return client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).CancelKeepingEffectsAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Ends a workflow method and its children without their code, so no <c>finally</c> runs. It also ends a blocked run.</summary>
    /// <exception cref="SwimException">It is another kind of workflow, or no server answered.</exception>
    public static Task ForceCancelAsync(this WorkflowHandle workflow, bool keepEffects = false, CancellationToken cancel = default)
    {
        var caller = ClientOf(workflow).Caller;
        var request = new CancelWorkflowRequest { Namespace = workflow.Namespace, WorkflowId = workflow.Id, Force = true };
        return keepEffects
            ? caller.CallAsync((to, call) => new V1.Workflows.WorkflowsClient(to).CancelKeepingEffectsAsync(request, call), TimeSpan.Zero, cancel)
            : caller.CallAsync((to, call) => new V1.Workflows.WorkflowsClient(to).CancelWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    private static SwimClient ClientOf(WorkflowHandle workflow) => workflow?.Client ?? throw new ArgumentNullException(nameof(workflow));

    private static RollbackWorkflowRequest RequestOf(WorkflowHandle workflow, string task, string reason) =>
        new() { Namespace = workflow.Namespace, WorkflowId = workflow.Id, TaskId = task, Reason = reason };

    private static RollbackWorkflowRequest WithId(SwimClient client, RollbackWorkflowRequest request)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(request);
        return request.RequestId.Length > 0 ? request : new(request) { RequestId = client.Surroundings.NewKey() };
    }
}
