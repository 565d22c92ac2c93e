using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Grpc;
using Swim.Node.Http;
using Swim.Node.Serving;

namespace Swim.Node.Api;

/// <summary>
/// The table of all API methods in the proto files, with the role or action that each requires and its HTTP route. To add a call, add a row
/// here and a method to its service.
/// </summary>
internal static class ApiMethods
{
    private const string WorkflowPath = "/v1/workflows/{workflow_id}", SchedulePath = "/v1/schedules/{name}";

    private static readonly ApiService Workflows =
        new(nameof(V1.Workflows), static () => V1.Workflows.Descriptor, static node => new WorkflowsService(node));

    private static readonly ApiService Workers =
        new(nameof(V1.Workers), static () => V1.Workers.Descriptor, static node => new WorkersService(node));

    private static readonly ApiService Cluster =
        new(nameof(V1.Cluster), static () => V1.Cluster.Descriptor, static node => new ClusterService(NodeParts.Of(node)));

    private static readonly ApiService Schedules =
        new(nameof(V1.Schedules), static () => V1.Schedules.Descriptor, static node => new SchedulesService(node));

    private static readonly ApiService Namespaces =
        new(nameof(V1.Namespaces), static () => V1.Namespaces.Descriptor, static node => new NamespacesService(node));

    private static readonly ApiService Peer =
        new(nameof(V1.Peer), static () => V1.Peer.Descriptor, static node => new PeerService(NodeParts.Of(node)));

    private static readonly ApiService Join =
        new(nameof(V1.Join), static () => V1.Join.Descriptor, static node => new JoinService(NodeParts.Of(node)));

    // The HTTP error statuses that /openapi.json lists for a route. A route that addresses no single resource has no 404.
    private static readonly int[] DefaultErrorStatuses = [400, 404, 429, 503, 504], ListErrorStatuses = [400, 429, 503, 504];

