using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Client.Security;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;

namespace Swim.Node.Security.Access;

/// <summary>
/// One call to a node with TLS: who makes it, and what it is about. The gate judges the method; the services ask here about what only
/// the request says.
/// </summary>
internal sealed class ApiCall(HttpContext http, MethodRule rule)
{
    public HttpContext Http => http;

    public MethodRule Rule => rule;

    /// <summary>Read once, because the calls of one page or batch run concurrently and <see cref="Http"/> is not thread-safe.</summary>
    public IPAddress? RemoteAddress { get; } = http.Connection.RemoteIpAddress;

    public string Address { get; } = TextOf(http.Connection.RemoteIpAddress);

    /// <summary>The caller's token, if its signature holds. It may have ended.</summary>
    public ClusterToken? Token { get; set; }

    /// <summary>The caller's certificate, if it came with one and no token.</summary>
    public NodeProof? Peer { get; set; }

    /// <summary>Why the caller counts as nobody; null once it has proved who it is.</summary>
    public Denial? Doubt { get; set; }

    public string Name { get; set; } = "";

    public Grants Grants { get; set; } = Grants.None;

    /// <summary>The pools that this caller can't submit work for, whatever its grants are.</summary>
    public ReservedPools? Reserved { get; init; }

    public string? Namespace { get; private set; }

    /// <summary>The workflow, member, key, token or pools.</summary>
    public string? Subject { get; set; }

    public Denial? Denied { get; set; }

    /// <summary>Null on a node without TLS, where everybody may do everything.</summary>
    public static ApiCall? Of(ServerCallContext context) => HttpCall.FeatureOf<ApiCall>(context);

    public static string TextOf(IPAddress? address) => $"{(address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)}";

    /// <summary>Notes the workflow for the audit trail; returns who is to be kept with it.</summary>
    public Principal ActOn(WorkflowId workflow) => ActOn(workflow.ToString());

    /// <summary>The same for a call that names no workflow.</summary>
    public Principal ActOn(string subject)
    {
        Subject = subject;
        return new Principal(Name, Grants.ToString());
    }

    public void RequireNamespace(string name)
    {
        Namespace = name;
        if (!Grants.Covers(name)) throw Deny(Lacks($"the namespace '{name}'"));
    }

    public void RequireTools(IEnumerable<string> tools)
    {
        if (Reserved is { } pools && tools.FirstOrDefault(pools.HasTool) is { } reserved)
            throw Deny(Denial.Forbidden($"Only the application's own code can submit work for {reserved}, which {pools.Owner} added."));
        if (tools.FirstOrDefault(tool => !Grants.MayUse(tool)) is { } missing) throw Deny(Lacks($"the grant {missing}"));
    }

    public void RequirePools(IReadOnlyList<string> pools)
    {
        Subject = string.Join(',', pools);
        if (pools.FirstOrDefault(pool => !Grants.MayServe(pool)) is { } missing) throw Deny(Lacks($"the grant serve={missing}"));
    }

    /// <summary>A node asks another one about that one alone.</summary>
    public void RequireUserUnless(bool isLocal)
    {
        if (!isLocal && Grants.Role < rule.Role) throw Deny(Denial.NoToken);
    }

    public Denial Lacks(string what) => Denial.Forbidden($"This needs {what}, but the token of {Name} allows only '{Grants}'.");

    /// <summary>Notes a refusal, and returns it to be thrown.</summary>
    public RpcException Deny(Denial denial) => (Denied = denial).ToException();
}
