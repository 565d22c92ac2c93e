using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client;

/// <summary>Provides a client that submits, monitors and manages jobs and workflows, and administers a cluster.</summary>
/// <remarks>
/// <para>
/// This class is thread-safe. Use one instance for the lifetime of your application. <c>AddSwimNode</c>, <c>AddSwimWorker</c> and
/// <c>AddSwimClient</c> register it as a singleton. See docs/guide/client.md.
/// </para>
/// <para>
/// Any node can handle a request for any workflow, so the client fails over between <see cref="SwimClientOptions.Servers"/> and retries
/// transient failures. In addition to the conditions listed for each method, a call throws <see cref="SwimException"/> if the request is
/// invalid or the access token doesn't permit it. A call that times out or is cancelled may still take effect.
/// </para>
/// <para>
/// Inside a <c>TransactionScope</c>, a new job or typed flow is saved in the outbox. If there is no outbox, and for any other change to a
/// job, workflow or schedule, the call throws <see cref="InvalidOperationException"/>. See docs/guide/outbox.md.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// using var client = new SwimClient(new SwimClientOptions { Servers = ServerAddress.ParseList("node1,node2") });
///
/// var job = await client.EnqueueAsync&lt;Mailer&gt;(m => m.SendWelcomeAsync(7));
/// await job.ResultAsync();
/// </code>
/// </example>
public sealed partial class SwimClient : IDisposable
{
    private readonly SwimClientOptions _options;
    private readonly FailoverCaller _caller;
    private readonly WorkflowWatcher _watcher;

    // This is null if a node in this process generates the keys.
    private readonly SuggestedKeys? _suggestedKeys;

    /// <summary>
    /// Initializes a new instance of the <see cref="SwimClient"/> class. The client doesn't connect until its first call.
    /// </summary>
    /// <param name="options">The client options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="loggers">
    /// The logger factory, or <see langword="null"/> to disable logging. The client logs under <c>Swim.Client.SwimClient</c> and the
    /// <c>Grpc</c> categories.
    /// </param>
    /// <exception cref="ArgumentException"><paramref name="options"/> is invalid. The message lists all errors.</exception>
    public SwimClient(SwimClientOptions? options = null, ILoggerFactory? loggers = null)
        : this(options, loggers, ClientEnvironment.None)
    {
    }

    internal SwimClient(SwimClientOptions? options, ILoggerFactory? loggers, ClientEnvironment environment)
    {
        options ??= new SwimClientOptions();
        var errors = string.Join(" ", options.Validate());
        if (errors.Length > 0) throw new ArgumentException(errors, nameof(options));
        _options = options = options with { Servers = [.. options.EffectiveServers] };
        _caller = new FailoverCaller(options, loggers ?? NullLoggerFactory.Instance, environment.Nodes);
        _watcher = new WorkflowWatcher(_caller, options);
        Json = environment.CreateJson(options.Json, _caller.Log);
        Handlers = environment.Handlers ?? HandlerLookup.CreateEmpty(_caller.Log);
        Environment = environment;
        Rejections = new RejectionMonitor(options.Clock);
        _suggestedKeys = environment.Nodes is null ? new SuggestedKeys(environment.Time) : null;
        Transactions = new TransactionGuard(this, isEnabled: true);
    }

    internal TransactionGuard Transactions { get; private set; }

    /// <summary>
    /// Gets a view of this client whose calls take effect immediately, even inside a <c>TransactionScope</c>. It is for Swim's background
    /// work, which can inherit the scope of the code that started it, and for callers that handle transactions themselves.
    /// </summary>
    internal SwimClient IgnoringTransactions
    {
        get
        {
            var view = (SwimClient)MemberwiseClone();
            view.Transactions = new TransactionGuard(view, isEnabled: false);
            return view;
        }
    }

    internal ClientEnvironment Environment { get; }

    internal FailoverCaller Caller => _caller;

    /// <summary>Gets the recent rejections of this client's submissions.</summary>
    internal RejectionMonitor Rejections { get; }

    /// <summary>Gets the longest wait that <see cref="GetAsync"/> accepts, which is 30 seconds.</summary>
    public static TimeSpan WaitMax { get; } = TimeSpan.FromSeconds(30);

