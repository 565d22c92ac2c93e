using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Security;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Api.Pages;

/// <summary>The way in for browsers: a form takes a token, and a cookie holds a short-lived copy that every node can verify.</summary>
internal sealed class LoginPages(Task<NodeParts> parts, NodeSecurity security, TimeProvider clock)
{
    private const string LogoutForm = """<form method="post" action="/logout"><button>Log out</button></form>""";
    private static readonly TimeSpan CookieLife = TimeSpan.FromHours(12);

    public void Map(WebApplication web)
    {
        Page(HttpMethods.Get, "/", "GetPage", ShowAsync);
        Page(HttpMethods.Get, "/login", "GetPage", static http => FormAsync(http.Features.Get<ApiCall>()!));
        Page(HttpMethods.Post, "/login", "Login", LoginAsync);
        Page(HttpMethods.Post, "/logout", "Logout", static http => GoHomeAsync(http, "", TimeSpan.Zero));

        void Page(string method, string path, string name, RequestDelegate handle) =>
            new HttpRoute(new(method, path, ""), new(name, Audience.Visitors), handle).Map(web);
    }

    private Task ShowAsync(HttpContext http)
    {
        var call = http.Features.GetRequiredFeature<ApiCall>();
        if (call.Doubt != Denial.NoToken) call.Denied = WhyNot(call);
        return WhyNot(call) is null ? OverviewPage.WriteAsync(http, NodeParts.AsApiAsync(parts), LogoutForm) : FormAsync(call);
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

    private static Task GoHomeAsync(HttpContext http, string cookie, TimeSpan life)
    {
        http.Response.Cookies.Append(
            CallerCheck.Cookie, cookie, new() { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Strict, MaxAge = life });
        (http.Response.StatusCode, http.Response.Headers.Location) = (StatusCodes.Status303SeeOther, "/");
        return Task.CompletedTask;
    }

    private static Task FormAsync(ApiCall call)
    {
        if (call.Denied is not null) call.Http.Response.StatusCode = StatusCodes.Status403Forbidden;
        return HtmlPage.WriteAsync(call.Http, $"""
            <form method="post" action="/login">
            <label>Token <input type="password" name="token" size="40" required autofocus></label> <button>Log in</button>
            </form>
            <p>{WebUtility.HtmlEncode(call.Denied?.Message ?? "'swim token user' on a node makes one.")}</p>
            """);
    }
}
