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
/// Handles the dashboard's login and logout on a node with TLS. The user pastes a token into a form, and gets a cookie with a short-lived
/// copy of the token that every node can verify.
/// </summary>
internal sealed class LoginPages(Task<NodeParts> parts, NodeSecurity security, TimeProvider clock)
{
    private static readonly TimeSpan CookieLifetime = TimeSpan.FromHours(12);

    public void Map(IEndpointRouteBuilder web)
    {
        Route(HttpMethods.Get, "/login", "GetPage",
            static http => AssetFiles.TryServe(http) ?? ShowFormAsync(http.Features.Get<ApiCall>()!));
        Route(HttpMethods.Post, "/login", "Login", LoginAsync);
        Route(HttpMethods.Post, "/logout", "Logout", static http => SetCookieAndRedirectAsync(http, "", TimeSpan.Zero));

        void Route(string method, string path, string name, RequestDelegate handle) =>
            new HttpRoute(new(method, path, ""), new(name, Audience.Visitors), handle).Map(web);
    }

    /// <summary>Returns the authenticated user. If the request isn't authorized, responds with the login form and returns null.</summary>
    public async Task<Visitor?> AuthenticateAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();

        // A request without any token gets the form without an error message.
        if (call.AuthenticationFailure != Denial.TokenRequired) call.Denied = FindDenial(call);
        if (FindDenial(call) is null)
            return Visitor.Of(http, await parts.ConfigureAwait(false), isInApplication: false) with { CanLogOut = true };
        await (EventStream.IsRequested(http.Request) ? LivePages.SendSessionEndedAsync(http) : ShowFormAsync(call)).ConfigureAwait(false);
        return null;
    }

    private async Task LoginAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();
        using var body = new StreamReader(http.Request.Body);
        var form = QueryHelpers.ParseQuery(await body.ReadToEndAsync(http.RequestAborted).ConfigureAwait(false));
        var trust = security.Tls.Trust;
        security.Gate.Callers.AuthenticateToken(call, ClusterToken.Clean(form.GetValueOrDefault("token").ToString()));
        if ((call.Denied = FindDenial(call)) is not null || call.Token is not { } token || trust.Find(token.Pin) is not { } signer)
        {
            await ShowFormAsync(call).ConfigureAwait(false);
            return;
        }

        // The copy has the token's ID and signing key, so revoking the token or removing the key also invalidates the cookie.
        var copy = token with { Expires = new[] { token.Expires, clock.GetUtcNow() + CookieLifetime }.Min(), Addresses = "" };
        await SetCookieAndRedirectAsync(http, signer.Sign(copy), CookieLifetime).ConfigureAwait(false);
    }

    private static Denial? FindDenial(ApiCall call) =>
        call.AuthenticationFailure ?? (call.Grants.Role >= Role.Read ? null : call.MissingPermission("the role read"));

    // The redirect is relative, like every dashboard URL, because a proxy may serve the dashboard under any path.
    private static Task SetCookieAndRedirectAsync(HttpContext http, string cookie, TimeSpan lifetime)
    {
        // A SameSite=Strict cookie wouldn't be sent with a link from an email or a chat. Lax is safe, because no GET request changes
        // anything, and every POST request has its origin checked.
        http.Response.Cookies.Append(
            CallerAuthenticator.Cookie, cookie, new() { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Lax, MaxAge = lifetime });
        (http.Response.StatusCode, http.Response.Headers.Location) =
            (StatusCodes.Status303SeeOther, $"./{RequestedAddress(http)}".TrimEnd('?'));
        return Task.CompletedTask;
    }

    private static PageAddress RequestedAddress(HttpContext http) => PageAddress.Of(http.Request.Query).WithoutDialog;

    private static Task ShowFormAsync(ApiCall call) =>
        new Page(new LoginScreen(RequestedAddress(call.Http), call.Denied?.Message), null).WriteAsync(call.Http);
}
