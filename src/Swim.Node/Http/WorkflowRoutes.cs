using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Swim.Node.Grpc;
using Swim.Node.Hosting;
using Swim.V1;

namespace Swim.Node.Http;

/// <summary>The routes of the API: each gathers the request message of one RPC and hands it to the service that gRPC clients use.</summary>
internal sealed partial class WorkflowRoutes(Task<NodeParts> parts)
{
    private const string One = "/v1/workflows/{workflow_id}";

    /// <summary>All of them, in the order in which they are described.</summary>
    public IReadOnlyList<HttpRoute> All() =>
    [
        Submit(),
        Get<ListWorkflowsRequest>("/v1/workflows", "ListWorkflows", "Lists the workflows of a namespace, newest first, in pages.", ListWorkflowsResponse.Descriptor, [400, 429, 503, 504],
            static async (node, request, call) => await new WorkflowsService(node).ListWorkflows(request, call).ConfigureAwait(false)),
        Get<GetWorkflowRequest>(One, "GetWorkflow", "Returns the state of one workflow; with wait_ms, once it has ended.", Workflow.Descriptor, [400, 404, 429, 503, 504],
            static async (node, request, call) => await new WorkflowsService(node).GetWorkflow(request, call).ConfigureAwait(false)),
        Watch(),
        Post<CancelWorkflowRequest, CancelWorkflowResponse>(
            "cancel", "CancelWorkflow", "Cancels a workflow. A finished workflow does not change.", api => api.CancelWorkflow),
        Post<RetryWorkflowRequest, RetryWorkflowResponse>("retry", "RetryWorkflow", "Runs failed tasks again.", api => api.RetryWorkflow),
        Post<PauseWorkflowRequest, OperationResponse>("pause", "PauseWorkflow", "Starts no further task.", api => api.PauseWorkflow),
        Post<PauseWorkflowRequest, OperationResponse>("resume", "ResumeWorkflow", "Ends a pause.", api => api.ResumeWorkflow),
        Post<DeleteWorkflowRequest, OperationResponse>(
            "delete", "DeleteWorkflow", "Deletes a finished workflow.", api => api.DeleteWorkflow),
        Get<GetHistoryRequest>(
            One + "/history", "GetHistory", "Returns what happened, in pages.", GetHistoryResponse.Descriptor, [400, 404, 429, 503, 504],
            static async (node, request, call) => await new WorkflowsService(node).GetHistory(request, call).ConfigureAwait(false)),
        Signal(),
        Validate(),
        Get<ExplainWorkflowRequest>(One + "/explain", "ExplainWorkflow", "Explains why tasks do not run, as the workflow's planner knows it.", ExplainWorkflowResponse.Descriptor, [400, 404, 429, 503, 504],
            static async (node, request, call) => await new WorkflowsService(node).ExplainWorkflow(request, call).ConfigureAwait(false)),
        Get<GetLogsRequest>(
            One + "/logs", "GetLogs", "Returns the log of one attempt of a task.", GetLogsResponse.Descriptor, [400, 404, 429, 503, 504],
            static async (node, request, call) => await new WorkflowsService(node).GetLogs(request, call).ConfigureAwait(false)),
        Get<ListWorkersRequest>("/v1/workers", "ListWorkers", "Lists which workers serve which tasks.", ListWorkersResponse.Descriptor, [],
            static async (node, request, call) => await new WorkersService(node).ListWorkers(request, call).ConfigureAwait(false)),
        Get<ListMergesRequest>("/v1/merges", "ListMerges", "Lists the workflows whose tasks ran twice, in pages.", ListMergesResponse.Descriptor, [400, 429, 503, 504],
            static async (node, request, call) => await new WorkflowsService(node).ListMerges(request, call).ConfigureAwait(false)),
        Get<GetStatusRequest>("/v1/cluster/status", "GetStatus", "Returns the status of the node that answers.", GetStatusResponse.Descriptor, [],
            static async (node, request, call) => await new ClusterService(node).GetStatus(request, call).ConfigureAwait(false)),
        Get<GetMembersRequest>("/v1/cluster/members", "GetMembers", "Lists the members that the answering node knows, including dead ones.", GetMembersResponse.Descriptor, [],
            static async (node, request, call) => await new ClusterService(node).GetMembers(request, call).ConfigureAwait(false)),
        Get<GetReachRequest>("/v1/cluster/reach", "GetReach",
            "Shows how each member answered the last probe: UDP, UDP through another member, or gRPC.", GetReachResponse.Descriptor, [429],
            static async (node, request, call) => await new ClusterService(node).GetReach(request, call).ConfigureAwait(false)),
        Get<GetRttRequest>("/v1/cluster/rtt", "GetRtt", "Returns round-trip times between members, estimated and measured.", GetRttResponse.Descriptor, [400, 404, 429],
            static async (node, request, call) => await new ClusterService(node).GetRtt(request, call).ConfigureAwait(false)),
        Get<GetRingRequest>("/v1/cluster/ring", "GetRing", "Returns the ring as the answering node sees it, and the owners of a workflow.", GetRingResponse.Descriptor, [400, 503],
            static async (node, request, call) => await new ClusterService(node).GetRing(request, call).ConfigureAwait(false)),
        RemoveMember(),
        .. OfSchedules(),
        .. OfNamespaces(),
    ];

