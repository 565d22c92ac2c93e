using System.Diagnostics;
using System.Text;
using Grpc.Core;
using Swim.Client;
using Swim.Client.Enqueueing;
using Swim.Client.Keys;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Hosting;
using Swim.Node.Http;
using Swim.Node.Observability;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;
using static Swim.Node.Serving.RequestText;

namespace Swim.Node.Grpc;

/// <summary>
/// Implements the <c>Workflows</c> gRPC service. Each method validates the request, converts it to a command, sends the command to the
/// state core, and converts the reply. HTTP requests and in-process calls use the same methods.
/// </summary>
[BindServiceMethod(typeof(CountingBinder), nameof(CountingBinder.Bind))]
internal sealed class WorkflowsService(IApiNode node) : V1.Workflows.WorkflowsBase
{
    private const int WaitMsMax = 30_000;
    private static readonly TimeSpan WatchWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LaggingOwnerDelay = TimeSpan.FromMilliseconds(100);

    private readonly CoreCalls _core = new(node);
    private readonly WorkflowCompiler _compiler = new(node);

    private ChainCalls Chains => field ??= new(node, _core);

    private JobCompiler Jobs => field ??= new(node, _compiler);

    public override Task<SubmitWorkflowResponse> SubmitWorkflow(SubmitWorkflowRequest request, ServerCallContext context) =>
        request.WaitMs == 0 ? SubmitAsync(request, context) : SubmitAndWaitAsync(request, context);

    private async Task<SubmitWorkflowResponse> SubmitAndWaitAsync(ISubmitRequest request, ServerCallContext context)
    {
        var response = await SubmitAsync(request, context).ConfigureAwait(false);
        var id = IdOf(response.WorkflowId);
        // The wait may be long, and must not keep other large requests out, so release the request's memory. It is safe to clear the
        // request, because a request that came over the network belongs to this call alone.
        if (HttpCall.FeatureOf<TransferMonitor>(context) is { } transfer)
        {
            (request as EnqueueJobRequest)?.ArgumentsJson = "";
            if (request is SubmitWorkflowRequest submit)
            {
                (submit.Document, submit.InputJson) = ("", "");
                submit.Documents.Clear();
            }

            transfer.Release();
        }

        response.Ended =
            await WaitForResultAsync(NamespaceOf(request.Namespace, context), id, request.WaitMs, context).ConfigureAwait(false);
        return response;
    }

    private async Task<SubmitWorkflowResponse> SubmitAsync(ISubmitRequest request, ServerCallContext context)
    {
        var @namespace = NamespaceOf(request.Namespace, context);
        var job = request as EnqueueJobRequest;
        if (job is not null) JobRequestReader.Validate(job, node.NowMs);
        Check(job is null ? "idempotency_key" : "key", request.IdempotencyKey);
        CheckWait(request.WaitMs);
        var options = JobMapping.OptionsOf(request, ApiCall.Of(context));
        var aliases = JobMapping.AliasesOf(request.Aliases);
        var compiled = job is null
            ? _compiler.CompileSharedAsync((SubmitWorkflowRequest)request, context)
            : Jobs.CompileAsync(job, context);
        var workflow = await compiled.ConfigureAwait(false);
        var (document, definition, inputBytes) = workflow;
        options = workflow.Complete(options);
        var placementKey = request.IdempotencyKey.Length > 0 ? request.IdempotencyKey : node.NewKeyIn(@namespace);
        var id = workflow.IdAt(WorkflowId.PlaceOf(@namespace, placementKey));
        var command = new SubmitCommand(id, @namespace, request.IdempotencyKey, definition, inputBytes, ProtoMapping.FromProto(request.Ack))
        {
            Options = options,
            IsNewCall = request.CallIsNew || IsNewCallWithoutId(request),
            Aliases = job is { HasKeyRule: false } ? [] : aliases,
            EnqueuedBy = JobMapping.OriginOf(request),
            Trace = document.UsesTrace || NodeSpans.HasListeners ? TraceOf(job, context) : "",
        };
        var stored = options is { IsReusable: true } && request.CallId.Length == 0
            ? StoreWithNewCallIdAsync(command, options, context)
            : StoreAsync(command, context);
        Submitted reply;
        try
        {
            reply = await stored.ConfigureAwait(false);
        }
        catch (RpcException rejection) when (job is { Key.Length: > 0, HasKeyRule: false }
            && ApiErrors.ErrorOf(rejection) is { Code: SwimErrorCodes.KeyTaken, HasHolder: true } keyTaken)
        {
            return await new JobKeyHolder(this, context).FindAsync(job, keyTaken).ConfigureAwait(false);
        }

        // With the Replace policy, the reply has a different content hash if a newer call with the same key has already won.
        var wasSuperseded = options?.Policy == KeyPolicy.Replace && reply.Id.Content != id.Content;

        // A job's due time has already been validated, so its input can't cause a warning.
        var input = job is null ? inputBytes : [];
        return new SubmitWorkflowResponse
        {
            WorkflowId = reply.Id.ToString(),
            Acked = ProtoMapping.ToProto(reply.Acked),
            Existing = reply.Existing,
            KeyUnconfirmed = reply.IsKeyUnconfirmed,
            SuggestedKey = request.SuggestKey ? node.NewKeyIn(@namespace) : "",
            Warnings =
            {
                reply.Existing ? [] : wasSuperseded ? [CallIds.OvertakenWarning] : _compiler.Warnings(document, input, context),
            },
        };
    }

