using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Security.Access;

/// <summary>Every call to a node with TLS passes here before its body is read: who is it, may it, how often, and the audit trail.</summary>
internal sealed class Gate(NodeOptions options, Counters counters, CallerCheck callers, NodeSecurity security, AuditTrail? audit)
{
    /// <summary>Of a request that anybody may send.</summary>
    public const int OpenBodyBytesMax = 4_096;

    private const int NameLengthMax = 255;
    private readonly OpenCalls _open = new();
    private readonly RecentNames _unproven = new();

    public CallerCheck Callers => callers;

    /// <summary>While TLS is only offered: the addresses that still come without a token or certificate.</summary>
    public IReadOnlyList<string> Unproven => _unproven.All;

    public async Task InvokeAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = Callers.Identify(http, rule);
        // The key is never given away for nothing.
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

    /// <summary>For the routes of <c>MapSwim</c>: the application has authorized the call already.</summary>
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

    /// <summary>For a call of the application's own client, which comes without a socket and counts as one with the node's token.</summary>
    public Task InvokeOwnAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        var call = new ApiCall(http, rule);
        Callers.TakeToken(call, security.OwnToken);
        if (options.Tls == TlsMode.On) call.Denied = CallerCheck.Judge(call);
        else call.Grants = Grants.All;
        return ServeAsync(call, next);
    }

    /// <summary>For a call that a web page or a batch makes, with the rights of the request for that.</summary>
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

    /// <summary>For an entry of a batch, which counts toward the token's rate as a call does. Null where it may go on.</summary>
    public Denial? Spend(ApiCall call)
    {
        if (options.Tls != TlsMode.On || call.Token is not { } token || token.Id == security.OwnTokenId) return null;
        if (security.Limits.TrySpend(token)) return null;
        var denial = security.Limits.DenialOf(call);
        NoteRefusal(call, denial);
        return denial;
    }

    /// <summary>For one message of a stream that goes on.</summary>
    public void NoteRefusal(ApiCall call, Denial denial)
    {
        Count(denial);
        audit?.Refuse(call, denial);
    }

    /// <summary>Every second.</summary>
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
        // For a caller that has gone, no answer ever starts.
        await End().ConfigureAwait(false);

        Task End()
        {
            if (Interlocked.Exchange(ref hasEnded, true)) return Task.CompletedTask;
            if (call.Denied is { } denied) Count(denied);
            audit?.End(call, hasBegun);
            return Task.CompletedTask;
        }
    }

    // A node is judged by its connection, so it needs a new one to do better.
    private static Task RefuseAsync(ApiCall call, Denial denial)
    {
        if (call.Doubt is not null && call.Rule.Audience == Audience.Nodes)
            call.Http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return denial.WriteAsync(call.Http);
    }
}
