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

/// <summary>The way in for browsers: a form takes a token, and a cookie holds a short-lived copy that every node can verify.</summary>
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

    /// <summary>Who may see the page. Anybody else is answered with the form, and gives null.</summary>
    public async Task<Visitor?> VisitorOfAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();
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

        // The same ID and the same key: whatever ends the token ends the copy.
        var copy = token with { Expires = new[] { token.Expires, clock.GetUtcNow() + CookieLife }.Min(), Addresses = "" };
        await GoHomeAsync(http, signer.Sign(copy), CookieLife).ConfigureAwait(false);
    }

    private static Denial? WhyNot(ApiCall call) => call.Doubt ?? (call.Grants.Role >= Role.Read ? null : call.Lacks("the role read"));

    // Relative, as every address of the page: a proxy may serve it below any path.
    private static Task GoHomeAsync(HttpContext http, string cookie, TimeSpan life)
    {
        // A strict cookie would be withheld on a link from a mail or a chat. No GET changes anything, and each POST checks its origin.
        http.Response.Cookies.Append(
            CallerCheck.Cookie, cookie, new() { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Lax, MaxAge = life });
        (http.Response.StatusCode, http.Response.Headers.Location) = (StatusCodes.Status303SeeOther, $"./{AskedFor(http)}".TrimEnd('?'));
        return Task.CompletedTask;
    }

    private static PageAddress AskedFor(HttpContext http) => PageAddress.Of(http.Request.Query).Plain;

    private static Task FormAsync(ApiCall call) =>
        new Page(new LoginScreen(AskedFor(call.Http), call.Denied?.Message), null).WriteAsync(call.Http);
}
