using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Planning.Claims;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;
using Swim.Node.Hosting;
using Swim.Node.Security.Access;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>The API's workflows: checks and translates, then asks the state core.</summary>
internal sealed partial class WorkflowsService(NodeParts parts) : V1.Workflows.WorkflowsBase
{
    private const int NameBytesMax = 255;
    private const int ProblemsMax = 100;
    private const int WaitMsMax = 30_000;
    private static readonly TimeSpan WatchWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BehindPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly PoolCheck _pools = new(parts);

    public override async Task<SubmitWorkflowResponse> SubmitWorkflow(SubmitWorkflowRequest request, ServerCallContext context)
    {
        var @namespace = NamespaceOf(request.Namespace, context);
        Check("idempotency_key", request.IdempotencyKey);
        var (read, definition, inputBytes) = await CompileAsync(request, context).ConfigureAwait(false);
        var id = request.IdempotencyKey.Length > 0
            ? WorkflowId.FromKey(@namespace, request.IdempotencyKey, definition, inputBytes)
            : WorkflowId.FromRandom(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)), definition, inputBytes);
        var command = new SubmitCommand(id, @namespace, request.IdempotencyKey, definition, inputBytes, ProtoMapping.FromProto(request.Ack))
        {
            By = ApiCall.Of(context)?.ActOn(id),
            LeastLevel = read.MembersLevel,
            Trace = read.Level > 0 || read.Tasks.Any(static task => ToolTrace.Concerns(task.Tool)) ? TraceOf(context.RequestHeaders) : "",
        };
        var reply = await AskAsync<Submitted>(command, Patience, context).ConfigureAwait(false);
        return new SubmitWorkflowResponse
        {
            WorkflowId = reply.Id.ToString(),
            Acked = ProtoMapping.ToProto(reply.Acked),
            Existing = reply.Existing,
            Warnings = { reply.Existing ? [] : _pools.Warnings(read, inputBytes) },
        };
    }

    /// <summary>Checks a submission, and gives its document and input in the form that is stored.</summary>
    public async Task<(WorkflowDefinition Read, byte[] Definition, byte[] Input)> CompileAsync(
        SubmitWorkflowRequest request, ServerCallContext context)
    {
        var consistency = ReadConsistency(request.Consistency);
        using var room = await EnterAsync([request.Document, request.InputJson, .. request.Documents.Values], context)
            .ConfigureAwait(false);
        var input = ReadInput(request.InputJson);
        var inputBytes = input.IsGiven ? CanonicalJson.Write(input.Value) : [];
        var options = new ReaderOptions { Input = input };
        var reading = await _pools.ReadAsync(request.Document, request.Format, request.Documents, options, context.CancellationToken)
            .ConfigureAwait(false);
        if (!reading.TryGet(out var read)) throw Refuse(reading.Errors);
        ApiCall.Of(context)?.RequireTools(GuardedTools.Of(read));
        if (request.Labels.Count > 0) read = WithLabels(read, request.Labels);
        var definition = CanonicalWorkflow.Write(read with { Consistency = consistency ?? read.Consistency });
        if (CanonicalWorkflow.CheckSize(definition, inputBytes) is { } tooLarge)
            throw ApiErrors.Of(StatusCode.ResourceExhausted, tooLarge.Code, tooLarge.ToString());
        return (read, definition, inputBytes);
    }

    /// <summary>Asks the state core; throws a refusal as the API's error.</summary>
    public Task<T> AskAsync<T>(Command command, ServerCallContext context) where T : Reply => AskAsync<T>(command, Patience, context);

    public override async Task<Workflow> GetWorkflow(GetWorkflowRequest request, ServerCallContext context)
    {
        if (request.WaitMs is < 0 or > WaitMsMax) throw ApiErrors.Invalid($"wait_ms {request.WaitMs} is out of range: give 0 to {WaitMsMax}.");
        if (request.PageSize < 0) throw ApiErrors.Invalid($"page_size {request.PageSize} is out of range: give 1 or more, or 0 for all tasks in one answer.");
        // Who reads on has waited already.
        var wait = TimeSpan.FromMilliseconds(request.PageToken.Length == 0 ? request.WaitMs : 0);
        Check("task_id", request.TaskId);
        var command = new GetCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), wait) { Task = request.TaskId };
        if (request.PageSize > 0 || request.PageToken.Length > 0)
            command = command with { Page = TaskPages.RangeOf(request.PageSize, request.PageToken) };
        var shown = await AskAsync<Shown>(command, wait + Patience, context).ConfigureAwait(false);
        var view = shown.View;
        if (request.TaskId.Length > 0 && view.Tasks.Count == 0) throw ApiErrors.Of(StatusCode.NotFound, "TASK_NOT_FOUND", $"The workflow has no task '{request.TaskId}'. 'swim get' shows its tasks.");
        var workflow = ProtoMapping.ToProto(view);
        return command.Page is null ? workflow : TaskPages.PageOf(workflow, request.PageSize, request.PageToken, shown.Page);
    }

    public override async Task<CancelWorkflowResponse> CancelWorkflow(CancelWorkflowRequest request, ServerCallContext context)
    {
        var command = new CancelCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        command = command with { By = ApiCall.Of(context)?.ActOn(command.Id) };
        var reply = await AskAsync<CancelAccepted>(command, Patience, context).ConfigureAwait(false);
        return new CancelWorkflowResponse { State = (V1.WorkflowState)reply.State };
    }

    public override async Task<ExplainWorkflowResponse> ExplainWorkflow(ExplainWorkflowRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        var command = new ExplainCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId);
        return ExplainMapping.ToProto(await AskAsync<Explained>(command, Patience, context).ConfigureAwait(false));
    }

    public override async Task<GetLogsResponse> GetLogs(GetLogsRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        if (request.TaskId.Length == 0) throw ApiErrors.Invalid("task_id is missing: name the task whose log you want.");
        if (request.Attempt < 0 || request.From < 0) throw ApiErrors.Invalid("attempt and from must not be negative.");
        var command = new LogsCommand(
            NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId, request.Attempt, request.From);
        return LogMapping.ToProto(await AskAsync<LogsShown>(command, Patience, context).ConfigureAwait(false), request.From);
    }

    public override async Task<ValidateWorkflowResponse> ValidateWorkflow(ValidateWorkflowRequest request, ServerCallContext context)
    {
        using var room = await EnterAsync([request.Document, .. request.Documents.Values], context).ConfigureAwait(false);
        // What the input will be is not known yet: paths into it are not looked at.
        var options = new ReaderOptions { ErrorsMax = ProblemsMax };
        var reading = await _pools.ReadAsync(request.Document, request.Format, request.Documents, options, context.CancellationToken)
            .ConfigureAwait(false);
        var problems = reading.TryGet(out var definition)
            ? CanonicalWorkflow.CheckSize(CanonicalWorkflow.Write(definition), []) is { } tooLarge ? [tooLarge] : []
            : reading.Errors;
        var response = new ValidateWorkflowResponse { Valid = problems.Count == 0 };
        response.Problems.AddRange(problems.Select(ProtoMapping.ToProto));
        if (response.Valid) (response.Name, response.Tasks, response.Layers) = (definition!.Name, definition.Tasks.Count, definition.Layers);
        if (response.Valid) response.Warnings.AddRange(_pools.Warnings(definition!));
        return response;
    }

    public override async System.Threading.Tasks.Task WatchWorkflow(WatchWorkflowRequest request, IServerStreamWriter<WatchWorkflowResponse> responseStream, ServerCallContext context)
    {
        var (@namespace, id) = (NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        var feed = new WatchFeed(request.ResumeToken);
        using var place = parts.Watches.Enter() ?? throw ApiErrors.Of(StatusCode.ResourceExhausted, "BUSY", $"This node already serves {WatchPlaces.Max} clients that watch workflows. Use another node.", true);
        for (var isOpen = false; ; isOpen = true)
        {
            var wait = isOpen ? WatchWait : TimeSpan.Zero;
            var get = new GetCommand(@namespace, id, wait, feed.Known) { Seen = feed.Seen };
            var reply = await AskAsync<Shown>(get, wait + Patience, context).ConfigureAwait(false);
            if (feed.Next(reply.View) is { } news)
            {
                foreach (var part in request.InParts ? TaskPages.PartsOf(news) : [news]) await responseStream.WriteAsync(part).ConfigureAwait(false);
            }
            // A follower that goes on where nothing is new sees by the headers that it is served; the next event may be far away.
            else if (!isOpen) await context.WriteResponseHeadersAsync([]).ConfigureAwait(false);
            if (feed.HasEnded) return;
            if (feed.IsBehind) await System.Threading.Tasks.Task.Delay(BehindPause, context.CancellationToken).ConfigureAwait(false);
        }
    }

    public override async Task<ListWorkflowsResponse> ListWorkflows(ListWorkflowsRequest request, ServerCallContext context)
    {
        var command = ListMapping.FromProto(request, NamespaceOf(request.Namespace, context));
        return ListMapping.ToProto(await AskAsync<Listed>(command, Patience, context).ConfigureAwait(false), command.Namespace);
    }

    public override async Task<ListMergesResponse> ListMerges(ListMergesRequest request, ServerCallContext context)
    {
        var command = MergeMapping.FromProto(request, NamespaceOf(request.Namespace, context));
        return MergeMapping.ToProto(await AskAsync<Listed>(command, Patience, context).ConfigureAwait(false), command.Namespace);
    }

    private ValueTask<IDisposable> EnterAsync(IEnumerable<string> texts, ServerCallContext context)
    {
        var bytes = ReadingRoom.BytesFor(texts);
        return parts.Reading.WhyNever(bytes) is { } why
            ? throw ApiErrors.Of(StatusCode.ResourceExhausted, Core.Cells.MemoryShares.NotEnough, why)
            : parts.Reading.EnterAsync(bytes, context.CancellationToken);
    }

    private static RunInput ReadInput(string json, string field = "input_json")
    {
        if (json.Length == 0) return new RunInput(false, null);
        return JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).TryGet(out var root, out var error)
            ? new RunInput(true, root.ToJsonNode())
            : throw Refuse([error with { Message = $"{field}: {error.Message}" }]);
    }

    // As W3C Trace Context says: a parent that is malformed is none, and a state that is too long is dropped.
    private static string TraceOf(Metadata headers)
    {
        if (headers.GetValue("traceparent") is not { } parent || !ActivityContext.TryParse(parent, null, out _)) return "";
        var whole = $"{parent} {headers.GetValue("tracestate")}";
        return Encoding.UTF8.GetByteCount(whole) <= SubmitCommand.TraceBytesMax ? whole : parent;
    }

    private static RpcException Refuse(IReadOnlyList<DocumentError> errors)
    {
        var status = errors[0].Code switch
        {
            DocumentErrorCode.Unimplemented => StatusCode.Unimplemented,
            DocumentErrorCode.ResourceExhausted => StatusCode.ResourceExhausted,
            DocumentErrorCode.PermissionDenied => StatusCode.PermissionDenied,
            _ => StatusCode.InvalidArgument,
        };
        return ApiErrors.Of(status, errors[0].Code, string.Join('\n', errors));
    }

    private async Task<T> AskAsync<T>(Command command, TimeSpan patience, ServerCallContext context) where T : Reply
    {
        if (!parts.Membership.IsReady)
            throw ApiErrors.Of(StatusCode.Unavailable, "NOT_READY", "This node has not joined the cluster: no address in --seeds answered. Check --seeds, or use another node.", true);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, parts.Stopping);
        deadline.CancelAfter(patience);
        try
        {
            return await parts.State.AskAsync(command, deadline.Token).ConfigureAwait(false) switch
            {
                T reply => reply,
                Refused { Code: Denial.ForbiddenCode } refused when ApiCall.Of(context) is { } call =>
                    throw call.Deny(Denial.Forbidden(refused.Message)),
                Refused refused => throw ApiErrors.Of(refused),
                _ => throw ApiErrors.Busy(),
            };
        }
        catch (OperationCanceledException) when (parts.Stopping.IsCancellationRequested)
        {
            throw ApiErrors.Of(StatusCode.Unavailable, "STOPPING", "This node is stopping. Use another node.", true);
        }
        catch (OperationCanceledException)
        {
            throw ApiErrors.Of(StatusCode.DeadlineExceeded, "TIMEOUT", "The answer took too long. Try again.", true);
        }
    }

    // The only way to a namespace, so that no method can forget the check.
    public static string NamespaceOf(string text, ServerCallContext context)
    {
        Check("namespace", text);
        var name = text.Length == 0 ? "default" : text;
        ApiCall.Of(context)?.RequireNamespace(name);
        return name;
    }

    private static WorkflowId IdOf(string text) =>
        WorkflowId.TryParse(text, out var id) ? id : throw ApiErrors.Invalid("workflow_id must be the 32 hexadecimal digits that the submission returned.");

    public static void Check(string field, string text)
    {
        if (Encoding.UTF8.GetByteCount(text) > NameBytesMax || text.Any(char.IsControl))
            throw ApiErrors.Invalid($"{field} must have at most {NameBytesMax} bytes and no control characters.");
    }

    // Null leaves it to the document.
    private static WorkflowConsistency? ReadConsistency(string consistency) => consistency switch
    {
        "" => null,
        "any" => WorkflowConsistency.Any,
        "majority" => WorkflowConsistency.Majority,
        "quorum" => throw ApiErrors.Of(StatusCode.Unimplemented, "UNIMPLEMENTED", "consistency 'quorum' is not supported by this version: use any or majority."),
        _ => throw ApiErrors.Invalid($"'{consistency}' is not a consistency: use any or majority."),
    };
}
