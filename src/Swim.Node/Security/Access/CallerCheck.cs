using Microsoft.AspNetCore.Http;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Transport;
using Swim.Node.Trust;

namespace Swim.Node.Security.Access;

/// <summary>Finds out who makes a call, and whether its method is for such a caller.</summary>
internal sealed class CallerCheck(NodeOptions options, StateLoop state, MembershipLoop membership, NodeTls tls)
{
    /// <summary>Where a browser keeps its token.</summary>
    public const string Cookie = "__Host-swim";

    private const string Bearer = "Bearer ";

    public ApiCall Identify(HttpContext http, MethodRule rule)
    {
        var call = new ApiCall(http, rule);
        if (http.Features.Get<TlsLink>() is not { } link) call.Doubt = Denial.InTheClear;
        else if (TokenIn(http.Request) is { } token) TakeToken(call, token);
        else if (link.Proof is { } proof) TakeProof(call, proof);
        else call.Doubt = Denial.NoToken;
        return call;
    }

    /// <summary>Makes the call that of the token's bearer, or notes why not.</summary>
    public void TakeToken(ApiCall call, string text)
    {
        var prefix = call.Rule.Audience == Audience.Joiners ? ClusterToken.Join : ClusterToken.User;
        var token = ClusterToken.Read(text);
        call.Token = token?.Prefix == prefix && tls.Trust.Find(token.Pin)?.HasSigned(token) == true ? token : null;
        call.Name = call.Token?.Name ?? "";
        call.Doubt = call.Token is null ? Invalid(ClusterToken.FaultIn(text, prefix)) : WhyNot(call.Token);
        call.Grants = call.Doubt is null ? Grants.Of(token!.Grants) : Grants.None;
    }

    /// <summary>True if what the caller has proved holds no longer.</summary>
    public bool HasLapsed(ApiCall call) =>
        (call.Token is { } token ? WhyNot(token) : call.Peer is { } peer ? WhyNot(peer) : null) is not null;

    /// <summary>Null if the caller may call the method.</summary>
    public static Denial? Judge(ApiCall call) => call.Rule.Audience switch
    {
        Audience.Probes => null,
        Audience.Visitors => call.Doubt == Denial.InTheClear ? call.Doubt : null,
        _ when call.Doubt is { } doubt => doubt,
        Audience.Nodes => call.Peer is { } peer && call.Http.Request.Headers[PeerStreams.NodeHeader] == peer.Node
            ? null : Denial.Forbidden("Only a node may call this, with the certificate of the ID that it names."),
        Audience.UsersAndNodes when call.Peer is not null => null,
        _ when call.Token is null => Denial.NoToken,
        Audience.Joiners => null,
        Audience.Workers => call.Grants.MayServeAny ? null : call.Lacks("the grant serve=POOL"),
        Audience.Users or Audience.UsersAndNodes =>
            call.Grants.Role >= call.Rule.Role ? null : call.Lacks($"the role {Grants.NameOf(call.Rule.Role)}"),
        _ => Denial.Forbidden("No role has this method."),
    };

    private void TakeProof(ApiCall call, NodeProof proof) =>
        (call.Peer, call.Name, call.Doubt) = (proof, proof.Node.Length > 0 ? $"node {proof.Node}" : "", WhyNot(proof));

    private Denial? WhyNot(ClusterToken token) => token switch
    {
        _ when !tls.Trust.Trusts(token.Pin) => Invalid(null),
        { Cluster: not "" } when token.Cluster != options.Cluster => Invalid($"is for another cluster, '{token.Cluster}'."),
        _ when token.Expires <= options.Clock.GetUtcNow() =>
            Denial.Unproven("TOKEN_EXPIRED", $"The token expired at {token.Expires:u}. Ask for a new one."),
        _ when state.RevokedTokens.Contains(token.Id) =>
            Denial.Unproven("TOKEN_REVOKED", "The token was revoked. Ask for a new one."),
        _ => null,
    };

    // The dates are judged in the handshake only, or calls would fail in the middle of a connection.
    private Denial? WhyNot(NodeProof proof)
    {
        if ((proof.Fault ?? (tls.Trust.Trusts(proof.Pin) ? null : "is signed with a key that was removed")) is { } fault)
            return Denial.Unproven("CERTIFICATE_REFUSED", $"The caller's certificate {fault}.");
        return !NodeId.TryParse(proof.Node, out var node) || IsRemoved(node) ? Denial.Removed : null;
    }

    // One that began anew while the cluster was open is a member like any other.
    private bool IsRemoved(NodeId node) => state.Removals.Any(
        removal => removal.Node == node && !(membership.Members.Members.GetValueOrDefault(node)?.Meta.StateSince > removal.Epoch));

    private static Denial Invalid(string? fault) => Denial.Unproven("TOKEN_INVALID",
        $"The token {fault ?? "is not signed with a key of this cluster: it is of another, was altered, or the keys were changed."}");

    // Browsers send a host's cookie to all its ports, but only the HTTP routes look where a request comes from.
    private static string? TokenIn(HttpRequest request) =>
        request.Headers.Authorization is [{ } header] && header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
            ? header[Bearer.Length..].Trim() : HttpProtocol.IsHttp2(request.Protocol) ? null : request.Cookies[Cookie];
}
