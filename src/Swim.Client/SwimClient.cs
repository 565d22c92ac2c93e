using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Keys;
using Swim.Client.Values;
using Swim.V1;

namespace Swim.Client;

/// <summary>
/// Submits workflows to a cluster and reads what became of them. Any node answers for any workflow, so the client asks whichever of
/// its servers answers. May be used from many threads; hold one for the life of the program.
/// </summary>
public sealed partial class SwimClient : IDisposable
{
    private readonly SwimClientOptions _options;
    private readonly Caller _caller;
    private readonly Follower _follower;

    /// <summary>
    /// A client of the given servers, which logs to <paramref name="loggers"/> (default: nowhere) under its own name and <c>Grpc</c>.
    /// Connects at the first call.
    /// </summary>
    /// <exception cref="ArgumentException">The options are faulty; the message names all faults.</exception>
    public SwimClient(SwimClientOptions? options = null, ILoggerFactory? loggers = null)
        : this(options, loggers, Surroundings.None)
    {
    }

    internal SwimClient(SwimClientOptions? options, ILoggerFactory? loggers, Surroundings surroundings)
    {
        options ??= new SwimClientOptions();
        var faults = string.Join(" ", options.Validate());
        if (faults.Length > 0) throw new ArgumentException(faults, nameof(options));
        _options = options = options with { Servers = [.. options.ServersInUse] };
        _caller = new Caller(options, loggers ?? NullLoggerFactory.Instance, surroundings.Nodes);
        _follower = new Follower(_caller, options);
        Json = new ClientJson(options.Json, _caller.Log) { OfOwnHandlers = surroundings.HandlerJson };
        Handlers = surroundings.Handlers ?? HandlerLookup.Without(_caller.Log);
        Surroundings = surroundings;
        EnqueueWarnings = new EnqueueWarnings(_caller.Log);
    }

    internal EnqueueWarnings EnqueueWarnings { get; }

    internal Surroundings Surroundings { get; }

    internal Caller Caller => _caller;

    /// <summary>The most that <see cref="GetAsync"/> can be asked to wait: 30 s.</summary>
    public static TimeSpan WaitMax { get; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Stores a workflow and gives it to hold on to: <see cref="SubmitAsync"/>, with a handle in place of the bare answer. The document
    /// is YAML or JSON; <paramref name="input"/>, written as <see cref="SwimClientOptions.Json"/> says, is its <c>$INPUT</c>.
    /// </summary>
    /// <exception cref="SwimException">As <c>SubmitWorkflow</c> in workflows.proto says, or no server answered.</exception>
    [RequiresUnreferencedCode("Serializes the input by reflection. Instead, set input_json in a SubmitWorkflowRequest.")]
    [RequiresDynamicCode("Serializes the input by reflection. Instead, set input_json in a SubmitWorkflowRequest.")]
    public Task<WorkflowHandle> StartAsync(string document, object? input = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(document);
        var json = input is null ? "" : WriteJson(input);
        return StartAsync(new SubmitWorkflowRequest { Document = document, InputJson = json }, cancel);
    }

    /// <summary>Stores a workflow and gives it to hold on to: <see cref="SubmitAsync"/>, with a handle in place of the bare answer.</summary>
    /// <exception cref="SwimException">As <c>SubmitWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public Task<WorkflowHandle> StartAsync(SubmitWorkflowRequest request, CancellationToken cancel = default) =>
        StartAsync(new Submission(request), cancel);

    internal async Task<WorkflowHandle> StartAsync(Submission submission, CancellationToken cancel)
    {
        submission = submission.Sealed(Surroundings);
        return submission.HandleOf(this, await SendAsync(submission, cancel).ConfigureAwait(false));
    }

    /// <summary>Gives a workflow that was submitted before, here or elsewhere, to hold on to. Asks no server: one that does not exist is refused later.</summary>
    public WorkflowHandle Workflow(string workflowId, string @namespace = "")
    {
        ArgumentException.ThrowIfNullOrEmpty(workflowId);
        ArgumentNullException.ThrowIfNull(@namespace);
        return new WorkflowHandle(this, workflowId, @namespace);
    }

    /// <summary>
    /// Stores a workflow. Where the request has no idempotency key it gets one of its own, once for all tries, so that a submission whose
    /// answer was lost is not stored twice when it is sent again; <c>existing</c> is then false, whichever try was the first to arrive.
    /// </summary>
    /// <exception cref="SwimException">As <c>SubmitWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public async Task<SubmitWorkflowResponse> SubmitAsync(SubmitWorkflowRequest request, CancellationToken cancel = default) =>
        await SendAsync(new Submission(request).Sealed(Surroundings), cancel).ConfigureAwait(false);

    /// <summary>An empty batch, to store many jobs or workflows with few calls.</summary>
    public SwimBatch NewBatch() => new(this);

    private async Task<SubmitWorkflowResponse> SendAsync(Submission submission, CancellationToken cancel)
    {
        var request = submission.Request;
        EnqueueWarnings.CheckTransaction(submission.Name ?? "a document");
        using var span = new SubmissionSpan(submission.Name, submission.Trace);
        try
        {
            var sent = request.CallId.Length == 0 ? _caller.SubmitAsync(request, span, cancel) : SendInOrderAsync(request, span, cancel);
            var submitted = await sent.ConfigureAwait(false);
            span.Succeeded(submitted.WorkflowId);
            submitted.Existing &= !submission.HasDrawnKey;
            return submitted;
        }
        catch (SwimException failure)
        {
            span.Failed(failure);
            if (OlderNodes.ExplainFormat(failure, request.Format) is { } tooOld) throw tooOld;
            throw;
        }
    }

    private Task<SubmitWorkflowResponse> SendInOrderAsync(SubmitWorkflowRequest request, SubmissionSpan span, CancellationToken cancel)
    {
        return CallIds.SendInOrderAsync(() => _caller.SubmitAsync(request, span, cancel), AcceptCallId);

        void AcceptCallId(string offered)
        {
            request.CallId = offered;
            request.CallIsNew = false;
        }
    }

    /// <summary>The state of a workflow; with <paramref name="wait"/> (at most <see cref="WaitMax"/>) once it has ended, or after that time as it is then.</summary>
    /// <exception cref="SwimException">As <c>GetWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public Task<Workflow> GetAsync(string workflowId, string @namespace = "", TimeSpan wait = default, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(wait, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(wait, WaitMax);
        return _caller.GetAsync(workflowId, @namespace, wait, null, cancel);
    }