    /// <summary>Starts a workflow from a YAML or JSON document, without waiting for it to finish.</summary>
    /// <param name="document">The text of the YAML or JSON workflow document.</param>
    /// <param name="input">
    /// The value of <c>$INPUT</c> in the document, or <see langword="null"/> for no input. It is serialized with
    /// <see cref="SwimClientOptions.Json"/>.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A handle to the stored workflow.</returns>
    /// <exception cref="SwimException">
    /// The document is invalid or too large, the node or namespace is at capacity, or the cluster is unavailable. If no node responded, the
    /// workflow may have been stored.
    /// </exception>
    /// <example>
    /// <code>
    /// var document = await File.ReadAllTextAsync("workflow.yaml");
    /// var workflow = await swim.StartAsync(document, new { orderId = 42 });
    /// await workflow.ResultAsync();
    /// </code>
    /// </example>
    [RequiresUnreferencedCode("Serializes the input by reflection. Instead, set input_json in a SubmitWorkflowRequest.")]
    [RequiresDynamicCode("Serializes the input by reflection. Instead, set input_json in a SubmitWorkflowRequest.")]
    public Task<WorkflowHandle> StartAsync(string document, object? input = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(document);
        var json = input is null ? "" : WriteJson(input);
        return StartAsync(new SubmitWorkflowRequest { Document = document, InputJson = json }, cancel);
    }

    /// <summary>Starts a YAML or JSON workflow with options such as an idempotency key, a namespace or labels.</summary>
    /// <remarks>This method works like <see cref="SubmitAsync"/>, but returns a handle.</remarks>
    /// <param name="request">The workflow document, its input and its options.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A handle to the new workflow, or to the existing workflow if the request was a duplicate.</returns>
    /// <exception cref="ArgumentException">
    /// The request's <c>IfKeyExists</c> rule requires an <c>IdempotencyKey</c>, but none is set.
    /// </exception>
    /// <exception cref="SwimException">
    /// The document is invalid or too large, the idempotency key belongs to a different document or input (<c>KEY_TAKEN</c>), the node or
    /// namespace is at capacity, or the cluster is unavailable. If no node responded, the workflow may have been stored.
    /// </exception>
    public Task<WorkflowHandle> StartAsync(SubmitWorkflowRequest request, CancellationToken cancel = default) =>
        StartAsync(new Submission(request), cancel);

    internal async Task<WorkflowHandle> StartAsync(Submission submission, CancellationToken cancel)
    {
        if (Transactions.IsActive) return Transactions.Save([submission])[0];
        submission = submission.Finalized(Environment, _suggestedKeys);
        return submission.HandleOf(this, await SendAsync(submission, cancel).ConfigureAwait(false));
    }

    /// <summary>Creates a handle to an existing job or workflow, which any client may have submitted.</summary>
    /// <remarks>
    /// This method doesn't contact the cluster. If the workflow doesn't exist, the handle's methods throw <see cref="SwimException"/>.
    /// </remarks>
    /// <param name="workflowId">The ID of the job or workflow.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <returns>A handle to the job or workflow.</returns>
    /// <exception cref="ArgumentException"><paramref name="workflowId"/> is <see langword="null"/> or empty.</exception>
    public WorkflowHandle Workflow(string workflowId, string @namespace = "")
    {
        ArgumentException.ThrowIfNullOrEmpty(workflowId);
        ArgumentNullException.ThrowIfNull(@namespace);
        return new WorkflowHandle(this, workflowId, @namespace);
    }

    /// <summary>Submits a YAML or JSON workflow, and returns the node's response.</summary>
    /// <remarks>
    /// If <c>IdempotencyKey</c> is empty, the client generates one so that its automatic retries don't create duplicates. In that case,
    /// <c>Existing</c> is always <see langword="false"/>. Set <c>IdempotencyKey</c> if your own code might repeat the call.
    /// </remarks>
    /// <param name="request">The workflow document, its input and its options.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The workflow ID, the replication level that was reached, and any warnings.</returns>
    /// <exception cref="ArgumentException">
    /// The request's <c>IfKeyExists</c> rule requires an <c>IdempotencyKey</c>, but none is set.
    /// </exception>
    /// <exception cref="SwimException">
    /// The document is invalid or too large, the idempotency key belongs to a different document or input (<c>KEY_TAKEN</c>), the node or
    /// namespace is at capacity, or the cluster is unavailable. If no node responded, the workflow may have been stored.
    /// </exception>
    public async Task<SubmitWorkflowResponse> SubmitAsync(SubmitWorkflowRequest request, CancellationToken cancel = default) =>
        await SendAsync(SubmissionOf(request), cancel).ConfigureAwait(false);

