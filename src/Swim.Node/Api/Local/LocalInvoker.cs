using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Swim.Core.Workflows;
using Swim.Node.Grpc;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Api.Local;

/// <summary>Lets a gRPC client call the services of a node in its own process, without a socket.</summary>
/// <param name="node">The node whose services are called.</param>
/// <param name="closed">A token that cancels all calls in progress when the client is disposed.</param>
internal sealed class LocalInvoker(IApiNode node, CancellationToken closed) : CallInvoker
{
    private const int InlineArgumentsMax = 1_024;

    public static readonly Task<Metadata> NoHeaders = Task.FromResult(Metadata.Empty);

    public IApiNode Node => node;

    public CancellationToken Closed => closed;

    /// <summary>A callback that receives the route and the status of each finished call.</summary>
    public Action<string, string>? OnCallFinished { get; init; }

    /// <summary>
    /// The dashboard request on whose behalf, and with whose permissions, the calls are made. It is null for the application's own client.
    /// </summary>
    public ApiCall? Visitor { get; init; }

    /// <summary>True if error messages should name the application's settings instead of the flags of <c>swim node</c>.</summary>
    public bool IsInApplication { get; init; } = true;

    private WorkflowsService Workflows => field ??= new(node);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        (AsyncUnaryCall<TResponse>?)CallDirectly(method, options, request) ?? CallWithCopy<TResponse>(method, options, (IMessage)request);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var call = CreateCall(method, options);
        var pipe = new Pipe<TResponse>();
        _ = pipe.CloseAfterAsync(call.RunAsync((IMessage)request, (api, copy, context) =>
        {
            pipe.Cancellation = context.CancellationToken;
            return api.StreamAsync(node, copy, pipe, context);
        }));
        return new(pipe, NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, call.Cancel);
    }

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw NotUsed(method);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw NotUsed(method);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw NotUsed(method);

    // Every job makes these calls, so they take the fast path. Returns null for a visitor, for masking, or if the request needs a copy.
    private IDisposable? CallDirectly<TRequest, TResponse>(
        Method<TRequest, TResponse> method, CallOptions options, object request) => request switch
        {
            _ when Visitor is not null => null,
            _ when options.Headers?.Get(SensitivePaths.MaskingHeader) is not null => null,
            V1.EnqueueJobRequest job when IsEligible(job) =>
                new DirectCall(this, method.FullName, options) { Size = job.ArgumentsJson.Length }
                    .Start(Workflows.EnqueueJob, job, job.WaitMs),
            V1.EnqueueJobsRequest batch when batch.Jobs.All(IsEligible) =>
                new DirectCall(this, method.FullName, options) { Size = batch.CalculateSize() }
                    .Start(Workflows.EnqueueJobs, batch, waitMs: 0),
            V1.SubmitWorkflowRequest submit when method.Name == nameof(WorkflowsService.SubmitWorkflow) && IsEligible(submit) =>
                new DirectCall(this, method.FullName, options) { Size = submit.InputJson.Length }
                    .Start(Workflows.SubmitWorkflow, submit, submit.WaitMs),
            V1.SubmitWorkflowsRequest batch when batch.Entries.All(DirectCall.IsEligible) =>
                new DirectCall(this, method.FullName, options) { Size = batch.CalculateSize() }
                    .Start(Workflows.SubmitWorkflows, batch, waitMs: 0),
            V1.GetWorkflowRequest get when method.Name == nameof(WorkflowsService.GetWorkflow) && DirectCall.IsEligible(get) =>
                new DirectCall(this, method.FullName, options).Start(Workflows.GetWorkflow, get, get.WaitMs),
            _ => null,
        };

    private AsyncUnaryCall<TResponse> CallWithCopy<TResponse>(IMethod method, CallOptions options, IMessage request)
    {
        var call = CreateCall(method, options);
        return new(GetResponseAsync(), NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, call.Cancel);

        async Task<TResponse> GetResponseAsync()
        {
            IMessage? response = null;
            await call.RunAsync(
                request, async (api, copy, context) => response = await api.CallAsync(node, copy, context).ConfigureAwait(false))
                .ConfigureAwait(false);
            return (TResponse)response!;
        }
    }

    private LocalCall CreateCall(IMethod method, CallOptions options) =>
        new(node, method, options, closed) { OnCallFinished = OnCallFinished, Visitor = Visitor, IsInApplication = IsInApplication };

    // A job's arguments can have any size and content, because the node converts them to UTF-8 exactly as serialization would.
    private static bool IsEligible(V1.EnqueueJobRequest job) =>
        DirectCall.IsEligible(job.ArgumentsJson.Length <= InlineArgumentsMax ? job : new V1.EnqueueJobRequest(job) { ArgumentsJson = "" });

    // The same holds for a workflow's input.
    private static bool IsEligible(V1.SubmitWorkflowRequest submit) => DirectCall.IsEligible(
        submit.InputJson.Length <= InlineArgumentsMax ? submit : new V1.SubmitWorkflowRequest(submit) { InputJson = "" });

    private static NotSupportedException NotUsed(IMethod method) => new($"The client does not call {method.Name} in this way.");

    // Connects a streaming service method to its caller. It buffers one message, so that a slow reader slows the service down.
    private sealed class Pipe<T> : IServerStreamWriter<T>, IAsyncStreamReader<T>
    {
        private readonly Channel<T> _messages = Channel.CreateBounded<T>(1);
        private RpcException? _failure;

        public CancellationToken Cancellation { get; set; }

        public WriteOptions? WriteOptions { get; set; }

        public T Current { get; private set; } = default!;

        public Task WriteAsync(T message) => _messages.Writer.WriteAsync(message, Cancellation).AsTask();

        public async Task WriteAsync(T message, CancellationToken cancellationToken) =>
            await WriteAsync(message).WaitAsync(cancellationToken).ConfigureAwait(false);

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!await _messages.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
                return _failure is null ? false : throw _failure;
            Current = await _messages.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }

        public async Task CloseAfterAsync(Task call)
        {
            await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _failure = call.Exception?.InnerException as RpcException;
            _messages.Writer.Complete();
        }
    }
}
