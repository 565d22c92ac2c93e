using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Client.Security;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;

namespace Swim.Node.Security.Access;

/// <summary>
/// The security context of one call: who the caller is, what it may do, and what the call acts on. The method is authorized before the body
/// is read. Services then use this class to authorize the namespaces, tools and pools that the request names.
/// </summary>
/// <param name="http">The request, or null for a direct call, which is a call from this process or an entry of a batch.</param>
/// <param name="rule">The access requirements of the method.</param>
internal sealed class ApiCall(HttpContext? http, MethodRule rule)
{
    private static readonly string LoopbackAddress = FormatAddress(IPAddress.Loopback);

    public HttpContext Http => http ?? throw new InvalidOperationException("A direct call has no HTTP request.");

    public MethodRule Rule => rule;

    /// <summary>The ID that both lines of the call in the audit trail share.</summary>
    public string Id => field ??= http?.TraceIdentifier ?? new HttpRequestIdentifierFeature().TraceIdentifier;

    /// <summary>
    /// The caller's address. It is read once, because the calls of one dashboard page or batch run concurrently, and <see cref="Http"/>
    /// isn't thread-safe.
    /// </summary>
    public IPAddress? RemoteAddress { get; private init; } = http is null ? IPAddress.Loopback : http.Connection.RemoteIpAddress;

    public string Address { get; private init; } = http is null ? LoopbackAddress : FormatAddress(http.Connection.RemoteIpAddress);

    /// <summary>The caller's token, if its signature is valid. It may have expired or been revoked.</summary>
    public ClusterToken? Token { get; set; }

    /// <summary>The caller's node certificate, if it presented one and no token.</summary>
    public NodeCertificateCheck? Peer { get; set; }

    /// <summary>The reason why the caller isn't authenticated, or null if it is.</summary>
    public Denial? AuthenticationFailure { get; set; }

    public string Name { get; set; } = "";

    /// <summary>The name of the user on whose behalf an application has forwarded the call, or null.</summary>
    public string? ForwardedName { get; set; }

    public Grants Grants { get; set; } = Grants.None;

    /// <summary>True if the rights that an application gives its user limit the call, and not just a token.</summary>
    public bool IsUserOfApplication { get; set; }

    /// <summary>True to keep the call out of the audit trail, unless it is rejected.</summary>
    public bool SkipsAudit { get; init; }

    public bool IsAudited => rule.IsAudited && !SkipsAudit;

    /// <summary>True once the audit trail has the call's first line.</summary>
    public bool HasAuditBegun { get; set; }

    /// <summary>The pools that this caller can't submit work for, whatever its grants are.</summary>
    public ReservedPools? Reserved { get; init; }

    public string? Namespace { get; private set; }

    /// <summary>The workflow, member, key, token or pools that the call acts on, for the audit trail.</summary>
    public string? Subject { get; set; }

    /// <summary>True if the call only previews a change, for the audit trail.</summary>
    public bool IsDryRun { get; set; }

    /// <summary>The grant that the call has added to a blocked run, for the audit trail.</summary>
    public string? Granted { get; set; }

    /// <summary>The reason why the call was rejected, or null if it hasn't been.</summary>
    public Denial? Denied { get; set; }

    /// <summary>
    /// Returns the security context of a call. It is null for a caller that has full access and no identity, as on the port of a node
    /// without TLS.
    /// </summary>
    public static ApiCall? Of(ServerCallContext context) =>
        context is DirectContext direct ? (ApiCall?)direct.Caller : HttpCall.FeatureOf<ApiCall>(context);

    public static string FormatAddress(IPAddress? address) =>
        $"{(address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)}";

    /// <summary>Authorizes a call that a dashboard page or a batch makes, with the permissions of this request.</summary>
    public ApiCall CreatePart(MethodRule partRule, HttpContext? partHttp = null)
    {
        var part = new ApiCall(partHttp, partRule)
        {
            RemoteAddress = RemoteAddress,
            Address = Address,
            Token = Token,
            Name = Name,
            ForwardedName = ForwardedName,
            Grants = Grants,
            IsUserOfApplication = IsUserOfApplication,
            Reserved = Reserved,
            SkipsAudit = SkipsAudit,
        };
        part.Denied = part.CheckMethod();
        if (part.Denied is not null) part.Describe(Namespace, Subject);
        return part;
    }

    /// <summary>Records the workflow for the audit trail, and returns the caller's identity to store with that workflow.</summary>
    public Principal ActOn(WorkflowId workflow) => ActOn(workflow.ToString());

    /// <summary>Records any other subject for the audit trail, and returns the caller's identity.</summary>
    public Principal ActOn(string subject)
    {
        Subject = subject;
        return new Principal(Name, Grants.StoredText);
    }

    /// <summary>Records what the call is about for the audit trail, without checking permissions.</summary>
    public void Describe(string? @namespace, string? subject) => (Namespace, Subject) = (@namespace, subject);

    /// <summary>Returns null if the caller's grants allow the method. Otherwise, returns the reason for the denial.</summary>
    public Denial? CheckMethod() => rule.IsAllowedBy(Grants) ? null : MissingPermission(rule.RequirementFor(Grants));

    public void RequireNamespace(string name)
    {
        Namespace = name;
        if (!Grants.Covers(name)) throw Deny(MissingPermission($"the namespace '{name}'"));
    }

    /// <summary>Rejects a request that has the effect of another action than its method's, unless the caller has that action too.</summary>
    public void RequireAction(ActionGrants action)
    {
        if (!Grants.Actions.HasFlag(action)) throw Deny(MissingPermission($"the action {Grants.NameOf(action)}"));
    }

    public void RequireTools(IEnumerable<string> tools)
    {
        if (Reserved is { } pools && tools.FirstOrDefault(pools.HasTool) is { } reserved)
            throw Deny(Denial.Forbidden($"Only the application's own code can submit work for {reserved}, which {pools.Owner} added."));
        if (tools.FirstOrDefault(tool => !Grants.MayUse(tool)) is { } missing) throw Deny(MissingPermission($"the grant {missing}"));
    }

    public void RequirePools(IReadOnlyList<string> pools)
    {
        Subject = string.Join(',', pools);
        if (pools.FirstOrDefault(pool => !Grants.MayServe(pool)) is { } missing)
            throw Deny(MissingPermission($"the grant serve={missing}"));
    }

    /// <summary>
    /// Rejects a cluster-wide request unless the caller has the method's role. Another node has no role, and may only make a local request,
    /// which concerns this node alone.
    /// </summary>
    public void RequireUserUnless(bool isLocal)
    {
        if (!isLocal && !rule.IsAllowedBy(Grants)) throw Deny(Denial.TokenRequired);
    }

    public Denial MissingPermission(string permission) => IsUserOfApplication
        ? new ApplicationUser(Name, Grants).Lacks(permission)
        : Denial.Forbidden($"This needs {permission}, but the token of {Token?.Name ?? Name} allows only '{Grants}'.");

    /// <summary>Records a denial, and returns the exception to throw.</summary>
    public RpcException Deny(Denial denial) => (Denied = denial).ToException();
}
