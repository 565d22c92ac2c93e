using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Grpc.Core;
using Swim.Client;
using Swim.Node.Calls;
using Swim.Node.Serving;

namespace Swim.Node.Api.Local;

/// <summary>
/// A local call that needs no gate and no copy of its request. Its one token stands for the caller's, the client's, the node's and both
/// deadlines. The caller sees the same errors as from a <see cref="LocalCall"/>.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The caller may cancel while the call ends. The source holds no timer by then.")]
internal sealed class DirectCall(LocalInvoker invoker, string route, CallOptions options)
{
    private static readonly Action<object?> CancelCall = static call => ((DirectCall)call!)._ending.Cancel();

    private readonly CancellationTokenSource _ending = new();

    /// <summary>Gets the size of the request. A large one is validated on the thread pool, so that it can't block a UI thread.</summary>
    public long Size { get; init; }

    /// <summary>Tells whether a request is small without its job, and would arrive unchanged. Half of a surrogate pair would not.</summary>
    public static bool CanCarry(IMessage request)
    {
        var size = request.CalculateSize();
        if (size > LocalCall.SmallBytes) return false;
        Span<byte> bytes = stackalloc byte[size];
        request.WriteTo(bytes);
        return bytes.IndexOf("\uFFFD"u8) < 0;
    }

    /// <summary>Calls a method that leaves its request as it is, and that ends when its token is cancelled.</summary>
    public AsyncUnaryCall<TResponse> Start<TRequest, TResponse>(UnaryServerMethod<TRequest, TResponse> serve, TRequest request, int waitMs)
        where TRequest : class
        where TResponse : class => new(
            RunAsync(serve, request, waitMs),
            static _ => LocalInvoker.NoHeaders,
            static _ => Status.DefaultSuccess,
            static _ => Metadata.Empty,
            CancelCall,
            this);

    private async Task<TResponse> RunAsync<TRequest, TResponse>(UnaryServerMethod<TRequest, TResponse> serve, TRequest request, int waitMs)
        where TRequest : class
        where TResponse : class
    {
        using var byCaller = options.CancellationToken.UnsafeRegister(CancelCall, this);
        using var byClient = invoker.Closed.UnsafeRegister(CancelCall, this);
        using var byNode = invoker.Node.Stopping.UnsafeRegister(CancelCall, this);
        var endsAtDeadline = StartTimer(waitMs);
        var status = StatusCode.OK;
        try
        {
            if (Size > LocalCall.SmallBytes) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var trace = (options.Headers?.GetValue(TraceHeaders.ParentName) ?? "", options.Headers?.GetValue(TraceHeaders.StateName) ?? "");
            var context = new DirectContext(trace, _ending.Token) { NamesSettings = invoker.IsInApplication };
            var answer = await serve(request, context).ConfigureAwait(false);
            // A submission that waits for the end answers even if that wait was cut short.
            return Interruption(endsAtDeadline) is { } interruption ? throw interruption : answer;
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            var failure = Interruption(endsAtDeadline) ?? FailureOf(fault);
            status = failure.StatusCode;
            throw invoker.IsInApplication ? LocalCall.WithSettingNames(failure) : failure;
        }
        finally
        {
            _ending.CancelAfter(Timeout.Infinite);
            invoker.OnEnded?.Invoke(route, status.ToString());
        }
    }

    // This returns true if the caller's deadline comes before that of the node.
    private bool StartTimer(int waitMs)
    {
        if (!invoker.Node.HasDeadlines) return false;
        var left = (options.Deadline ?? DateTime.MaxValue) - DateTime.UtcNow;
        var most = CoreCalls.Patience + TimeSpan.FromMilliseconds(Math.Max(0, waitMs));
        _ending.CancelAfter(new TimeSpan(Math.Clamp(left.Ticks, 0, most.Ticks)));
        return left <= most;
    }

    private RpcException? Interruption(bool endsAtDeadline)
    {
        if (!_ending.IsCancellationRequested) return null;
        if (options.CancellationToken.IsCancellationRequested || invoker.Closed.IsCancellationRequested)
            return new(Status.DefaultCancelled);
        return endsAtDeadline && !invoker.Node.Stopping.IsCancellationRequested ? new(new Status(StatusCode.DeadlineExceeded, "")) : null;
    }

    private RpcException FailureOf(Exception fault) => fault switch
    {
        RpcException refusal => refusal,
        OperationCanceledException when _ending.IsCancellationRequested => CoreCalls.Interrupted(invoker.Node),
        _ => new RpcException(new Status(StatusCode.Unknown, fault.Message, fault)),
    };
}
