using Grpc.Core;
using Swim.Client;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Decides whether a job whose key is taken already exists. It does if the key belongs to a job of the same handler, even if that job has
/// other arguments or options, or was enqueued by an earlier release.
/// </summary>
internal sealed class JobKeyHolder(WorkflowsService service, ServerCallContext context)
{
    /// <summary>Returns the response that names the existing job, or throws if the key belongs to different work.</summary>
    public async Task<SubmitWorkflowResponse> FindAsync(EnqueueJobRequest job, Error keyTaken)
    {
        // A deleted run has no name left to compare, and counts as the same work.
        var run = await GetUnlessDeletedAsync(job.Namespace, keyTaken.Holder).ConfigureAwait(false);
        if (run is not null && run.Name != job.Handler && !job.Aliases.Contains(run.Name))
        {
            keyTaken.Message = Submission.CreateKeyTakenError(job.Key, job.Handler, run, inner: null).Message;
            throw ApiErrors.Of(StatusCode.AlreadyExists, keyTaken);
        }

        ApiCall.Of(context)?.ActOn(keyTaken.Holder);
        return new SubmitWorkflowResponse
        {
            WorkflowId = keyTaken.Holder,
            Existing = true,
            Acked = run?.Durable ?? AckLevel.K,
            KeyUnconfirmed = keyTaken.KeyUnconfirmed,
        };
    }

    private async Task<Workflow?> GetUnlessDeletedAsync(string @namespace, string id)
    {
        try
        {
            var request = new GetWorkflowRequest { Namespace = @namespace, WorkflowId = id, PageSize = 1 };
            return await service.GetWorkflow(request, context).ConfigureAwait(false);
        }
        catch (RpcException deleted) when (ApiErrors.CodeOf(deleted) == SwimErrorCodes.Collected)
        {
            return null;
        }
    }
}
