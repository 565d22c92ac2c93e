using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Grpc;
using Swim.Node.Http;
using Swim.Node.Platform;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Api.Local;

/// <summary>
/// Runs one API call against the node in the same process, without a socket. The call has the same limits, errors and audit trail as a call
/// that arrives over gRPC. <see cref="LocalInvoker"/> creates an instance for each call.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The caller may cancel while the call ends. The source holds no timer by then.")]
internal sealed class LocalCall(IApiNode node, IMethod method, CallOptions options, CancellationToken closed)
{
    /// <summary>The largest request that is processed on the caller's thread.</summary>
    public const int SmallBytes = 4_096;

    private readonly CancellationTokenSource _cancellation = new();

    public delegate Task ServiceCall(ApiMethod api, IMessage request, ServerCallContext context);

    /// <inheritdoc cref="LocalInvoker.OnCallFinished"/>
    public Action<string, string>? OnCallFinished { get; init; }

    /// <inheritdoc cref="LocalInvoker.Visitor"/>
    public ApiCall? Visitor { get; init; }

    /// <inheritdoc cref="LocalInvoker.IsInApplication"/>
    public bool IsInApplication { get; init; }

    public void Cancel() => _cancellation.Cancel();

    /// <summary>Runs the call. Every failure is thrown as an <see cref="RpcException"/>.</summary>
    public async Task RunAsync(IMessage request, ServiceCall serve)
    {
        using var byCaller = options.CancellationToken.Register(Cancel);
        using var byClient = closed.Register(Cancel);
        if (options.Deadline is { } deadline && node.HasDeadlines) Deadlines.CancelAt(_cancellation, deadline);
        var bytes = request.ToByteArray();
        var remoteAddress = Visitor is null ? IPAddress.Loopback : Visitor.RemoteAddress;
        // Validating a large document is slow, and the caller may be on a UI thread.
        if (bytes.Length > SmallBytes) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var failure = await AuthorizeAndServeAsync(bytes, remoteAddress, serve).ConfigureAwait(false);
        _cancellation.CancelAfter(Timeout.Infinite);
        OnCallFinished?.Invoke(method.FullName, (failure?.StatusCode ?? StatusCode.OK).ToString());
        if (failure is not null) throw IsInApplication ? WithSettingNames(failure) : failure;
    }

    /// <summary>Rewrites an error message so that it names the application's settings instead of the flags of <c>swim node</c>.</summary>
    public static RpcException WithSettingNames(RpcException failure)
    {
        if (failure.Trailers.GetValueBytes(ApiErrors.Trailer) is not { } bytes) return failure;
        var error = V1.Error.Parser.ParseFrom(bytes);
        error.Message = SettingNames.ReplaceFlags(error.Message);
        return ApiErrors.Of(failure.StatusCode, error);
    }

    private async Task<RpcException?> AuthorizeAndServeAsync(byte[] request, IPAddress? remoteAddress, ServiceCall serve)
    {
        var api = ApiMethods.Find(method)!;
        var http = new DefaultHttpContext();
        foreach (var header in options.Headers ?? Metadata.Empty) http.Request.Headers[header.Key] = header.Value;
        var call = new HttpCall(http, _cancellation.Token) { UsesSettingNames = IsInApplication };
        if (Visitor is null && node.ApplicationGate is null)
            return await TryServeAsync(api, request, serve, call).ConfigureAwait(false);
        http.RequestAborted = _cancellation.Token;
        http.Connection.RemoteIpAddress = remoteAddress;
        RpcException? failure = null;
        var serving = Visitor is null
            ? node.Recorder.ServeAsync(node.ApplicationGate!.AuthorizeApplication(api.Rule, http), ServeAsync)
            : node.Recorder.ServeOnBehalfOfAsync(Visitor, http, api.Rule, ServeAsync);
        await serving.ConfigureAwait(false);
        return failure ?? http.Features.Get<ApiCall>()?.Denied?.ToException();

        async Task ServeAsync(HttpContext context)
        {
            failure = await TryServeAsync(api, request, serve, call).ConfigureAwait(false);

            // The audit trail reads the call's result from this header.
            context.Response.Headers.GrpcStatus = ((int)(failure?.StatusCode ?? StatusCode.OK)).ToString(CultureInfo.InvariantCulture);
        }
    }

    // The service gets a copy that is parsed from bytes, so that it sees the same strings as it would in a remote call.
    private async Task<RpcException?> TryServeAsync(ApiMethod api, byte[] request, ServiceCall serve, HttpCall context)
    {
        if (request.Length > GrpcSetup.RequestBytesMax)
            return ApiErrors.Of(
                StatusCode.ResourceExhausted, "RESOURCE_EXHAUSTED", $"A request can have {GrpcSetup.RequestBytesMax} bytes.");
        try
        {
            await serve(api, api.ParseRequest(node, request), context).WaitAsync(_cancellation.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception) when (_cancellation.IsCancellationRequested)
        {
            var wasCancelled = options.CancellationToken.IsCancellationRequested || closed.IsCancellationRequested
                || options.Deadline is null;
            return new RpcException(new Status(wasCancelled ? StatusCode.Cancelled : StatusCode.DeadlineExceeded, ""));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return exception as RpcException ?? new RpcException(new Status(StatusCode.Unknown, exception.Message, exception));
        }
    }
}
