using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Security.Access;

/// <summary>
/// The single checkpoint that every call to a node with TLS passes before its body is read. It authenticates the caller, applies the rate
/// limits, authorizes the method, and writes the audit trail. With <c>--tls offer</c>, it admits unauthenticated callers, and only records
/// their addresses.
/// </summary>
internal sealed class AccessGate(
    NodeOptions options, Counters counters, CallerAuthenticator callers, NodeSecurity security, AuditTrail? audit)
{
    /// <summary>The body size limit for the routes that don't require a user's token.</summary>
    public const int AnonymousBodyBytesMax = 4_096;

    private const int NameLengthMax = 255;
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
        if (isEnforced)
            call.Denied = permit is { IsAcquired: false } ? security.Limits.DenialOf(call) : CallerAuthenticator.Authorize(call);
        else call.Grants = Grants.All;
        if (!isEnforced) RecordIfUnauthenticated(call);
        if (call.Rule.Audience is Audience.Probes or Audience.Visitors or Audience.Joiners)
            http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = AnonymousBodyBytesMax;
        using var registration = _openCalls.Add(call);
        await ServeAsync(call, next).ConfigureAwait(false);
    }

    /// <summary>Serves a call to a route of <c>MapSwim</c>. The application has already authorized the call.</summary>
    public Task InvokeHostedAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var name = http.User.Identity?.Name ?? "application";
        var call = new ApiCall(http, rule)
        {
            Name = name[..Math.Min(name.Length, NameLengthMax)],
            Grants = Grants.All,
            Reserved = options.ReservedPools,
        };
        return ServeAsync(call, next);
    }

    /// <summary>
    /// Serves an in-process call from the application's own client, which is treated as a call with the application's token.
    /// </summary>
    public Task InvokeAsApplicationAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = new ApiCall(http, rule);
        Callers.AuthenticateToken(call, security.ApplicationToken);
        if (options.Tls == TlsMode.On) call.Denied = CallerAuthenticator.Authorize(call);
        else call.Grants = Grants.All;
        return ServeAsync(call, next);
    }

    /// <summary>Serves a call that a dashboard page or a batch makes, with the permissions of the request for that page or batch.</summary>
    public Task InvokeOnBehalfOfAsync(ApiCall caller, HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = new ApiCall(http, rule)
        {
            Token = caller.Token,
            Name = caller.Name,
            Grants = caller.Grants,
            Reserved = caller.Reserved,
        };
        if (call.Grants.Role < rule.Role) call.Denied = call.MissingPermission($"the role {Grants.NameOf(rule.Role)}");
        return ServeAsync(call, next);
    }

    /// <summary>
    /// Counts an entry of a batch toward the token's rate limit, as if it were a call. Returns null if the entry may proceed.
    /// </summary>
    public Denial? CountBatchEntry(ApiCall call)
    {
        if (options.Tls != TlsMode.On || call.Token is not { } token || token.Id == security.ApplicationTokenId) return null;
        if (security.Limits.TryCountCall(token)) return null;
        var denial = security.Limits.DenialOf(call);
        RecordDenial(call, denial);
        return denial;
    }

    /// <summary>Counts and audits the denial of one part of a call that continues, such as a message of a stream.</summary>
    public void RecordDenial(ApiCall call, Denial denial)
    {
        Count(denial);
        audit?.RecordRejection(call, denial);
    }

    /// <summary>Flushes the audit trail, and aborts the calls whose credentials are no longer valid. Call this every second.</summary>
    public void OnTick()
    {
        audit?.Flush();
        if (options.Tls != TlsMode.On) _openCalls.ForEach(RecordIfUnauthenticated);
        else if (_openCalls.AbortInvalid(Callers.IsNoLongerValid) is > 0 and var ended) counters.Add("calls_cut_off", ended);
    }

    private void Count(Denial denial) => counters.Add($"denied_{denial.Code.ToLowerInvariant()}");

    private void RecordIfUnauthenticated(ApiCall call)
    {
        if (call.AuthenticationFailure is not null && call.Rule.Audience != Audience.Probes) _unauthenticated.AddOrRefresh(call.Address);
    }

    private async Task ServeAsync(ApiCall call, RequestDelegate next)
    {
        call.Http.Features.Set(call);
        if (call.Denied is null && call.Rule.IsAudited && audit?.TryBegin(call) == false) call.Denied = Denial.AuditFailed;
        var (isAuditStarted, hasEnded) = (call.Denied is null && call.Rule.IsAudited, false);
        call.Http.Response.OnStarting(End);
        await (call.Denied is { } denial ? RejectAsync(call, denial) : next(call.Http)).ConfigureAwait(false);
        // If the caller has disconnected, the response never starts, so the callback above doesn't run.
        await End().ConfigureAwait(false);

        Task End()
        {
            if (Interlocked.Exchange(ref hasEnded, true)) return Task.CompletedTask;
            if (call.Denied is { } denied) Count(denied);
            audit?.End(call, isAuditStarted);
            return Task.CompletedTask;
        }
    }

    // A node authenticates when it connects, so its connection is closed to let it try again with a new certificate.
    private static Task RejectAsync(ApiCall call, Denial denial)
    {
        if (call.AuthenticationFailure is not null && call.Rule.Audience == Audience.Nodes)
            call.Http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return denial.WriteAsync(call.Http);
    }
}
