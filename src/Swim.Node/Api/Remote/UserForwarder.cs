using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Http;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Security.Access;

namespace Swim.Node.Api.Remote;

/// <summary>Marks the calls of one request to <c>MapSwim</c> with its user's name and rights, and with its trace context.</summary>
internal sealed class UserForwarder(ApplicationUser user, HttpRequest request, ReservedPools? reserved) : Interceptor
{
    // These are read once, because the calls of a dashboard page run concurrently, and the request isn't thread-safe.
    private readonly string _traceParent = request.Headers.TraceParent.ToString();
    private readonly string _traceState = request.Headers.TraceState.ToString();

    public CallInvoker Wrap(CallInvoker invoker) => invoker.Intercept(this);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation) => continuation(request, Mark(context));

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation) => continuation(request, Mark(context));

    private ClientInterceptorContext<TRequest, TResponse> Mark<TRequest, TResponse>(ClientInterceptorContext<TRequest, TResponse> context)
        where TRequest : class
        where TResponse : class
    {
        var (method, rule) = (context.Method, ApiMethods.Find(context.Method)!.Rule);
        if (NeedsEnforcement(rule))
        {
            var service = $"{ForwardedCall.RestrictedPath}/{method.ServiceName}";
            method = new(method.Type, service, method.Name, method.RequestMarshaller, method.ResponseMarshaller);
        }

        return new(method, context.Host, context.Options.WithHeaders([.. context.Options.Headers ?? [], .. HeadersFor(rule)]));
    }

    // Returns false if the user's rights allow every possible request to the method.
    private bool NeedsEnforcement(MethodRule rule) =>
        !rule.IsAllowedBy(user.Rights) || user.Rights.Namespaces.Count > 0 || (rule.Role > Role.Read && user.Rights.Role != Role.Admin);

    private IEnumerable<Metadata.Entry> HeadersFor(MethodRule rule)
    {
        yield return new(ForwardedCall.UserHeader, ForwardedCall.EncodeUser(user.Name));
        yield return new(ForwardedCall.RightsHeader, Uri.EscapeDataString(user.Rights.ToString()));

        // A 0.7.0 node ignores the rights, but masks on request.
        if (!user.Rights.MayReveal) yield return new(SensitivePaths.MaskingHeader, "1");
        if (reserved is not null && rule.Action == ActionGrants.Enqueue)
            yield return new(ForwardedCall.ReservedHeader, ForwardedCall.Encode(reserved));
        if (IsValidHeader(_traceParent)) yield return new("traceparent", _traceParent);
        if (IsValidHeader(_traceState)) yield return new("tracestate", _traceState);
    }

    private static bool IsValidHeader(string value) => value.Length > 0 && !value.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
