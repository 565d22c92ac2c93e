using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;

namespace Swim.Node.Http;

/// <summary>An HTTP request as the services of the API see a call, so that both faces share them. Ends when the client goes.</summary>
internal sealed class HttpCall(HttpContext context, CancellationToken cancellation) : ServerCallContext
{
    public HttpContext Http => context;

    /// <summary>True where messages are to name the settings of an application, and not the options of <c>swim node</c>.</summary>
    public bool NamesSettings { get; init; }

    /// <summary>Returns a feature of the request behind any kind of call. A direct call has none.</summary>
    public static T? FeatureOf<T>(ServerCallContext any)
        where T : class => any is DirectContext ? null : (any is HttpCall call ? call.Http : any.GetHttpContext()).Features.Get<T>();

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

    /// <summary>The headers of W3C Trace Context, of any kind of call; empty where one is missing.</summary>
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