    private HttpRoute Submit() => new(HttpMethods.Post, "/v1/workflows", "SubmitWorkflow", "Submits a workflow.")
    {
        Request = SubmitWorkflowRequest.Descriptor,
        Response = SubmitWorkflowResponse.Descriptor,
        TakesDocument = true,
        Headers = [(IdempotencyKey.Header, "Idempotency key, with or without quotes: the same key returns the same workflow, on any node. Same as the field idempotency_key.")],
        Successes = [(StatusCodes.Status201Created, "Stored. The header Location has its path."), (StatusCodes.Status200OK, "A workflow with this key already exists; nothing new was stored.")],
        Refusals = [400, 403, 409, 413, 415, 429, 501, 503, 504],
        Handle = async context =>
        {
            var request = new SubmitWorkflowRequest();
            var fields = FieldsOf(context, request);
            if (IdempotencyKey.Of(context.Request.Headers) is { } key) fields.Set("idempotency_key", key);
            await RequestBody.ReadAsync(context.Request, fields).ConfigureAwait(false);
            var answer = await new WorkflowsService(await NodeAsync(context).ConfigureAwait(false)).SubmitWorkflow(request, CallOf(context)).ConfigureAwait(false);
            context.Response.StatusCode = answer.Existing ? StatusCodes.Status200OK : StatusCodes.Status201Created;
            context.Response.Headers.Location = $"{HttpApi.BaseOf(context.Request, "/v1/workflows")}/v1/workflows/{answer.WorkflowId}" + (request.Namespace.Length == 0 ? "" : "?namespace=" + Uri.EscapeDataString(request.Namespace));
            await ProtoJson.WriteAsync(context, answer).ConfigureAwait(false);
        },
    };

    private HttpRoute Validate() => new(HttpMethods.Post, "/v1/validate", "ValidateWorkflow", "Checks a document and returns every error with its position. Nothing is stored.")
    {
        Request = ValidateWorkflowRequest.Descriptor,
        Response = ValidateWorkflowResponse.Descriptor,
        TakesDocument = true,
        Successes = [(StatusCodes.Status200OK, "The result. An invalid document is a result too, not an error.")],
        Refusals = [400, 413, 415],
        Handle = async context =>
        {
            var request = new ValidateWorkflowRequest();
            await RequestBody.ReadAsync(context.Request, FieldsOf(context, request)).ConfigureAwait(false);
            var answer = await new WorkflowsService(await NodeAsync(context).ConfigureAwait(false)).ValidateWorkflow(request, CallOf(context)).ConfigureAwait(false);
            await ProtoJson.WriteAsync(context, answer).ConfigureAwait(false);
        },
    };

    private HttpRoute RemoveMember() => Call<RemoveMemberRequest, RemoveMemberResponse>(
        HttpMethods.Post, "/v1/cluster/members/{member}/remove", "RemoveMember", "Removes a dead member from the cluster permanently.",
        static node => new ClusterService(node).RemoveMember);

    // An action on one workflow.
    private HttpRoute Post<TRequest, TResponse>(
        string action, string name, string summary, Func<WorkflowsService, Func<TRequest, HttpCall, Task<TResponse>>> method)
        where TRequest : IMessage, new()
        where TResponse : IMessage, new() => Call(HttpMethods.Post, $"{One}/{action}", name, summary, node => method(new(node)));

