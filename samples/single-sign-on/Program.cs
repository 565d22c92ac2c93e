using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.HttpOverrides;
using SingleSignOn;
using Swim.Client;
using Swim.Node;

const string Cookie = CookieAuthenticationDefaults.AuthenticationScheme, Provider = OpenIdConnectDefaults.AuthenticationScheme;

var builder = WebApplication.CreateBuilder(args);
if (Settings.FindMissing(builder.Configuration) is [_, ..] missing)
{
    Console.Error.WriteLine($"These settings are missing: {string.Join(", ", missing)}. See README.md.");
    return 1;
}

builder.Services.AddSwimClient();
builder.Services.AddAuthorization();
builder.Services.AddAuthentication(options => (options.DefaultScheme, options.DefaultChallengeScheme) = (Cookie, Provider))
    .AddCookie(options =>
    {
        options.SessionStore = new Sessions();
        // Groups are read only at login, so a session must not extend itself.
        (options.ExpireTimeSpan, options.SlidingExpiration) = (TimeSpan.FromHours(8), false);
    })
    .AddOpenIdConnect(options =>
    {
        (options.ResponseType, options.ResponseMode) = ("code", "query");
        options.SaveTokens = true; // The provider's logout needs the ID token.
        options.Events.OnRedirectToIdentityProviderForSignOut = context =>
        {
            // Some providers have no logout endpoint.
            if (string.IsNullOrEmpty(context.ProtocolMessage.IssuerAddress))
            {
                context.Response.Redirect("/");
                context.HandleResponse();
            }

            return Task.CompletedTask;
        };
        builder.Configuration.Bind("Oidc", options);
    });

var app = builder.Build();

// Behind a proxy that terminates TLS, the redirect URI must still start with https. No other header is trusted, so any address may send it.
var forwarding = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedProto };
forwarding.KnownProxies.Clear();
forwarding.KnownIPNetworks.Clear();
app.UseForwardedHeaders(forwarding);
app.UseAuthentication();
app.UseAuthorization();

// The first matching group in the settings decides. A user without one gets status 403.
var groups = Settings.GroupsOf(app.Configuration);
app.MapSwim("/swim", user => groups.Find(group => user.HasClaim("groups", group.Name))?.Rights).RequireAuthorization();

app.MapGet("/", (ClaimsPrincipal user) => Results.Content(
    "<!doctype html><title>Swim</title>" + (user.Identity?.IsAuthenticated == true
        ? """<p><a href="/swim">Open the dashboard</a><form method="post" action="/logout"><button>Log out</button></form>"""
        : """<p>You are logged out. <a href="/swim">Log in</a>"""),
    "text/html"));

// A form on another site arrives without the cookie, so it can't log the user out.
app.MapPost("/logout", (ClaimsPrincipal user) =>
    user.Identity?.IsAuthenticated == true ? Results.SignOut(new() { RedirectUri = "/" }, [Cookie, Provider]) : Results.Redirect("/"));

app.Run();
return 0;
