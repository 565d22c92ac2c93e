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
    private static readonly TimeSpan CookieLife = TimeSpan.FromHours(12);

    public void Map(IEndpointRouteBuilder web)
    {
        Route(HttpMethods.Get, "/login", "GetPage", static http => AssetFiles.TryServe(http) ?? FormAsync(http.Features.Get<ApiCall>()!));
        Route(HttpMethods.Post, "/login", "Login", LoginAsync);
        Route(HttpMethods.Post, "/logout", "Logout", static http => GoHomeAsync(http, "", TimeSpan.Zero));

        void Route(string method, string path, string name, RequestDelegate handle) =>
            new HttpRoute(new(method, path, ""), new(name, Audience.Visitors), handle).Map(web);
    }

    /// <summary>Returns the authenticated user. If the request isn't authorized, responds with the login form and returns null.</summary>
    public async Task<Visitor?> VisitorOfAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();

        // A request without any token gets the form without an error message.
        if (call.Doubt != Denial.NoToken) call.Denied = WhyNot(call);
        if (WhyNot(call) is null)
            return Visitor.Of(http, await parts.ConfigureAwait(false), isInApplication: false) with { CanLogOut = true };
        await (EventStream.IsAskedFor(http.Request) ? LivePages.EndAsync(http) : FormAsync(call)).ConfigureAwait(false);
        return null;
    }

    private async Task LoginAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();
        using var body = new StreamReader(http.Request.Body);
        var form = QueryHelpers.ParseQuery(await body.ReadToEndAsync(http.RequestAborted).ConfigureAwait(false));
        var trust = security.Tls.Trust;
        security.Gate.Callers.TakeToken(call, ClusterToken.Clean(form.GetValueOrDefault("token").ToString()));
        if ((call.Denied = WhyNot(call)) is not null || call.Token is not { } token || trust.Find(token.Pin) is not { } signer)
        {
            await FormAsync(call).ConfigureAwait(false);
            return;
        }

        // The copy has the token's ID and signing key, so revoking the token or removing the key also invalidates the cookie.
        var copy = token with { Expires = new[] { token.Expires, clock.GetUtcNow() + CookieLife }.Min(), Addresses = "" };
        await GoHomeAsync(http, signer.Sign(copy), CookieLife).ConfigureAwait(false);
    }

    private static Denial? WhyNot(ApiCall call) => call.Doubt ?? (call.Grants.Role >= Role.Read ? null : call.Lacks("the role read"));

    // The redirect is relative, like every dashboard URL, because a proxy may serve the dashboard under any path.
    private static Task GoHomeAsync(HttpContext http, string cookie, TimeSpan life)
    {
        // A SameSite=Strict cookie wouldn't be sent with a link from an email or a chat. Lax is safe, because no GET request changes
        // anything, and every POST request has its origin checked.
        http.Response.Cookies.Append(
            CallerCheck.Cookie, cookie, new() { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Lax, MaxAge = life });
        (http.Response.StatusCode, http.Response.Headers.Location) = (StatusCodes.Status303SeeOther, $"./{AskedFor(http)}".TrimEnd('?'));
        return Task.CompletedTask;
    }

    private static PageAddress AskedFor(HttpContext http) => PageAddress.Of(http.Request.Query).Plain;

    private static Task FormAsync(ApiCall call) =>
        new Page(new LoginScreen(AskedFor(call.Http), call.Denied?.Message), null).WriteAsync(call.Http);
}
