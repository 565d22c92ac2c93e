using Microsoft.AspNetCore.Http;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Transport;
using Swim.Node.Trust;

namespace Swim.Node.Security.Access;

/// <summary>
/// Authenticates the caller of an API method by its token or node certificate, and checks that the method's rule admits that kind of
/// caller. The <c>AccessGate</c> uses it for every call.
/// </summary>
internal sealed class CallerAuthenticator(NodeOptions options, StateLoop state, MembershipLoop membership, NodeTls tls)
{
    /// <summary>The name of the cookie in which a browser keeps its token.</summary>
    public const string Cookie = "__Host-swim";

    private const string Bearer = "Bearer ", Restricted = $"{ForwardedCall.RestrictedScheme} ";

    public ApiCall Identify(HttpContext http, MethodRule rule)
    {
        var call = new ApiCall(http, rule) { Reserved = ForwardedUser.ReservedPoolsOf(http.Request) };
        if (http.Features.Get<TlsLink>() is not { } link) call.AuthenticationFailure = Denial.TlsRequired;
        else if (FindToken(http.Request) is { } token) AuthenticateToken(call, token);
        else if (FindSession(http.Request, rule) is { } session) Authenticate(call, session, ClusterToken.SessionPrefix);
        else if (link.Proof is { } proof) AuthenticateNode(call, proof);
        else call.AuthenticationFailure = Denial.TokenRequired;
        return call;
    }

    /// <summary>Sets the identity of the application's own call. This node has signed the token, so its signature needs no check.</summary>
    public void AuthenticateApplication(ApiCall call, ClusterToken token)
    {
        (call.Token, call.Name) = (token, token.Name);
        call.AuthenticationFailure = call.Rule.Audience == Audience.Joiners ? Invalid("is not a join token.") : Validate(token);
        call.Grants = call.AuthenticationFailure is null ? Grants.All : Grants.None;
    }

    /// <summary>Sets the call's identity and grants from a token, or records why the token isn't valid.</summary>
    public void AuthenticateToken(ApiCall call, string text) =>
        Authenticate(call, text, call.Rule.Audience == Audience.Joiners ? ClusterToken.JoinPrefix : ClusterToken.UserPrefix);

    private void Authenticate(ApiCall call, string text, string prefix)
    {
        var token = ClusterToken.Read(text);
        call.Token = token?.Prefix == prefix && tls.Trust.Find(token.Pin)?.HasSigned(token) == true ? token : null;
        call.Name = call.Token?.Name ?? "";
        call.AuthenticationFailure = call.Token is null ? Invalid(ClusterToken.FindError(text, prefix)) : Validate(call.Token);
        call.Grants = call.AuthenticationFailure is null ? Grants.Of(token!.Grants) : Grants.None;
    }

    /// <summary>Returns true if the caller's token or certificate has become invalid, such as by expiring or being revoked.</summary>
    public bool IsNoLongerValid(ApiCall call) =>
        (call.Token is { } token ? Validate(token) : call.Peer is { } peer ? Validate(peer) : null) is not null;

    /// <summary>Returns null if the caller may call the method. Otherwise, returns the reason for the denial.</summary>
    public static Denial? Authorize(ApiCall call) => call.Rule.Audience switch
    {
        Audience.Probes => null,
        Audience.Visitors => call.AuthenticationFailure == Denial.TlsRequired ? call.AuthenticationFailure : null,
        _ when call.AuthenticationFailure is { } failure => failure,
        Audience.Nodes => call.Peer is { } peer && call.Http.Request.Headers[PeerStreams.NodeHeader] == peer.Node
            ? null : Denial.Forbidden("Only a node may call this, with the certificate of the ID that it names."),
        Audience.UsersAndNodes when call.Peer is not null => null,
        _ when call.Token is null => Denial.TokenRequired,
        // A worker is authorized once its hello has named its pools, so that the error can name the missing grant.
        Audience.Joiners or Audience.Workers => null,
        Audience.Users or Audience.UsersAndNodes => call.CheckMethod(),
        _ => Denial.Forbidden("No role has this method."),
    };

