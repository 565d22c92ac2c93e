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

    private readonly CancellationTokenSource _ending = new();

    public delegate Task Serving(ApiMethod api, IMessage request, ServerCallContext context);

    /// <inheritdoc cref="LocalInvoker.OnEnded"/>
    public Action<string, string>? OnEnded { get; init; }

    /// <inheritdoc cref="LocalInvoker.Visitor"/>
    public ApiCall? Visitor { get; init; }

    /// <inheritdoc cref="LocalInvoker.IsInApplication"/>
    public bool IsInApplication { get; init; }

    public void Cancel() => _ending.Cancel();

    /// <summary>Runs the call. Every failure is thrown as an <see cref="RpcException"/>.</summary>
    public async Task RunAsync(IMessage request, Serving serve)
    {
        using var byCaller = options.CancellationToken.Register(Cancel);
        using var byClient = closed.Register(Cancel);
        if (options.Deadline is { } deadline && node.HasDeadlines) _ending.CancelAfter(Max(deadline - DateTime.UtcNow, TimeSpan.Zero));
        var bytes = request.ToByteArray();
        var from = Visitor is null ? IPAddress.Loopback : Visitor.RemoteAddress;
        // Validating a large document is slow, and the caller may be on a UI thread.
        if (bytes.Length > SmallBytes) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var failure = await PassGateAsync(bytes, from, serve).ConfigureAwait(false);
        _ending.CancelAfter(Timeout.Infinite);
        OnEnded?.Invoke(method.FullName, (failure?.StatusCode ?? StatusCode.OK).ToString());
        if (failure is not null) throw IsInApplication ? WithSettingNames(failure) : failure;
    }

    /// <summary>Rewrites an error message so that it names the application's settings instead of the flags of <c>swim node</c>.</summary>
    public static RpcException WithSettingNames(RpcException failure)
    {
        if (failure.Trailers.GetValueBytes(ApiErrors.Trailer) is not { } bytes) return failure;
        var error = V1.Error.Parser.ParseFrom(bytes);
        error.Message = SettingNames.InPlaceOfFlags(error.Message);
        return ApiErrors.Of(failure.StatusCode, error);
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private async Task<RpcException?> PassGateAsync(byte[] request, IPAddress? from, Serving serve)
    {
        var api = ApiMethods.Find(method)!;
        var http = new DefaultHttpContext();
        foreach (var header in options.Headers ?? Metadata.Empty) http.Request.Headers[header.Key] = header.Value;
        var call = new HttpCall(http, _ending.Token) { NamesSettings = IsInApplication };
        if (node.Gate is not { } gate) return await TryServeAsync(api, request, serve, call).ConfigureAwait(false);
        http.RequestAborted = _ending.Token;
        http.Connection.RemoteIpAddress = from;
        RpcException? failure = null;
        var serving = Visitor is null
            ? gate.InvokeOwnAsync(http, api.Rule, ServeAsync)
            : gate.InvokeForAsync(Visitor, http, api.Rule, ServeAsync);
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
    private async Task<RpcException?> TryServeAsync(ApiMethod api, byte[] request, Serving serve, HttpCall context)
    {
        if (request.Length > GrpcSetup.RequestBytesMax)
            return ApiErrors.Of(
                StatusCode.ResourceExhausted, "RESOURCE_EXHAUSTED", $"A request can have {GrpcSetup.RequestBytesMax} bytes.");
        try
        {
            await serve(api, api.ParseRequest(node, request), context).WaitAsync(_ending.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception) when (_ending.IsCancellationRequested)
        {
            var isWished = options.CancellationToken.IsCancellationRequested || closed.IsCancellationRequested || options.Deadline is null;
            return new RpcException(new Status(isWished ? StatusCode.Cancelled : StatusCode.DeadlineExceeded, ""));
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            return fault as RpcException ?? new RpcException(new Status(StatusCode.Unknown, fault.Message, fault));
        }
    }
}
