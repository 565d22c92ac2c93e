using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenIddict.Abstractions;
using OpenIddict.Server.AspNetCore;
using static OpenIddict.Abstractions.OpenIddictConstants;
using static OpenIddict.Server.OpenIddictServerEvents;

namespace Swim.SingleSignOn.Tests;

/// <summary>An OpenID Connect provider on loopback. OpenIddict implements the protocol, and this class adds a client and users.</summary>
internal static class IdentityProvider
{
    public const string ClientId = "swim-dashboard", ClientSecret = "secret-of-the-tests";

    private const string Scheme = OpenIddictServerAspNetCoreDefaults.AuthenticationScheme, SessionCookie = "provider-user";

    private static readonly Dictionary<string, string[]> GroupsByUser = new()
    {
        ["guest"] = [],
        ["seller"] = ["sales"],
        ["agent"] = ["sales", "swim-support"],
        ["team-lead"] = ["swim-team-a"],
        ["on-call"] = ["swim-team-a", "swim-support", "swim-operators"],
    };

    public static async Task<WebApplication> StartAsync(bool hasLogout)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddOpenIddict().AddServer(server => Configure(server, hasLogout));
        var app = builder.Build();
        app.MapGet("/authorize", Authorize);
        app.MapPost("/login", static (HttpContext http, string next) =>
        {
            http.Response.Cookies.Append(SessionCookie, http.Request.Form["user"].ToString());
            return Results.LocalRedirect(next);
        });
        app.MapGet("/logout", static (HttpResponse response) =>
        {
            response.Cookies.Delete(SessionCookie);
            return Results.SignOut(authenticationSchemes: [Scheme]);
        });
        await app.StartAsync();
        return app;
    }

    // Degraded mode needs no database, but leaves the checks of the client's registration to these handlers.
    private static void Configure(OpenIddictServerBuilder server, bool hasLogout)
    {
        server.EnableDegradedMode().AllowAuthorizationCodeFlow().RequireProofKeyForCodeExchange().RegisterScopes(Scopes.Profile)
            .SetAuthorizationEndpointUris("authorize").SetTokenEndpointUris("token").AddEphemeralSigningKey().AddEphemeralEncryptionKey();
        if (hasLogout) server.SetEndSessionEndpointUris("logout");
        server.UseAspNetCore().DisableTransportSecurityRequirement()
            .EnableAuthorizationEndpointPassthrough().EnableEndSessionEndpointPassthrough();
        Require<ValidateAuthorizationRequestContext>(static context =>
            context.ClientId == ClientId && context.RedirectUri == $"{Browser.Site}/signin-oidc");
        Require<ValidateTokenRequestContext>(static context =>
            context.ClientId == ClientId && context.Request.ClientSecret == ClientSecret);
        Require<ValidateEndSessionRequestContext>(static context =>
            context.Request.IdTokenHint is not null && context.PostLogoutRedirectUri == $"{Browser.Site}/signout-callback-oidc");

        void Require<TContext>(Func<TContext, bool> isValid)
            where TContext : BaseValidatingContext => server.AddEventHandler<TContext>(handler => handler.UseInlineHandler(context =>
            {
                if (!isValid(context)) context.Reject(Errors.InvalidRequest, "The request doesn't match the client's registration.");
                return default;
            }));
    }

    private static IResult Authorize(HttpRequest request)
    {
        if (request.Cookies[SessionCookie] is not { } user)
        {
            var login = WebUtility.HtmlEncode($"/login?next={Uri.EscapeDataString(request.GetEncodedPathAndQuery())}");
            return Results.Content(
                $"""<form method="post" action="{login}"><input name="user"><button>Log in</button></form>""", "text/html");
        }

        Claim[] claims =
        [
            new(Claims.Subject, Guid.NewGuid().ToString()), new(Claims.Name, user),
            .. GroupsByUser[user].Select(static group => new Claim("groups", group)),
        ];
        var principal = new ClaimsPrincipal(new ClaimsIdentity(claims, Scheme))
            .SetScopes(Scopes.OpenId, Scopes.Profile).SetDestinations(static _ => [Destinations.IdentityToken]);
        return Results.SignIn(principal, authenticationScheme: Scheme);
    }
}
