using System.Text.RegularExpressions;
using Grpc.Core;
using Swim.Client;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Stores the job of one <c>EnqueueJob</c> call as an ordinary submission. As in the C# client, a job key that the same handler already
/// holds returns that job, even if the arguments or options differ.
/// </summary>
internal sealed partial class JobSubmission(WorkflowsService service, WorkflowCompiler compiler, ServerCallContext context)
{
    public async Task<SubmitWorkflowResponse> SubmitAsync(EnqueueJobRequest request, long nowMs)
    {
        Submission job;
        using (await compiler.ReserveIfLargeAsync([request.ArgumentsJson], context.CancellationToken).ConfigureAwait(false))
            job = JobRequestReader.Read(request, nowMs);
        try
        {
            return await service.SubmitWorkflow(job.Request, context).ConfigureAwait(false);
        }
        catch (RpcException rejection)
            when (job.HasBusinessKey && ApiErrors.ErrorOf(rejection) is { Code: SwimErrorCodes.KeyTaken, HasHolder: true } keyTaken)
        {
            return await FindHolderAsync(job, keyTaken).ConfigureAwait(false);
        }
        catch (RpcException rejection) when (WithoutPositions(rejection) is { } reworded)
        {
            throw reworded;
        }
    }

    /// <summary>Removes the positions in a job's document, which the caller has never seen. Returns null if the error has none.</summary>
    public static RpcException? WithoutPositions(RpcException rejection)
    {
        if (ApiErrors.ErrorOf(rejection) is not { } error || !DocumentPosition().IsMatch(error.Message)) return null;
        error.Message = DocumentPosition().Replace(error.Message, "");
        return ApiErrors.Of(rejection.StatusCode, error);
    }

    private async Task<SubmitWorkflowResponse> FindHolderAsync(Submission job, Error keyTaken)
    {
        var run = await GetUnlessDeletedAsync(job.Request.Namespace, keyTaken.Holder).ConfigureAwait(false);
        if (!job.IsSameWorkAs(run))
        {
            keyTaken.Message = Submission.CreateKeyTakenError(job.Request.IdempotencyKey, job.Name, run, inner: null).Message;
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

    [GeneratedRegex(@"^line \d+, column \d+ \(\$.*?\): ", RegexOptions.Multiline)]
    private static partial Regex DocumentPosition();
}
