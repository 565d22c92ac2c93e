using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Security.Access;

/// <summary>
/// Serves or rejects the calls that have a security context, counts the rejections, and writes the audit trail. Every node has one, because
/// the users of <c>MapSwim</c> have names and rights even without TLS.
/// </summary>
internal sealed class CallRecorder(Counters counters, AuditTrail? audit) : IDisposable
{
    /// <summary>Creates a node's recorder. The file of the audit trail is created only when it gets its first line.</summary>
    public static CallRecorder Of(NodeOptions options, NodeId self, Counters counters, SecurityLog log)
    {
        var path = options.Audit ?? new SecurityFiles(options.DataDirectory).Audit;
        return new(counters, path == NodeOptions.NoAudit ? null : new AuditTrail(new AuditFile(path, log), self, options.Clock));
    }

    /// <summary>Passes a call to <paramref name="next"/>, unless it has been denied.</summary>
    public async Task ServeAsync(ApiCall call, RequestDelegate next)
    {
        call.Http.Features.Set(call);
        Begin(call);
        var hasEnded = false;
        call.Http.Response.OnStarting(EndOnce);
        await (call.Denied is { } denial ? RejectAsync(call, denial) : next(call.Http)).ConfigureAwait(false);
        // If the caller has disconnected, the response never starts, so the callback above doesn't run.
        await EndOnce().ConfigureAwait(false);

        Task EndOnce()
        {
            if (Interlocked.Exchange(ref hasEnded, true)) return Task.CompletedTask;
            if (call.Denied is { } denied) Count(denied);
            audit?.End(call);
            return Task.CompletedTask;
        }
    }

    /// <summary>Records the start of a call. Afterward, the call may be served unless it has been denied.</summary>
    public void Begin(ApiCall call)
    {
        if (call is not { Denied: null, IsAudited: true } || audit is null) return;
        call.HasAuditBegun = audit.TryBegin(call);
        if (!call.HasAuditBegun) call.Denied = Denial.AuditFailed;
    }

    /// <summary>Records the result of a direct call, whether it was served or denied.</summary>
    public void End(ApiCall call, StatusCode status)
    {
        if (call.Denied is { } denied) Count(denied);
        audit?.End(call, status);
    }

    /// <summary>Serves a call that a dashboard page makes, with the permissions of the request for that page.</summary>
    public Task ServeOnBehalfOfAsync(ApiCall caller, HttpContext http, MethodRule rule, RequestDelegate next) =>
        ServeAsync(caller.CreatePart(rule, http), next);

    /// <summary>Counts and audits the denial of one part of a call that continues, such as a message of a stream.</summary>
    public void RecordDenial(ApiCall call, Denial denial)
    {
        Count(denial);
        audit?.RecordRejection(call, denial);
    }

    public void Dispose() => audit?.Dispose();

    // A node authenticates when it connects, so its connection is closed to let it try again with a new certificate.
    private static Task RejectAsync(ApiCall call, Denial denial)
    {
        if (call.AuthenticationFailure is not null && call.Rule.Audience == Audience.Nodes)
            call.Http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return denial.WriteAsync(call.Http);
    }

    private void Count(Denial denial) => counters.Add($"denied_{denial.Code.ToLowerInvariant()}");
}