    // Such a call can reuse the key of a cancelled job. It doesn't matter for a generated key, whose command is then shorter.
    private static bool IsNewCallWithoutId(ISubmitRequest request) => request is { CallId: "", IdempotencyKey.Length: > 0 }
        && (request.KeyIsCustom || !GeneratedKeyFormat.Matches(request.IdempotencyKey));

    private Task<Submitted> StoreWithNewCallIdAsync(SubmitCommand command, SubmissionOptions options, ServerCallContext context) =>
        CallIdGenerator.SendWithNewIdAsync(
            node, (call, isNew) => StoreAsync(command with { Options = options with { Call = call }, IsNewCall = isNew }, context));

    private Task<Submitted> StoreAsync(SubmitCommand command, ServerCallContext context)
    {
        if (command.Options?.AdjustId(command.Id) is { } placed && placed != command.Id) command = command with { Id = placed };
        if (ApiCall.Of(context)?.ActOn(command.Id) is { } principal) command = command with { By = principal };
        return _core.SendAsync<Submitted>(command, context);
    }

    public override Task<SubmitWorkflowsResponse> SubmitWorkflows(SubmitWorkflowsRequest request, ServerCallContext context) =>
        new BatchSubmission(node, this, context).SubmitAsync(request);

    public override Task<SubmitWorkflowResponse> EnqueueJob(EnqueueJobRequest request, ServerCallContext context) =>
        request.WaitMs == 0 ? SubmitAsync(request, context) : SubmitAndWaitAsync(request, context);

    public override Task<SubmitWorkflowsResponse> EnqueueJobs(EnqueueJobsRequest request, ServerCallContext context) =>
        new BatchSubmission(node, this, context).EnqueueAsync(request);

