using Grpc.Core;

namespace Swim.Node.Calls;

/// <summary>
/// The <c>ServerCallContext</c> for an in-process call, or for one entry of a batch. There is no HTTP request behind it. Its token already
/// covers the deadline and the node's shutdown.
/// </summary>
internal sealed class DirectContext((string Parent, string State) trace, CancellationToken cancellation) : ServerCallContext
{
    public (string Parent, string State) Trace => trace;

    /// <summary>The security context that <c>ApiCall.Of</c> returns, or null if the caller has full access and no identity.</summary>
    public object? Caller { get; init; }

    /// <summary>True if error messages should name the application's settings instead of the flags of <c>swim node</c>.</summary>
    public bool UsesSettingNames { get; init; }

    protected override string MethodCore => "";

    protected override string HostCore => "";

    protected override string PeerCore => "";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore => Metadata.Empty;

    protected override CancellationToken CancellationTokenCore => cancellation;

    protected override Metadata ResponseTrailersCore => field ??= [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => new(null, []);

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("No service here calls another one.");
}
