using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Security.Access;

/// <summary>
/// The single checkpoint that every call to a node with TLS passes before its body is read. It authenticates the caller, applies the rate
/// limits, and authorizes the method. With <c>--tls offer</c>, it admits unauthenticated callers, and only records their addresses.
/// </summary>
internal sealed class AccessGate(
    NodeOptions options, Counters counters, CallerAuthenticator callers, NodeSecurity security, CallRecorder recorder)
{
    /// <summary>The body size limit for the routes that don't require a user's token.</summary>
    public const int AnonymousBodyBytesMax = 4_096;

    private readonly OpenCallTracker _openCalls = new();
    private readonly RecentNames _unauthenticated = new();

    public CallerAuthenticator Callers => callers;

    /// <summary>The addresses that have recently called without a token or certificate, while TLS is only offered.</summary>
    public IReadOnlyList<string> UnauthenticatedAddresses => _unauthenticated.All;

    /// <summary>Checks a call that arrived on one of the node's ports, and passes it to <paramref name="next"/> if it is allowed.</summary>
    public async Task InvokeAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = Callers.Identify(http, rule);
        // A request for the cluster key always needs a join token, even if TLS is only offered.
        var isEnforced = options.Tls == TlsMode.On || call.Rule.Audience == Audience.Joiners;
        using var permit = isEnforced && call.Token?.Id != security.ApplicationTokenId ? security.Limits.Enter(call) : null;
        if (!isEnforced) call.Grants = Grants.All;
        ForwardedUser.ApplyTo(call);
        call.Denied = !isEnforced ? call.CheckMethod()
            : permit is { IsAcquired: false } ? security.Limits.DenialOf(call) : CallerAuthenticator.Authorize(call);
        if (!isEnforced) RecordIfUnauthenticated(call);
        if (call.Rule.Audience is Audience.Probes or Audience.Visitors or Audience.Joiners)
            http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = AnonymousBodyBytesMax;
        using var registration = _openCalls.Add(call);
        await recorder.ServeAsync(call, next).ConfigureAwait(false);
    }

    /// <summary>
    /// Authorizes an in-process call from the application's own client, which is treated as a call with the application's token.
    /// </summary>
    public ApiCall AuthorizeApplication(MethodRule rule, HttpContext? http = null)
    {
        var call = new ApiCall(http, rule) { SkipsAudit = !options.AuditsApplication };
        Callers.AuthenticateApplication(call, security.ApplicationIdentity);
        if (options.Tls == TlsMode.On) call.Denied = CallerAuthenticator.Authorize(call);
        else call.Grants = Grants.All;
        return call;
    }

    /// <summary>
    /// Counts an entry of a batch toward the token's rate limit, as if it were a call. Returns null if the entry may proceed.
    /// </summary>
    public Denial? CountBatchEntry(ApiCall call)
    {
        if (options.Tls != TlsMode.On || call.Token is not { } token || token.Id == security.ApplicationTokenId) return null;
        if (security.Limits.TryCountCall(token)) return null;
        var denial = security.Limits.DenialOf(call);
        recorder.RecordDenial(call, denial);
        return denial;
    }

    /// <summary>Aborts the calls whose credentials are no longer valid. Call this every second.</summary>
    public void OnTick()
    {
        if (options.Tls != TlsMode.On) _openCalls.ForEach(RecordIfUnauthenticated);
        else if (_openCalls.AbortInvalid(Callers.IsNoLongerValid) is > 0 and var ended) counters.Add("calls_cut_off", ended);
    }

    private void RecordIfUnauthenticated(ApiCall call)
    {
        if (call.AuthenticationFailure is not null && call.Rule.Audience != Audience.Probes) _unauthenticated.AddOrRefresh(call.Address);
    }
}
