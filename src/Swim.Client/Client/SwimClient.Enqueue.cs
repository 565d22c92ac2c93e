using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client;

/// <content>Enqueues jobs whose handler is known only by name.</content>
public sealed partial class SwimClient
{
    /// <summary>
    /// Calls <c>EnqueueJob</c>. The request gets a job key and, if it needs one, a call ID before the first try, so that failing over to
    /// another node can't create a second job.
    /// </summary>
    internal async Task<SubmitWorkflowResponse> EnqueueByNameAsync(EnqueueJobRequest job, CancellationToken cancel)
    {
        Transactions.Reject("enqueue a job by name");
        var request = job.Clone();
        if (request.Key.Length > 0 || request.IfKeyExists > IfKeyExists.Once)
            (request.CallId, request.CallIsNew) = (CallIds.Generate(Environment), true);
        else (request.Key, request.KeyIsGenerated) = (Environment.NewKeyIn(request.Namespace), true);
        var enqueued = await CallIds.SendInOrderAsync(SendOnceAsync, offered => (request.CallId, request.CallIsNew) = (offered, false))
            .ConfigureAwait(false);
        enqueued.Existing &= !request.KeyIsGenerated;
        return enqueued;

        Task<SubmitWorkflowResponse> SendOnceAsync() => _caller.CallAsync(
            (invoker, options) => new V1.Workflows.WorkflowsClient(invoker).EnqueueJobAsync(request, options), TimeSpan.Zero, cancel);
    }
}