    /// <summary>Creates a batch, which submits many jobs or workflows in few requests.</summary>
    /// <returns>An empty batch.</returns>
    public SwimBatch NewBatch() => new(this);

    private Submission SubmissionOf(SubmitWorkflowRequest request)
    {
        Transactions.Reject("start a YAML or JSON workflow");
        return new Submission(request).Finalized(Environment, _suggestedKeys);
    }

    private async Task<SubmitWorkflowResponse> SendAsync(Submission submission, CancellationToken cancel)
    {
        var request = submission.Message;
        using var span = new SubmissionSpan(submission.Name, submission.Trace);
        try
        {
            var sent = request.CallId.Length == 0 ? _caller.SubmitAsync(request, span, cancel) : SendInOrderAsync(request, span, cancel);
            var submitted = await sent.ConfigureAwait(false);
            span.Succeeded(submitted.WorkflowId);

            // A generated key can only have been used by this call's own retries, so the workflow isn't a duplicate.
            submitted.Existing &= !submission.HasGeneratedKey;
            if (submission.AsksForKey) TakeSuggestedKey(request.Namespace, submitted);
            return submitted;
        }
        catch (SwimException failure)
        {
            span.Failed(failure);
            RecordRejection(failure);
            throw;
        }
    }

    // Any retries are used up by now. A node that doesn't respond is a different problem, which the health check finds by itself.
    internal void RecordRejection(SwimException failure)
    {
        if (failure is { Retryable: true, Code: not (CallFailure.Unreachable or CallFailure.Timeout or CallIds.Ahead) })
            Rejections.Add(failure.Code, failure.Message);
    }

    // The key is removed from the response, because it must be used only once.
    private void TakeSuggestedKey(string @namespace, SubmitWorkflowResponse response)
    {
        _suggestedKeys!.Add(@namespace, response.SuggestedKey);
        response.SuggestedKey = "";
    }

    private Task<SubmitWorkflowResponse> SendInOrderAsync(ISubmitRequest request, SubmissionSpan span, CancellationToken cancel)
    {
        return CallIds.SendInOrderAsync(() => _caller.SubmitAsync(request, span, cancel), AcceptCallId);

        void AcceptCallId(string offered)
        {
            request.CallId = offered;
            request.CallIsNew = false;
        }
    }

