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
internal sealed class Gate(NodeOptions options, Counters counters, CallerCheck callers, NodeSecurity security, AuditTrail? audit)
{
    /// <summary>The body size limit for the routes that don't require a user's token.</summary>
    public const int OpenBodyBytesMax = 4_096;

    private const int NameLengthMax = 255;
    private readonly OpenCalls _open = new();
    private readonly RecentNames _unproven = new();

    public CallerCheck Callers => callers;

    /// <summary>The addresses that have recently called without a token or certificate, while TLS is only offered.</summary>
    public IReadOnlyList<string> Unproven => _unproven.All;

    /// <summary>Checks a call that arrived on one of the node's ports, and passes it to <paramref name="next"/> if it is allowed.</summary>
    public async Task InvokeAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = Callers.Identify(http, rule);
        // A request for the cluster key always needs a join token, even if TLS is only offered.
        var isGuarded = options.Tls == TlsMode.On || call.Rule.Audience == Audience.Joiners;
        using var turn = isGuarded && call.Token?.Id != security.OwnTokenId ? security.Limits.Enter(call) : null;
        if (isGuarded) call.Denied = turn is { IsAcquired: false } ? security.Limits.DenialOf(call) : CallerCheck.Judge(call);
        else call.Grants = Grants.All;
        if (!isGuarded) NoteIfUnproven(call);
        if (call.Rule.Audience is Audience.Probes or Audience.Visitors or Audience.Joiners)
            http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = OpenBodyBytesMax;
        using var open = _open.Add(call);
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
    public Task InvokeOwnAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = new ApiCall(http, rule);
        Callers.TakeToken(call, security.OwnToken);
        if (options.Tls == TlsMode.On) call.Denied = CallerCheck.Judge(call);
        else call.Grants = Grants.All;
        return ServeAsync(call, next);
    }

    /// <summary>Serves a call that a dashboard page or a batch makes, with the permissions of the request for that page or batch.</summary>
    public Task InvokeForAsync(ApiCall visitor, HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = new ApiCall(http, rule)
        {
            Token = visitor.Token,
            Name = visitor.Name,
            Grants = visitor.Grants,
            Reserved = visitor.Reserved,
        };
        if (call.Grants.Role < rule.Role) call.Denied = call.Lacks($"the role {Grants.NameOf(rule.Role)}");
        return ServeAsync(call, next);
    }

    /// <summary>
    /// Counts an entry of a batch toward the token's rate limit, as if it were a call. Returns null if the entry may proceed.
    /// </summary>
    public Denial? Spend(ApiCall call)
    {
        if (options.Tls != TlsMode.On || call.Token is not { } token || token.Id == security.OwnTokenId) return null;
        if (security.Limits.TrySpend(token)) return null;
        var denial = security.Limits.DenialOf(call);
        NoteRefusal(call, denial);
        return denial;
    }

    /// <summary>Counts and audits the denial of one part of a call that continues, such as a message of a stream.</summary>
    public void NoteRefusal(ApiCall call, Denial denial)
    {
        Count(denial);
        audit?.Refuse(call, denial);
    }

    /// <summary>Flushes the audit trail, and aborts the calls whose credentials are no longer valid. Call this every second.</summary>
    public void Tend()
    {
        audit?.Flush();
        if (options.Tls != TlsMode.On) _open.ForEach(NoteIfUnproven);
        else if (_open.EndLapsed(Callers.HasLapsed) is > 0 and var ended) counters.Add("calls_cut_off", ended);
    }

    private void Count(Denial denial) => counters.Add($"denied_{denial.Code.ToLowerInvariant()}");

    private void NoteIfUnproven(ApiCall call)
    {
        if (call.Doubt is not null && call.Rule.Audience != Audience.Probes) _unproven.Note(call.Address);
    }

    private async Task ServeAsync(ApiCall call, RequestDelegate next)
    {
        call.Http.Features.Set(call);
        if (call.Denied is null && call.Rule.IsAudited && audit?.TryBegin(call) == false) call.Denied = Denial.NoAudit;
        var (hasBegun, hasEnded) = (call.Denied is null && call.Rule.IsAudited, false);
        call.Http.Response.OnStarting(End);
        await (call.Denied is { } denial ? RefuseAsync(call, denial) : next(call.Http)).ConfigureAwait(false);
        // If the caller has disconnected, the response never starts, so the callback above doesn't run.
        await End().ConfigureAwait(false);

        Task End()
        {
            if (Interlocked.Exchange(ref hasEnded, true)) return Task.CompletedTask;
            if (call.Denied is { } denied) Count(denied);
            audit?.End(call, hasBegun);
            return Task.CompletedTask;
        }
    }

    // A node authenticates when it connects, so its connection is closed to let it try again with a new certificate.
    private static Task RefuseAsync(ApiCall call, Denial denial)
    {
        if (call.Doubt is not null && call.Rule.Audience == Audience.Nodes)
            call.Http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return denial.WriteAsync(call.Http);
    }
}
