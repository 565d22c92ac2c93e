using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;

namespace Swim.Node.Http;

/// <summary>
/// Adapts an HTTP request to gRPC's <c>ServerCallContext</c>, so that the HTTP API can call the same services as gRPC. Its token is
/// cancelled when the client disconnects.
/// </summary>
internal sealed class HttpCall(HttpContext context, CancellationToken cancellation) : ServerCallContext
{
    public HttpContext Http => context;

    /// <summary>True if error messages should name the application's settings instead of the flags of <c>swim node</c>.</summary>
    public bool UsesSettingNames { get; init; }

    /// <summary>Returns a feature of the request behind any kind of call. A direct call has none.</summary>
    public static T? FeatureOf<T>(ServerCallContext callContext)
        where T : class =>
        callContext is DirectContext ? null : (callContext is HttpCall call ? call.Http : callContext.GetHttpContext()).Features.Get<T>();

    protected override string MethodCore => context.Request.Path;

    protected override string HostCore => context.Request.Host.Value ?? "";

    protected override string PeerCore => $"{context.Connection.RemoteIpAddress}:{context.Connection.RemotePort}";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore => Metadata.Empty;

    protected override CancellationToken CancellationTokenCore => cancellation;

    protected override Metadata ResponseTrailersCore => field ??= [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => field ??= new(null, []);

    /// <summary>Returns the W3C Trace Context headers of any kind of call. A missing header is an empty string.</summary>
    public static (string Parent, string State) TraceOf(ServerCallContext context)
    {
        if (context is DirectContext direct) return direct.Trace;
        var headers = (context is HttpCall call ? call.Http : context.GetHttpContext()).Request.Headers;
        return (headers.TraceParent.ToString(), headers.TraceState.ToString());
    }

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("No service here calls another one.");
}