    /// <summary>Gets the state of a job or workflow, optionally waiting for it to finish.</summary>
    /// <remarks>
    /// Without a wait, this returns the run with this ID even if it has continued as a new run. To follow the chain, use a
    /// <see cref="WorkflowHandle"/>.
    /// </remarks>
    /// <param name="workflowId">The ID of the job or workflow.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="wait">How long to wait for the workflow to finish, from zero (the default) to <see cref="WaitMax"/>.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A snapshot of the workflow and its tasks. If the wait elapses first, the snapshot shows the unfinished workflow.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="wait"/> is negative or greater than <see cref="WaitMax"/>.</exception>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public Task<Workflow> GetAsync(string workflowId, string @namespace = "", TimeSpan wait = default, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(wait, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(wait, WaitMax);
        return _caller.GetAsync(workflowId, @namespace, wait, null, cancel);
    }

    /// <summary>Gets a workflow or, if it has continued in a chain that counts as one piece of work, the chain's newest run.</summary>
    internal Task<Workflow> GetCurrentAsync(string workflowId, string @namespace, CancellationToken cancel, bool omitsOutputs = false) =>
        _caller.GetAsync(workflowId, @namespace, TimeSpan.Zero, null, cancel, followsChain: true, omitsOutputs: omitsOutputs);

    /// <summary>Gets one task of a workflow, including its complete output.</summary>
    /// <remarks>
    /// <see cref="GetAsync"/> returns at most 1.5 MiB of task outputs. Use this method for a task whose <c>OutputJson</c> is empty although
    /// its <c>OutputBytes</c> isn't 0.
    /// </remarks>
    /// <param name="workflowId">The ID of the job or workflow.</param>
    /// <param name="taskId">The ID of the task within the workflow.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A snapshot of the task.</returns>
    /// <exception cref="ArgumentException"><paramref name="taskId"/> is <see langword="null"/> or empty.</exception>
    /// <exception cref="SwimException">The workflow or task doesn't exist, or the cluster is unavailable.</exception>
    public async Task<V1.Task> GetTaskAsync(string workflowId, string taskId, string @namespace = "", CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(taskId);
        return (await _caller.GetAsync(workflowId, @namespace, TimeSpan.Zero, null, cancel, taskId).ConfigureAwait(false)).Tasks[0];
    }

    /// <summary>Waits for a job or workflow to finish, whether it succeeds, fails or is cancelled.</summary>
    /// <remarks>
    /// If a node fails, the wait continues on another node. For a workflow method that continues as new runs, this returns the last run.
    /// </remarks>
    /// <param name="workflowId">The ID of the job or workflow.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>The finished workflow.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public Task<Workflow> WaitAsync(string workflowId, string @namespace = "", CancellationToken cancel = default) =>
        _watcher.WaitAsync(workflowId, @namespace, cancel);

    /// <summary>Streams the state of a job or workflow until it finishes.</summary>
    /// <remarks>
    /// If a node fails, the stream resumes on another node without a gap. A slow reader can miss intermediate states, but not the final
    /// state.
    /// </remarks>
    /// <param name="workflowId">The ID of the job or workflow.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>A sequence of snapshots: the current state, and then the state after each change.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public IAsyncEnumerable<Workflow> WatchAsync(string workflowId, string @namespace = "", CancellationToken cancel = default) =>
        _watcher.WatchAsync(workflowId, @namespace, cancel);

    /// <summary>Submits a YAML or JSON workflow, and waits for it to finish.</summary>
    /// <remarks>
    /// This method combines <see cref="SubmitAsync"/> and <see cref="WaitAsync"/>, and needs only one request for a short workflow.
    /// </remarks>
    /// <param name="request">The workflow document, its input and its options.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>The finished workflow. Check its <c>State</c>, because a failed workflow doesn't cause an exception.</returns>
    /// <exception cref="ArgumentException">
    /// The request's <c>IfKeyExists</c> rule requires an <c>IdempotencyKey</c>, but none is set.
    /// </exception>
    /// <exception cref="SwimException">
    /// The submission failed for a reason listed under <see cref="SubmitAsync"/>, or the cluster was unavailable for
    /// <see cref="SwimClientOptions.FollowPatience"/> during the wait.
    /// </exception>
    public async Task<Workflow> RunAsync(SubmitWorkflowRequest request, CancellationToken cancel = default)
    {
        var submission = SubmissionOf(request);
        submission.Request.WaitMs = Environment.SubmitLimits.WaitMs;
        var submitted = await _watcher.SubmitAsync(() => SendAsync(submission, cancel), cancel).ConfigureAwait(false);
        return submitted.Ended ?? await WaitAsync(submitted.WorkflowId, submission.Request.Namespace, cancel).ConfigureAwait(false);
    }

    /// <summary>Requests cancellation of a job or workflow.</summary>
    /// <remarks>
    /// This method returns when the request is stored, and doesn't wait for the workflow to stop. Running handlers are notified through
    /// their <see cref="CancellationToken"/>, and may still complete their work. Cancelling a finished workflow has no effect.
    /// </remarks>
    /// <param name="workflowId">The ID of the job or workflow.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response whose <c>State</c> is the workflow's state after the request was stored.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public Task<CancelWorkflowResponse> CancelAsync(string workflowId, string @namespace = "", CancellationToken cancel = default)
    {
        Transactions.Reject("cancel a job or workflow");
        var request = new CancelWorkflowRequest { WorkflowId = workflowId, Namespace = @namespace };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).CancelWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Explains why the tasks of a job or workflow aren't running.</summary>
    /// <param name="workflowId">The ID of the job or workflow.</param>
    /// <param name="taskId">The ID of a task in any state, or an empty string for all unfinished tasks that aren't running.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>An explanation for each task, for up to 1,000 tasks.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public Task<ExplainWorkflowResponse> ExplainAsync(
        string workflowId, string taskId = "", string @namespace = "", CancellationToken cancel = default)
    {
        var request = new ExplainWorkflowRequest { WorkflowId = workflowId, TaskId = taskId, Namespace = @namespace };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ExplainWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Gets the log entries and the outcome of one attempt of a task.</summary>
    /// <remarks>
    /// To follow the log, repeat the call with the response's <c>Next</c> as <c>From</c> until <c>Ended</c> is <see langword="true"/>.
    /// </remarks>
    /// <param name="request">
    /// The workflow ID, task ID and attempt number. Attempt 0 selects the latest attempt. A job's task ID is <c>swim-job</c>.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The log entries and, if the attempt has finished, its output or error.</returns>
    /// <exception cref="SwimException">The workflow or task doesn't exist, or the cluster is unavailable.</exception>
    public Task<GetLogsResponse> LogsAsync(GetLogsRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new V1.Workflows.WorkflowsClient(invoker).GetLogsAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Lists the connected workers and the handlers that they run.</summary>
    /// <param name="pool">The pool to list (the part of a handler name before the colon), or an empty string for all pools.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The workers on all nodes that are up.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<ListWorkersResponse> WorkersAsync(string pool = "", CancellationToken cancel = default) => _caller.CallAsync(
        (invoker, call) =>
            new Workers.WorkersClient(invoker).ListWorkersAsync(new ListWorkersRequest { Pool = pool }, call), TimeSpan.Zero, cancel);

    /// <summary>Validates a YAML or JSON workflow document without storing or running it.</summary>
    /// <remarks>The responding node applies its own rules. An invalid document doesn't cause an exception.</remarks>
    /// <param name="request">The document to validate.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that indicates whether the document is valid, and lists up to 100 errors with their positions.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<ValidateWorkflowResponse> ValidateAsync(ValidateWorkflowRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ValidateWorkflowAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Gets one page of the jobs and workflows in a namespace, newest first.</summary>
    /// <remarks>
    /// If the response's <c>Incomplete</c> property is <see langword="true"/>, part of the cluster couldn't be reached and results may be
    /// missing.
    /// </remarks>
    /// <param name="request">The namespace, filters and paging options. The page size can be up to 1,000, and the default is 100.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A page of summaries. If <c>NextPageToken</c> isn't empty, pass it as <c>PageToken</c> to get the next page.</returns>
    /// <exception cref="SwimException">A filter or paging option is invalid, or the cluster is unavailable.</exception>
    /// <example>
    /// <code>
    /// var page = await swim.ListAsync(new ListWorkflowsRequest { States = { WorkflowState.Failed } });
    /// foreach (var job in page.Workflows)
    /// {
    ///     Console.WriteLine($"{job.WorkflowId} {job.Name}");
    /// }
    /// </code>
    /// </example>
    public Task<ListWorkflowsResponse> ListAsync(ListWorkflowsRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ListWorkflowsAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>
    /// Gets one page of the workflows whose tasks ran twice because of a network partition, or because a node was wrongly considered dead.
    /// </summary>
    /// <param name="request">The namespace, an optional start time and the paging options.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>
    /// A page of workflows with their duplicated tasks, newest first. If <c>NextPageToken</c> isn't empty, pass it as <c>PageToken</c> to
    /// get the next page.
    /// </returns>
    /// <exception cref="SwimException">The request is invalid, or the cluster is unavailable.</exception>
    public Task<ListMergesResponse> MergesAsync(ListMergesRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ListMergesAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Gets the consistent hash ring, which determines the nodes that store each workflow.</summary>
    /// <param name="workflowId">The ID of a workflow to locate, or an empty string to get only the ring.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The responding node's view of the ring, and the nodes that store the specified workflow.</returns>
    /// <exception cref="SwimException"><paramref name="workflowId"/> is malformed, or the cluster is unavailable.</exception>
    public Task<GetRingResponse> RingAsync(string workflowId = "", CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) =>
            new Cluster.ClusterClient(invoker).GetRingAsync(new GetRingRequest { WorkflowId = workflowId }, call), TimeSpan.Zero, cancel);

    /// <summary>Drains a node, so that it finishes its running tasks and accepts no new tasks.</summary>
    /// <remarks>
    /// This call doesn't fail over. It goes to the application's own node if there is one, or to the node that the client currently uses.
    /// To choose the node, create a client with only that address.
    /// </remarks>
    /// <param name="request">
    /// The drain options. Set <c>WaitMs</c> (up to 30,000) to wait for running tasks to finish, or <c>Cancel</c> to accept tasks again.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that indicates whether the node is draining and how many tasks it is running.</returns>
    /// <exception cref="SwimException"><c>WaitMs</c> is out of range, or the node didn't respond.</exception>
    public Task<DrainResponse> DrainAsync(DrainRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _caller.CallOneAsync((invoker, call) => new Cluster.ClusterClient(invoker).DrainAsync(request, call),
            TimeSpan.FromMilliseconds(Math.Max(0, request.WaitMs)), cancel);
    }

    /// <summary>Makes a node transfer its data to the other nodes and leave the cluster permanently.</summary>
    /// <remarks>
    /// This call doesn't fail over. It goes to the application's own node if there is one, or to the node that the client currently uses.
    /// To choose the node, create a client with only that address.
    /// </remarks>
    /// <param name="request">
    /// The options for leaving. Set <c>WaitMs</c> (up to 30,000) to wait until the node has left, or <c>Cancel</c> to keep the node in the
    /// cluster.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that indicates whether the node has left and what it is still waiting for.</returns>
    /// <exception cref="SwimException">
    /// <c>WaitMs</c> is out of range, no other node can take over the data, unfinished majority workflows need the node's vote and
    /// <c>Force</c> isn't set (<c>LAST_VOTER</c>), or the node didn't respond.
    /// </exception>
    public Task<LeaveResponse> LeaveAsync(LeaveRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _caller.CallOneAsync((invoker, call) => new Cluster.ClusterClient(invoker).LeaveAsync(request, call),
            TimeSpan.FromMilliseconds(Math.Max(0, request.WaitMs)), cancel);
    }

    /// <summary>Permanently removes a member that is dead or has left. To remove a running node, use <see cref="LeaveAsync"/>.</summary>
    /// <param name="request">The member's name, node ID or gRPC address.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The removed member's identity, and any warning.</returns>
    /// <exception cref="SwimException">
    /// The member is unknown or still running, most members are unreachable and <c>Force</c> isn't set, or the cluster is unavailable.
    /// </exception>
    public Task<RemoveMemberResponse> RemoveMemberAsync(RemoveMemberRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).RemoveMemberAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Gets how the responding node reaches each cluster member.</summary>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The route by which each member answered its last probe: UDP, UDP through another member, or gRPC.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<GetReachResponse> ReachAsync(CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new Cluster.ClusterClient(invoker).GetReachAsync(new GetReachRequest(), call), TimeSpan.Zero, cancel);

    /// <summary>Gets the network round-trip times between cluster members.</summary>
    /// <param name="from">The source member's name, node ID or address, or an empty string for the responding node.</param>
    /// <param name="to">The target member's name, node ID or address, or an empty string for all other members.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The estimated round-trip times, and the responding node's latest measurements.</returns>
    /// <exception cref="SwimException">A specified member is unknown or ambiguous, or the cluster is unavailable.</exception>
    public Task<GetRttResponse> RttAsync(string from = "", string to = "", CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) =>
            new Cluster.ClusterClient(invoker).GetRttAsync(new GetRttRequest { From = from, To = to }, call), TimeSpan.Zero, cancel);

    /// <summary>Streams changes to the cluster's membership, as seen by one node.</summary>
    /// <remarks>The stream ends when that node stops. To continue, call this method again.</remarks>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A snapshot of all members, followed by every change. A reader that falls too far behind receives a new snapshot.</returns>
    /// <exception cref="SwimException">
    /// The node is serving too many streams, the stream was interrupted, or the cluster is unavailable.
    /// </exception>
    public async IAsyncEnumerable<WatchMembersResponse> WatchMembersAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        using var stream = await _caller.WatchMembersAsync(cancel).ConfigureAwait(false);
        while (await stream.NextAsync(cancel).ConfigureAwait(false)) yield return stream.Current;
    }

    // The extra time for calls that the receiving node passes on to all other members. The node may need two rounds, the first to learn
    // what the members have, and it allows 5 seconds for each.
    private static readonly TimeSpan FanOutWait = TimeSpan.FromSeconds(10);

    /// <summary>Lists the encryption keys that each member has for membership packets.</summary>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The key fingerprints of each member. The keys themselves are never returned.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<KeysResponse> KeysAsync(CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new Cluster.ClusterClient(invoker).ListKeysAsync(new ListKeysRequest(), call), FanOutWait, cancel);

    /// <summary>Installs an encryption key for membership packets on all members that are up.</summary>
    /// <remarks>Members use the new key only for decryption until you call <see cref="UseKeyAsync"/>.</remarks>
    /// <param name="request">The new key, encrypted with a key that every member already has.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The outcome for each member. Check <c>Complete</c> to see whether all members succeeded.</returns>
    /// <exception cref="SwimException">
    /// The node has no keys file (<c>NO_KEYS</c>), can't add the key (<c>KEYS_FULL</c>, <c>KEY_ID_TAKEN</c>), can't decrypt it
    /// (<c>KEY_NOT_SEALED</c>), or didn't respond.
    /// </exception>
    public Task<KeysResponse> InstallKeyAsync(InstallKeyRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).InstallKeyAsync(request, call), FanOutWait, cancel);

    /// <summary>Makes all members that are up encrypt membership packets with the specified key.</summary>
    /// <param name="request">The fingerprint of an installed encryption key.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The outcome for each member. Check <c>Complete</c> to see whether all members succeeded.</returns>
    /// <exception cref="SwimException">
    /// The node doesn't have the key (<c>NO_KEYS</c>, <c>KEY_UNKNOWN</c>), another member is down or lacks it and <c>Force</c> isn't set
    /// (<c>KEY_NOT_EVERYWHERE</c>), or the cluster is unavailable.
    /// </exception>
    public Task<KeysResponse> UseKeyAsync(UseKeyRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).UseKeyAsync(request, call), FanOutWait, cancel);

    /// <summary>Removes an encryption key for membership packets from all members that are up.</summary>
    /// <param name="request">The fingerprint of the encryption key to remove.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The outcome for each member. Check <c>Complete</c> to see whether all members succeeded.</returns>
    /// <exception cref="SwimException">
    /// The node has no keys file (<c>NO_KEYS</c>), a member still encrypts with the key (<c>KEY_IS_PRIMARY</c>), a member didn't respond
    /// and <c>Force</c> isn't set (<c>MEMBER_SILENT</c>), or the cluster is unavailable.
    /// </exception>
    public Task<KeysResponse> RemoveKeyAsync(RemoveKeyRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).RemoveKeyAsync(request, call), FanOutWait, cancel);

    /// <summary>Asks the members to vote for the node that is best placed to be a central scheduler.</summary>
    /// <remarks>The result is only a recommendation, and doesn't change the cluster. See docs/internals/central-scheduler.md.</remarks>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The result of the vote.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<ElectResponse> ElectAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).ElectAsync(new ElectRequest(), call), FanOutWait, cancel);

    /// <summary>Permanently revokes an access token, so that every member rejects it.</summary>
    /// <param name="tokenId">The ID of the token to revoke.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The node's confirmation.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<RevokeTokenResponse> RevokeTokenAsync(string tokenId, CancellationToken cancel = default) => _caller.CallAsync(
        (invoker, call) => new Cluster.ClusterClient(invoker).RevokeTokenAsync(new() { TokenId = tokenId }, call), TimeSpan.Zero, cancel);

    /// <summary>Lists the members of the cluster.</summary>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>All members that the responding node knows about, including dead members.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<GetMembersResponse> MembersAsync(CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new Cluster.ClusterClient(invoker).GetMembersAsync(new GetMembersRequest(), call), TimeSpan.Zero, cancel);

    /// <summary>Gets the status of the node that handles the call.</summary>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The node's status.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<GetStatusResponse> StatusAsync(CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new Cluster.ClusterClient(invoker).GetStatusAsync(new GetStatusRequest(), call), TimeSpan.Zero, cancel);

    /// <summary>Closes the client's connections. Calls in progress throw <see cref="ObjectDisposedException"/>.</summary>
    public void Dispose() => _caller.Dispose();
}
