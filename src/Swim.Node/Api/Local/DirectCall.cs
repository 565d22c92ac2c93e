using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Grpc.Core;
using Swim.Client;
using Swim.Node.Calls;
using Swim.Node.Serving;

namespace Swim.Node.Api.Local;

/// <summary>
/// A fast path for a call from an application to the node in its own process. It builds no HTTP context, and doesn't copy the
/// request. The call has the same access checks, audit trail and errors as a <see cref="LocalCall"/>. Nothing is masked, because the
/// application may read every value.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The caller may cancel while the call ends. The source holds no timer by then.")]
internal sealed class DirectCall(LocalInvoker invoker, string route, CallOptions options)
{
    private static readonly Action<object?> CancelCall = static call => ((DirectCall)call!)._cancellation.Cancel();

    // Cancelled by the caller's token, the client's disposal, the node's shutdown, or the earlier of the caller's and the node's deadlines.
    private readonly CancellationTokenSource _cancellation = new();

    /// <summary>Gets the size of the request. A large one is validated on the thread pool, so that it can't block a UI thread.</summary>
    public long Size { get; init; }

    /// <summary>
    /// Returns true if a request is small, not counting an attached job, and serialization wouldn't change it. Serialization replaces half
    /// of a surrogate pair with U+FFFD.
    /// </summary>
    public static bool IsEligible(IMessage request)
    {
        var size = request.CalculateSize();
        if (size > LocalCall.SmallBytes) return false;
        Span<byte> bytes = stackalloc byte[size];
        request.WriteTo(bytes);
        return bytes.IndexOf("\uFFFD"u8) < 0;
    }

    /// <summary>Calls a service method. The method must not modify its request, and must return when its token is cancelled.</summary>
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
        var isCallerDeadlineFirst = StartTimer(waitMs);
        var status = StatusCode.OK;
        var caller = invoker.Node.ApplicationGate?.AuthorizeApplication(ApiMethods.RuleAt(route));
        try
        {
            if (Size > LocalCall.SmallBytes) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (caller is not null) invoker.Node.Recorder.Begin(caller);
            if (caller?.Denied is { } denial) throw denial.ToException();
            var trace = (options.Headers?.GetValue(TraceHeaders.ParentName) ?? "", options.Headers?.GetValue(TraceHeaders.StateName) ?? "");
            var context = new DirectContext(trace, _cancellation.Token) { Caller = caller, UsesSettingNames = invoker.IsInApplication };
            var response = await serve(request, context).ConfigureAwait(false);
            // A submission that waits for the workflow to finish returns a response even if that wait was interrupted.
            return FindInterruptionError(isCallerDeadlineFirst) is { } interruption ? throw interruption : response;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            var failure = FindInterruptionError(isCallerDeadlineFirst) ?? FailureOf(exception);
            status = failure.StatusCode;
            throw invoker.IsInApplication ? LocalCall.WithSettingNames(failure) : failure;
        }
        finally
        {
            _cancellation.CancelAfter(Timeout.Infinite);
            // As for a remote caller, a deadline that passes counts as the caller's cancellation.
            var wasAbandoned = status == StatusCode.DeadlineExceeded && FindInterruptionError(isCallerDeadlineFirst) is not null;
            if (caller is not null) invoker.Node.Recorder.End(caller, wasAbandoned ? StatusCode.Cancelled : status);
            invoker.OnCallFinished?.Invoke(route, status.ToString());
        }
    }

    // Starts the deadline timer. Returns true if the caller's deadline comes before the node's timeout.
    private bool StartTimer(int waitMs)
    {
        if (!invoker.Node.HasDeadlines) return false;
        var remaining = (options.Deadline ?? DateTime.MaxValue) - DateTime.UtcNow;
        var nodeTimeout = CoreCalls.CallTimeout + TimeSpan.FromMilliseconds(Math.Max(0, waitMs));
        _cancellation.CancelAfter(new TimeSpan(Math.Clamp(remaining.Ticks, 0, nodeTimeout.Ticks)));
        return remaining <= nodeTimeout;
    }

    // Returns the error that a gRPC client would report if the caller cancelled the call or its deadline passed. Otherwise, returns null.
    private RpcException? FindInterruptionError(bool isCallerDeadlineFirst)
    {
        if (!_cancellation.IsCancellationRequested) return null;
        if (options.CancellationToken.IsCancellationRequested || invoker.Closed.IsCancellationRequested)
            return new(Status.DefaultCancelled);
        return isCallerDeadlineFirst && !invoker.Node.Stopping.IsCancellationRequested
            ? new(new Status(StatusCode.DeadlineExceeded, ""))
            : null;
    }

    private RpcException FailureOf(Exception exception) => exception switch
    {
        RpcException rpcException => rpcException,
        OperationCanceledException when _cancellation.IsCancellationRequested => CoreCalls.Interrupted(invoker.Node),
        _ => new RpcException(new Status(StatusCode.Unknown, exception.Message, exception)),
    };
}