    /// <summary>One task of a workflow, with its output however large: a workflow shows at most 1.5 MiB of outputs, of the others <c>output_bytes</c> alone.</summary>
    /// <exception cref="SwimException">As <c>GetWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public async Task<V1.Task> GetTaskAsync(string workflowId, string taskId, string @namespace = "", CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(taskId);
        return (await _caller.GetAsync(workflowId, @namespace, TimeSpan.Zero, null, cancel, taskId).ConfigureAwait(false)).Tasks[0];
    }

    /// <summary>
    /// The workflow once it has ended. Goes on while servers come and go, and gives up only when for
    /// <see cref="SwimClientOptions.FollowPatience"/> none answered.
    /// </summary>
    /// <exception cref="SwimException">The workflow cannot be read, or no server answered for that long.</exception>
    public Task<Workflow> WaitAsync(string workflowId, string @namespace = "", CancellationToken cancel = default) =>
        _follower.WaitAsync(workflowId, @namespace, cancel);

    /// <summary>
    /// The workflow as it is, then after each change, until it has ended. Goes on at another server where one fails, without a gap; gives
    /// up only when for <see cref="SwimClientOptions.FollowPatience"/> none answered. A reader that is slow misses states in between, never the last.
    /// </summary>
    /// <exception cref="SwimException">The workflow cannot be read, or no server answered for that long.</exception>
    public IAsyncEnumerable<Workflow> WatchAsync(string workflowId, string @namespace = "", CancellationToken cancel = default) =>
        _follower.WatchAsync(workflowId, @namespace, cancel);

    /// <summary>Submits and waits for the end: <see cref="SubmitAsync"/> and <see cref="WaitAsync"/>, mostly in one call.</summary>
    /// <exception cref="SwimException">As for both.</exception>
    public async Task<Workflow> RunAsync(SubmitWorkflowRequest request, CancellationToken cancel = default)
    {
        var submission = new Submission(request).Sealed(Surroundings);
        submission.Request.WaitMs = Surroundings.SubmitLimits.WaitMs;
        var submitted = await _follower.SubmitAsync(() => SendAsync(submission, cancel), cancel).ConfigureAwait(false);
        return submitted.Ended ?? await WaitAsync(submitted.WorkflowId, submission.Request.Namespace, cancel).ConfigureAwait(false);
    }

    /// <summary>Asks for the end of a workflow; answers, with the state it had, once the wish is stored. A finished one stays as it is.</summary>
    /// <exception cref="SwimException">As <c>CancelWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public Task<CancelWorkflowResponse> CancelAsync(string workflowId, string @namespace = "", CancellationToken cancel = default)
    {
        var request = new CancelWorkflowRequest { WorkflowId = workflowId, Namespace = @namespace };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).CancelWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Why the tasks of a workflow that are neither ended nor running are not; with <paramref name="taskId"/> why that one is where it is.</summary>
    /// <exception cref="SwimException">As <c>ExplainWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public Task<ExplainWorkflowResponse> ExplainAsync(string workflowId, string taskId = "", string @namespace = "", CancellationToken cancel = default)
    {
        var request = new ExplainWorkflowRequest { WorkflowId = workflowId, TaskId = taskId, Namespace = @namespace };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ExplainWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>The log and the end of one attempt. To follow it, ask again with <c>next</c> of the answer as <c>from</c>.</summary>
    /// <exception cref="SwimException">As <c>GetLogs</c> in workflows.proto says, or no server answered.</exception>
    public Task<GetLogsResponse> LogsAsync(GetLogsRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new V1.Workflows.WorkflowsClient(invoker).GetLogsAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Which workers serve which tasks: of one <paramref name="pool"/>, or of all.</summary>
    /// <exception cref="SwimException">No server answered.</exception>
    public Task<ListWorkersResponse> WorkersAsync(string pool = "", CancellationToken cancel = default) => _caller.CallAsync(
        (invoker, call) =>
            new Workers.WorkersClient(invoker).ListWorkersAsync(new ListWorkersRequest { Pool = pool }, call), TimeSpan.Zero, cancel);

    /// <summary>All that is wrong with a document, by the rules of the answering node; nothing is stored. A wrong document is an answer, not an exception.</summary>
    /// <exception cref="SwimException">No server answered.</exception>
    public Task<ValidateWorkflowResponse> ValidateAsync(ValidateWorkflowRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ValidateWorkflowAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>A page of workflows, newest first; give <c>next_page_token</c> of the answer as <c>page_token</c> for the next one.</summary>
    /// <exception cref="SwimException">As <c>ListWorkflows</c> in workflows.proto says, or no server answered.</exception>
    public Task<ListWorkflowsResponse> ListAsync(ListWorkflowsRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ListWorkflowsAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>A page of the workflows that were worked on in two places at once, with what ran twice; pages as in <see cref="ListAsync"/>.</summary>
    /// <exception cref="SwimException">As <c>ListMerges</c> in workflows.proto says, or no server answered.</exception>
    public Task<ListMergesResponse> MergesAsync(ListMergesRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ListMergesAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>The ring as the answering node sees it, with the owners of <paramref name="workflowId"/> unless that is empty.</summary>
    /// <exception cref="SwimException">The id is malformed, or no server answered.</exception>
    public Task<GetRingResponse> RingAsync(string workflowId = "", CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).GetRingAsync(new GetRingRequest { WorkflowId = workflowId }, call), TimeSpan.Zero, cancel);

    /// <summary>
    /// Makes a node take no new tasks, or, with <c>cancel</c>, take them again; waits for <c>wait_ms</c> at most until none runs there. Asks
    /// one server and, where that fails, no other, which would be another node to drain: give the client the one that is meant.
    /// </summary>
    /// <exception cref="SwimException">The wait is out of range, or the server did not answer.</exception>
    public Task<DrainResponse> DrainAsync(DrainRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _caller.CallOneAsync((invoker, call) => new Cluster.ClusterClient(invoker).DrainAsync(request, call), TimeSpan.FromMilliseconds(Math.Max(0, request.WaitMs)), cancel);
    }

    /// <summary>
    /// Makes a node leave its cluster for good, or, with <c>cancel</c>, stay; waits for <c>wait_ms</c> at most until it has left. Asks one server
    /// and no other, as <see cref="DrainAsync"/> does.
    /// </summary>
    /// <exception cref="SwimException">The wait is out of range, nobody is there to take over, or the server did not answer.</exception>
    public Task<LeaveResponse> LeaveAsync(LeaveRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _caller.CallOneAsync((invoker, call) => new Cluster.ClusterClient(invoker).LeaveAsync(request, call), TimeSpan.FromMilliseconds(Math.Max(0, request.WaitMs)), cancel);
    }

    /// <summary>Takes a member that is dead or left off the ring for good.</summary>
    /// <exception cref="SwimException">As <c>RemoveMember</c> in cluster.proto says, or no server answered.</exception>
    public Task<RemoveMemberResponse> RemoveMemberAsync(RemoveMemberRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).RemoveMemberAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>By which way the members answer the answering node.</summary>
    /// <exception cref="SwimException">No server answered.</exception>
    public Task<GetReachResponse> ReachAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).GetReachAsync(new GetReachRequest(), call), TimeSpan.Zero, cancel);

    /// <summary>
    /// How far members are from one another: from the answering node or the member that <paramref name="from"/> names, to every other or the one that
    /// <paramref name="to"/> names.
    /// </summary>
    /// <exception cref="SwimException">As <c>GetRtt</c> in cluster.proto says, or no server answered.</exception>
    public Task<GetRttResponse> RttAsync(string from = "", string to = "", CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).GetRttAsync(new GetRttRequest { From = from, To = to }, call), TimeSpan.Zero, cancel);

    /// <summary>
    /// The members as one node sees them: first all, then each change, without a gap; all of them again after lagging too far behind. Ends when that node stops:
    /// go on with another call, which begins with all of them again.
    /// </summary>
    /// <exception cref="SwimException">As <c>WatchMembers</c> in cluster.proto says, no server answered, or the stream broke off.</exception>
    public async IAsyncEnumerable<WatchMembersResponse> WatchMembersAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        using var stream = await _caller.WatchMembersAsync(cancel).ConfigureAwait(false);
        while (await stream.NextAsync(cancel).ConfigureAwait(false)) yield return stream.Current;
    }

    // The node that is asked asks all others, twice where it must know first what they have, and gives each of them 5 s.
    private static readonly TimeSpan KeyRounds = TimeSpan.FromSeconds(10);

    /// <summary>The keys of every member, by fingerprint.</summary>
    /// <exception cref="SwimException">No server answered.</exception>
    public Task<KeysResponse> KeysAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).ListKeysAsync(new ListKeysRequest(), call), KeyRounds, cancel);

    /// <summary>Gives every member a key more.</summary>
    /// <exception cref="SwimException">As <c>InstallKey</c> in cluster.proto says, or no server answered.</exception>
    public Task<KeysResponse> InstallKeyAsync(InstallKeyRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).InstallKeyAsync(request, call), KeyRounds, cancel);

    /// <summary>Makes every member seal with another key.</summary>
    /// <exception cref="SwimException">As <c>UseKey</c> in cluster.proto says, or no server answered.</exception>
    public Task<KeysResponse> UseKeyAsync(UseKeyRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).UseKeyAsync(request, call), KeyRounds, cancel);

    /// <summary>Takes a key from every member.</summary>
    /// <exception cref="SwimException">As <c>RemoveKey</c> in cluster.proto says, or no server answered.</exception>
    public Task<KeysResponse> RemoveKeyAsync(RemoveKeyRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).RemoveKeyAsync(request, call), KeyRounds, cancel);

    /// <summary>Lets the members vote on where a centre would be best. The result is advice, and moves nothing.</summary>
    /// <exception cref="SwimException">As <c>Elect</c> in cluster.proto says, or no server answered.</exception>
    public Task<ElectResponse> ElectAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).ElectAsync(new ElectRequest(), call), KeyRounds, cancel);

    /// <summary>Makes every member refuse the token with that ID, for good.</summary>
    public Task<RevokeTokenResponse> RevokeTokenAsync(string tokenId, CancellationToken cancel = default) => _caller.CallAsync(
        (invoker, call) => new Cluster.ClusterClient(invoker).RevokeTokenAsync(new() { TokenId = tokenId }, call), TimeSpan.Zero, cancel);

    /// <summary>Every member that the answering node knows of.</summary>
    /// <exception cref="SwimException">No server answered.</exception>
    public Task<GetMembersResponse> MembersAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).GetMembersAsync(new GetMembersRequest(), call), TimeSpan.Zero, cancel);

    /// <summary>How the answering node fares.</summary>
    /// <exception cref="SwimException">No server answered.</exception>
    public Task<GetStatusResponse> StatusAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).GetStatusAsync(new GetStatusRequest(), call), TimeSpan.Zero, cancel);

    /// <summary>Ends the connections. Calls under way end with <see cref="ObjectDisposedException"/>.</summary>
    public void Dispose() => _caller.Dispose();
}