    public override async Task<Workflow> GetWorkflow(GetWorkflowRequest request, ServerCallContext context)
    {
        CheckWait(request.WaitMs);
        if (request.PageSize < 0)
            throw ApiErrors.Invalid($"page_size {request.PageSize} is out of range: give 1 or more, or 0 for all tasks in one answer.");
        // Only the request for the first page waits.
        var wait = TimeSpan.FromMilliseconds(request.PageToken.Length == 0 ? request.WaitMs : 0);
        Check("task_id", request.TaskId);
        var command = new GetCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), wait)
        {
            Task = request.TaskId,
            Page = request.PageSize > 0 || request.PageToken.Length > 0 ? TaskPages.RangeOf(request.PageSize, request.PageToken) : null,
            FollowsChain = request.FollowChain || request.WaitMs > 0,
            OmitsOutputs = request.OmitOutputs,
        };
        var shown = await Chains.GetAsync(command, context).ConfigureAwait(false);
        var view = shown.View;
        if (request.TaskId.Length > 0 && view.Tasks.Count == 0)
            throw ApiErrors.Of(
                StatusCode.NotFound, "TASK_NOT_FOUND", $"The workflow has no task '{request.TaskId}'. 'swim get' shows its tasks.");
        var workflow = ProtoMapping.ToProto(view);
        return command.Page is null ? workflow : TaskPages.PageOf(workflow, request.PageSize, request.PageToken, shown.Page);
    }

    public override async Task<CancelWorkflowResponse> CancelWorkflow(CancelWorkflowRequest request, ServerCallContext context)
    {
        var command = new CancelCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        if (request.Force) await OperateAsync(new ForceCancelCommand(command.Namespace, command.Id), "", "", context).ConfigureAwait(false);
        command = command with { By = ApiCall.Of(context)?.ActOn(command.Id) };
        var reply = await Chains.SendAsync<CancelAccepted>(command, context).ConfigureAwait(false);
        return new CancelWorkflowResponse { State = (V1.WorkflowState)reply.State };
    }

    public override async Task<CancelByKeyResponse> CancelByKey(CancelByKeyRequest request, ServerCallContext context)
    {
        var space = NamespaceOf(request.Namespace, context);
        Check("key", request.Key);
        if (request.Key.Length == 0) throw ApiErrors.Invalid("key is missing: give the idempotency key of the submissions.");

        // A key can contain personal data, and an erasure doesn't rewrite the audit trail.
        var keyHash = System.Security.Cryptography.SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(request.Key));
        var principal = ApiCall.Of(context)?.ActOn($"key sha256:{Convert.ToHexStringLower(keyHash)}");
        var pending = request.CallId.Length > 0
            ? SendCancelAsync(JobMapping.CallOf(request.CallId), request.CallIsNew)
            : CallIdGenerator.SendWithNewIdAsync(node, SendCancelAsync);
        var result = await pending.ConfigureAwait(false);
        return new CancelByKeyResponse { WorkflowIds = { result.Tasks }, Acked = ProtoMapping.ToProto(result.Acked) };

        Task<Operated> SendCancelAsync(CallId call, bool isNew) =>
            _core.SendAsync<Operated>(new CancelKeyCommand(space, request.Key, call) { IsNewCall = isNew, By = principal }, context);
    }

    public override async Task<RescheduleWorkflowResponse> RescheduleWorkflow(RescheduleWorkflowRequest request, ServerCallContext context)
    {
        if (request.AtUnixMs > node.NowMs + WorkflowLimits.WaitMax.TotalMilliseconds)
            throw ApiErrors.Invalid(
                $"at_unix_ms {request.AtUnixMs} is more than {WorkflowLimits.WaitMax.Days} days ahead. Give milliseconds since 1970.");
        var command =
            new RescheduleCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), Math.Max(0, request.AtUnixMs));
        var result = await OperateAsync(command, request.RequestId, request.Reason, context).ConfigureAwait(false);
        return new RescheduleWorkflowResponse { Moved = result.Count > 0, Acked = ProtoMapping.ToProto(result.Acked) };
    }

    public override async Task<ExplainWorkflowResponse> ExplainWorkflow(ExplainWorkflowRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        var command = new ExplainCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId);
        var explained = await _core.SendAsync<Explained>(command, context).ConfigureAwait(false);
        return TenantFilter.Apply(ExplainMapping.ToProto(explained), context);
    }

    public override async Task<GetWorkflowStatusResponse> GetWorkflowStatus(GetWorkflowStatusRequest request, ServerCallContext context)
    {
        var command = new RunStatusCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        command = command with { FollowsChain = request.FollowChain };
        return JournalMapping.ToProto(await Chains.SendAsync<RunStatus>(command, context).ConfigureAwait(false));
    }

    public override async Task<ListStepsResponse> ListSteps(ListStepsRequest request, ServerCallContext context)
    {
        var command = StepMapping.FromProto(request, NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        return StepMapping.ToProto(await _core.SendAsync<StepPage>(command, context).ConfigureAwait(false), request);
    }

    public override async Task<GetLogsResponse> GetLogs(GetLogsRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        if (request.TaskId.Length == 0) throw ApiErrors.Invalid("task_id is missing: name the task whose log you want.");
        if (request.Attempt < 0 || request.From < 0) throw ApiErrors.Invalid("attempt and from must not be negative.");
        var command = new LogsCommand(
            NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId, request.Attempt, request.From);
        return LogMapping.ToProto(await _core.SendAsync<LogsShown>(command, context).ConfigureAwait(false), request.From);
    }

    public override async Task<FindWorkflowResponse> FindWorkflow(FindWorkflowRequest request, ServerCallContext context)
    {
        var space = NamespaceOf(request.Namespace, context);
        Check("key", request.Key);
        if (request.Key.Length == 0) throw ApiErrors.Invalid("key is missing: give the idempotency key of the submission.");
        var found = await _core.SendAsync<Found>(new FindCommand(space, request.Key), context).ConfigureAwait(false);
        return new FindWorkflowResponse { WorkflowId = found.Id.ToString() };
    }

    public override async Task<GetInputResponse> GetInput(GetInputRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        if (request.Attempt < 0) throw ApiErrors.Invalid("attempt must not be negative.");
        if (request.Attempt > 0 && request.TaskId.Length == 0) throw ApiErrors.Invalid("attempt needs task_id: name the task.");
        var command = new InputCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId, request.Attempt);
        var shown = await _core.SendAsync<InputShown>(command, context).ConfigureAwait(false);
        var headers = JobMapping.HeadersOf(shown.Headers);

        // No caller has set this mark, and only workers need it.
        headers.Remove(ReportHeaders.Descendant);
        return new GetInputResponse
        {
            InputJson = Encoding.UTF8.GetString(shown.Input.Span),
            DocumentJson = Encoding.UTF8.GetString(shown.Definition.Span),
            ArgumentsJson = Encoding.UTF8.GetString(shown.Arguments.Span),
            Attempt = shown.Attempt,
            CheckpointJson = Encoding.UTF8.GetString(shown.Checkpoint.Span),
            Headers = { headers },
        };
    }

    public override async Task<ValidateWorkflowResponse> ValidateWorkflow(ValidateWorkflowRequest request, ServerCallContext context)
    {
        var (definition, problems) = await _compiler.ValidateAsync(request, context).ConfigureAwait(false);
        if (definition is null) return new ValidateWorkflowResponse { Problems = { problems.Select(ProtoMapping.ToProto) } };
        return new ValidateWorkflowResponse
        {
            Valid = true,
            Name = definition.Name,
            Tasks = definition.Tasks.Count,
            Layers = definition.Layers,
            Warnings = { _compiler.Warnings(definition, context) },
            Plan = { request.WithPlan ? PlanMapping.ToProto(definition) : [] },
        };
    }

    public override async System.Threading.Tasks.Task WatchWorkflow(
        WatchWorkflowRequest request, IServerStreamWriter<WatchWorkflowResponse> responseStream, ServerCallContext context)
    {
        var (@namespace, id) = (NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        var feed = new WatchFeed(request.ResumeToken);
        using var watchSlot = node.Watches.TryAcquire() ?? throw ApiErrors.Of(StatusCode.ResourceExhausted, "BUSY",
            $"This node already serves {WatchLimiter.Max} clients that watch workflows. Use another node.", true);
        for (var hasPolled = false; ; hasPolled = true)
        {
            var wait = hasPolled ? WatchWait : TimeSpan.Zero;
            var get = new GetCommand(@namespace, id, wait, feed.LastFingerprint) { Seen = feed.LastView, FollowsChain = true };
            var reply = await Chains.GetAsync(get, context).ConfigureAwait(false);
            id = reply.View.Id;
            if (feed.Next(reply.View) is { } update)
            {
                foreach (var part in request.InParts ? TaskPages.SplitEvent(update) : [update])
                    await responseStream.WriteAsync(part).ConfigureAwait(false);
            }
            // A client that resumes with nothing new may not get an event for a long time. The headers tell it that the call has been
            // accepted.
            else if (!hasPolled) await context.WriteResponseHeadersAsync([]).ConfigureAwait(false);
            if (feed.HasFinished) return;
            if (feed.IsBehind) await System.Threading.Tasks.Task.Delay(LaggingOwnerDelay, context.CancellationToken).ConfigureAwait(false);
        }
    }

    public override async Task<ListWorkflowsResponse> ListWorkflows(ListWorkflowsRequest request, ServerCallContext context)
    {
        var command = ListMapping.FromProto(request, NamespaceOf(request.Namespace, context));
        if (node.ClusterLevel < ClusterVersion.V7) command = command with { IsByDueTime = false };
        return ListMapping.ToProto(await ListCalls.ReadPageAsync(node, _core, command, context).ConfigureAwait(false), command);
    }

    public override async Task<GetOverviewResponse> GetOverview(GetOverviewRequest request, ServerCallContext context)
    {
        var command = OverviewMapping.CommandOf(request, NamespaceOf(request.Namespace, context));
        var overview = await _core.SendAsync<Overview>(command, context).ConfigureAwait(false);
        return OverviewMapping.ToProto(overview, node.NowMs, (ApiCall.Of(context)?.Grants ?? Grants.All).Covers);
    }

    public override async Task<ListMergesResponse> ListMerges(ListMergesRequest request, ServerCallContext context)
    {
        var command = MergeMapping.FromProto(request, NamespaceOf(request.Namespace, context));
        return MergeMapping.ToProto(await _core.SendAsync<Listed>(command, context).ConfigureAwait(false), command.Namespace);
    }

    public override async Task<SignalWorkflowResponse> SignalWorkflow(SignalWorkflowRequest request, ServerCallContext context)
    {
        Check("event_id", request.EventId);
        if (!WaitTerms.IsName(request.Name)) throw ApiErrors.Invalid($"The signal name must have {WaitTerms.NameRule}.");
        CheckWait(request.WaitMs);
        var eventId = request.EventId.Length > 0 ? request.EventId : node.NewGuid().ToString("N");
        var (@namespace, id) = (NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        var command = new SignalCommand(@namespace, id, request.Name, eventId, PayloadOf(request))
        {
            By = ApiCall.Of(context)?.ActOn(id),
            Wait = TimeSpan.FromMilliseconds(request.WaitMs),
            MaySkipRuns = request is { CallerFollows: true, EventIdIsNew: true } or { EventId.Length: 0 },
            HasCustomId = request is { EventId.Length: > 0, EventIdIsNew: false },
            Headers = JobMapping.JsonOf(request.Headers),
            DeadlineMs = DeadlineOf(request),
        };

        if (ApiCall.Of(context) is { } caller && !caller.Grants.Actions.HasFlag(ActionGrants.Signal))
        {
            var query = new ListWorkflowsRequest { Namespace = @namespace, IdPrefix = $"{id}", Details = true, PageSize = 1 };
            var listed = (await ListWorkflows(query, context).ConfigureAwait(false)).Workflows.FirstOrDefault();
            request.PayloadJson = ApprovalOnlyCheck.Apply(request, command.Payload.Span, listed, caller);
            command = command with { Payload = PayloadOf(request) };
        }

        // Escapes and whitespace can make a request large although its payload is small. Release its memory, so that it doesn't block other
        // uploads while it waits for the reply.
        if (command.IsRequest && HttpCall.FeatureOf<TransferMonitor>(context) is { } transfer)
        {
            request.PayloadJson = "";
            transfer.Release();
        }

        var (run, stored) = await Chains.SignalAsync(command, request.CallerFollows, context).ConfigureAwait(false);
        return new SignalWorkflowResponse
        {
            EventId = eventId,
            Acked = ProtoMapping.ToProto(stored.Acked),
            Existing = stored.Existing,
            WorkflowId = run.ToString(),
            Reply = JournalMapping.ToProto(stored.Reply),
            HasDeadline = command.DeadlineMs > 0,
        };
    }

    public override async Task<DiscardSignalResponse> DiscardSignal(DiscardSignalRequest request, ServerCallContext context)
    {
        var @namespace = NamespaceOf(request.Namespace, context);
        Check("event_id", request.EventId);
        if (!WaitTerms.IsName(request.Name) || request.EventId.Length == 0)
            throw ApiErrors.Invalid("Specify the name and the event_id of a signal. The status of the run lists both.");
        var id = IdOf(request.WorkflowId);
        var command = new DiscardSignalCommand(@namespace, id, request.Name, request.EventId);
        await _core.SendAsync<Operated>(command with { By = ApiCall.Of(context)?.ActOn(id) }, context).ConfigureAwait(false);
        return new DiscardSignalResponse();
    }

    public override async Task<RetryWorkflowResponse> RetryWorkflow(RetryWorkflowRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        if (request.WithDependents && request.TaskId.Length == 0)
            throw ApiErrors.Invalid("with_dependents needs task_id: name the first task.");
        ApiCall.Of(context)?.IsDryRun = request.DryRun;
        var command = new RetryCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId)
        {
            WithDependents = request.WithDependents,
            NewKey = request.NewKey,
            IsDryRun = request.DryRun,
            IsBulk = request.Bulk,
        };
        var result = await OperateAsync(command, request.RequestId, request.Reason, context).ConfigureAwait(false);
        if (result.Granted.Length > 0) ApiCall.Of(context)?.Granted = result.Granted;
        return new RetryWorkflowResponse
        {
            Tasks = { result.Tasks },
            TaskCount = result.Count,
            Acked = ProtoMapping.ToProto(result.Acked),
            Warnings = { result.Warning.Length > 0 ? [result.Warning] : Array.Empty<string>() },
        };
    }

    public override async Task<RollbackWorkflowResponse> RollbackWorkflow(RollbackWorkflowRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        var command = new RollbackCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId);
        return RollbackMapping.ToProto(await OperateAsync(command, request.RequestId, request.Reason, context).ConfigureAwait(false));
    }

    public override async Task<RollbackWorkflowResponse> WaiveEffects(RollbackWorkflowRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        if (request.TaskId.Length == 0) throw ApiErrors.Invalid("task_id is missing: name the task whose effects are settled.");
        var command = new WaiveCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId);
        return RollbackMapping.ToProto(await OperateAsync(command, request.RequestId, request.Reason, context).ConfigureAwait(false));
    }

    public override async Task<OperationResponse> CancelKeepingEffects(CancelWorkflowRequest request, ServerCallContext context)
    {
        OperateCommand command = new KeepEffectsCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        if (request.Force) command = new ForceCancelCommand(command.Namespace, command.Id, KeepsEffects: true);
        return ResponseOf(await OperateAsync(command, "", "", context).ConfigureAwait(false));
    }

    public override Task<OperationResponse> PauseWorkflow(PauseWorkflowRequest request, ServerCallContext context) =>
        SetPauseAsync(request, isPaused: true, context);

    public override Task<OperationResponse> ResumeWorkflow(PauseWorkflowRequest request, ServerCallContext context) =>
        SetPauseAsync(request, isPaused: false, context);

    public override async Task<OperationResponse> DeleteWorkflow(DeleteWorkflowRequest request, ServerCallContext context)
    {
        var command = new DeleteCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        return ResponseOf(await OperateAsync(command, "", "", context).ConfigureAwait(false));
    }

    public override async Task<GetHistoryResponse> GetHistory(GetHistoryRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        var command = HistoryMapping.FromProto(request, NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        return HistoryMapping.ToProto(await _core.SendAsync<HistoryShown>(command, context).ConfigureAwait(false));
    }

    private static void CheckWait(int waitMs)
    {
        if (waitMs is < 0 or > WaitMsMax) throw ApiErrors.Invalid($"wait_ms {waitMs} is out of range: give 0 to {WaitMsMax}.");
    }

    // Waits for a submitted workflow to finish. This starts only after the submission's reply, because the query could otherwise overtake a
    // submission that is still on its way to an owner. The workflow is already stored, so an error, a timeout or an oversized result just
    // returns null.
    private async Task<Workflow?> WaitForResultAsync(string @namespace, WorkflowId id, int waitMs, ServerCallContext context)
    {
        var wait = TimeSpan.FromMilliseconds(waitMs);
        var command = new GetCommand(@namespace, id, wait) { Page = TaskPages.RangeOf(int.MaxValue, ""), FollowsChain = true };
        try
        {
            var shown = await Chains.GetAsync(command, context).ConfigureAwait(false);
            if (!shown.View.State.IsTerminal()) return null;
            var page = TaskPages.PageOf(ProtoMapping.ToProto(shown.View), int.MaxValue, "", shown.Page);
            return page.NextPageToken.Length == 0 ? page : null;
        }
        catch (RpcException)
        {
            return null;
        }
    }

    private async Task<OperationResponse> SetPauseAsync(PauseWorkflowRequest request, bool isPaused, ServerCallContext context)
    {
        var command = new PauseCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), isPaused);
        return ResponseOf(await OperateAsync(command, request.RequestId, request.Reason, context).ConfigureAwait(false));
    }

    /// <summary>Sends an operator's command, such as a retry or a pause, to the newest run of a workflow.</summary>
    private Task<Operated> OperateAsync(OperateCommand command, string requestId, string reason, ServerCallContext context)
    {
        Check("request_id", requestId);
        if (Encoding.UTF8.GetByteCount(reason) > OperateCommand.ReasonBytesMax)
            throw ApiErrors.Invalid($"reason must have at most {OperateCommand.ReasonBytesMax} bytes.");
        command = command with { RequestId = requestId.Length > 0 ? requestId : node.NewGuid().ToString("N"), Reason = reason };
        return Chains.SendAsync<Operated>(command with { By = ApiCall.Of(context)?.ActOn(command.Id) }, context);
    }

    private static OperationResponse ResponseOf(Operated result) => new() { Acked = ProtoMapping.ToProto(result.Acked) };

    private static long DeadlineOf(SignalWorkflowRequest request) => request switch
    {
        { DeadlineUnixMs: < 0 or > Core.Contract.DecisionCommand.DeadlineMsMax } => throw ApiErrors.Invalid(
            $"deadline_unix_ms {request.DeadlineUnixMs} is out of range. Give milliseconds since 1970, or 0 for no deadline."),
        { DeadlineUnixMs: > 0, WaitMs: 0 } => throw ApiErrors.Invalid("Only a request can have a deadline. Set wait_ms too."),
        _ => request.DeadlineUnixMs,
    };

    private static byte[] PayloadOf(SignalWorkflowRequest request)
    {
        var payload = JsonField.ReadValue(request.PayloadJson, "payload_json").Bytes;
        return payload.Length <= SignalCommand.PayloadBytesMax ? payload : throw ApiErrors.Invalid(
            $"The payload has {payload.Length} bytes; the limit is {SignalCommand.PayloadBytesMax}. Pass large data by reference.");
    }

    // As W3C Trace Context specifies, a malformed parent is ignored, and a state that is too long is dropped.
    private static string TraceOf(EnqueueJobRequest? job, ServerCallContext context)
    {
        var (parent, state) = job is { Traceparent.Length: > 0 } ? (job.Traceparent, job.Tracestate) : HttpCall.TraceOf(context);
        if (!ActivityContext.TryParse(parent, null, out _)) return "";
        var whole = $"{parent} {state}";
        return Encoding.UTF8.GetByteCount(whole) <= SubmitCommand.TraceBytesMax ? whole : parent;
    }
}