    private void AuthenticateNode(ApiCall call, NodeCertificateCheck proof) =>
        (call.Peer, call.Name, call.AuthenticationFailure) = (proof, proof.Node.Length > 0 ? $"node {proof.Node}" : "", Validate(proof));

    private Denial? Validate(ClusterToken token) => token switch
    {
        _ when !tls.Trust.Trusts(token.Pin) => Invalid(null),
        { Cluster: not "" } when token.Cluster != options.Cluster => Invalid($"is for another cluster, '{token.Cluster}'."),
        // Error: TOKEN_EXPIRED, TOKEN_REVOKED (authentication). The token has expired or was revoked.
        // Remedy: Create a new token.
        { Session: not null } when token.Expires <= options.Clock.GetUtcNow() =>
            Denial.Unauthenticated("TOKEN_EXPIRED", "Your session has expired. Log in again."),
        { Session: { } session } when state.RevokedTokens.Contains(session) =>
            Denial.Unauthenticated("TOKEN_REVOKED", "You have logged out of this session. Log in again."),
        _ when token.Expires <= options.Clock.GetUtcNow() =>
            Denial.Unauthenticated("TOKEN_EXPIRED", $"The token expired at {token.Expires:u}. Ask for a new one."),
        _ when state.RevokedTokens.Contains(token.Id) =>
            Denial.Unauthenticated("TOKEN_REVOKED", "The token was revoked. Ask for a new one."),
        _ => null,
    };

    // A certificate's dates are checked only during the handshake. Otherwise, calls would start failing in the middle of a connection.
    private Denial? Validate(NodeCertificateCheck proof)
    {
        // Error: CERTIFICATE_REFUSED (authentication). The caller's certificate isn't valid for this cluster.
        // Remedy: Check the calling node's cluster keys and clock.
        if ((proof.Error ?? (tls.Trust.Trusts(proof.Pin) ? null : "is signed with a key that was removed")) is { } problem)
            return Denial.Unauthenticated("CERTIFICATE_REFUSED", $"The caller's certificate {problem}.");
        return !NodeId.TryParse(proof.Node, out var node) || IsRemoved(node) ? Denial.Removed : null;
    }

    // A removed node that rejoined with fresh state while the cluster didn't require TLS is a normal member.
    private bool IsRemoved(NodeId node) => state.Removals.Any(
        removal => removal.Node == node && !(membership.Members.Members.GetValueOrDefault(node)?.Meta.StateSince > removal.Epoch));

    // Error: TOKEN_INVALID (authentication). The token is damaged or belongs to another cluster, or the cluster keys have changed.
    // Remedy: Create a token with the current cluster keys.
    private static Denial Invalid(string? problem) => Denial.Unauthenticated("TOKEN_INVALID",
        $"The token {problem ?? "is not signed with a key of this cluster: it is of another, was altered, or the keys were changed."}");

    // The cookie isn't accepted for gRPC. Browsers send a host's cookie to all its ports, but only the HTTP routes check a request's
    // origin. A cookie with any other token is ignored, because it has no session that logging out could end.
    private static string? FindSession(HttpRequest request, MethodRule rule) =>
        !HttpProtocol.IsHttp2(request.Protocol) && rule.Audience != Audience.Joiners && request.Cookies[Cookie] is { } cookie
            && cookie.StartsWith(ClusterToken.SessionPrefix, StringComparison.Ordinal) ? cookie : null;

    private static string? FindToken(HttpRequest request) => request.Headers.Authorization switch
    {
        [{ } header] when header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) => header[Bearer.Length..].Trim(),
        [{ } header] when header.StartsWith(Restricted, StringComparison.Ordinal) => header[Restricted.Length..].Trim(),
        _ => null,
    };
}
