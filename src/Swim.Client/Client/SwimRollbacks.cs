using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>Provides extension methods that manually start, waive or skip the compensation of a workflow.</summary>
/// <remarks>The client's automatic retries don't apply an operation twice. See docs/guide/sagas.md.</remarks>
public static class SwimRollbacks
{
    /// <summary>Starts a rollback, which runs a workflow's compensations, even if the workflow succeeded.</summary>
    /// <remarks>
    /// If <c>RequestId</c> is empty, the client generates one so that its automatic retries take effect only once. Set <c>RequestId</c> if
    /// your own code might repeat the call.
    /// </remarks>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="request">
    /// The workflow ID and an optional reason. To roll back only one element of a loop that has <c>rollback: each</c>, set <c>TaskId</c> to
    /// a task in that element.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The tasks whose compensations are now pending.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist or defines no compensation, the task isn't in an element that can be rolled back separately, the access
    /// token lacks the grants for the workflow's tasks, or the cluster is unavailable.
    /// </exception>
    public static Task<RollbackWorkflowResponse> RollbackAsync(
        this SwimClient client, RollbackWorkflowRequest request, CancellationToken cancel = default)
    {
        request = WithRequestId(client, request);
        return client.Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).RollbackWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>
    /// Records that you have manually reversed or accepted a task's effects, so that its compensation counts as successful.
    /// </summary>
    /// <remarks>
    /// If <c>RequestId</c> is empty, the client generates one so that its automatic retries take effect only once. Set <c>RequestId</c> if
    /// your own code might repeat the call.
    /// </remarks>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="request">The workflow ID, the task ID and an optional reason.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The tasks whose compensations were waived.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, the task has no outstanding compensation, or the cluster is unavailable.
    /// </exception>
    public static Task<RollbackWorkflowResponse> WaiveAsync(
        this SwimClient client, RollbackWorkflowRequest request, CancellationToken cancel = default)
    {
        request = WithRequestId(client, request);
        return client.Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).WaiveEffectsAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Starts a rollback, which runs the workflow's compensations, even if the workflow succeeded.</summary>
    /// <param name="workflow">The handle to the workflow.</param>
    /// <param name="reason">An optional reason to record in the workflow's history, up to 1 KiB.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The tasks whose compensations are now pending.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist or defines no compensation, the access token lacks the grants for the workflow's tasks, or the cluster is
    /// unavailable.
    /// </exception>
    public static Task<RollbackWorkflowResponse> RollbackAsync(
        this WorkflowHandle workflow, string reason = "", CancellationToken cancel = default) =>
        RollbackAsync(ClientOf(workflow), RequestOf(workflow, "", reason), cancel);

    /// <summary>
    /// Records that you have manually reversed or accepted a task's effects, so that its compensation counts as successful.
    /// </summary>
    /// <param name="workflow">The handle to the workflow.</param>
    /// <param name="task">The task to waive, a task that encloses it, or the idempotency key of one effect.</param>
    /// <param name="reason">An optional reason to record in the workflow's history, up to 1 KiB.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The tasks whose compensations were waived.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, the task has no outstanding compensation, or the cluster is unavailable.
    /// </exception>
    public static Task<RollbackWorkflowResponse> WaiveAsync(
        this WorkflowHandle workflow, string task, string reason = "", CancellationToken cancel = default) =>
        WaiveAsync(ClientOf(workflow), RequestOf(workflow, task, reason), cancel);

    /// <summary>Requests cancellation of the workflow without starting its compensations.</summary>
    /// <remarks>If an individual loop element is already rolling back, that rollback continues.</remarks>
    /// <param name="workflow">The handle to the workflow.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that contains the replication level that the change reached.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist or has already started its rollback, or the cluster is unavailable.
    /// </exception>
    public static Task<OperationResponse> CancelKeepingEffectsAsync(this WorkflowHandle workflow, CancellationToken cancel = default)
    {
        var client = ClientOf(workflow);
        client.Transactions.Reject("cancel a workflow");
        var request = new CancelWorkflowRequest { Namespace = workflow.Namespace, WorkflowId = workflow.Id };
        return client.Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).CancelKeepingEffectsAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Terminates a run of a workflow method and its child workflows, even if the run is blocked.</summary>
    /// <remarks>No more of the method's code runs, including <c>finally</c> blocks. See docs/guide/workflow-cancellation.md.</remarks>
    /// <param name="workflow">The handle to the workflow.</param>
    /// <param name="keepEffects"><see langword="true"/> to skip the registered compensations; <see langword="false"/> to run them.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A task that completes when the cancellation request is stored.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist or isn't a workflow method, <paramref name="keepEffects"/> is <see langword="true"/> and the rollback has
    /// already started, or the cluster is unavailable.
    /// </exception>
    public static Task ForceCancelAsync(this WorkflowHandle workflow, bool keepEffects = false, CancellationToken cancel = default)
    {
        var caller = ClientOf(workflow).Caller;
        workflow.Client.Transactions.Reject("cancel a workflow");
        var request = new CancelWorkflowRequest { Namespace = workflow.Namespace, WorkflowId = workflow.Id, Force = true };
        return keepEffects
            ? caller.CallAsync((invoker, call) => new V1.Workflows.WorkflowsClient(invoker).CancelKeepingEffectsAsync(request, call),
                TimeSpan.Zero, cancel)
            : caller.CallAsync(
                (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).CancelWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    private static SwimClient ClientOf(WorkflowHandle workflow) => workflow?.Client ?? throw new ArgumentNullException(nameof(workflow));

    private static RollbackWorkflowRequest RequestOf(WorkflowHandle workflow, string task, string reason) =>
        new() { Namespace = workflow.Namespace, WorkflowId = workflow.Id, TaskId = task, Reason = reason };

    private static RollbackWorkflowRequest WithRequestId(SwimClient client, RollbackWorkflowRequest request)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(request);
        client.Transactions.Reject("run or waive compensations");
        return request.RequestId.Length > 0 ? request : new(request) { RequestId = client.Environment.NewKey() };
    }
}
