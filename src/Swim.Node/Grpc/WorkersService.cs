using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Calls;
using Swim.Node.Schemas;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Implements the <c>Workers</c> gRPC service, through which workers connect to receive tasks, and operators list workers and pause pools.
/// The same code serves external workers and the handlers in this process.
/// </summary>
[BindServiceMethod(typeof(CountingBinder), nameof(CountingBinder.Bind))]
internal sealed class WorkersService(IApiNode node) : V1.Workers.WorkersBase
{
    /// <summary>This is enough for the largest output, however its JSON is escaped.</summary>
    public const int MessageBytesMax = 8 << 20;

    private const int ErrorsShownMax = 5;
    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(10);

    public override Task Connect(
        IAsyncStreamReader<V1.WorkerMessage> requestStream, IServerStreamWriter<V1.NodeMessage> responseStream,
        ServerCallContext context) =>
        ServeAsync(
            requestStream.ReadAllAsync(), responseStream.WriteAsync, isInProcess: false, ApiCall.Of(context), context.CancellationToken);

    public override Task<V1.PoolChangeResponse> PausePool(V1.PausePoolRequest request, ServerCallContext context) =>
        new PoolPauseCalls(node, context).PauseAsync(request);

    public override Task<V1.PoolChangeResponse> ResumePool(V1.ResumePoolRequest request, ServerCallContext context) =>
        new PoolPauseCalls(node, context).ResumeAsync(request);

    public override Task<V1.ListPausedPoolsResponse> ListPausedPools(V1.ListPausedPoolsRequest request, ServerCallContext context) =>
        new PoolPauseCalls(node, context).ListAsync(request);

    public override async Task<V1.ListWorkersResponse> ListWorkers(V1.ListWorkersRequest request, ServerCallContext context)
    {
        var scope = await HandlerUsage.ScopeOfAsync(node, context).ConfigureAwait(false);
        var localGroups = await node.GetWorkersAsync().WaitAsync(context.CancellationToken).ConfigureAwait(false)
            ?? (node.Stopping.IsCancellationRequested ? throw CoreCalls.Stopping() : []);
        var remoteGroups =
            from catalog in node.Pools.Catalogs
            let member = node.FindMember(catalog.Key)
            where !request.Local && catalog.Key != node.Self && member is { IsLive: true }
            from remoteGroup in scope.Filter(catalog.Value.Groups)
            select WorkerMapping.ToProto(remoteGroup, catalog.Key, member.Meta.Name);
        var unconnected = node.McpPools.Except(localGroups.Select(static group => group.Pool))
            .Select(static pool => new WorkerGroup(0, pool, [], [], IsInProcess: true));
        var groups = scope.Filter(localGroups.Concat(unconnected)).Select(group => WorkerMapping.ToProto(group, node.Self, node.Name))
            .Concat(remoteGroups)
            .Where(group => request.Pool.Length == 0 || group.Pool == request.Pool)
            .OrderBy(static group => group.Pool, StringComparer.Ordinal).ThenBy(static group => group.NodeName, StringComparer.Ordinal);
        return new V1.ListWorkersResponse { Groups = { groups } };
    }

    public override Task<V1.ListDeclarationsResponse> ListDeclarations(V1.ListDeclarationsRequest request, ServerCallContext context)
    {
        var call = ApiCall.Of(context);
        call?.RequireUserUnless(request.Local);

        // A node that forwards this call has already checked the user's access to the namespace.
        var space = call?.Peer is null ? RequestText.NamespaceOf(request.Namespace, context) : request.Namespace;
        return request.Local
            ? Task.FromResult(new V1.ListDeclarationsResponse { Schedules = { node.Declarations.In(space) } })
            : DeclarationCollector.GatherAsync(node, space, context.CancellationToken);
    }

    public override async Task<V1.GetJournalResponse> GetJournal(V1.GetJournalRequest request, ServerCallContext context)
    {
        var response = await JournalExport.ReadAsync(new CoreCalls(node), request, context).ConfigureAwait(false);
        await new ResponseMasker(node, context).RequireRevealAsync(request.Namespace, request.WorkflowId).ConfigureAwait(false);
        return response;
    }