    // A call with its fields in path and query, and its document, if it has one, in the body.
    private HttpRoute Call<TRequest, TResponse>(
        string verb, string path, string name, string summary, Func<NodeParts, Func<TRequest, HttpCall, Task<TResponse>>> method)
        where TRequest : IMessage, new()
        where TResponse : IMessage, new()
    {
        var takesDocument = new TRequest().Descriptor.FindFieldByName("document") is not null;
        return new HttpRoute(verb, path, name, summary)
        {
            Request = new TRequest().Descriptor,
            Response = new TResponse().Descriptor,
            TakesDocument = takesDocument,
            Refusals = takesDocument ? [400, 403, 409, 413, 415, 429, 501, 503, 504] : [400, 404, 429, 503, 504],
            Handle = async context =>
            {
                var request = new TRequest();
                var fields = FieldsOf(context, request);
                if (path.Contains("{name}", StringComparison.Ordinal)) fields.Set("name", context.Request.RouteValues["name"] as string);
                if (takesDocument) await RequestBody.ReadAsync(context.Request, fields).ConfigureAwait(false);
                else RequestBody.RefuseAny(context.Request);
                var answer = await method(await NodeAsync(context).ConfigureAwait(false))(request, CallOf(context)).ConfigureAwait(false);
                await ProtoJson.WriteAsync(context, answer).ConfigureAwait(false);
            },
        };
    }

    private HttpRoute Signal() => new(HttpMethods.Post, One + "/signal", "SignalWorkflow", "Sends an event. A JSON body is its payload.")
    {
        Request = SignalWorkflowRequest.Descriptor,
        Response = SignalWorkflowResponse.Descriptor,
        Refusals = [400, 404, 413, 415, 429, 503, 504],
        Handle = async context =>
        {
            var request = new SignalWorkflowRequest();
            await RequestBody.ReadJsonAsync(context.Request, FieldsOf(context, request), "payload_json").ConfigureAwait(false);
            var service = new WorkflowsService(await NodeAsync(context).ConfigureAwait(false));
            var answer = await service.SignalWorkflow(request, CallOf(context)).ConfigureAwait(false);
            await ProtoJson.WriteAsync(context, answer).ConfigureAwait(false);
        },
    };

    private HttpRoute Watch() => new(HttpMethods.Get, One + "/watch", "WatchWorkflow", "Streams the changes of a workflow as server-sent events until it has ended.")
    {
        Request = WatchWorkflowRequest.Descriptor,
        Response = WatchWorkflowResponse.Descriptor,
        ContentType = EventStream.ContentType,
        Headers = [(WatchAnswer.LastEventId,
            "ID of the last event received; the stream continues after it. Overrides resume_token in the query.")],
        Successes = [(StatusCodes.Status200OK, "Events 'snapshot' and 'delta', with the schema's JSON as data and the resume token as ID; or 'problem', with an HttpProblem as data, when the stream cannot continue."), (StatusCodes.Status204NoContent, "The workflow has ended, and nothing has changed since the last event.")],
        Refusals = [400, 404, 429, 503, 504],
        Handle = async context =>
        {
            var request = new WatchWorkflowRequest();
            FieldsOf(context, request, context.Request.Headers[WatchAnswer.LastEventId] is [{ Length: > 0 } id] ? id : null);
            await WatchAnswer.WriteAsync(context, await NodeAsync(context).ConfigureAwait(false), request).ConfigureAwait(false);
        },
    };

    private HttpRoute Get<TRequest>(
        string pattern, string name, string summary, Google.Protobuf.Reflection.MessageDescriptor response, int[] refusals, Func<NodeParts, TRequest, HttpCall, Task<IMessage>> ask)
        where TRequest : IMessage<TRequest>, new() => new(HttpMethods.Get, pattern, name, summary)
        {
            Request = new TRequest().Descriptor,
            Response = response,
            Refusals = refusals,
            Handle = async context =>
            {
                var request = new TRequest();
                FieldsOf(context, request);
                await ProtoJson.WriteAsync(context, await ask(await NodeAsync(context).ConfigureAwait(false), request, CallOf(context)).ConfigureAwait(false)).ConfigureAwait(false);
            },
        };

    // A node that is still starting answers when it has.
    private Task<NodeParts> NodeAsync(HttpContext context) => parts.WaitAsync(context.RequestAborted);

    private static HttpCall CallOf(HttpContext context) => new(context, context.RequestAborted);

    private static RequestFields FieldsOf(HttpContext context, IMessage request, string? resumeToken = null)
    {
        var fields = new RequestFields(request);
        if (resumeToken is not null) fields.SetText(ResumeToken, [resumeToken]);
        if (NamespaceRules.FoundIn(context) is { } space && request.Descriptor.FindFieldByName("namespace") is not null)
            fields.Set("namespace", space);
        // An application that serves these routes below its own may have further parameters.
        foreach (var (name, value) in context.Request.RouteValues.Where(static value => value.Key is "workflow_id" or "member"))
            fields.SetText(name, [value as string]);
        foreach (var (name, values) in context.Request.Query)
        {
            if (resumeToken is null || name is not (ResumeToken or "resumeToken")) fields.SetText(name, values);
        }

        return fields;
    }

    private const string ResumeToken = "resume_token";
}
