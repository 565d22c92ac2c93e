using Grpc.Core;
using Swim.Node.Api.Local;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Api;

/// <summary>
/// Serves <c>SubmitWorkflows</c>. Each entry becomes a call of its own with the caller's rights, so it has its own checks, its own lines in
/// the audit trail and its own answer.
/// </summary>
internal sealed class BatchSubmission(IApiNode node, ServerCallContext context)
{
    public const int EntriesMax = 1_000;

    // A stock client takes answers of 4 MiB.
    private const int TextBytesMax = 1 << 20;
    private const int ShortLength = 200;

    private readonly Workflows.WorkflowsClient _own = new(new LocalInvoker(node, context.CancellationToken)
    {
        Visitor = ApiCall.Of(context),
        IsInApplication = context is HttpCall { NamesSettings: true },
    });

    public async Task<SubmitWorkflowsResponse> SubmitAsync(SubmitWorkflowsRequest request)
    {
        if (request.Entries.Count > EntriesMax)
            throw ApiErrors.Invalid($"The call has {request.Entries.Count} entries; the limit is {EntriesMax}. Split it.");
        var trace = HttpCall.TraceOf(context);
        var begun = new List<Task<BatchAnswer>>(request.Entries.Count);
        foreach (var entry in request.Entries)
        {
            begun.Add(AnswerAsync(entry, entry.Traceparent.Length > 0 ? (entry.Traceparent, entry.Tracestate) : trace));
            if (node.IsSimulated) await begun[^1].ConfigureAwait(false);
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
        try
        {
            var request = entry.Request ?? throw ApiErrors.Invalid("The entry has no request.");
            if (request.WaitMs != 0) throw ApiErrors.Invalid("wait_ms must be 0 in a batch: wait with GetWorkflow.");
            if (ApiCall.Of(context) is { } caller) node.Gate!.Spend(caller);
            var headers = new Metadata { { "traceparent", trace.Parent }, { "tracestate", trace.State } };
            using var call = _own.SubmitWorkflowAsync(request, headers);
            return new BatchAnswer { Submitted = await call.ConfigureAwait(false) };
        }
        catch (RpcException refusal)
        {
            var error = refusal.Trailers.GetValueBytes(ApiErrors.Trailer) is { } told
                ? Error.Parser.ParseFrom(told)
                : new Error { Code = Client.CallFailure.NameOf(refusal.StatusCode), Message = refusal.Status.Detail };
            return new BatchAnswer { Error = error, Status = (int)refusal.StatusCode };
        }
    }
}