    /// <summary>All methods, in the order in which /openapi.json lists them.</summary>
    public static IReadOnlyList<ApiMethod> All { get; } =
    [
        new(Workflows, nameof(WorkflowsService.SubmitWorkflow), ActionGrants.Enqueue,
            PostDocument("/v1/workflows", "Submits a workflow.") with
        {
            Headers =
            [
                (IdempotencyKey.Header, "Idempotency key, with or without quotes: the same key returns the same workflow, on any node. "
                    + "Same as the field idempotency_key."),
            ],
            SuccessStatuses =
            [
                (201, "Stored. The header Location has its path."),
                (200, "A workflow with this key already exists; nothing new was stored."),
            ],
        }) { HttpHandler = HttpHandlers.SubmitAsync },
        new(Workflows, nameof(WorkflowsService.SubmitWorkflows), ActionGrants.Enqueue,
            Post("/v1/batches", "Submits up to 1,000 workflows, each with its own answer.", [400, 413, 415, 429, 503]) with
            {
                TakesEntries = true,
            }) { HttpHandler = HttpHandlers.BatchAsync },
        new(Workflows, nameof(WorkflowsService.EnqueueJob), ActionGrants.Enqueue,
            Post("/v1/jobs", "Enqueues a job.", [400, 403, 404, 409, 413, 415, 429, 503, 504]) with
            {
                TakesMessage = true,
                Headers = [(IdempotencyKey.Header, "The job key, with or without quotes. Same as the field key.")],
                SuccessStatuses =
                [
                    (201, "Stored. The header Location has its path."),
                    (200, "A job with this key already exists; nothing new was stored."),
                ],
            }) { HttpHandler = HttpHandlers.EnqueueAsync },
        new(Workflows, nameof(WorkflowsService.EnqueueJobs), ActionGrants.Enqueue,
            Post("/v1/job-batches", "Enqueues up to 1,000 jobs, each with its own answer.", [400, 413, 415, 429, 503]) with
            {
                TakesEntries = true,
            }) { HttpHandler = HttpHandlers.EnqueueBatchAsync },
        new(Workflows, nameof(WorkflowsService.ListWorkflows), Role.Read,
            Get("/v1/workflows", "Lists the workflows of a namespace, newest first, in pages.", ListErrorStatuses)),
        new(Workflows, nameof(WorkflowsService.GetWorkflow), Role.Read,
            Get(WorkflowPath, "Returns the state of one workflow; with wait_ms, once it has ended.")),
        new(Workflows, nameof(WorkflowsService.WatchWorkflow), Role.Read,
            Get(WorkflowPath + "/watch", "Streams the changes of a workflow as server-sent events until it has ended.") with
            {
                ContentType = EventStream.ContentType,
                Headers =
                [
                    (HttpWatchHandler.LastEventId,
                        "ID of the last event received; the stream continues after it. Overrides resume_token in the query."),
                ],
                SuccessStatuses =
                [
                    (200, "Events 'snapshot' and 'delta', with the schema's JSON as data and the resume token as ID; or 'problem', "
                        + "with an HttpProblem as data, when the stream cannot continue."),
                    (204, "The workflow has ended, and nothing has changed since the last event."),
                ],
            }) { HttpHandler = HttpHandlers.WatchAsync, IsWatch = true },
        new(Workflows, nameof(WorkflowsService.CancelWorkflow), ActionGrants.Cancel,
            Post(WorkflowPath + "/cancel", "Cancels a workflow. A finished workflow does not change.")),
        new(Workflows, nameof(WorkflowsService.CancelByKey), ActionGrants.Cancel,
            Post("/v1/cancel-by-key", "Cancels the workflows that were submitted with a key before this call.", ListErrorStatuses)),
        new(Workflows, nameof(WorkflowsService.RescheduleWorkflow), ActionGrants.Reschedule,
            Post(WorkflowPath + "/reschedule", "Moves the delay or retry that a workflow waits for; without a time, to now.")),
        new(Workflows, nameof(WorkflowsService.RetryWorkflow), ActionGrants.Retry,
            Post(WorkflowPath + "/retry", "Runs failed tasks again.")),
        new(Workflows, nameof(WorkflowsService.RollbackWorkflow), ActionGrants.Rollback,
            Post(WorkflowPath + "/rollback", "Undoes the effects of a workflow.")),
        new(Workflows, nameof(WorkflowsService.WaiveEffects), ActionGrants.Rollback,
            Post(WorkflowPath + "/waive", "Records that a person has settled the effects of a task.")),
        new(Workflows, nameof(WorkflowsService.CancelKeepingEffects), ActionGrants.Cancel,
            Post(WorkflowPath + "/cancel-keeping-effects", "Cancels a workflow, and starts no rollback.")),
        new(Workflows, nameof(WorkflowsService.PauseWorkflow), ActionGrants.Pause,
            Post(WorkflowPath + "/pause", "Starts no further task.")),
        new(Workflows, nameof(WorkflowsService.ResumeWorkflow), ActionGrants.Pause, Post(WorkflowPath + "/resume", "Ends a pause.")),
        new(Workflows, nameof(WorkflowsService.DeleteWorkflow), ActionGrants.Delete,
            Post(WorkflowPath + "/delete", "Deletes a finished workflow.")),
        new(Workflows, nameof(WorkflowsService.GetHistory), Role.Read, Get(WorkflowPath + "/history", "Returns what happened, in pages.")),
        // The service requires the action "signal" for anything but an awaited approval.
        new(Workflows, nameof(WorkflowsService.SignalWorkflow), ActionGrants.Approve,
            Post(WorkflowPath + "/signal", "Sends a signal. A JSON body is its payload. With wait_ms, also waits for the method's reply.",
                [400, 404, 413, 415, 429, 503, 504]))
        { HttpHandler = HttpHandlers.SignalAsync },
        new(Workflows, nameof(WorkflowsService.DiscardSignal), ActionGrants.Signal,
            Post(WorkflowPath + "/discard-signal", "Discards a signal that a workflow method has not received.")),
        new(Workflows, nameof(WorkflowsService.ValidateWorkflow), Role.Read,
            PostDocument("/v1/validate", "Checks a document and returns every error with its position. Nothing is stored.") with
            {
                SuccessStatuses = [(200, "The result. An invalid document is a result too, not an error.")],
                ErrorStatuses = [400, 413, 415],
            }),
        new(Workflows, nameof(WorkflowsService.ExplainWorkflow), Role.Read,
            Get(WorkflowPath + "/explain", "Explains why tasks do not run, as the workflow's planner knows it.")),
        new(Workflows, nameof(WorkflowsService.GetWorkflowStatus), Role.Read,
            Get(WorkflowPath + "/status", "Returns the status that a workflow method has published, and what it waits for.")),
        new(Workflows, nameof(WorkflowsService.ListSteps), Role.Read,
            Get(WorkflowPath + "/steps", "Returns the steps of a workflow method's run, in pages.")),
        new(Workflows, nameof(WorkflowsService.GetLogs), Role.Read,
            Get(WorkflowPath + "/logs", "Returns the log of one attempt of a task.")),
        new(Workflows, nameof(WorkflowsService.GetInput), Role.Read,
            Get(WorkflowPath + "/input", "Returns the input and the document of a workflow, or the arguments of one attempt.")),
        new(Workflows, nameof(WorkflowsService.FindWorkflow), Role.Read,
            Get("/v1/find", "Returns the ID of the workflow that has an idempotency key.")),
        new(Workflows, nameof(WorkflowsService.GetOverview), Role.Read,
            Get("/v1/overview", "Counts the workflows that need a person, the failures, and the last 15 minutes.", ListErrorStatuses)),
        new(Workers, nameof(WorkersService.ListWorkers), Role.Read, Get("/v1/workers", "Lists which workers serve which tasks.", []))
        { Audience = Audience.UsersAndNodes },
        new(Workers, nameof(WorkersService.ListPausedPools), Role.Read,
            Get("/v1/paused-pools", "Lists the pools and handlers that are paused or throttled.", ListErrorStatuses)),
        new(Workers, nameof(WorkersService.PausePool), ActionGrants.Pools,
            Post("/v1/pools/{name}/pause", "Pauses a pool or a handler.", ListErrorStatuses)),
        new(Workers, nameof(WorkersService.ResumePool), ActionGrants.Pools,
            Post("/v1/pools/{name}/resume", "Resumes a pool or a handler, optionally under a rate limit.", ListErrorStatuses)),
        new(Workflows, nameof(WorkflowsService.ListMerges), Role.Read,
            Get("/v1/merges", "Lists the workflows whose tasks ran twice, in pages.", ListErrorStatuses)),

        new(Cluster, nameof(ClusterService.GetStatus), Role.Read,
            Get("/v1/cluster/status", "Returns the status of the node that answers.", [])),
        new(Cluster, nameof(ClusterService.GetMembers), Role.Read,
            Get("/v1/cluster/members", "Lists the members that the answering node knows, including dead ones.", [])),
        new(Cluster, nameof(ClusterService.GetReach), Role.Read,
            Get("/v1/cluster/reach", "Shows how each member answered the last probe, and lists the cluster's broken links.", [429])),
        new(Cluster, nameof(ClusterService.GetRtt), Role.Read,
            Get("/v1/cluster/rtt", "Returns round-trip times between members, estimated and measured.", [400, 404, 429])),
        new(Cluster, nameof(ClusterService.GetReports), Role.Read,
            Get("/v1/cluster/reports", "Returns version, load, reach, limits and breakers of each member that is up.", [400]))
        { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.CloseBreaker), ActionGrants.Pools,
            Post("/v1/cluster/close-breaker", "Closes the circuit breakers of a category on every member.", [400, 429]))
        { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.EraseDeleted), Role.Operate) { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.GetRing), Role.Read,
            Get("/v1/cluster/ring", "Returns the ring as the answering node sees it, and the owners of a workflow.", [400, 503])),
        new(Cluster, nameof(ClusterService.RemoveMember), Role.Operate,
            Post("/v1/cluster/members/{member}/remove", "Removes a dead member from the cluster permanently.")),
        new(Cluster, nameof(ClusterService.WatchMembers), Role.Read) { IsWatch = true },
        new(Cluster, nameof(ClusterService.Drain), Role.Operate),
        new(Cluster, nameof(ClusterService.Leave), Role.Operate),
        new(Cluster, nameof(ClusterService.FindStranded), Role.Read) { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.Elect), Role.Operate) { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.ListKeys), Role.Read) { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.InstallKey), Role.Admin) { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.UseKey), Role.Admin) { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.RemoveKey), Role.Admin) { Audience = Audience.UsersAndNodes },
        new(Cluster, nameof(ClusterService.RevokeToken), Role.Admin),
        new(Cluster, nameof(ClusterService.Backup), Role.Admin) { IsWatch = true },
        new(Cluster, nameof(ClusterService.ResumeCluster), Role.Operate,
            Post("/v1/cluster/resume", "Ends the pause in which a restored cluster starts.", ListErrorStatuses)),
        new(Cluster, nameof(ClusterService.GetLevel), Role.Read,
            Get("/v1/cluster/level", "Returns the cluster's language level, and what keeps it from rising.", [503])),
        new(Cluster, nameof(ClusterService.RaiseLevel), Role.Operate,
            Post("/v1/cluster/level/raise", "Raises the cluster's language level, which rules out a downgrade.")),

        new(Schedules, nameof(SchedulesService.ListSchedules), Role.Read,
            Get("/v1/schedules", "Lists the schedules of a namespace, in pages."))
        { HttpHandler = HttpHandlers.RejectingBodyAsync },
        new(Schedules, nameof(SchedulesService.CreateSchedule), ActionGrants.Enqueue, PostDocument(SchedulePath, "Saves a schedule.")),
        new(Schedules, nameof(SchedulesService.GetSchedule), Role.Read, Get(SchedulePath, "Returns a schedule with its next ticks."))
        { HttpHandler = HttpHandlers.RejectingBodyAsync },
        new(Schedules, nameof(SchedulesService.SetScheduleCron), ActionGrants.Schedules,
            Post(SchedulePath + "/cron", "Changes only the cron expression of a schedule.")),
        new(Schedules, nameof(SchedulesService.PauseSchedule), ActionGrants.Schedules, Post(SchedulePath + "/pause", "Pauses a schedule.")),
        new(Schedules, nameof(SchedulesService.ResumeSchedule), ActionGrants.Schedules,
            Post(SchedulePath + "/resume", "Resumes a schedule.")),
        new(Schedules, nameof(SchedulesService.DeleteSchedule), ActionGrants.Schedules,
            Post(SchedulePath + "/delete", "Deletes a schedule.")),
        new(Schedules, nameof(SchedulesService.TriggerSchedule), ActionGrants.Schedules,
            Post(SchedulePath + "/trigger", "Starts a run now.")),
        new(Schedules, nameof(SchedulesService.BackfillSchedule), ActionGrants.Schedules,
            Post(SchedulePath + "/backfill", "Runs past ticks.")),

        new(Namespaces, nameof(NamespacesService.ListNamespaces), Role.Read,
            Get("/v1/namespaces", "Lists the namespaces that have limits."))
        { HttpHandler = HttpHandlers.RejectingBodyAsync },
        new(Namespaces, nameof(NamespacesService.SetNamespace), Role.Admin,
            Post("/v1/namespaces/{name}", "Replaces the limits of a namespace.")),

        new(Workers, nameof(WorkersService.ListDeclarations), Role.Read) { Audience = Audience.UsersAndNodes },
        new(Workers, nameof(WorkersService.GetJournal), Role.Read),
        new(Workers, nameof(WorkersService.Connect), Role.None) { Audience = Audience.Workers },
        new(Join, nameof(JoinService.FetchKey), Role.None) { Audience = Audience.Joiners },
        new(Peer, nameof(PeerService.Exchange), Role.None) { Audience = Audience.Nodes },
        new(Peer, nameof(PeerService.PushPull), Role.None) { Audience = Audience.Nodes },
        new(Peer, nameof(PeerService.Ping), Role.None) { Audience = Audience.Nodes },
    ];

    private static readonly Dictionary<string, ApiMethod> ByPath = All.ToDictionary(static method => method.Path);

    /// <summary>Returns the row for a gRPC method, or null if the method isn't in Swim's proto files.</summary>
    public static ApiMethod? Find(IMethod method) => ByPath.GetValueOrDefault(method.FullName);

    /// <summary>Returns the access rule of the gRPC method at a path.</summary>
    public static MethodRule RuleAt(string path) => ByPath[path].Rule;

    public static ApiMethod Named(string name) => All.First(method => method.Rule.Name == name);

    /// <summary>Creates the HTTP routes. The callback supplies what performs the calls of a request.</summary>
    public static IReadOnlyList<HttpRoute> RoutesOf(Func<HttpContext, IApiTarget> targetOf) =>
        [.. All.Select(method => method.RouteOf(targetOf)).OfType<HttpRoute>()];

    /// <summary>Returns the access rule for any endpoint on the node's ports. Nobody may call an endpoint that has no rule.</summary>
    public static MethodRule RuleOf(Endpoint? endpoint)
    {
        // A request that matches no method gets its "not found" response only if the caller has read access.
        if (endpoint is not RouteEndpoint { RoutePattern.RawText: { } path } || path.Contains("{unimplemented", StringComparison.Ordinal))
            return new("Unknown", Audience.Users, Role.Read);
        var rule = endpoint.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method switch
        {
            null => endpoint.Metadata.GetMetadata<MethodRule>(),
            { ServiceName: "grpc.health.v1.Health" } => new("Health", Audience.Probes),
            { Name: "ServerReflectionInfo" } method => new(method.Name, Audience.Users, Role.Read),
            var method => Find(method)?.Rule,
        };
        return rule ?? new(path, Audience.Nobody);
    }

    private static HttpOperation Get(string path, string summary, int[]? errorStatuses = null) =>
        new(HttpMethods.Get, path, summary) { ErrorStatuses = errorStatuses ?? DefaultErrorStatuses };

    private static HttpOperation Post(string path, string summary, int[]? errorStatuses = null) =>
        new(HttpMethods.Post, path, summary) { ErrorStatuses = errorStatuses ?? DefaultErrorStatuses };

    private static HttpOperation PostDocument(string path, string summary) =>
        Post(path, summary, [400, 403, 409, 413, 415, 429, 501, 503, 504]) with { TakesDocument = true };
}
