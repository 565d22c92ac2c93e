using System.Globalization;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Serves <c>SubmitWorkflows</c>. Each entry becomes a call of its own with the caller's rights, so it has its own checks, its own lines in
/// the audit trail and its own answer.
/// </summary>
internal sealed class BatchSubmission(IApiNode node, WorkflowsService service, ServerCallContext context)
{
    public const int EntriesMax = 1_000;

    // A stock client takes answers of 4 MiB.
    private const int TextBytesMax = 1 << 20;
    private const int ShortLength = 200;

    private readonly ApiCall? _caller = ApiCall.Of(context);

    public async Task<SubmitWorkflowsResponse> SubmitAsync(SubmitWorkflowsRequest request)
    {
        if (request.Entries.Count > EntriesMax)
            throw ApiErrors.Invalid($"The call has {request.Entries.Count} entries; the limit is {EntriesMax}. Split it.");
        var trace = HttpCall.TraceOf(context);
        var begun = new List<Task<BatchAnswer>>(request.Entries.Count);
        foreach (var entry in request.Entries)
        {
            begun.Add(AnswerAsync(entry, entry.Traceparent.Length > 0 ? (entry.Traceparent, entry.Tracestate) : trace));
            if (begun.Count >= node.BatchConcurrency) await begun[^node.BatchConcurrency].ConfigureAwait(false);
        }

        var answers = await Task.WhenAll(begun).ConfigureAwait(false);
        var bytes = 0L;
        foreach (var answer in answers)
        {
            bytes += answer.CalculateSize();
            if (bytes > TextBytesMax) Shorten(answer);
        }

        return new SubmitWorkflowsResponse { Answers = { answers } };
    }

    private static void Shorten(BatchAnswer answer)
    {
        answer.Submitted?.Warnings.Clear();
        if (answer.Error is { } error) error.Message = string.Concat(error.Message.EnumerateRunes().Take(ShortLength));
    }

    private async Task<BatchAnswer> AnswerAsync(BatchEntry entry, (string Parent, string State) trace)
    {
        var http = new DefaultHttpContext { RequestAborted = context.CancellationToken };
        http.Request.Headers.TraceParent = trace.Parent;
        http.Request.Headers.TraceState = trace.State;
        if (_caller is null) return await ServeAsync(entry, http).ConfigureAwait(false);
        if (node.Gate!.Spend(_caller) is { } limited) return AnswerOf(limited.ToException());
        http.Connection.RemoteIpAddress = _caller.Http.Connection.RemoteIpAddress;
        BatchAnswer? answer = null;
        var rule = _caller.Rule with { Name = nameof(WorkflowsService.SubmitWorkflow) };
        await node.Gate.InvokeForAsync(_caller, http, rule, async _ => answer = await ServeAsync(entry, http).ConfigureAwait(false))
            .ConfigureAwait(false);
        return answer ?? AnswerOf(http.Features.GetRequiredFeature<ApiCall>().Denied!.ToException());
    }

    private async Task<BatchAnswer> ServeAsync(BatchEntry entry, HttpContext http)
    {
        try
        {
            var request = entry.Request ?? throw ApiErrors.Invalid("The entry has no request.");
            if (request.WaitMs != 0) throw ApiErrors.Invalid("wait_ms must be 0 in a batch: wait with GetWorkflow.");
            var submitted = await service.SubmitWorkflow(request, new HttpCall(http, http.RequestAborted)).ConfigureAwait(false);
            return new BatchAnswer { Submitted = submitted };
        }
        catch (RpcException refusal)
        {
            // The audit trail reads it there.
            http.Response.Headers.GrpcStatus = ((int)refusal.StatusCode).ToString(CultureInfo.InvariantCulture);
            return AnswerOf(refusal);
        }
    }

    private BatchAnswer AnswerOf(RpcException refusal)
    {
        var error = Error.Parser.ParseFrom(refusal.Trailers.GetValueBytes(ApiErrors.Trailer));
        if (context is HttpCall { NamesSettings: true }) error.Message = SettingNames.InPlaceOfFlags(error.Message);
        return new BatchAnswer { Error = error, Status = (int)refusal.StatusCode };
    }
}