    /// <summary>Serves the connection of a worker in this process, and returns the reason why the connection ended.</summary>
    public async Task<string> ServeInProcessAsync(
        IAsyncEnumerable<V1.WorkerMessage> incoming, Action<V1.NodeMessage> onMessage, CancellationToken cancel)
    {
        try
        {
            await ServeAsync(incoming, Write, isInProcess: true, null, cancel).ConfigureAwait(false);
            return "The node has closed the stream.";
        }
        catch (RpcException rejection)
        {
            return rejection.Status.Detail;
        }

        Task Write(V1.NodeMessage message, CancellationToken _)
        {
            onMessage(message);
            return Task.CompletedTask;
        }
    }

    /// <summary>Serves one worker connection. Throws <see cref="RpcException"/> unless the worker closed the connection itself.</summary>
    public async Task ServeAsync(
        IAsyncEnumerable<V1.WorkerMessage> incoming, Func<V1.NodeMessage, CancellationToken, Task> write,
        bool isInProcess,
        ApiCall? call, CancellationToken cancel)
    {
        using var closing = CancellationTokenSource.CreateLinkedTokenSource(cancel, node.Stopping);
        var messages = incoming.GetAsyncEnumerator(closing.Token);
        var onlyDeclares = false;
        try
        {
            var helloMessage = await ReadHelloAsync(messages, closing).ConfigureAwait(false);
            var hello = ValidateHello(helloMessage, isInProcess);
            call?.RequirePools([.. hello.Pools.Select(static pool => pool.Pool)]);
            onlyDeclares = hello.Pools.Count == 0;
            if (onlyDeclares) call?.RequireAction(ActionGrants.Enqueue);
            if (!HelloRules.HasSpaceForMarks(hello, NodeParts.Of(node).State.Marks))
                throw ApiErrors.Invalid($"A cluster keeps {DeclaredMarks.CountMax} declarations of sensitive members at most.");
            using var declared = node.Declarations.Add(DeclarationCollector.Of(helloMessage, call));
            var stream = new WorkerStream(node, call, hello, write, closing) { SendsBatches = helloMessage.AcceptsBatches };
            await using var disposal = stream.ConfigureAwait(false);
            var inputs = stream.InputsAsync(messages);
            var dismissal = await NodeParts.Of(node).State.Connections.ServeAsync(hello, inputs, stream.WriteAsync, stream.FlushAsync,
                closing).ConfigureAwait(false);
            if (dismissal is not null) throw ApiErrors.Of(dismissal);
        }
        catch (Exception exception) when (exception is RpcException or OperationCanceledException or IOException
            && call is { Grants.MayServeAny: false, Denied: null } && !onlyDeclares && !node.Stopping.IsCancellationRequested)
        {
            throw call.Deny(call.MissingPermission("a serve grant for each of the worker's pools"));
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            // Error: STOPPING, DRAINING (unavailable). The node is shutting down, or isn't accepting new tasks.
            // Remedy: Use another node.
            // Error: STREAM_ENDED (unavailable). A worker's stream broke, or the worker sent no `hello` within 10 seconds.
            // Remedy: Reconnect.
            throw node.Stopping.IsCancellationRequested
                ? ApiErrors.Of(StatusCode.Unavailable, "STOPPING", "This node is stopping. Use another node.", true)
                : ApiErrors.Of(StatusCode.Unavailable, "STREAM_ENDED", "The stream broke, or no hello came within 10 s.", true);
        }
        finally
        {
            await messages.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static async Task<V1.WorkerHello> ReadHelloAsync(IAsyncEnumerator<V1.WorkerMessage> messages, CancellationTokenSource closing)
    {
        closing.CancelAfter(HelloTimeout);
        if (!await messages.MoveNextAsync().ConfigureAwait(false) || messages.Current.Hello is not { } helloMessage)
            throw ApiErrors.Invalid("The first message of a worker must be its hello.");
        closing.CancelAfter(Timeout.Infinite);
        return helloMessage;
    }

    private static WorkerHello ValidateHello(V1.WorkerHello helloMessage, bool isInProcess)
    {
        var hello = WorkerMapping.FromProto(helloMessage) with { IsInProcess = isInProcess };
        var errors = string.Join('\n', HelloRules.FaultsIn(hello, helloMessage.Schedules.Count > 0).Take(ErrorsShownMax));
        if (errors.Length == 0) errors = string.Join('\n', AssignmentCheck.FaultsIn(hello).Take(ErrorsShownMax));
        return errors.Length == 0 ? hello : throw ApiErrors.Invalid(TrailerLimit.Shorten(errors));
    }
}
