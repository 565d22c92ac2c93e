using Swim.Client.Signals;
using Swim.V1;

namespace Swim.Client;

/// <content>Contains the methods that manage and inspect existing workflows.</content>
public sealed partial class SwimClient
{
    internal SignalSender Signals => field ??= new(_caller, _options, Environment.NewKey);

    /// <summary>Sends a signal to a workflow. The signal is kept until the workflow waits for it.</summary>
    /// <remarks>
    /// If <c>EventId</c> is empty, the client generates one so that its automatic retries don't send duplicates. Set <c>EventId</c> if your
    /// own code might repeat the call. If a workflow method has continued as a new run, that run gets the signal. See
    /// docs/guide/signals.md.
    /// </remarks>
    /// <param name="request">The workflow ID, the signal name and an optional JSON payload of up to 32 KiB.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The signal's event ID, and whether the signal was a duplicate.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist or has finished, none of its tasks can wait for this signal, or the cluster is unavailable.
    /// </exception>
    public Task<SignalWorkflowResponse> SignalAsync(SignalWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("send a signal");
        return Signals.SendAsync(request, cancel);
    }

    /// <summary>Discards a signal that a workflow method hasn't received. If the signal was blocking the run, the run continues.</summary>
    /// <param name="request">
    /// The workflow ID, and the signal's name and event ID. <see cref="GetStatusAsync"/> lists the unreceived signals.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>An empty response.</returns>
    /// <exception cref="SwimException">
    /// The signal doesn't exist or was already received, the workflow method has finished, or the cluster is unavailable.
    /// </exception>
    public Task<DiscardSignalResponse> DiscardSignalAsync(DiscardSignalRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("discard a signal");
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).DiscardSignalAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Retries a failed job, or the failed tasks of a workflow and its child workflows.</summary>
    /// <remarks>
    /// The tasks keep their idempotency keys unless you set <c>NewKey</c>. If <c>RequestId</c> is empty, the client generates one so that
    /// its automatic retries take effect only once. Set <c>RequestId</c> if your own code might repeat the call.
    /// </remarks>
    /// <param name="request">The workflow ID and, optionally, the task to retry.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The tasks that will run again, and any warnings.</returns>
    /// <exception cref="SwimException">
    /// The workflow or task doesn't exist, nothing has failed, the specified task hasn't finished, the workflow is being cancelled, or the
    /// cluster is unavailable.
    /// </exception>
    public Task<RetryWorkflowResponse> RetryAsync(RetryWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("retry a job or workflow");
        if (request.RequestId.Length == 0) request = new(request) { RequestId = Environment.NewKey() };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).RetryWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>
    /// Pauses a workflow and its child workflows, so that no new tasks start. Running tasks, waits and timeouts continue.
    /// </summary>
    /// <param name="request">The workflow ID, and an optional reason to record in its history.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that contains the replication level that the change reached.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist or has finished, or the cluster is unavailable.</exception>
    public Task<OperationResponse> PauseAsync(PauseWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("pause a workflow");
        if (request.RequestId.Length == 0) request = new(request) { RequestId = Environment.NewKey() };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).PauseWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Resumes a paused workflow. This method doesn't undo a cancellation.</summary>
    /// <param name="request">The workflow ID, and an optional reason to record in its history.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that contains the replication level that the change reached.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public Task<OperationResponse> ResumeAsync(PauseWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("resume a workflow");
        if (request.RequestId.Length == 0) request = new(request) { RequestId = Environment.NewKey() };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ResumeWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Permanently deletes a finished job or workflow, including its child workflows.</summary>
    /// <param name="request">The ID and namespace of the workflow.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that contains the replication level that the change reached.</returns>
    /// <exception cref="SwimException">The workflow hasn't finished or is a child workflow, or the cluster is unavailable.</exception>
    public Task<OperationResponse> DeleteAsync(DeleteWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("delete a job or workflow");
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).DeleteWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Gets one page of the history of a workflow and its child workflows, oldest entry first.</summary>
    /// <param name="request">The workflow ID, an optional task filter and the paging options.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A page of history entries. If <c>NextPageToken</c> isn't empty, pass it as <c>PageToken</c> to get the next page.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public Task<GetHistoryResponse> HistoryAsync(GetHistoryRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).GetHistoryAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Gets one page of the steps in a run of a workflow method, in order.</summary>
    /// <param name="request">The workflow ID, optional filters and the paging options.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A page of steps. If <c>Next</c> isn't 0, pass it as <c>From</c> to get the next page.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist or isn't a workflow method, or the cluster is unavailable.</exception>
    public Task<ListStepsResponse> ListStepsAsync(ListStepsRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ListStepsAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Gets the status of a run of a workflow method.</summary>
    /// <param name="request">The ID and namespace of the run.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>
    /// The custom status that the method published, the steps that it is waiting for, its unreceived signals and, if the run is blocked,
    /// the reason.
    /// </returns>
    /// <exception cref="SwimException">The workflow doesn't exist or isn't a workflow method, or the cluster is unavailable.</exception>
    public Task<GetWorkflowStatusResponse> GetStatusAsync(GetWorkflowStatusRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).GetWorkflowStatusAsync(request, call), TimeSpan.Zero, cancel);
    }
}
