using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.WebUtilities;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Security;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web;

/// <summary>
/// Handles the dashboard's login and logout on a node with TLS. The user pastes a token into a form, and gets a cookie with a session
/// that every node can verify.
/// </summary>
internal sealed class LoginPages(Task<NodeParts> parts, NodeSecurity security, TimeProvider clock)
{
    public void Map(IEndpointRouteBuilder web)
    {
        Route(HttpMethods.Get, "/login", "GetPage", static http => AssetFiles.TryServe(http) ?? ShowFormAsync(http, null));
        Route(HttpMethods.Post, "/login", "Login", LoginAsync);
        Route(HttpMethods.Post, "/logout", "Logout", LogoutAsync);
        // The page that reports a failed logout loads its style sheet from this path.
        Route(HttpMethods.Get, "/logout", "GetPage", static http => AssetFiles.TryServe(http) ?? ShowFormAsync(http, null));

        void Route(string method, string path, string name, RequestDelegate handle) =>
            new HttpRoute(new(method, path, ""), new(name, Audience.Visitors), handle).Map(web);
    }

    /// <summary>Returns the authenticated user. If the request isn't authorized, responds with the login form and returns null.</summary>
    public async Task<Visitor?> AuthenticateAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();
        if (FindDenial(call) is not { } denial)
        {
            var visitor = Visitor.Of(http, await parts.ConfigureAwait(false), isInApplication: false);
            return visitor with { CanLogOut = call.Token?.Session is not null };
        }

        // A request for a page without any token gets the form without an error message.
        var isChange = HttpMethods.IsPost(http.Request.Method);
        if (isChange || denial != Denial.TokenRequired) call.Denied = denial;
        if (isChange) await RejectChangeAsync(http, denial).ConfigureAwait(false);
        else if (EventStream.IsRequested(http.Request)) await LivePages.SendSessionEndedAsync(http).ConfigureAwait(false);
        else await ShowFormAsync(http, call.Denied?.Message).ConfigureAwait(false);
        return null;
    }

    private async Task LoginAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();
        if (await ReadTokenAsync(http).ConfigureAwait(false) is not { } text)
        {
            await ShowFormAsync(http, "This is too long for a token. Paste only the token.", StatusCodes.Status413PayloadTooLarge)
                .ConfigureAwait(false);
            return;
        }

        var trust = security.Tls.Trust;
        security.Gate.Callers.AuthenticateToken(call, text);
        if ((call.Denied = FindDenial(call)) is not null || call.Token is not { } token || trust.Find(token.Pin) is not { } signer)
        {
            await ShowFormAsync(http, call.Denied?.Message).ConfigureAwait(false);
            return;
        }

        SetCookie(http, signer.Sign(LoginSessions.Begin(token, clock.GetUtcNow())), LoginSessions.Lifetime);
        Redirect(http);
    }

    private async Task LogoutAsync(HttpContext http)
    {
        // The cookie is removed whatever happens next, because the user may be leaving a shared computer.
        SetCookie(http, "", TimeSpan.Zero);
        if (http.Features.GetRequiredFeature<ApiCall>() is { AuthenticationFailure: null, Token: { Session: { } session } token }
            && await LoginSessions.EndAsync(await parts.ConfigureAwait(false), session).ConfigureAwait(false) is { } problem)
        {
            var message = $"This browser is logged out, but a copy of its cookie may work until {token.Expires:u}. {problem} "
                + $"To end all your sessions, ask an administrator to run 'swim token revoke {token.IdText}'.";
            await ShowFormAsync(http, message, StatusCodes.Status503ServiceUnavailable).ConfigureAwait(false);
        }
        else
        {
            Redirect(http);
        }
    }

    // Returns null if the form exceeds the size limit for callers who aren't logged in.
    private static async Task<string?> ReadTokenAsync(HttpContext http)
    {
        try
        {
            using var body = new StreamReader(http.Request.Body);
            var form = QueryHelpers.ParseQuery(await body.ReadToEndAsync(http.RequestAborted).ConfigureAwait(false));
            return ClusterToken.Clean(form.GetValueOrDefault("token").ToString());
        }
        catch (BadHttpRequestException failure) when (failure.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            return null;
        }
    }

    private static Denial? FindDenial(ApiCall call) =>
        call.AuthenticationFailure ?? (call.Grants.Role >= Role.Read ? null : call.MissingPermission("the role read"));

    // A SameSite=Strict cookie wouldn't be sent with a link from an email or a chat. Lax is safe, because no GET request changes anything,
    // and every POST request has its origin checked.
    private static void SetCookie(HttpContext http, string cookie, TimeSpan lifetime) => http.Response.Cookies.Append(
        CallerAuthenticator.Cookie, cookie, new() { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Lax, MaxAge = lifetime });

    // The redirect is relative, like every dashboard URL, because a proxy may serve the dashboard under any path.
    private static void Redirect(HttpContext http) => (http.Response.StatusCode, http.Response.Headers.Location) =
        (StatusCodes.Status303SeeOther, $"./{RequestedAddress(http)}".TrimEnd('?'));

    private static PageAddress RequestedAddress(HttpContext http) => PageAddress.Of(http.Request.Query).WithoutDialog;

    private static Task RejectChangeAsync(HttpContext http, Denial denial)
    {
        var status = Problem.Of(denial.ToException()).Status;
        if (status == StatusCodes.Status401Unauthorized) http.Response.Headers.WWWAuthenticate = "Bearer";
        var reason = denial == Denial.TokenRequired ? "You are no longer logged in." : denial.Message;
        return ShowFormAsync(http, $"Nothing was changed. {reason}", status);
    }

    private static Task ShowFormAsync(HttpContext http, string? errorMessage, int? status = null)
    {
        var screen = new LoginScreen(RequestedAddress(http), errorMessage);
        return new Page(screen with { Status = status ?? screen.Status }, null).WriteAsync(http);
    }
}
